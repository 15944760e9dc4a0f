# docs/operating/kubernetes.md explains installation, upgrades and restoring.

# Required: the public host name. Keep it for good, because passkeys are bound to it.
host: ""
# Earlier host names, oldest first (docs/operating/machines.md, "Move to another host name").
formerHosts: []

image:
  # Required: where you have pushed the image.
  repository: ""
  # Empty: the version of this chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The number of nodes. Three survive the loss of one. It may grow by any number, and shrink by one at a time, to two.
replicas: 3

# Whether the first install, and the attempts that follow if it fails, may make a new cluster. Turn it off to restore a backup,
# and for tools that apply `helm template`, to which every run is an install.
form: true

# A Secret with the key `secret`, of 32 characters or more, by which nodes know each other. Empty: the chart makes one.
existingSecret: ""

# The name of a pod that runs no node from its next start on, so that `rockpool recover` can use its volume.
paused: ""

# The volume of each node. Kubernetes lets no upgrade change this, nor the volumes of `backups` and `mailbox`.
storage:
  size: 5Gi
  # Empty: the default class.
  className: ""

# Daily backups. Each node writes them to a second volume of its own, unless all share `existingClaim`.
backups:
  enabled: true
  size: 5Gi
  className: ""
  # A claim with the access mode ReadWriteMany. Mailboxes without a bucket also copy the backups of pools into it, so it
  # needs room for those, and 3 GB more.
  existingClaim: ""

ingress:
  enabled: true
  # Empty: the default class.
  className: ""
  # A Secret with the certificate for all host names. Empty: the controller has one.
  tlsSecret: ""
  annotations:
    # The mailbox takes bodies of this size.
    nginx.ingress.kubernetes.io/proxy-body-size: 3m

# Whose X-Forwarded-For counts. These are the usual networks of pods; narrow them to your Ingress controller if you can.
trustedProxies: [uniquelocal, 100.64.0.0/10]

stun:
  # hostNetwork: a server on every host. loadBalancer: two behind a Service. none: only `urls`.
  mode: hostNetwork
  # The name or address that leads to those hosts, or to that Service. Empty: `host`.
  host: ""
  port: 3478
  # Further servers, such as stun:stun.example.org:3478.
  urls: []
  serviceAnnotations: {}
  nodeSelector: {}
  tolerations: []
  resources:
    requests: { cpu: 10m, memory: 96Mi }

# Connects devices that have no direct path. It runs on the network of the hosts that `stun.nodeSelector` names.
relay:
  enabled: false
  # The name that has the address of each such host. Empty: that of `stun`.
  host: ""
  port: 3479
  # A Secret with a certificate for that name, for networks that allow only TLS.
  tlsSecret: ""
  tlsPort: 5349
  resources:
    requests: { cpu: 10m, memory: 96Mi }

# Keeps sealed messages and files for devices that are away (docs/operating/mailbox-server.md).
mailbox:
  enabled: false
  # With more than one, one is active and the others stand by. Each has a volume.
  replicas: 1
  # It must hold ROCKPOOL_MAILBOX_QUOTA, which is 20 GB unless `settings` has it, and the backups of pools unless
  # they are in a bucket (docs/operating/pool-backups.md). Those stop growing before the volume is full.
  size: 25Gi
  className: ""
  settings: {}
  # The name of a Secret with ROCKPOOL_MAILBOX_S3_KEY_ID and ROCKPOOL_MAILBOX_S3_SECRET.
  bucketSecret: ""
  resources:
    requests: { cpu: 50m, memory: 192Mi }

monitoring:
  # A PodMonitor and a PrometheusRule, for the Prometheus Operator.
  enabled: false
  # The labels by which your Prometheus selects them, such as { release: kube-prometheus-stack }.
  labels: {}
  # A ConfigMap that the sidecar of Grafana's chart loads.
  board: false

# Further settings of the nodes (docs/reference/settings.md), such as { ROCKPOOL_APP_ORIGINS: https://app.example.org }.
settings: {}
# The name of a Secret with further ones, such as ROCKPOOL_ALERT_WEBHOOK.
settingsSecret: ""
# For files that settings name, such as ROCKPOOL_TURN_SECRET_FILE.
extraVolumes: []
extraVolumeMounts: []

# Of each node. A limit on the CPU would delay its heartbeats.
resources:
  requests: { cpu: 100m, memory: 256Mi }

# Nodes prefer different hosts and zones. With true, a node or mailbox rather waits than shares a host with another.
oneNodePerHost: false
# These three hold for the nodes and the mailbox.
nodeSelector: {}
tolerations: []
priorityClassName: ""

# These hold for all pods.
podAnnotations: {}
podLabels: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
