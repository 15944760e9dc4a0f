# Added as well on every machine but the first: it runs one node, which joins the cluster. First give ROCKPOOL_HOST the
# address of this machine in DNS: the front door gets no certificate before. In .env:
#
#   COMPOSE_FILE=docker-compose.yml:machines.yml:further-machine.yml
#   MACHINE_PEERS=…    # MACHINE_ADDRESS of other machines, separated by commas
#   CLUSTER_SECRET=…   # from `docker compose exec node-1 cat /cluster/secret` on one of them
#   RELAY_SECRET=…     # with ROCKPOOL_RELAY=yes: from `docker compose exec node-1 cat /relay/secret` on another machine
#
# In place of MACHINE_PEERS and CLUSTER_SECRET, MACHINE_TOKEN may be what `rockpool token` prints on another machine.

services:
  init:
    command:
      - join
      - ${MACHINE_TOKEN:-}
      - --once
      - --data
      - /nodes/node-1
      - --peer-address
      - ${MACHINE_ADDRESS}:7401

  node-1:
    environment: { CLUSTER_NODES: "${MACHINE_PEERS:-}" }

  node-2: { scale: 0 }
  node-3: { scale: 0 }
