# Rockpool on one machine: three nodes, a front door with TLS, STUN, and a relay and an always-on member where they are
# wanted. deploy/README.md walks through it.
#
#   cd deploy && echo 'ROCKPOOL_HOST=pool.example.org' >.env && docker compose up --detach
#
# Survives: the loss of any one process or container, and a restart of the machine. Does not survive the loss of the
# machine or its disk. Readable by docker compose v2 and docker-compose 1.29.

x-rockpool: &rockpool
  image: rockpool
  build: { context: .., dockerfile: deploy/Dockerfile }
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: &logging
    driver: json-file
    options: { max-size: 10m, max-file: "3" }

# What .env may set; `settings` refuses every other name there. Empty is the default of the node.
x-settings: &settings
  ROCKPOOL_HOST: ${ROCKPOOL_HOST:?set ROCKPOOL_HOST to the public host name, such as pool.example.org}
  ROCKPOOL_FORMER_HOSTS: ${ROCKPOOL_FORMER_HOSTS:-}
  ROCKPOOL_RELAY: ${ROCKPOOL_RELAY:-}
  # Further STUN servers, beside the one of this file.
  ROCKPOOL_STUN_URLS: stun:${ROCKPOOL_HOST}:3478,${ROCKPOOL_STUN_URLS:-}
  # Only the front door can reach a node's HTTP port; it names the client's address.
  ROCKPOOL_TRUSTED_PROXIES: ${ROCKPOOL_TRUSTED_PROXIES:-uniquelocal}
  ROCKPOOL_BACKUP_KEY: ${ROCKPOOL_BACKUP_KEY:-}
  ROCKPOOL_DISK_BALLAST: ${ROCKPOOL_DISK_BALLAST:-}
  ROCKPOOL_DISK_FREE_MIN: ${ROCKPOOL_DISK_FREE_MIN:-}
  ROCKPOOL_LOG_FORMAT: ${ROCKPOOL_LOG_FORMAT:-}
  ROCKPOOL_LOG_LEVEL: ${ROCKPOOL_LOG_LEVEL:-}
  ROCKPOOL_PUBLIC_ORIGIN: ${ROCKPOOL_PUBLIC_ORIGIN:-}
  ROCKPOOL_PUSH_SERVICES: ${ROCKPOOL_PUSH_SERVICES:-}
  ROCKPOOL_NOTIFY_SERVICE: ${ROCKPOOL_NOTIFY_SERVICE:-}
  ROCKPOOL_TURN_URLS: ${ROCKPOOL_TURN_URLS:-}
  ROCKPOOL_TURN_SECRET_FILE: ${ROCKPOOL_TURN_SECRET_FILE:-}
  ROCKPOOL_TURN_USERNAME: ${ROCKPOOL_TURN_USERNAME:-}
  ROCKPOOL_TURN_PASSWORD_FILE: ${ROCKPOOL_TURN_PASSWORD_FILE:-}

# `init` writes it to /relay/secret. Empty: the relay of this file keeps its secret, or gets a random one.
x-relay-secret: &relay-secret
  RELAY_SECRET: ${RELAY_SECRET:-}

# Where node 1 writes a backup every day: a volume, or a folder of this machine that user 1000 may write to.
x-backup: &backup
  ROCKPOOL_BACKUP_DIR: ${ROCKPOOL_BACKUP_DIR:-}

# The same for the always-on member (docs/always-on.md).
x-always-on: &always-on
  ROCKPOOL_ALWAYS_ON: ${ROCKPOOL_ALWAYS_ON:-no}
  ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY: ${ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY:-yes}
  ROCKPOOL_AGENT_DISK_LIMIT: ${ROCKPOOL_AGENT_DISK_LIMIT:-10GB}

# The same for the front door. docs/proxies.md says when they are of use.
x-front-door: &front-door
  FRONT_DOOR_SCHEME: ${FRONT_DOOR_SCHEME:-https}
  FRONT_DOOR_HTTP: ${FRONT_DOOR_HTTP:-80}
  FRONT_DOOR_HTTPS: ${FRONT_DOOR_HTTPS:-443}

x-node: &node
  <<: *rockpool
  command: [node]
  environment: &node-settings
    <<: *settings
    ROCKPOOL_HTTP_PORT: "8080"
    ROCKPOOL_PEER_PORT: "7400"
    # STUN runs beside the nodes: behind the engine's address translation it would see wrong addresses.
    ROCKPOOL_STUN_PORT: "0"
  depends_on:
    init: { condition: service_completed_successfully }
  stop_grace_period: 30s
  # Healthy means ready to serve everything, so that an update can go from node to node. Nothing is restarted for it.
  # The shell asks by itself: starting a program for it would cost more than the answer.
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && read -r _ status _ <&3 && [ "$$status" = 200 ]
    interval: 10s
    timeout: 30s
    retries: 3
    start_period: 30s

services:
  # Ends with an error if a node, the front door or the relay could not use the settings, so that none starts with them.
  settings:
    <<: *rockpool
    command: [config, --dotenv, /deploy/.env]
    environment:
      <<: [*settings, *relay-secret, *backup, *always-on, *front-door]
    restart: "no"
    network_mode: none
    # For an .env that only its owner may read.
    user: root
    cap_add: [DAC_OVERRIDE]
    volumes: [".:/deploy:ro"]

  # Makes the cluster once, on empty volumes; later it finds the cluster and ends at once. It also configures the relay.
  init:
    <<: *rockpool
    environment:
      <<: [*settings, *relay-secret]
    depends_on:
      settings: { condition: service_completed_successfully }
    command:
      - init
      - --data
      - /nodes
      - --nodes
      - 1=node-1.peers:7400,2=node-2.peers:7400,3=node-3.peers:7400
    restart: "no"
    network_mode: none
    volumes:
      - node-1:/nodes/node-1
      - node-2:/nodes/node-2
      - node-3:/nodes/node-3
      - relay:/relay
      - ${ROCKPOOL_BACKUP_DIR:-backups}:/backups:ro

  node-1:
    <<: *node
    environment:
      <<: *node-settings
      ROCKPOOL_PEER_ANNOUNCE: node-1.peers:7400
      ROCKPOOL_BACKUP_DIR: /backups
    volumes:
      - node-1:/data
      - relay:/relay:ro
      - ${ROCKPOOL_BACKUP_DIR:-backups}:/backups
    networks:
      front: {}
      push: {}
      peers: { aliases: [node-1.peers] }

  node-2:
    <<: *node
    environment:
      <<: *node-settings
      ROCKPOOL_PEER_ANNOUNCE: node-2.peers:7400
    volumes: [node-2:/data, relay:/relay:ro]
    networks:
      front: {}
      push: {}
      peers: { aliases: [node-2.peers] }

  node-3:
    <<: *node
    environment:
      <<: *node-settings
      ROCKPOOL_PEER_ANNOUNCE: node-3.peers:7400
    volumes: [node-3:/data, relay:/relay:ro]
    networks:
      front: {}
      push: {}
      peers: { aliases: [node-3.peers] }

  # The one public origin. Gets and renews its certificate by itself.
  front-door:
    image: caddy:2
    restart: unless-stopped
    read_only: true
    # Ports below 1024, and a Caddyfile that only its owner may read.
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE, DAC_OVERRIDE]
    security_opt: ["no-new-privileges:true"]
    # A Caddyfile cannot put a scheme before each name of a list. By the copies ./apply sees whether the files have changed.
    command:
      - sh
      - -c
      - |
        for host in $$(echo "$$ROCKPOOL_FORMER_HOSTS" | tr , '\n' | tr -d ' ' | sort -u | grep -ivxF "$$ROCKPOOL_HOST"); do
          export FORMER_SITES="$$FORMER_SITES $$FRONT_DOOR_SCHEME://$$host" FORMER_HTTP_SITES="$$FORMER_HTTP_SITES http://$$host"
        done
        cp /etc/caddy/Caddyfile /etc/caddy/*.caddy /config/ 2>/dev/null
        exec caddy run --config /etc/caddy/Caddyfile --adapter caddyfile
    environment:
      <<: *front-door
      ROCKPOOL_HOST: ${ROCKPOOL_HOST}
      ROCKPOOL_FORMER_HOSTS: ${ROCKPOOL_FORMER_HOSTS:-}
    depends_on:
      settings: { condition: service_completed_successfully }
    ports:
      - "${FRONT_DOOR_HTTP:-80}:80"
      - "${FRONT_DOOR_HTTPS:-443}:443"
    networks: [edge, front]
    volumes:
      - ./Caddyfile:/etc/caddy/Caddyfile:ro
      - caddy-data:/data
      - caddy-config:/config
    logging: *logging

  # On the machine's own network, so that answers name the clients' real addresses.
  stun:
    <<: *rockpool
    command: [stun, --port, "3478"]
    environment: { ROCKPOOL_LOG_FORMAT: "${ROCKPOOL_LOG_FORMAT:-}" }
    network_mode: host
    healthcheck:
      test:
        - CMD
        - bash
        - -c
        # A Binding request (RFC 8489), and the first byte of its answer.
        - exec 3<>/dev/udp/127.0.0.1/3478 && printf '\0\1\0\0\x21\x12\xa4\x42rockpool----' >&3 && read -r -n 1 -t 20 <&3
      interval: 30s
      timeout: 30s
      retries: 3

  # Passes on what devices without a direct path send each other, if ROCKPOOL_RELAY=yes; else it waits.
  relay:
    <<: *rockpool
    image: rockpool-relay
    build: relay
    # It has nothing to save, and as the container's first process it would not hear a gentler one.
    stop_signal: SIGKILL
    environment:
      ROCKPOOL_HOST: ${ROCKPOOL_HOST}
      ROCKPOOL_RELAY: ${ROCKPOOL_RELAY:-}
    depends_on:
      init: { condition: service_completed_successfully }
    # As `stun`, and for thousands of ports.
    network_mode: host
    volumes: [relay:/relay:ro]
    tmpfs: [/tmp]
    healthcheck:
      test: [CMD-SHELL, "[ ! -e relay.pid ] || turnutils_stunclient -p 3479 127.0.0.1"]
      interval: 30s
      timeout: 30s
      retries: 3

  # A device of an administrator that keeps the pools of those who ask, if ROCKPOOL_ALWAYS_ON=yes; else it waits.
  always-on:
    <<: *rockpool
    entrypoint: [bash, -c]
    command:
      - |
        case $${ROCKPOOL_ALWAYS_ON,,} in
          yes | true | on | 1) ;;
          *)
            echo 'No always-on member is wanted: ROCKPOOL_ALWAYS_ON=yes in .env starts it.'
            trap exit TERM
            sleep infinity & wait
            ;;
        esac
        [ -s /key/passphrase ] || { (umask 077 && head -c 32 /dev/urandom | base64 >/key/passphrase) && sync /key/passphrase; }
        # Standard output has the messages of its pools, which belong in no log.
        exec rockpool agent --server "$${ROCKPOOL_PUBLIC_ORIGIN:-https://$$ROCKPOOL_HOST}" >/dev/null
    environment:
      <<: *always-on
      ROCKPOOL_HOST: ${ROCKPOOL_HOST}
      ROCKPOOL_PUBLIC_ORIGIN: ${ROCKPOOL_PUBLIC_ORIGIN:-}
      ROCKPOOL_AGENT_DATA: /data
      # On a volume of its own, so that a copy of the data does not have the device's keys.
      ROCKPOOL_PASSPHRASE_FILE: /key/passphrase
    depends_on:
      settings: { condition: service_completed_successfully }
    # Its name among the devices of the account.
    hostname: always-on
    # As `stun`, so that members reach it directly. It reaches the cluster as they do, at the public origin.
    network_mode: host
    volumes: [always-on:/data, always-on-key:/key]

networks:
  # From the outside to the front door.
  edge: {}
  # From the nodes to the push services of browsers. It has no published port.
  push: {}
  # From the front door to the nodes.
  front: { internal: true }
  # Among the nodes.
  peers: { internal: true }

# Named for good, so that the data is found again whatever this folder is called.
volumes:
  relay: { name: rockpool-relay }
  backups: { name: rockpool-backups }
  node-1: { name: rockpool-node-1 }
  node-2: { name: rockpool-node-2 }
  node-3: { name: rockpool-node-3 }
  always-on: { name: rockpool-always-on }
  always-on-key: { name: rockpool-always-on-key }
  caddy-data: { name: rockpool-caddy-data }
  caddy-config: { name: rockpool-caddy-config }
