# Prometheus watches both clusters on this machine, with and without containers, and shows alerts:
#
#   docker compose -f operating/docker-compose.monitoring.yml up -d
#   http://localhost:9090/alerts
services:
  prometheus:
    image: docker.io/prom/prometheus:v3.5.0
    container_name: prometheus
    # Only this machine can reach the ports of the clusters, so Prometheus must use its network.
    network_mode: host
    # In some clones only the owner can read the files that are mounted here.
    user: root
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --web.listen-address=127.0.0.1:9090
    volumes: ['.:/etc/prometheus:ro', 'prometheus:/prometheus']
    restart: unless-stopped

volumes:
  prometheus:
