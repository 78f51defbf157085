# compose-cluster.yaml: three peers on one machine, with REST on ports 6333, 6343 and 6353
# and gRPC one port higher. Their port 6335 stays inside the compose network. Set
# VECEXT_API_KEY before you publish a port beyond this machine.
#
#   docker compose -f cluster/packaging/compose-cluster.yaml up
name: vecext-cluster

x-peer: &peer
  build:
    context: ../..
    dockerfile: cluster/packaging/Dockerfile
  restart: unless-stopped
  environment:
    QDRANT__CLUSTER__ENABLED: "true"
    # With an empty volume, this peer founds a cluster. Name another before you replace its volume.
    QDRANT_BOOTSTRAP: http://${VECEXT_BOOTSTRAP_PEER:-peer1}:6335
    # It founds none if one of these is in a cluster already.
    VECEXT__CLUSTER__PEERS: peer1,peer2,peer3
    QDRANT__SERVICE__API_KEY: ${VECEXT_API_KEY:-}
    # By default each peer could take a quarter of the machine's memory.
    VECEXT__POSTGRES__SHARED_BUFFERS_MB: ${VECEXT_SHARED_BUFFERS_MB:-512}
  stop_grace_period: 2m
  shm_size: 256mb

# No peer waits for another to be healthy: after a restart they need each other for a majority.
services:
  peer1:
    <<: *peer
    command: [--uri, "http://peer1:6335"]
    ports: ["127.0.0.1:6333:6333", "127.0.0.1:6334:6334"]
    volumes: ["peer1:/var/lib/vecextd/storage"]
  peer2:
    <<: *peer
    command: [--uri, "http://peer2:6335"]
    ports: ["127.0.0.1:6343:6333", "127.0.0.1:6344:6334"]
    volumes: ["peer2:/var/lib/vecextd/storage"]
  peer3:
    <<: *peer
    command: [--uri, "http://peer3:6335"]
    ports: ["127.0.0.1:6353:6333", "127.0.0.1:6354:6334"]
    volumes: ["peer3:/var/lib/vecextd/storage"]

volumes:
  peer1:
  peer2:
  peer3:
