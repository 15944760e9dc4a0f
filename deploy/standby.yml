# Added last on every machine of a cluster of several, so that its mailbox stands by for the active one
# (docs/operating/mailbox-server.md). Open port 7410/tcp to the other machines.

services:
  mailbox:
    command:
      - --nodes=http://node-1:8080,https://${ROCKPOOL_HOST}
      - --machines=${ROCKPOOL_HOST}
      - --peer-address=${MACHINE_ADDRESS}:7410
    ports: ["${MACHINE_ADDRESS}:7410:7410"]
