name: test

on: [push, pull_request]

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.run }} (${{ matrix.os }})
    strategy:
      fail-fast: false
      matrix:
        include:
          - { run: 'npm run check && npm test', os: ubuntu-latest }
          - { run: npm test, os: macos-latest }
          - { run: npm test, os: windows-latest }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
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
