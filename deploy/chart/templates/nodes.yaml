{{- $name := include "rockpool.name" . }}
{{- $node := list . "node" }}
{{- $backups := .Values.backups }}
{{- /* A volume's root has lost+found, so the data lies in a folder. STUN on a pod's network would see translated addresses. */}}
{{- $settings := dict
  "ROCKPOOL_HOST" .Values.host
  "ROCKPOOL_FORMER_HOSTS" (join "," .Values.formerHosts)
  "ROCKPOOL_DATA" "/data/node"
  "ROCKPOOL_BACKUP_DIR" (ternary "/backups" "" $backups.enabled)
  "ROCKPOOL_STUN_PORT" "0"
  "ROCKPOOL_STUN_URLS" (include "rockpool.stunUrls" .)
  "ROCKPOOL_TRUSTED_PROXIES" (join "," .Values.trustedProxies)
  "ROCKPOOL_METRICS_ADDRESS" "0.0.0.0" }}
{{- if (.Values.relay).enabled }}{{ $_ := set $settings "ROCKPOOL_TURN_URLS" (include "rockpool.relayUrls" .) }}{{ end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "rockpool.labels" $node | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # No node gets ready without a majority, so none may wait for another. Updates still go from one node to the next.
  podManagementPolicy: Parallel
  # In this time the other nodes notice that one is back, before the next one stops.
  minReadySeconds: 5
  selector:
    matchLabels: {{- include "rockpool.selector" $node | nindent 6 }}
  template:
    {{- include "rockpool.pod" $node | nindent 4 }}
      {{- include "rockpool.placement" . | nindent 6 }}
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          # A strict rule could keep a pod from the only host that has its volume.
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "rockpool.selector" $node | nindent 14 }}
        {{- end }}
      # Unlike the rules above, this also counts on hosts that have no zone.
      {{- include "rockpool.apart" $node | nindent 6 }}
      containers:
        - name: node
          {{- include "rockpool.container" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              [ "$PAUSED" = "$POD" ] || exec rockpool node
              echo 'No node runs here, because the value "paused" names this pod.'
              trap exit TERM
              sleep infinity & wait
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: PAUSED
              valueFrom: { configMapKeyRef: { name: {{ $name }}, key: paused } }
            - name: ROCKPOOL_MACHINE
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            # Kubernetes copies this label from the host, from 1.35 on. Without it the setting is empty.
            - name: ROCKPOOL_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - { name: ROCKPOOL_PEER_ANNOUNCE, value: "$(POD).{{ include "rockpool.peers" . }}:7400" }
            {{- include "rockpool.clusterEnv" . | nindent 12 }}
            {{- include "rockpool.env" (mergeOverwrite $settings .Values.settings) | trim | nindent 12 }}
          {{- with .Values.settingsSecret }}
          envFrom: [{ secretRef: { name: {{ quote . }} } }]
          {{- end }}
          ports:
            - { name: http, containerPort: 8080 }
            - { name: peers, containerPort: 7400 }
            - { name: metrics, containerPort: 9464 }
          # A pod gets ready once its node has caught up, however long it waits for the others.
          # But an upgrade that corrects a failed install must get from pod to pod before there is a cluster.
          startupProbe:
            httpGet: { path: {{ if and .Release.IsUpgrade (include "rockpool.mayForm" .) }}/livez{{ else }}/readyz{{ end }}, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1000000000
          # Then it stays in the Service while it lives: without a majority, known devices still meet through the last node.
          readinessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /livez, port: http }
            timeoutSeconds: 10
            failureThreshold: 6
          # The Ingress learns that the pod goes, before the node sends its clients away.
          lifecycle:
            preStop: { exec: { command: [sleep, "5"] } }
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: cluster, mountPath: /cluster, readOnly: true }
            {{- if $backups.enabled }}
            - { name: backups, mountPath: /backups }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        {{- include "rockpool.secretVolume" . | nindent 8 }}
        {{- if and $backups.enabled $backups.existingClaim }}
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote $backups.existingClaim }} }
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    {{- include "rockpool.claim" (list "data" .Values.storage) | nindent 4 }}
    {{- if and $backups.enabled (not $backups.existingClaim) }}
    {{- include "rockpool.claim" (list "backups" $backups) | nindent 4 }}
    {{- end }}
---
# Nodes must find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  labels: {{- include "rockpool.labels" $node | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "rockpool.selector" $node | nindent 4 }}
  ports: [{ name: peers, port: 7400 }]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "rockpool.labels" $node | nindent 4 }}
spec:
  selector: {{- include "rockpool.selector" $node | nindent 4 }}
  ports: [{ name: http, port: 8080 }]
---
# A group may have just three voters, however many nodes there are. So any two nodes may be the majority of one.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "rockpool.labels" $node | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "rockpool.selector" $node | nindent 6 }}
