# Turns on TLS for both clusters, with the certificates of `npm run certificates`. To use it, put this in .env:
#
#   COMPOSE_FILE=docker-compose.2pc.yml:docker-compose.raft.yml:docker-compose.tls.yml

x-tls-environment: &environment
  TLS_CERT: /certificates/node.pem
  TLS_KEY: /certificates/node.pem
  TLS_CA: /certificates/ca.pem

x-tls-pictures: &pictures
  environment: *environment
  env_file: [certificates/token.env]

x-tls-raft: &raft
  env_file: [certificates/token.env]
  environment:
    <<: *environment
    PAGES: 1=https://localhost:${PORT_18081:-18081}/,2=https://localhost:${PORT_18082:-18082}/,3=https://localhost:${PORT_18083:-18083}/,4=https://localhost:${PORT_18084:-18084}/,5=https://localhost:${PORT_18085:-18085}/,6=https://localhost:${PORT_18086:-18086}/
    GATEWAY_PAGE: https://localhost:${PORT_18080:-18080}/

services:
  http-node1:
    <<: *pictures
    environment: {<<: *environment, PAGE: 'https://localhost:${PORT_5001:-5001}/'}
    volumes: ['./certificates/http-node1.pem:/certificates/node.pem:ro', &ca './certificates/ca.pem:/certificates/ca.pem:ro']

  grpc-node1:
    <<: *pictures
    volumes: ['./certificates/grpc-node1.pem:/certificates/node.pem:ro', *ca]

  grpc-node2:
    <<: *pictures
    volumes: ['./certificates/grpc-node2.pem:/certificates/node.pem:ro', *ca]

  grpc-node3:
    <<: *pictures
    volumes: ['./certificates/grpc-node3.pem:/certificates/node.pem:ro', *ca]

  raft-node1:
    <<: *raft
    volumes: ['./certificates/raft-node1.pem:/certificates/node.pem:ro', *ca]

  raft-node2:
    <<: *raft
    volumes: ['./certificates/raft-node2.pem:/certificates/node.pem:ro', *ca]

  raft-node3:
    <<: *raft
    volumes: ['./certificates/raft-node3.pem:/certificates/node.pem:ro', *ca]

  raft-node4:
    <<: *raft
    volumes: ['./certificates/raft-node4.pem:/certificates/node.pem:ro', *ca]

  raft-node5:
    <<: *raft
    volumes: ['./certificates/raft-node5.pem:/certificates/node.pem:ro', *ca]

  raft-node6:
    <<: *raft
    volumes: ['./certificates/raft-node6.pem:/certificates/node.pem:ro', *ca]

  raft-node6-joins:
    environment: *environment
    volumes: ['./certificates/client.pem:/certificates/node.pem:ro', *ca]

  nginx-grpc:
    command: [nginx, -c, /etc/nginx/nginx.tls.conf, -e, /dev/stderr, -g, 'daemon off;']
    volumes: ['./certificates/nginx-grpc.pem:/certificates/node.pem:ro', *ca]
