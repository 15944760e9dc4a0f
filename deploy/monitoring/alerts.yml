# What needs a person, for Prometheus. Every alert has a summary and the next step. Nothing here fires when one node restarts, or
# when an upgrade goes from node to node. alerts.test.yml shows when each of them fires.
groups:
  - name: rockpool
    rules:
      - alert: RockpoolUnavailable
        expr: (sum(rockpool_ready) or vector(0)) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No node is ready, so nothing can be changed
          next_step: Start the nodes that do not run. On a running one, `rockpool status` says what is missing.

      # The nodes watch each other, so this finds those of other machines too. Not while no node is ready: that is RockpoolUnavailable.
      - alert: RockpoolNodeAway
        expr: max by (peer) (rockpool_peer_connected) == 0 and on () sum(rockpool_ready) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.peer }} is away; the cluster may not survive the loss of another one
          next_step: Start the node, or read its log. If its disk is lost, replace the node (docs/operating/machines.md, "Lost data").

      - alert: RockpoolNodeNotReady
        expr: rockpool_ready == 0 and on () sum(rockpool_ready) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} runs, but cannot serve everything"
          next_step: "`rockpool status` on that node says what it waits for."

      - alert: RockpoolPeerUnreachable
        expr: rockpool_peer_connected == 0 and on (peer) max by (peer) (rockpool_peer_connected) == 1 and on (instance) rockpool_ready == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no connection to node {{ $labels.peer }}, which other nodes reach"
          next_step: Let each node reach the peer port of every other one. `rockpool status` says what a connection fails with.

      - alert: RockpoolNodeLostData
        expr: max by (peer) (rockpool_peer_behind) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Node {{ $labels.peer }} lost data that it had confirmed, and is not counted any more
          next_step: Replace the node and its disk (docs/operating/machines.md, "Lost data").

      - alert: RockpoolChangesLost
        expr: max(rockpool_lost_chains) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Devices have shown changes of {{ $value }} accounts or pools that the cluster has lost"
          next_step: Run what `rockpool status` says (docs/operating/backup.md, "Gone back in time").

      - alert: RockpoolDiskFull
        expr: max(rockpool_full_disks) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A disk is nearly full, and changes stop unless a majority of the nodes has room
          next_step: "`rockpool status` names the node. Free space there: a quarter more than ROCKPOOL_DISK_FREE_MIN."

      - alert: RockpoolDiskFilling
        expr: rockpool_disk_free_bytes < 4 * rockpool_disk_free_min_bytes and rockpool_disk_free_bytes >= rockpool_disk_free_min_bytes
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left
          next_step: Free space or enlarge the disk. Changes stop unless a majority of the nodes has ROCKPOOL_DISK_FREE_MIN free.

      - alert: RockpoolClockOff
        expr: rockpool_clock_off == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} differs from the other nodes by more than 5 seconds
          next_step: Let the machine set its clock by NTP (`timedatectl` shows whether it does).

      - alert: RockpoolMachineBusy
        expr: rockpool_loop_lag_seconds > 0.1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} gets too little processor time to send its heartbeats"
          next_step: Move other work off the machine, or give it more processors.

      - alert: RockpoolCommitsSlow
        expr: histogram_quantile(0.9, sum by (le) (rate(rockpool_commit_duration_seconds_bucket[10m]))) > 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: One change in ten takes {{ $value | humanizeDuration }} or longer
          next_step: "`rockpool status` shows how long each disk takes to confirm a write. If they are fast, look at the network between the nodes."

      - alert: RockpoolConnectionsRefused
        expr: increase(rockpool_connections_refused_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} turns people away, because it may not open more files"
          next_step: Raise the limit of open files (docs/operating/operations.md, "Limits on clients").

      - alert: RockpoolStunAddressesWrong
        expr: increase(rockpool_stun_answers{scope="gateway"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: The STUN server of {{ $labels.instance }} tells devices an address that no one can use
          next_step: Give it the machine's own network (docs/operating/relay-and-stun.md, "STUN in containers").

      - alert: RockpoolVersionsDiffer
        expr: count(count by (version) (rockpool_build_info)) > 1
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: The nodes have run different versions for a day
          next_step: Finish the upgrade. `rockpool upgrade` lists the nodes that are still older.

      - alert: RockpoolHistoryUndecided
        expr: max(rockpool_branched_chains{state="undecided"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} accounts or pools have more than one history since the restore"
          next_step: Choose with `rockpool branches` (docs/operating/backup.md, "Restore").

      - alert: RockpoolBackupOld
        expr: time() - max(rockpool_backup_timestamp_seconds) > 2 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: There is no backup of the last 2 days
          next_step: The log of the node that makes the backups says why they fail.

      - alert: RockpoolBackupFails
        expr: rockpool_backup_failing == 1 or rockpool_backup_behind_seconds > 2 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not get the latest changes into a backup"
          next_step: "`rockpool status` on that node says why."

      # -1 is no fault: a node may have no way to its own public address.
      - alert: RockpoolFrontDoorDown
        expr: count by (url) (rockpool_service_up{kind="front-door"} == 0)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.url }} does not lead to this cluster"
          next_step: Start the reverse proxy, or read its log, and check the addresses of its name in DNS.

      - alert: RockpoolCertificateEnds
        expr: count by (url) (rockpool_service_up{kind="certificate"} == 0)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.url }} was not renewed in time, or is for another name
          next_step: The log of the reverse proxy says why it gets no new certificate.

      - alert: RockpoolStunDown
        expr: count by (url) (rockpool_service_up{kind="stun"} == 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.url }} does not answer, so devices in different networks may not connect"
          next_step: Start the STUN server, or read its log.

      - alert: RockpoolRelayDown
        expr: count by (url) (rockpool_service_up{kind="relay"} == 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.url }} does not answer, so devices without a direct path may not connect"
          next_step: Start the relay, or read its log.

      # A mailbox that is not wanted has no metrics either, so this ends after six hours.
      - alert: RockpoolMailboxDown
        expr: last_over_time(rockpool_mailbox_quota_bytes[6h]) unless (rockpool_mailbox_quota_bytes unless rockpool_mailbox_has_key == 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The mailbox does not answer, so messages arrive only while people are online together
          next_step: Start the mailbox, or read its log. Ignore this if you have just turned it off.

      - alert: RockpoolOneCopy
        expr: max(rockpool_only_copies) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Mail and the backups of pools have one copy, which the loss of one machine would destroy
          next_step: Run rockpool status, which shows each copy and what holds it up.

      - alert: RockpoolMailboxAils
        expr: max(rockpool_ailing_mailboxes) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A mailbox lacks room, cannot write or has lost data, or none is active
          next_step: Run rockpool status, which names the mailbox and the remedy.

      - alert: RockpoolMailboxFull
        expr: rockpool_mailbox_used_ratio >= 0.9
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The mailbox is nearly full, so it deletes items early or refuses them
          next_step: Raise ROCKPOOL_MAILBOX_QUOTA, or free space on its disk.

      - alert: RockpoolPoolBackupsFail
        expr: rockpool_mailbox_backup_up == 0 or delta(rockpool_mailbox_backup_damaged[1h]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The store with the backups of pools fails, or has lost objects
          next_step: Read the mailbox's log. If objects are lost, restore them from your copy.

      - alert: RockpoolPoolBackupsFull
        expr: rockpool_mailbox_backup_used_ratio >= 0.8
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The backups of pools are nearly full, and take no files from 90 % on
          next_step: Raise ROCKPOOL_MAILBOX_BACKUP_QUOTA, or free space on their disk.
