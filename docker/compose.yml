# Runs four validators, an observer, Prometheus and an SQL index in PostgreSQL on one machine. Each validator is set up as a
# separate member would do it.
#
#   docker compose -f docker/compose.yml up          (or docker-compose)
#
# Explorer: http://localhost:26600/explorer    Prometheus: http://localhost:9090
#
# SQL:  docker compose -f docker/compose.yml exec postgres psql
#
# The nodes use ports 26600 to 26608, and PostgreSQL uses 26632. To use 280xx instead:  QUORATE_PORTS=280 docker compose …
#
# Each validator keeps its keys in its own volume. The shared volume holds only public data: the validator descriptors, the
# observer's public key and the genesis document.

x-node: &node
  image: "${QUORATE_IMAGE:-quorate}"
  pull_policy: never
  init: true
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: { driver: json-file, options: { max-size: 10m, max-file: "3" } }

# Creates a member's keys and validator descriptor (card.json) at the first start.
x-member: &member
  <<: *node
  restart: "no"
  healthcheck: { disable: true }
  entrypoint: [sh, -ec]
  command:
    - |
      test -e /quorate/card.json || quorate keys new --name "$$NAME" --address "$$NAME:26601" --home /quorate
      cp /quorate/card.json "/consortium/$$NAME.card.json"

x-validator: &validator
  <<: *node
  restart: unless-stopped
  stop_grace_period: 30s
  mem_limit: 1g
  pids_limit: 256
  depends_on: { genesis: { condition: service_completed_successfully } }
  environment: &settings
    QUORATE_MEMORY_BYTES: "536870912"
    # This trial network serves clients without a token. Remove this line from a validator that you copy.
    QUORATE_RPC_OPEN: "true"
    QUORATE_RPC_HOSTS: validator-0,validator-1,validator-2,validator-3,observer
  entrypoint: [sh, -ec]
  command:
    - |
      cp /consortium/genesis.json /quorate/genesis.json
      QUORATE_PEERS=$$(cat /consortium/observer.key) exec quorate node

services:
  # This service also builds the image that the others use.
  member-0:
    <<: *member
    pull_policy: if_not_present
    build: { context: .., dockerfile: docker/Dockerfile, args: { QUORATE_COMMIT: "${QUORATE_COMMIT:-unknown}" } }
    environment: { NAME: validator-0 }
    volumes: ["validator-0:/quorate", "consortium:/consortium"]
  member-1: { <<: *member, environment: { NAME: validator-1 }, volumes: ["validator-1:/quorate", "consortium:/consortium"] }
  member-2: { <<: *member, environment: { NAME: validator-2 }, volumes: ["validator-2:/quorate", "consortium:/consortium"] }
  member-3: { <<: *member, environment: { NAME: validator-3 }, volumes: ["validator-3:/quorate", "consortium:/consortium"] }
  member-observer:
    <<: *member
    volumes: ["observer:/quorate", "consortium:/consortium"]
    command:
      - |
        test -e /quorate/keys/network.json || quorate keys new --observer --home /quorate
        quorate keys show --json --home /quorate | sed 's/.*"network":"\([0-9a-f]*\)".*/\1/' > /consortium/observer.key

  # Creates the genesis document at the first start, with one demo account whose key stays in the client's volume.
  genesis:
    <<: *member
    depends_on:
      member-0: { condition: service_completed_successfully }
      member-1: { condition: service_completed_successfully }
      member-2: { condition: service_completed_successfully }
      member-3: { condition: service_completed_successfully }
      member-observer: { condition: service_completed_successfully }
    volumes: ["consortium:/consortium", "client:/quorate"]
    command:
      - |
        test -e /consortium/genesis.json && exit
        test -e /quorate/account.json || quorate keys account --out /quorate/account.json
        address=$$(sed -n 's/.*"public": *"\([0-9a-f]*\)".*/\1/p' /quorate/account.json)
        quorate genesis merge /consortium/validator-?.card.json --name compose --out /consortium/genesis.json \
            --account "$$address=1000000,admin,issuer,member"

  validator-0:
    <<: *validator
    volumes: ["validator-0:/quorate", "consortium:/consortium:ro"]
    ports: ["127.0.0.1:${QUORATE_PORTS:-266}00:26600"]
  validator-1:
    <<: *validator
    volumes: ["validator-1:/quorate", "consortium:/consortium:ro"]
    ports: ["127.0.0.1:${QUORATE_PORTS:-266}02:26600"]
  validator-2:
    <<: *validator
    volumes: ["validator-2:/quorate", "consortium:/consortium:ro"]
    ports: ["127.0.0.1:${QUORATE_PORTS:-266}04:26600"]
  validator-3:
    <<: *validator
    volumes: ["validator-3:/quorate", "consortium:/consortium:ro"]
    ports: ["127.0.0.1:${QUORATE_PORTS:-266}06:26600"]
  observer:
    <<: *validator
    volumes: ["observer:/quorate", "consortium:/consortium:ro"]
    ports: ["127.0.0.1:${QUORATE_PORTS:-266}08:26600"]
    command:
      - |
        cp /consortium/genesis.json /quorate/genesis.json
        exec quorate node

  prometheus:
    build: prometheus
    image: quorate-prometheus
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    mem_limit: 512m
    depends_on: [validator-0]
    volumes: ["prometheus:/var/lib/prometheus"]
    ports: ["127.0.0.1:9090:9090"]

  # Holds the SQL index (docs/building/sql-index.md). Reports connect to the database `quorate` as the user `reports`, whose
  # password this command prints:  docker compose -f docker/compose.yml exec postgres cat /passwords/reports
  postgres:
    build: postgres
    image: quorate-postgres
    init: true
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    logging: { driver: json-file, options: { max-size: 10m, max-file: "3" } }
    restart: unless-stopped
    stop_grace_period: 30s
    mem_limit: 1g
    shm_size: 256m
    command: [-c, shared_buffers=256MB, -c, max_wal_size=4GB]
    volumes: ["postgres:/database", "postgres-passwords:/passwords"]
    ports: ["127.0.0.1:${QUORATE_PORTS:-266}32:5432"]

  # Verifies the observer's blocks and writes them to PostgreSQL.
  indexer:
    <<: *node
    restart: unless-stopped
    mem_limit: 1g
    healthcheck: { disable: true }
    depends_on: { observer: { condition: service_healthy }, postgres: { condition: service_healthy } }
    environment:
      QUORATE_RPC: "http://observer:26600"
      # The connection stays on this machine, in the network of these containers.
      QUORATE_DATABASE: "postgres://indexer@postgres/quorate?sslmode=disable"
    volumes: ["consortium:/consortium:ro", "postgres-passwords:/passwords:ro"]
    entrypoint: [sh, -ec]
    command:
      - |
        PGPASSWORD=$$(cat /passwords/indexer) exec quorate index --genesis /consortium/genesis.json

  # A command-line client for the demo account:  docker compose -f docker/compose.yml run --rm client tx transfer …
  client:
    <<: *node
    profiles: [client]
    healthcheck: { disable: true }
    environment: { QUORATE_RPC: "http://validator-0:26600" }
    volumes: ["client:/quorate"]

volumes:
  consortium:
  validator-0:
  validator-1:
  validator-2:
  validator-3:
  observer:
  client:
  prometheus:
  postgres:
  postgres-passwords:
