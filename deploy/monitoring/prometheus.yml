# Prometheus for the nodes of docker-compose.yml. Elsewhere, list each node's metrics listener in static_configs.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

# To be told of alerts, name your Alertmanager here:
# alerting:
#   alertmanagers:
#     - static_configs: [{ targets: [alertmanager:9093] }]

scrape_configs:
  - job_name: rockpool
    # Those that run: a further machine has only node-1. A stopped node is reported by the others (RockpoolNodeAway).
    dns_sd_configs:
      - { names: [node-1, node-2, node-3], type: A, port: 9464, refresh_interval: 15s }
    relabel_configs:
      - { source_labels: [__meta_dns_name], target_label: instance, replacement: "$1:9464" }

  # It answers only on the machine that has the mailbox.
  - job_name: rockpool-mailbox
    static_configs: [{ targets: ["mailbox:9464"] }]
