# Tests of alerts.yml:  promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: an upgrade from node to node, each away for four minutes
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x9 _x4 0x1 1x98" }
      - { series: 'rockpool_ready{instance="node-2"}', values: "1x19 _x4 0x1 1x88" }
      - { series: 'rockpool_ready{instance="node-3"}', values: "1x29 _x4 0x1 1x78" }
      - { series: 'rockpool_build_info{instance="node-1",version="1"}', values: "1x9 stale" }
      - { series: 'rockpool_build_info{instance="node-1",version="2"}', values: "_x14 1x98" }
      - { series: 'rockpool_build_info{instance="node-2",version="1"}', values: "1x19 stale" }
      - { series: 'rockpool_build_info{instance="node-2",version="2"}', values: "_x24 1x88" }
      - {
          series: 'rockpool_peer_connected{instance="node-1",peer="2"}',
          values: "1x9 _x4 1x5 0x3 1x90",
        }
      - {
          series: 'rockpool_peer_connected{instance="node-3",peer="2"}',
          values: "1x19 0x3 1x5 _x4 1x80",
        }
      - { series: 'rockpool_connections_refused_total{instance="node-1"}', values: "7x9 _x4 0x98" }
      - {
          series: 'rockpool_stun_answers{instance="node-1",scope="gateway"}',
          values: "0x9 _x4 0x98",
        }
      - {
          series: 'rockpool_loop_lag_seconds{instance="node-1"}',
          values: "0.02x9 _x4 0.4x3 0.02x95",
        }
      - { series: 'rockpool_clock_off{instance="node-1"}', values: "0x9 _x4 1x3 0x95" }
      - { series: 'rockpool_peer_behind{instance="node-1",peer="2"}', values: "0x110" }
      - { series: 'rockpool_full_disks{instance="node-1"}', values: "0x110" }
      - { series: 'rockpool_lost_chains{instance="node-1"}', values: "0x110" }
      - { series: 'rockpool_disk_free_bytes{instance="node-1"}', values: "5e9x110" }
      - { series: 'rockpool_disk_free_min_bytes{instance="node-1"}', values: "256e6x110" }
      - { series: 'rockpool_branched_chains{instance="node-1",state="undecided"}', values: "0x110" }
      - { series: 'rockpool_backup_timestamp_seconds{instance="node-1"}', values: "0x110" }
    promql_expr_test:
      - {
          expr: 'count_over_time(ALERTS{alertstate="firing"}[110m])',
          eval_time: 110m,
          exp_samples: [],
        }

  - name: node 3 away for good, and node 2 without the groups that it should know
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x30" }
      - { series: 'rockpool_ready{instance="node-2"}', values: "1x5 0x25" }
      - { series: 'rockpool_ready{instance="node-3"}', values: "1x5 stale" }
      - { series: 'rockpool_peer_connected{instance="node-1",peer="2"}', values: "1x30" }
      - { series: 'rockpool_peer_connected{instance="node-1",peer="3"}', values: "1x5 0x25" }
      - { series: 'rockpool_peer_connected{instance="node-2",peer="3"}', values: "1x5 0x25" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 15m, exp_samples: [] }
      - expr: ALERTS{alertstate="firing"}
        eval_time: 17m
        exp_samples:
          - value: 1
            labels: ALERTS{alertname="RockpoolNodeAway",alertstate="firing",peer="3",severity="warning"}
          - value: 1
            labels: ALERTS{alertname="RockpoolNodeNotReady",alertstate="firing",instance="node-2",severity="warning"}

  - name: two nodes away, so that the third is not ready either, and later all three
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "0x30 stale" }
      - { series: 'rockpool_peer_connected{instance="node-1",peer="2"}', values: "0x30 stale" }
      - { series: 'rockpool_peer_connected{instance="node-1",peer="3"}', values: "0x30 stale" }
    promql_expr_test:
      - &unavailable
        expr: ALERTS{alertstate="firing"}
        eval_time: 25m
        exp_samples:
          - value: 1
            labels: ALERTS{alertname="RockpoolUnavailable",alertstate="firing",severity="critical"}
      - { <<: *unavailable, eval_time: 55m }

  - name: nodes 1 and 2 do not reach each other, and node 3 reaches both
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x30" }
      - { series: 'rockpool_ready{instance="node-3"}', values: "1x30" }
      - { series: 'rockpool_peer_connected{instance="node-1",peer="2"}', values: "0x30" }
      - { series: 'rockpool_peer_connected{instance="node-3",peer="2"}', values: "1x30" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - value: 1
            labels: ALERTS{alertname="RockpoolPeerUnreachable",alertstate="firing",instance="node-1",peer="2",severity="warning"}

  - name: everything else that needs a person
    interval: 5m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x300" }
      - { series: 'rockpool_peer_behind{instance="node-1",peer="2"}', values: "1x300" }
      - { series: 'rockpool_peer_behind{instance="node-3",peer="2"}', values: "1x300" }
      - { series: 'rockpool_full_disks{instance="node-1"}', values: "1x300" }
      - { series: 'rockpool_lost_chains{instance="node-1"}', values: "2x300" }
      - { series: 'rockpool_disk_free_bytes{instance="node-1"}', values: "104857600x300" }
      - { series: 'rockpool_disk_free_bytes{instance="node-2"}', values: "536870912x300" }
      - { series: 'rockpool_disk_free_min_bytes{instance="node-1"}', values: "256e6x300" }
      - { series: 'rockpool_disk_free_min_bytes{instance="node-2"}', values: "256e6x300" }
      - { series: 'rockpool_clock_off{instance="node-1"}', values: "1x300" }
      - { series: 'rockpool_loop_lag_seconds{instance="node-1"}', values: "0.3x300" }
      - {
          series: 'rockpool_commit_duration_seconds_bucket{instance="node-1",le="1"}',
          values: "0+1x300",
        }
      - {
          series: 'rockpool_commit_duration_seconds_bucket{instance="node-1",le="2"}',
          values: "0+10x300",
        }
      - {
          series: 'rockpool_commit_duration_seconds_bucket{instance="node-1",le="+Inf"}',
          values: "0+10x300",
        }
      - { series: 'rockpool_connections_refused_total{instance="node-1"}', values: "0+3x300" }
      - { series: 'rockpool_stun_answers{instance="node-1",scope="gateway"}', values: "0+1x300" }
      - { series: 'rockpool_build_info{instance="node-1",version="1"}', values: "1x300" }
      - { series: 'rockpool_build_info{instance="node-2",version="2"}', values: "1x300" }
      - { series: 'rockpool_branched_chains{instance="node-1",state="undecided"}', values: "2x300" }
      - { series: 'rockpool_backup_timestamp_seconds{instance="node-1"}', values: "-190000x300" }
      - { series: 'rockpool_backup_timestamp_seconds{instance="node-2"}', values: "-180000x300" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25h
        exp_samples:
          - { value: 1, labels: '{alertname="RockpoolBackupOld"}' }
          - { value: 1, labels: '{alertname="RockpoolChangesLost"}' }
          - { value: 1, labels: '{alertname="RockpoolClockOff"}' }
          - { value: 1, labels: '{alertname="RockpoolCommitsSlow"}' }
          - { value: 1, labels: '{alertname="RockpoolConnectionsRefused"}' }
          - { value: 1, labels: '{alertname="RockpoolDiskFilling"}' }
          - { value: 1, labels: '{alertname="RockpoolDiskFull"}' }
          - { value: 1, labels: '{alertname="RockpoolHistoryUndecided"}' }
          - { value: 1, labels: '{alertname="RockpoolMachineBusy"}' }
          - { value: 1, labels: '{alertname="RockpoolNodeLostData"}' }
          - { value: 1, labels: '{alertname="RockpoolStunAddressesWrong"}' }
          - { value: 1, labels: '{alertname="RockpoolVersionsDiffer"}' }
    alert_rule_test:
      - alertname: RockpoolDiskFilling
        eval_time: 1h
        exp_alerts:
          - exp_labels: { instance: node-2, severity: warning }
            exp_annotations:
              summary: The disk of node-2 has 512MiB left
              next_step: Free space or enlarge the disk. Changes stop unless a majority of the nodes has ROCKPOOL_DISK_FREE_MIN free.

  - name: services that cannot be checked, then restart, then fail for good
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x90" }
      - { series: 'rockpool_service_up{kind="front-door"}', values: "-1x30 0x2 1x26 0x30" }
      - { series: 'rockpool_service_up{kind="certificate"}', values: "-1x30 0x2 1x26 0x30" }
      - { series: 'rockpool_service_up{kind="stun"}', values: "-1x30 0x2 1x26 0x30" }
      - { series: 'rockpool_service_up{kind="relay"}', values: "-1x30 0x2 1x26 0x30" }
      - { series: 'rockpool_backup_failing{instance="node-1"}', values: "0x30 1x2 0x26 1x30" }
      - { series: 'rockpool_backup_behind_seconds{instance="node-2"}', values: "3600+60x90" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 1h, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - { value: 2, labels: '{alertname="RockpoolBackupFails"}' }
          - { value: 1, labels: '{alertname="RockpoolCertificateEnds"}' }
          - { value: 1, labels: '{alertname="RockpoolFrontDoorDown"}' }
          - { value: 1, labels: '{alertname="RockpoolRelayDown"}' }
          - { value: 1, labels: '{alertname="RockpoolStunDown"}' }

  - name: a mailbox restarts and is full for a moment; later one fills up and one stops
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x120" }
      - series: 'rockpool_mailbox_quota_bytes{instance="stops"}'
        values: "9x20 stale _x2 9x60 stale"
      - series: 'rockpool_mailbox_used_ratio{instance="fills"}'
        values: "0.5x20 0.95x10 0.89x40 0.9x50"
    promql_expr_test:
      - {
          expr: 'count_over_time(ALERTS{alertstate="firing"}[80m])',
          eval_time: 80m,
          exp_samples: [],
        }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - { value: 1, labels: '{alertname="RockpoolMailboxDown"}' }
          - { value: 1, labels: '{alertname="RockpoolMailboxFull"}' }

  - name: of the stores for backups of pools, one is well, one fails, one loses objects and one fills up
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x40" }
      - { series: 'rockpool_mailbox_backup_up{instance="well"}', values: "1x35 0x5" }
      - { series: 'rockpool_mailbox_backup_up{instance="fails"}', values: "0x40" }
      - { series: 'rockpool_mailbox_backup_damaged{instance="loses"}', values: "0x10 3x30" }
      - { series: 'rockpool_mailbox_backup_used_ratio{instance="fills"}', values: "0.8x40" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - { value: 2, labels: '{alertname="RockpoolPoolBackupsFail"}' }
          - { value: 1, labels: '{alertname="RockpoolPoolBackupsFull"}' }

  - name: the standbys are away for a moment, and later for long
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x20" }
      - { series: 'rockpool_only_copies{instance="node-1"}', values: "0 1x3 0x5 1x10" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { value: 1, labels: '{alertname="RockpoolOneCopy"}' }

  - name: a mailbox answers, and its disk is full
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x10" }
      - { series: 'rockpool_ailing_mailboxes{instance="node-1"}', values: "1x10" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { value: 1, labels: '{alertname="RockpoolMailboxAils"}' }

  - name: a mailbox runs, and reaches no node
    interval: 1m
    input_series:
      - { series: 'rockpool_ready{instance="node-1"}', values: "1x10" }
      - { series: 'rockpool_mailbox_quota_bytes{instance="alone"}', values: "9x10" }
      - { series: 'rockpool_mailbox_has_key{instance="alone"}', values: "0x10" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { value: 1, labels: '{alertname="RockpoolMailboxDown"}' }
