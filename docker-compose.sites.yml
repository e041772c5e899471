# Two sites of two nodes each, and one line of 2,000 bit/s that all traffic between the sites shares:
#   make image && docker compose -f docker-compose.sites.yml up
# Site a: http://localhost:8011 and 8012. Site b: 8013 and 8014. The variables are those of docker-compose.yml.

# A site is one network namespace, in which its nodes run. Its container throttles what goes to the other site.
x-site: &site
  image: erwik
  entrypoint: [/erwik-shape]
  healthcheck: {test: [CMD, /erwik-shape, --check], interval: 2s, timeout: 5s, start_period: 30s}
  networks: [line]
  read_only: true
  user: "0:0"
  cap_drop: [ALL]
  cap_add: [NET_ADMIN]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  image: erwik
  healthcheck: {test: [CMD, /erwik, status], interval: 5s, timeout: 5s, start_period: 5m} # a join across the line is slow
  restart: on-failure
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 15s # the node takes up to 10 s to finish requests

x-settings: &settings
  ERWIK_OPEN: "true" # until the wiki has an account or a rule for /, whoever reaches a port may read and edit
  ERWIK_SECRET: "${ERWIK_SECRET:?is not set; make image writes it to .env}"

services:
  site-a:
    <<: *site
    command: [--to, site-b, --rate, "${ERWIK_LINK_RATE:-2000}"]
    ports: ["${ERWIK_BIND:-127.0.0.1}:8011:8011", "${ERWIK_BIND:-127.0.0.1}:8012:8012"]

  site-b:
    <<: *site
    command: [--to, site-a, --rate, "${ERWIK_LINK_RATE:-2000}"]
    ports: ["${ERWIK_BIND:-127.0.0.1}:8013:8013", "${ERWIK_BIND:-127.0.0.1}:8014:8014"]

  a1:
    <<: *node
    network_mode: service:site-a
    depends_on: {site-a: {condition: service_healthy}, site-b: {condition: service_healthy}}
    environment:
      <<: *settings
      ERWIK_NAME: a1
      ERWIK_MESH_SITE: a
      ERWIK_LISTEN: ":8011"
      ERWIK_NODE: http://localhost:8011
      ERWIK_ADVERTISE: site-a:8011
    volumes: ["a1:/data"]

  a2:
    <<: *node
    network_mode: service:site-a
    depends_on: {a1: {condition: service_started}}
    environment:
      <<: *settings
      ERWIK_NAME: a2
      ERWIK_MESH_SITE: a
      ERWIK_LISTEN: ":8012"
      ERWIK_NODE: http://localhost:8012
      ERWIK_ADVERTISE: site-a:8012
      ERWIK_JOIN: site-a:8011
    volumes: ["a2:/data"]

  # Only b1 joins across the line. b2 joins b1 after that.
  b1:
    <<: *node
    network_mode: service:site-b
    depends_on: {a1: {condition: service_healthy}}
    environment:
      <<: *settings
      ERWIK_NAME: b1
      ERWIK_MESH_SITE: b
      ERWIK_LISTEN: ":8013"
      ERWIK_NODE: http://localhost:8013
      ERWIK_ADVERTISE: site-b:8013
      ERWIK_JOIN: site-a:8011
    volumes: ["b1:/data"]

  b2:
    <<: *node
    network_mode: service:site-b
    depends_on: {b1: {condition: service_healthy}}
    environment:
      <<: *settings
      ERWIK_NAME: b2
      ERWIK_MESH_SITE: b
      ERWIK_LISTEN: ":8014"
      ERWIK_NODE: http://localhost:8014
      ERWIK_ADVERTISE: site-b:8014
      ERWIK_JOIN: site-b:8013
    volumes: ["b2:/data"]

networks:
  line:

volumes:
  a1:
  a2:
  b1:
  b2:
