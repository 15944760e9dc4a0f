# All of Rockpool on one machine. Open the ports 80/tcp, 443/tcp, 3478/udp and 3479/udp.
services:
  rockpool:
    image: rockpool:0.5.0
    pull_policy: never # an image of this name in a registry is somebody else's
    command: up
    environment:
      ROCKPOOL_HOST: pool.example.org
      ROCKPOOL_ALL_IN_ONE: "yes"
      ROCKPOOL_BACKUP_DIR: /backups
    volumes:
      - data:/data
      - backups:/backups
      - ./certificate:/data/certificate # outlasts the volumes, because authorities give only a few a week
    network_mode: host # STUN and the relay must see real addresses
    user: root # Rockpool becomes user 1000 at once, and keeps only the right to ports 80 and 443
    restart: unless-stopped
    healthcheck: { test: [CMD, rockpool-ready], interval: 10s, start_period: 3m }
    logging: { driver: local }
volumes:
  data: { name: rockpool }
  backups: { name: rockpool-backups }
