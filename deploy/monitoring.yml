# Prometheus with alerts, and a Grafana board, beside the services of docker-compose.yml. In .env:
#
#   COMPOSE_FILE=docker-compose.yml:monitoring.yml
#
# then ./apply. Both pages are open to this machine alone: Grafana at port 3000, Prometheus at port 9090.

x-service: &service
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: { max-size: 10m, max-file: "3" }

x-node: &node
  environment: { ROCKPOOL_METRICS_ADDRESS: 0.0.0.0 }
  networks: { metrics: {} }

services:
  # Prometheus cannot reach STUN on the machine's own network, so node 1 passes its counters on.
  stun:
    environment: { HEALTH_STUN_SOCKET: /data/stun.sock }
    volumes: ["stun-counters:/data"]

  node-1:
    <<: *node
    environment: { ROCKPOOL_METRICS_ADDRESS: 0.0.0.0, HEALTH_STUN_SOCKET: /stun/stun.sock }
    volumes: ["stun-counters:/stun:ro"]
  node-2: *node
  node-3: *node

  mailbox:
    environment: { MAILBOX_METRICS_PORT: "9464" }
    networks: { metrics: {} }

  prometheus:
    <<: *service
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    networks: [metrics, boards]
    volumes:
      - ./monitoring:/etc/prometheus:ro
      - prometheus:/prometheus

  grafana:
    <<: *service
    image: grafana/grafana:12.1.0
    environment:
      # Whoever reaches the port may look, and nobody can change anything.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      # Without the form, the API would still accept Grafana's default administrator.
      GF_AUTH_BASIC_ENABLED: "false"
      GF_AUTH_DISABLE_LOGIN: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/provisioning/dashboards/rockpool.json
    ports: ["127.0.0.1:3000:3000"]
    networks: [boards]
    tmpfs: [/tmp]
    volumes:
      - ./monitoring/grafana:/etc/grafana/provisioning:ro
      - grafana:/var/lib/grafana

networks:
  # From Prometheus to the nodes and the mailbox.
  metrics: { internal: true }
  boards: {}

volumes:
  stun-counters: { name: rockpool-stun-counters }
  prometheus: { name: rockpool-prometheus }
  grafana: { name: rockpool-grafana }
