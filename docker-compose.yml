# Three nodes on this machine, and a link of 2,000 bit/s between e1 and e3:
#   make image && docker compose up
# Nodes: http://localhost:8001, 8002, 8003; e1 at :8000 too. Variables, from .env or the environment:
#   ERWIK_SECRET     lets the nodes join one another; `make image` writes it to .env
#   ERWIK_LINK_RATE  bit/s between e1 and e3, from 400 to 1000000
#   ERWIK_BIND       0.0.0.0 publishes the ports to other machines, too
# The nodes are open (ERWIK_OPEN): until the wiki has an account or a rule for /, whoever reaches a port may read and edit.

x-node: &node
  image: erwik
  restart: always
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 15s # the node takes up to 10 s to finish requests

x-shape: &shape
  image: erwik
  entrypoint: [/erwik-shape]
  healthcheck: {test: [CMD, /erwik-shape, --check], interval: 5s, timeout: 5s, start_period: 10s}
  restart: always
  read_only: true
  user: "0:0"
  cap_drop: [ALL]
  cap_add: [NET_ADMIN]
  security_opt: ["no-new-privileges:true"]

services:
  e1:
    <<: *node
    hostname: e1
    environment:
      ERWIK_ADVERTISE: e1:8000
      ERWIK_OPEN: "true"
      ERWIK_SECRET: "${ERWIK_SECRET:?is not set; make image writes it to .env}"
    ports: ["${ERWIK_BIND:-127.0.0.1}:8000:8000", "${ERWIK_BIND:-127.0.0.1}:8001:8000"]
    volumes: ["e1:/data"]

  e2:
    <<: *node
    hostname: e2
    environment:
      ERWIK_ADVERTISE: e2:8000
      ERWIK_JOIN: e1:8000
      ERWIK_OPEN: "true"
      ERWIK_SECRET: "${ERWIK_SECRET:?is not set; make image writes it to .env}"
    ports: ["${ERWIK_BIND:-127.0.0.1}:8002:8000"]
    volumes: ["e2:/data"]

  e3:
    <<: *node
    hostname: e3
    depends_on: [e1-shape] # so that e1 and e3 meet over the slow link
    environment:
      ERWIK_ADVERTISE: e3:8000
      ERWIK_JOIN: e2:8000
      ERWIK_OPEN: "true"
      ERWIK_SECRET: "${ERWIK_SECRET:?is not set; make image writes it to .env}"
    ports: ["${ERWIK_BIND:-127.0.0.1}:8003:8000"]
    volumes: ["e3:/data"]

  # Each sidecar shapes what its node sends to the other one; stop both and the link is fast.
  # The lock file in the volume tells a sidecar when its node has restarted.
  e1-shape:
    <<: *shape
    command: [--to, e3, --rate, "${ERWIK_LINK_RATE:-2000}", --lock, /node/lock]
    network_mode: service:e1
    depends_on: [e1]
    volumes: ["e1:/node:ro"]

  e3-shape:
    <<: *shape
    command: [--to, e1, --rate, "${ERWIK_LINK_RATE:-2000}", --lock, /node/lock]
    network_mode: service:e3
    depends_on: [e3]
    volumes: ["e3:/node:ro"]

volumes:
  e1:
  e2:
  e3:
