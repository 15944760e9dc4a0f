# Rockpool on one machine: three nodes, a front door with TLS, STUN, and a mailbox, a relay and an always-on member
# where they are wanted. docs/operating/other-ways.md walks through it.
#
#   cd deploy && echo 'ROCKPOOL_HOST=pool.example.org' >.env && docker compose up --detach
#
# Survives: the loss of any one process or container, and a restart of the machine. Does not survive the loss of the
# machine or its disk. Readable by docker compose v2 and docker-compose 1.29.

x-rockpool: &rockpool
  image: rockpool
  # It is built or loaded here. An image of this name in a registry is somebody else's.
  pull_policy: never
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: &logging
    driver: json-file
    options: { max-size: 10m, max-file: "3" }

# While the settings of .env are refused, services start with the last accepted ones: see the file `guard`.
x-with-fallback: &with-fallback '[ ! -e /settings/fallback ] || . /settings/fallback; exec "$$@"'

# Where clients find the relay (docs/operating/relay-and-stun.md).
x-relay: &relay
  RELAY_HOST: ${RELAY_HOST:-}
  RELAY_ADDRESS: ${RELAY_ADDRESS:-}
  RELAY_PORT: ${RELAY_PORT:-}
  RELAY_PORT_RANGE: ${RELAY_PORT_RANGE:-}

# What .env may set; `settings` refuses names that only resemble these. Empty is the default of the node.
x-settings: &settings
  <<: *relay
  STUN_HOST: ${STUN_HOST:-}
  STUN_PORT: ${STUN_PORT:-}
  # Nodes read the names above only beside this one.
  STARTED_BY: rockpool-compose
  # How nodes reach what clients use, to check it.
  HEALTH_FRONT_DOOR: ${FRONT_DOOR_SCHEME:-https}://front-door
  HEALTH_OWN_HOSTS: ${ROCKPOOL_HOST},${STUN_HOST:-},${RELAY_HOST:-}
  ROCKPOOL_HOST: ${ROCKPOOL_HOST:?set ROCKPOOL_HOST to the public host name, such as pool.example.org}
  ROCKPOOL_FORMER_HOSTS: ${ROCKPOOL_FORMER_HOSTS:-}
  ROCKPOOL_RELAY: ${ROCKPOOL_RELAY:-}
  # Further STUN servers, beside the one of this file.
  ROCKPOOL_STUN_URLS: stun:${ROCKPOOL_HOST}:3478,${ROCKPOOL_STUN_URLS:-}
  # Only the front door can reach a node's HTTP port; it names the client's address.
  ROCKPOOL_TRUSTED_PROXIES: uniquelocal,${ROCKPOOL_TRUSTED_PROXIES:-}
  ROCKPOOL_BACKUP_KEY: ${ROCKPOOL_BACKUP_KEY:-}
  ROCKPOOL_DISK_BALLAST: ${ROCKPOOL_DISK_BALLAST:-}
  ROCKPOOL_DISK_FREE_MIN: ${ROCKPOOL_DISK_FREE_MIN:-}
  ROCKPOOL_LOG_FORMAT: ${ROCKPOOL_LOG_FORMAT:-}
  ROCKPOOL_LOG_LEVEL: ${ROCKPOOL_LOG_LEVEL:-}
  ROCKPOOL_PUBLIC_ORIGIN: ${ROCKPOOL_PUBLIC_ORIGIN:-}
  ROCKPOOL_PUSH_SERVICES: ${ROCKPOOL_PUSH_SERVICES:-}
  ROCKPOOL_PUSH_CONTACT: ${ROCKPOOL_PUSH_CONTACT:-}
  ROCKPOOL_NOTIFY_SERVICE: ${ROCKPOOL_NOTIFY_SERVICE:-}
  # A node of an earlier release would refuse the names that these have in .env.
  INSTALLERS_AT: ${ROCKPOOL_INSTALLERS:-}
  APP_ORIGINS: ${ROCKPOOL_APP_ORIGINS:-}
  PAPER_OFFER: ${ROCKPOOL_PAPER_OFFER:-}
  ROCKPOOL_TURN_URLS: ${ROCKPOOL_TURN_URLS:-}
  ROCKPOOL_TURN_SECRET_FILE: ${ROCKPOOL_TURN_SECRET_FILE:-}
  ROCKPOOL_TURN_USERNAME: ${ROCKPOOL_TURN_USERNAME:-}
  ROCKPOOL_TURN_PASSWORD_FILE: ${ROCKPOOL_TURN_PASSWORD_FILE:-}

# `init` writes it to /relay/secret. Empty: the relay of this file keeps its secret, or gets a random one.
x-relay-secret: &relay-secret
  RELAY_SECRET: ${RELAY_SECRET:-}

# By this secret a node with an empty volume joins the others (docs/operating/other-ways.md). `init` writes the file: what .env says, or else
# a random one, once.
x-cluster-secret: &cluster-secret
  CLUSTER_SECRET: ${CLUSTER_SECRET:-}
  MACHINE_PEERS: ${MACHINE_PEERS:-}

x-forming: &forming
  CLUSTER_SECRET_FILE: /cluster/secret
  CLUSTER_NODES: node-1.peers:7400,node-2.peers:7400,node-3.peers:7400

# A node of an earlier release would refuse the name that this has in .env.
x-alerts: &alerts
  ALERT_WEBHOOK: ${ROCKPOOL_ALERT_WEBHOOK:-}

# Where node 1 and the mailbox write their backups: a volume, or a folder of this machine that user 1000 may write to.
x-backup: &backup
  ROCKPOOL_BACKUP_DIR: ${ROCKPOOL_BACKUP_DIR:-}

# The same for the always-on member (docs/using/always-on.md).
x-always-on: &always-on
  ROCKPOOL_ALWAYS_ON: ${ROCKPOOL_ALWAYS_ON:-no}
  ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY: ${ROCKPOOL_ALWAYS_ON_FOR_EVERYBODY:-yes}
  ROCKPOOL_AGENT_DISK_LIMIT: ${ROCKPOOL_AGENT_DISK_LIMIT:-10GB}

# The same for the mailbox (docs/operating/mailbox-server.md). Nodes must not get these: one of an earlier release would refuse them.
x-mailbox-place: &mailbox-place
  ROCKPOOL_MAILBOX: ${ROCKPOOL_MAILBOX:-}
  ROCKPOOL_MAILBOX_MACHINE: ${ROCKPOOL_MAILBOX_MACHINE:-}
  # The file `guard` gives the accepted ones only to services with this name.
  WITH_MAILBOX_SETTINGS: "yes"

x-mailbox: &mailbox
  <<: *mailbox-place
  ROCKPOOL_MAILBOX_QUOTA: ${ROCKPOOL_MAILBOX_QUOTA:-}
  ROCKPOOL_MAILBOX_POOL_QUOTA: ${ROCKPOOL_MAILBOX_POOL_QUOTA:-}
  ROCKPOOL_MAILBOX_ACCOUNT_QUOTA: ${ROCKPOOL_MAILBOX_ACCOUNT_QUOTA:-}
  ROCKPOOL_MAILBOX_FILE_MAX: ${ROCKPOOL_MAILBOX_FILE_MAX:-}
  ROCKPOOL_MAILBOX_FREE_MIN: ${ROCKPOOL_MAILBOX_FREE_MIN:-}
  ROCKPOOL_DISK_FREE_MIN: ${ROCKPOOL_DISK_FREE_MIN:-}
  ROCKPOOL_MAILBOX_BACKUP_QUOTA: ${ROCKPOOL_MAILBOX_BACKUP_QUOTA:-}
  ROCKPOOL_MAILBOX_BACKUP_POOL_QUOTA: ${ROCKPOOL_MAILBOX_BACKUP_POOL_QUOTA:-}
  ROCKPOOL_MAILBOX_BACKUP_ACCOUNT_QUOTA: ${ROCKPOOL_MAILBOX_BACKUP_ACCOUNT_QUOTA:-}
  ROCKPOOL_MAILBOX_BACKUP_STORE: ${ROCKPOOL_MAILBOX_BACKUP_STORE:-}
  ROCKPOOL_MAILBOX_S3_REGION: ${ROCKPOOL_MAILBOX_S3_REGION:-}
  ROCKPOOL_MAILBOX_S3_KEY_ID: ${ROCKPOOL_MAILBOX_S3_KEY_ID:-}
  ROCKPOOL_MAILBOX_S3_SECRET: ${ROCKPOOL_MAILBOX_S3_SECRET:-}

# The same for the front door. docs/operating/proxies.md says when they are of use.
x-front-door: &front-door
  FRONT_DOOR_SCHEME: ${FRONT_DOOR_SCHEME:-https}
  FRONT_DOOR_HTTP: ${FRONT_DOOR_HTTP:-80}
  FRONT_DOOR_HTTPS: ${FRONT_DOOR_HTTPS:-443}

x-node: &node
  <<: *rockpool
  entrypoint: [sh, -c, *with-fallback, sh, rockpool]
  command: [node]
  environment: &node-settings
    <<: [*settings, *forming, *alerts]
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
  # Finds settings that a node, the front door or the relay could not use, so that none starts with them.
  settings:
    <<: *rockpool
    build: { context: .., dockerfile: deploy/Dockerfile, network: "${BUILD_NETWORK:-default}" }
    entrypoint: [bash, /deploy/guard, settings]
    command: [config, --dotenv, /deploy/.env]
    environment:
      <<:
        [
          *settings,
          *relay-secret,
          *cluster-secret,
          *alerts,
          *backup,
          *always-on,
          *mailbox,
          *front-door,
        ]
    restart: "no"
    network_mode: none
    # For an .env that only its owner may read.
    user: root
    cap_add: [DAC_OVERRIDE]
    volumes: [".:/deploy:ro", settings:/settings]

  # Makes the cluster once, on empty volumes; later it finds the cluster and ends at once. It also configures the relay.
  init:
    <<: *rockpool
    environment:
      <<: [*settings, *relay-secret, *cluster-secret, *forming, *mailbox, *front-door]
      ROCKPOOL_BACKUP_DIR: /backups
      MACHINE_TOKEN: ${MACHINE_TOKEN:-}
    depends_on:
      settings: { condition: service_completed_successfully }
    entrypoint: [bash, /settings/guard, init]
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
      - cluster:/cluster
      - ${ROCKPOOL_BACKUP_DIR:-backups}:/backups
      - settings:/settings

  node-1:
    <<: *node
    environment:
      <<: *node-settings
      ROCKPOOL_PEER_ANNOUNCE: node-1.peers:7400
      ROCKPOOL_BACKUP_DIR: /backups
    volumes:
      - node-1:/data
      - relay:/relay:ro
      - cluster:/cluster:ro
      - settings:/settings:ro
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
    volumes: [node-2:/data, relay:/relay:ro, cluster:/cluster:ro, settings:/settings:ro]
    networks:
      front: {}
      push: {}
      peers: { aliases: [node-2.peers] }

  node-3:
    <<: *node
    environment:
      <<: *node-settings
      ROCKPOOL_PEER_ANNOUNCE: node-3.peers:7400
    volumes: [node-3:/data, relay:/relay:ro, cluster:/cluster:ro, settings:/settings:ro]
    networks:
      front: {}
      push: {}
      peers: { aliases: [node-3.peers] }

  # The one public origin. Gets and renews its certificate by itself.
  front-door:
    image: caddy:2.11.2
    restart: unless-stopped
    read_only: true
    # Ports below 1024, and a Caddyfile that only its owner may read.
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE, DAC_OVERRIDE]
    security_opt: ["no-new-privileges:true"]
    entrypoint: [sh, -c, *with-fallback, sh]
    # A Caddyfile cannot take a list apart. By the copies ./apply sees whether the files have changed.
    command:
      - sh
      - -c
      - |
        for host in $$(echo "$$ROCKPOOL_FORMER_HOSTS" | tr , '\n' | tr -d ' ' | sort -u | grep -ivxF "$$ROCKPOOL_HOST"); do
          export FORMER_SITES="$$FORMER_SITES $$FRONT_DOOR_SCHEME://$$host" FORMER_HTTP_SITES="$$FORMER_HTTP_SITES http://$$host"
        done
        export FRONT_DOOR_PROXIES="$$(echo "$$ROCKPOOL_TRUSTED_PROXIES" | sed 's|linklocal|169.254.0.0/16,fe80::/10|' |
          tr ', ' '\n\n' | grep -ixE '[0-9a-f.:/]+' | tr '\n' ' ')"
        ! echo "$$ROCKPOOL_MAILBOX" | grep -qixE 'yes|true|on|1' || export FRONT_DOOR_MAILBOX=here
        [ -z "$$ROCKPOOL_MAILBOX_MACHINE" ] || export FRONT_DOOR_MAILBOX=elsewhere
        cp /etc/caddy/Caddyfile /etc/caddy/*.caddy /config/ 2>/dev/null
        exec caddy run --config /etc/caddy/Caddyfile --adapter caddyfile
    environment:
      <<: [*front-door, *mailbox-place]
      ROCKPOOL_HOST: ${ROCKPOOL_HOST}
      ROCKPOOL_FORMER_HOSTS: ${ROCKPOOL_FORMER_HOSTS:-}
      ROCKPOOL_TRUSTED_PROXIES: ${ROCKPOOL_TRUSTED_PROXIES:-}
    depends_on:
      init: { condition: service_completed_successfully }
    ports:
      - "${FRONT_DOOR_HTTP:-80}:80"
      - "${FRONT_DOOR_HTTPS:-443}:443"
    networks: [edge, front]
    volumes:
      - ./Caddyfile:/etc/caddy/Caddyfile:ro
      - caddy-data:/data
      - caddy-config:/config
      - settings:/settings:ro
    logging: *logging

  # On the machine's own network, so that answers name the clients' real addresses.
  stun:
    <<: *rockpool
    entrypoint:
      - sh
      - -c
      - |
        [ ! -e /settings/fallback ] || . /settings/fallback
        [ "$$*" = stun ] || exec rockpool "$$@"
        [ "$$STUN_PORT" = 0 ] || exec rockpool stun --port "$${STUN_PORT:-3478}"
        echo 'No STUN server is wanted: STUN_PORT is 0 in .env.'
        trap exit TERM
        sleep infinity & wait
      - sh
    command: [stun]
    environment:
      STUN_PORT: ${STUN_PORT:-}
      ROCKPOOL_LOG_FORMAT: ${ROCKPOOL_LOG_FORMAT:-}
    depends_on:
      init: { condition: service_completed_successfully }
    volumes: [settings:/settings:ro]
    network_mode: host
    healthcheck:
      test:
        - CMD
        - bash
        - -c
        # A Binding request (RFC 8489), and the first byte of its answer.
        - |
          [ ! -e /settings/fallback ] || . /settings/fallback
          [ "$$STUN_PORT" != 0 ] || exit 0
          exec 3<>/dev/udp/127.0.0.1/$${STUN_PORT:-3478} && printf '\0\1\0\0\x21\x12\xa4\x42rockpool----' >&3 && read -r -n 1 -t 20 <&3
      interval: 30s
      timeout: 30s
      retries: 3

  # Passes on what devices without a direct path send each other, if ROCKPOOL_RELAY=yes; else it waits.
  relay:
    <<: *rockpool
    image: rockpool-relay
    build: { context: relay, network: "${BUILD_NETWORK:-default}" }
    entrypoint: [sh, -c, *with-fallback, sh]
    command: [start-relay]
    # It has nothing to save, and as the container's first process it would not hear a gentler one.
    stop_signal: SIGKILL
    environment:
      <<: *relay
      ROCKPOOL_HOST: ${ROCKPOOL_HOST}
      ROCKPOOL_RELAY: ${ROCKPOOL_RELAY:-}
    depends_on:
      init: { condition: service_completed_successfully }
    # As `stun`, and for thousands of ports.
    network_mode: host
    volumes: [relay:/relay:ro, settings:/settings:ro]
    tmpfs: [/tmp]
    healthcheck:
      test:
        - CMD-SHELL
        - "[ ! -e relay.pid ] || turnutils_stunclient -p $$(sed -n s/^listening-port=//p started.conf) 127.0.0.1"
      interval: 30s
      timeout: 30s
      retries: 3

  # Keeps sealed messages and files for devices that are away, if ROCKPOOL_MAILBOX=yes; else it waits.
  mailbox:
    <<: *rockpool
    entrypoint:
      - bash
      - -c
      - |
        [ ! -e /settings/fallback ] || . /settings/fallback
        if [ -n "$$ROCKPOOL_MAILBOX_MACHINE" ]; then
          echo "The mailbox is on the machine $$ROCKPOOL_MAILBOX_MACHINE."
        elif [[ $${ROCKPOOL_MAILBOX,,} =~ ^(yes|true|on|1)$$ ]]; then
          [ ! -e /cluster/secret ] || set -- --cluster-secret-file=/cluster/secret "$$@"
          exec rockpool mailbox --data /data --address 0.0.0.0 --metrics-port "$${MAILBOX_METRICS_PORT:-0}" \
            --trusted-proxies "$$ROCKPOOL_TRUSTED_PROXIES" "$$@"
        else
          echo 'No mailbox is wanted: ROCKPOOL_MAILBOX=yes in .env starts it.'
        fi
        trap exit TERM
        sleep infinity & wait
      - bash
    command: [--nodes, "http://node-1:8080,http://node-2:8080,http://node-3:8080"]
    environment:
      <<: *mailbox
      ROCKPOOL_BACKUP_DIR: /backups
      ROCKPOOL_TRUSTED_PROXIES: uniquelocal,${ROCKPOOL_TRUSTED_PROXIES:-}
      ROCKPOOL_LOG_FORMAT: ${ROCKPOOL_LOG_FORMAT:-}
      ROCKPOOL_LOG_LEVEL: ${ROCKPOOL_LOG_LEVEL:-}
    depends_on:
      init: { condition: service_completed_successfully }
    networks: { front: {}, bucket: {} }
    volumes:
      [
        mailbox:/data,
        cluster:/cluster:ro,
        settings:/settings:ro,
        "${ROCKPOOL_BACKUP_DIR:-backups}:/backups",
      ]

  # Makes `docker compose up` fail for refused settings, once the services above run.
  settings-accepted:
    <<: *rockpool
    entrypoint: [sh, -c]
    command:
      - |
        [ -e /settings/fallback ] || exit 0
        echo 'The start was refused (a mistake in .env, or lost volumes), and the former settings are in use. See: docker compose logs settings init'
        exit 1
    depends_on:
      node-1: &started { condition: service_started }
      node-2: *started
      node-3: *started
      front-door: *started
      stun: *started
      relay: *started
      mailbox: *started
    restart: "no"
    network_mode: none
    volumes: [settings:/settings:ro]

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
    # Compose reports the failure of a service only if another one waits for it.
    depends_on:
      settings-accepted: { condition: service_completed_successfully }
    # Its name among the devices of the account.
    hostname: always-on
    # As `stun`, so that members reach it directly. It reaches the cluster as they do, at the public origin.
    network_mode: host
    volumes: [always-on:/data, always-on-key:/key]

networks:
  # From the outside to the front door.
  edge: {}
  # From the nodes to the push services of browsers, and to STUN and relay. It has no published port.
  push: {}
  # From the mailbox to an S3 bucket for the backups of pools. It has no published port.
  bucket: {}
  # From the front door to the nodes and the mailbox.
  front: { internal: true }
  # Among the nodes.
  peers: { internal: true }

# Named for good, so that the data is found again whatever this folder is called.
volumes:
  settings: { name: rockpool-settings }
  relay: { name: rockpool-relay }
  cluster: { name: rockpool-cluster }
  backups: { name: rockpool-backups }
  node-1: { name: rockpool-node-1 }
  node-2: { name: rockpool-node-2 }
  node-3: { name: rockpool-node-3 }
  mailbox: { name: rockpool-mailbox }
  always-on: { name: rockpool-always-on }
  always-on-key: { name: rockpool-always-on-key }
  caddy-data: { name: rockpool-caddy-data }
  caddy-config: { name: rockpool-caddy-config }
