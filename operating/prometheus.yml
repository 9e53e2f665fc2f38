# The addresses of the nodes. If they run on three machines, write the names of the machines instead of localhost.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yml]

# With certificates, copy ca.pem into this folder. Each job then needs this too:
#   scheme: https
#   tls_config: {ca_file: ca.pem}
#   authorization: {credentials: API_TOKEN}
scrape_configs:
  - job_name: music
    static_configs:
      # While node 6 is a member, add 'localhost:18086'.
      - targets: ['localhost:18081', 'localhost:18082', 'localhost:18083', 'localhost:18084', 'localhost:18085']
  - job_name: pictures
    static_configs:
      - targets: ['localhost:5001']
