# Three nodes and an executor on one machine. Build the image as the Dockerfile says, then:
#
#   docker compose -f node/deploy/compose.yaml up -d
#   docker compose -f node/deploy/compose.yaml exec n1 belfry user link admin --data /data
name: belfry

x-node: &node
  image: belfry
  restart: unless-stopped
  stop_grace_period: 60s
  depends_on:
    keys: {condition: service_completed_successfully}

services:
  # Makes the keys at the first start, and keeps them later. The image's user owns these two paths, and so the new volumes.
  keys:
    image: belfry
    command: cluster secrets --nodes /data --executors /var/cache/belfry
    volumes: ["node-keys:/data", "executor-keys:/var/cache/belfry"]

  n1:
    <<: *node
    command: >-
      node --name n1 --advertise n1 --replace-lost --data /data --bootstrap-expect 3 --join n1:7420,n2:7420,n3:7420
      --nats-addr 0.0.0.0:4222 --http-addr 0.0.0.0:8420 --raft-addr 0.0.0.0:7420 --cluster-addr 0.0.0.0:6222
      --url https://localhost:8421 --cluster-key /keys/cluster.key --executors-key /keys/executors.key
      --secrets-key /keys/secrets.key --no-exec --grace 30s
    ports: ["127.0.0.1:8421:8420"]
    volumes: ["n1:/data", "node-keys:/keys:ro"]

  n2:
    <<: *node
    command: >-
      node --name n2 --advertise n2 --replace-lost --data /data --bootstrap-expect 3 --join n1:7420,n2:7420,n3:7420
      --nats-addr 0.0.0.0:4222 --http-addr 0.0.0.0:8420 --raft-addr 0.0.0.0:7420 --cluster-addr 0.0.0.0:6222
      --url https://localhost:8421 --cluster-key /keys/cluster.key --executors-key /keys/executors.key
      --secrets-key /keys/secrets.key --no-exec --grace 30s
    ports: ["127.0.0.1:8422:8420"]
    volumes: ["n2:/data", "node-keys:/keys:ro"]

  n3:
    <<: *node
    command: >-
      node --name n3 --advertise n3 --replace-lost --data /data --bootstrap-expect 3 --join n1:7420,n2:7420,n3:7420
      --nats-addr 0.0.0.0:4222 --http-addr 0.0.0.0:8420 --raft-addr 0.0.0.0:7420 --cluster-addr 0.0.0.0:6222
      --url https://localhost:8421 --cluster-key /keys/cluster.key --executors-key /keys/executors.key
      --secrets-key /keys/secrets.key --no-exec --grace 30s
    ports: ["127.0.0.1:8423:8420"]
    volumes: ["n3:/data", "node-keys:/keys:ro"]

  executor:
    <<: *node
    # The image's health check asks port 8420.
    command: >-
      exec --nats tls://n1:4222,tls://n2:4222,tls://n3:4222 --credentials /keys/executors.key --grace 30s
      --health-addr 127.0.0.1:8420
    volumes: ["executor-keys:/keys:ro"]

volumes:
  node-keys:
  executor-keys:
  n1:
  n2:
  n3:
