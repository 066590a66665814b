# A cluster of three nodes on one machine; see docs/start/containers.md.
name: aerolith

x-environment: &environment
  POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set it to the first password of the role postgres}
  AEROLITH_TOKEN: ${AEROLITH_TOKEN:?set it to the output of openssl rand -hex 16}
  AEROLITH_JOIN: db1,db2,db3
  AEROLITH_EXPECT: "3"

x-node: &node
  image: ${AEROLITH_IMAGE:-aerolith:0.1.0}
  # By default, each of the three would take 80% of the machine's memory.
  command: [--memory-limit, "${AEROLITH_MEMORY:-1GB}"]
  restart: unless-stopped
  stop_grace_period: 1m
  healthcheck:
    test: [CMD, curl, -fsS, "http://127.0.0.1:9433/ready"]
    interval: 5s
    start_period: 1m

services:
  db1:
    <<: *node
    environment: {<<: *environment, AEROLITH_ADVERTISE: db1}
    ports: ["127.0.0.1:5432:5432", "127.0.0.1:9433:9433"]
    volumes: ["db1:/var/lib/postgresql/data"]
  db2:
    <<: *node
    environment: {<<: *environment, AEROLITH_ADVERTISE: db2}
    ports: ["127.0.0.1:5433:5432", "127.0.0.1:9434:9433"]
    volumes: ["db2:/var/lib/postgresql/data"]
  db3:
    <<: *node
    environment: {<<: *environment, AEROLITH_ADVERTISE: db3}
    ports: ["127.0.0.1:5434:5432", "127.0.0.1:9435:9433"]
    volumes: ["db3:/var/lib/postgresql/data"]

volumes:
  db1:
  db2:
  db3:
