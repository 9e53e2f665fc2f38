name: thorough

on: workflow_dispatch

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.run }} (Node.js ${{ matrix.node || '.nvmrc' }})
    strategy:
      fail-fast: false
      matrix:
        include:
          - { run: 'npm run test:all' }
          - { run: 'npm run test:all', node: '20' }
          - { run: 'npm run test:all', node: latest }
          - { run: 'THOROUGH=1 npm run test:long' }
          - { run: 'npm run test:browser' }
          - { run: 'npm run test:compose' }
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the upgrade tests build the releases from the history
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }} # if it is empty, the file counts
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      - run: ${{ matrix.run }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-failures-${{ strategy.job-index }}
          path: test-failures
          if-no-files-found: ignore
