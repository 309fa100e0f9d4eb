# Three nodes on one machine, reached on the host's ports 7601 to 7603:
#   docker compose -f apps/server/deploy/compose.yaml up
#   raft-client set key value --peers 127.0.0.1:7601,127.0.0.1:7602,127.0.0.1:7603
x-node: &node
  build:
    context: ../../..
    dockerfile: apps/server/deploy/Dockerfile
  restart: unless-stopped
  # These nodes have no credentials, and rely on their ports being published only on the host's loopback address.
  # Before you publish a port elsewhere or share the network, replace this with tokens: see docs/operations/security.md.
  environment: { RAFT_INSECURE: 'true' }
  # The store may use half of this. Without it, each node would count on half of the machine.
  mem_limit: 2g

services:
  node1:
    <<: *node
    command: --id 1 --listen 0.0.0.0:7600 --peers 1=node1:7600,2=node2:7600,3=node3:7600
    ports: ['127.0.0.1:7601:7600']
    volumes: ['data1:/data']
  node2:
    <<: *node
    command: --id 2 --listen 0.0.0.0:7600 --peers 1=node1:7600,2=node2:7600,3=node3:7600
    ports: ['127.0.0.1:7602:7600']
    volumes: ['data2:/data']
  node3:
    <<: *node
    command: --id 3 --listen 0.0.0.0:7600 --peers 1=node1:7600,2=node2:7600,3=node3:7600
    ports: ['127.0.0.1:7603:7600']
    volumes: ['data3:/data']

volumes:
  data1:
  data2:
  data3:
