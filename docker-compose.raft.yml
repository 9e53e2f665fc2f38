# music-raft: five Raft nodes and the nginx gateway.
#
#   docker-compose -f docker-compose.raft.yml up --build       (or: docker compose -f ...)
#   docker logs -f raft-node2 | grep -v heartbeat              watch elections and writes as they happen
#   http://localhost:18080/                                    look at all of it
#
# A sixth node joins the running cluster, and leaves it again:
#
#   docker-compose -f docker-compose.raft.yml --profile sixth up --build -d
#   docker-compose -f docker-compose.raft.yml exec raft-node1 music-queue member remove 6
#   docker-compose -f docker-compose.raft.yml --profile sixth rm -sf raft-node6 raft-node6-joins
#
# Nodes start in any order, and none waits for another, because any two of them may be down. The services have no
# `image:`, because newer Compose versions fail when several services build the same tag at the same time. The
# images share all layers.

# As in docker-compose.2pc.yml, no other file has these names.
x-raft-container: &hardened
  networks: [raft]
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

x-raft-node: &node
  <<: *hardened
  build: .
  user: node
  # The gateway finds every node by this one name.
  networks: {raft: {aliases: [raft-nodes]}}
  command: [node, --expose-gc, --no-allocation-site-pretenuring, --max-semi-space-size=32, dist/music-raft/server/main.js]

x-raft-environment: &environment
  LOG_FORMAT: ${LOG_FORMAT:-pretty}
  LOG_LEVEL: ${LOG_LEVEL:-info}
  # Only this machine can reach the ports. If you open them to others, remove both lines, because with FAULTS the
  # pages can inject faults.
  FAULTS: 'true'
  LOCAL_PORTS: 'true'
  # The leader sends a heartbeat every second. A node that receives none for 1.5 to 3 seconds starts an election.
  HEARTBEAT_INTERVAL_MS: ${HEARTBEAT_INTERVAL_MS:-1000}
  ELECTION_TIMEOUT_MIN_MS: ${ELECTION_TIMEOUT_MIN_MS:-1500}
  ELECTION_TIMEOUT_MAX_MS: ${ELECTION_TIMEOUT_MAX_MS:-3000}
  # These have their defaults if they are empty.
  FAST_FAILOVER: ${FAST_FAILOVER:-}
  SNAPSHOT_ENTRIES: ${SNAPSHOT_ENTRIES:-}
  SNAPSHOT_INTERVAL_MS: ${SNAPSHOT_INTERVAL_MS:-}
  MAX_LOG_BYTES: ${MAX_LOG_BYTES:-}
  MAX_PENDING_REQUESTS: ${MAX_PENDING_REQUESTS:-}
  REQUEST_TIMEOUT_MS: ${REQUEST_TIMEOUT_MS:-}
  MAX_TRACKS: ${MAX_TRACKS:-}
  MAX_HISTORY: ${MAX_HISTORY:-}
  MAX_SESSIONS: ${MAX_SESSIONS:-}
  ADMIN_TOKEN: ${ADMIN_TOKEN:-}
  # Nothing is recorded if RECORD is empty.
  RECORD: ${RECORD:-}
  RECORD_MAX_BYTES: ${RECORD_MAX_BYTES:-}
  # For music-queue, the command line.
  QUEUE_ENDPOINTS: &endpoints raft-node1:50051,raft-node2:50051,raft-node3:50051,raft-node4:50051,raft-node5:50051
  PEERS: &peers 1=raft-node1:50050,2=raft-node2:50050,3=raft-node3:50050,4=raft-node4:50050,5=raft-node5:50050
  # The addresses of the pages for a browser on this machine. A page goes on with another one when its node fails.
  PAGES: 1=http://localhost:${PORT_18081:-18081}/,2=http://localhost:${PORT_18082:-18082}/,3=http://localhost:${PORT_18083:-18083}/,4=http://localhost:${PORT_18084:-18084}/,5=http://localhost:${PORT_18085:-18085}/,6=http://localhost:${PORT_18086:-18086}/
  GATEWAY_PAGE: http://localhost:${PORT_18080:-18080}/
  PORT: '50051'
  HTTP_PORT: '8080'
  DATA_DIR: /data

services:
  raft-node1:
    <<: *node
    container_name: raft-node1
    environment: {<<: *environment, NODE_ID: '1'}
    ports: ['127.0.0.1:${PORT_50051:-50051}:50051', '127.0.0.1:${PORT_18081:-18081}:8080']
    volumes: ['raft-node1:/data']

  raft-node2:
    <<: *node
    container_name: raft-node2
    environment: {<<: *environment, NODE_ID: '2'}
    ports: ['127.0.0.1:${PORT_50052:-50052}:50051', '127.0.0.1:${PORT_18082:-18082}:8080']
    volumes: ['raft-node2:/data']

  raft-node3:
    <<: *node
    container_name: raft-node3
    environment: {<<: *environment, NODE_ID: '3'}
    ports: ['127.0.0.1:${PORT_50053:-50053}:50051', '127.0.0.1:${PORT_18083:-18083}:8080']
    volumes: ['raft-node3:/data']

  raft-node4:
    <<: *node
    container_name: raft-node4
    environment: {<<: *environment, NODE_ID: '4'}
    ports: ['127.0.0.1:${PORT_50054:-50054}:50051', '127.0.0.1:${PORT_18084:-18084}:8080']
    volumes: ['raft-node4:/data']

  raft-node5:
    <<: *node
    container_name: raft-node5
    environment: {<<: *environment, NODE_ID: '5'}
    ports: ['127.0.0.1:${PORT_50055:-50055}:50051', '127.0.0.1:${PORT_18085:-18085}:8080']
    volumes: ['raft-node5:/data']

  nginx-grpc:
    <<: *hardened
    container_name: nginx-grpc
    build: music-raft/gateway
    ports: ['127.0.0.1:${PORT_15051:-15051}:50051', '127.0.0.1:${PORT_18080:-18080}:8081']
    tmpfs: [/tmp]

  # This node is not a member at first. It waits until the cluster adds it.
  raft-node6:
    <<: *node
    profiles: [sixth]
    container_name: raft-node6
    environment:
      <<: *environment
      NODE_ID: '6'
      JOIN: 'true'
      PEERS: 1=raft-node1:50050,2=raft-node2:50050,3=raft-node3:50050,4=raft-node4:50050,5=raft-node5:50050,6=raft-node6:50050
    ports: ['127.0.0.1:${PORT_50056:-50056}:50051', '127.0.0.1:${PORT_18086:-18086}:8080']
    volumes: ['raft-node6:/data']

  # Asks the leader to add the sixth node, waits until that node has caught up and can vote, and ends.
  raft-node6-joins:
    <<: *hardened
    profiles: [sixth]
    container_name: raft-node6-joins
    build: .
    user: node
    restart: on-failure
    environment:
      QUEUE_ENDPOINTS: *endpoints
      ADMIN_TOKEN: ${ADMIN_TOKEN:-}
    command: [music-queue, --timeout, 60s, member, add, '6', 'raft-node6:50050', --voter]

networks:
  raft:

volumes:
  raft-node1:
  raft-node2:
  raft-node3:
  raft-node4:
  raft-node5:
  raft-node6:
