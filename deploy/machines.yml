# Added to docker-compose.yml on each machine of a cluster of several (docs/operating/other-ways.md). In .env:
#
#   COMPOSE_FILE=docker-compose.yml:machines.yml
#   MACHINE_ADDRESS=198.51.100.1    # an address of this machine at which the other machines reach it
#
# Every front door serves everybody, and the machines find each other by the addresses of ROCKPOOL_HOST.

services:
  settings:
    environment: { MACHINE_ADDRESS: "${MACHINE_ADDRESS}" }

  settings-accepted:
    depends_on:
      neighbours: { condition: service_started }

  # A machine that lost its volumes must not start a second cluster under the same name.
  init:
    command:
      - init
      - --if-first
      - --data
      - /nodes
      - --nodes
      - 1=node-1.peers:7400,2=node-2.peers:7400,3=node-3.peers:7400
    network_mode: host

  node-1:
    networks: { machines: {} }
    ports:
      [
        "${MACHINE_ADDRESS:?set MACHINE_ADDRESS to the address at which other machines reach this one}:7401:7400",
      ]
    environment: { ROCKPOOL_PEER_ANNOUNCE: "${MACHINE_ADDRESS}:7401" }

  node-2:
    networks: { machines: {} }
    ports: ["${MACHINE_ADDRESS}:7402:7400"]
    environment: { ROCKPOOL_PEER_ANNOUNCE: "${MACHINE_ADDRESS}:7402" }

  node-3:
    networks: { machines: {} }
    ports: ["${MACHINE_ADDRESS}:7403:7400"]
    environment: { ROCKPOOL_PEER_ANNOUNCE: "${MACHINE_ADDRESS}:7403" }

  front-door:
    environment:
      FRONT_DOOR_MACHINES: several-machines
      FRONT_DOOR_NEIGHBOURS: neighbours:8090
    volumes: ["./machines.caddy:/etc/caddy/machines.caddy:ro"]

  # It also asks the other machines for the key of the tickets, and believes them whose requests they pass on.
  mailbox:
    command:
      - --nodes=http://node-1:8080,https://${ROCKPOOL_HOST}
      - --machines=${ROCKPOOL_HOST}
    networks: { edge: {} }

  # Leads visitors to another machine while no node of this one is ready.
  neighbours:
    image: rockpool
    pull_policy: never
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    entrypoint:
      [sh, -c, '[ ! -e /settings/fallback ] || . /settings/fallback; exec rockpool "$$@"', sh]
    command: [neighbours]
    depends_on:
      init: { condition: service_completed_successfully }
    volumes: [settings:/settings:ro]
    environment:
      ROCKPOOL_HOST: ${ROCKPOOL_HOST}
      ROCKPOOL_FORMER_HOSTS: ${ROCKPOOL_FORMER_HOSTS:-}
    networks: [edge, front]
    logging:
      driver: json-file
      options: { max-size: 10m, max-file: "3" }

networks:
  # To the nodes of other machines.
  machines: {}
