# picture-2pc: one coordinator and three participants.
#
#   docker-compose -f docker-compose.2pc.yml up --build       (or: docker compose -f ...)
#
# They start in any order and wait for each other. The services have no `image:`, because newer Compose versions
# fail when several services build the same tag at the same time. The four images share all layers.

# Compose merges fields that begin with x- across the files that .env joins. So each file has its own names for them.
x-picture-node: &node
  build: .
  networks: [pictures]
  user: node
  init: true
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  restart: unless-stopped
  # The image defines the check. Docker takes more CPU time to start it than an idle node takes in ten seconds.
  healthcheck: {interval: 30s, retries: 2}
  stop_grace_period: 15s
  logging:
    driver: json-file
    options: {max-size: 10m, max-file: '3'}

x-participant: &participant
  <<: *node
  command: [node, --expose-gc, --initial-old-space-size=128, dist/picture-2pc/participant/main.js]

x-picture-environment: &environment
  LOG_FORMAT: ${LOG_FORMAT:-pretty}
  LOG_LEVEL: ${LOG_LEVEL:-info}
  # Only this machine can reach the ports. If you open them to others, remove both lines, because with FAULTS the
  # pages can inject faults.
  FAULTS: 'true'
  LOCAL_PORTS: 'true'
  MAX_PICTURE_BYTES: ${MAX_PICTURE_BYTES:-33554432}
  # Nothing is recorded if RECORD is empty.
  RECORD: ${RECORD:-}
  RECORD_MAX_BYTES: ${RECORD_MAX_BYTES:-}
  DATA_DIR: /data

x-participant-environment: &participant-environment
  <<: *environment
  PORT: '50051'
  COORDINATORS: http-node1=http-node1:50050
  PEERS: &participants grpc-node1=grpc-node1:50051,grpc-node2=grpc-node2:50051,grpc-node3=grpc-node3:50051

services:
  http-node1:
    <<: *node
    container_name: http-node1
    command: [node, --expose-gc, --initial-old-space-size=128, dist/picture-2pc/coordinator/main.js]
    environment:
      <<: *environment
      NODE_NAME: http-node1
      PORT: '5000'
      GRPC_PORT: '50050'
      PARTICIPANTS: *participants
      VOTE_TIMEOUT_MS: ${VOTE_TIMEOUT_MS:-2000}
      ACK_TIMEOUT_MS: ${ACK_TIMEOUT_MS:-2000}
      UPLOAD_TIMEOUT_MS: ${UPLOAD_TIMEOUT_MS:-300000}
      PAGE: http://localhost:${PORT_5001:-5001}/
    ports: ['127.0.0.1:${PORT_5001:-5001}:5000']
    volumes: ['http-node1:/data']

  grpc-node1:
    <<: *participant
    container_name: grpc-node1
    environment: {<<: *participant-environment, NODE_NAME: grpc-node1}
    ports: ['127.0.0.1:${PORT_50061:-50061}:50051']
    volumes: ['grpc-node1:/data']

  grpc-node2:
    <<: *participant
    container_name: grpc-node2
    environment: {<<: *participant-environment, NODE_NAME: grpc-node2}
    ports: ['127.0.0.1:${PORT_50062:-50062}:50051']
    volumes: ['grpc-node2:/data']

  grpc-node3:
    <<: *participant
    container_name: grpc-node3
    environment: {<<: *participant-environment, NODE_NAME: grpc-node3}
    ports: ['127.0.0.1:${PORT_50063:-50063}:50051']
    volumes: ['grpc-node3:/data']

networks:
  pictures:

volumes:
  http-node1:
  grpc-node1:
  grpc-node2:
  grpc-node3:
