{{- if .Values.mailbox.enabled }}
{{- $name := include "rockpool.name" . }}
{{- $mailbox := list . "mailbox" }}
{{- $replicas := .Values.mailbox.replicas | default 1 | int }}
{{- /* No upgrade can add a claim for each pod, and a copy on the pod's own volume would be lost with the data. */}}
{{- $backups := and .Values.backups.enabled (not .Values.mailbox.bucketSecret) .Values.backups.existingClaim }}
{{- $settings := ternary (dict) (dict "ROCKPOOL_BACKUP_DIR" "/backups") (not $backups) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-mailbox
  labels: {{- include "rockpool.labels" $mailbox | nindent 4 }}
spec:
  replicas: {{ $replicas }}
  serviceName: {{ $name }}-mailbox
  # Otherwise a pod that cannot start would hold up the upgrade that corrects its settings.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "rockpool.selector" $mailbox | nindent 6 }}
  template:
    {{- include "rockpool.pod" $mailbox | nindent 4 }}
      {{- include "rockpool.placement" . | nindent 6 }}
      {{- include "rockpool.apart" $mailbox | nindent 6 }}
      containers:
        - name: mailbox
          {{- include "rockpool.container" . | nindent 10 }}
          {{- if gt $replicas 1 }}
          # The Service of a StatefulSet cannot become headless later, so these pods have no names in DNS.
          command:
            - sh
            - -c
            - |
              case $POD_IP in *:*) POD_IP="[$POD_IP]" ;; esac
              exec rockpool "$@" --peer-address="$POD_IP:7410"
            - sh
          {{- end }}
          args:
            - mailbox
            - --data=/data/mailbox
            - --address=0.0.0.0
            - --metrics-port=9464
            - --cluster-secret-file=/cluster/secret
            - --nodes=http://{{ $name }}.{{ .Release.Namespace }}.svc:8080
            - {{ printf "--trusted-proxies=%s" (join "," .Values.trustedProxies) | quote }}
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            {{- include "rockpool.env" (mergeOverwrite $settings .Values.mailbox.settings) | trim | nindent 12 }}
          {{- with .Values.mailbox.bucketSecret }}
          envFrom: [{ secretRef: { name: {{ quote . }} } }]
          {{- end }}
          ports:
            - { name: http, containerPort: 8060 }
            - { name: metrics, containerPort: 9464 }
          {{- if gt $replicas 1 }}
          # A rolling update goes on only once this pod has copied the mail and backups. It is given a week for that.
          startupProbe:
            httpGet: { path: "/readyz?copy", port: http }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300000
          {{- end }}
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.mailbox.resources }}
          volumeMounts:
            - { name: mailbox, mountPath: /data }
            - { name: cluster, mountPath: /cluster, readOnly: true }
            {{- if $backups }}
            - { name: backups, mountPath: /backups }
            {{- end }}
      volumes:
        {{- include "rockpool.secretVolume" . | nindent 8 }}
        {{- with $backups }}
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote . }} }
        {{- end }}
  volumeClaimTemplates: {{- include "rockpool.claim" (list "mailbox" .Values.mailbox) | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-mailbox
  labels: {{- include "rockpool.labels" $mailbox | nindent 4 }}
spec:
  selector: {{- include "rockpool.selector" $mailbox | nindent 4 }}
  ports: [{ name: http, port: 8060 }]
---
# Evictions heed no startup probe by themselves. With this, the next pod may go only once the last one has its copy again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-mailbox
  labels: {{- include "rockpool.labels" $mailbox | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "rockpool.selector" $mailbox | nindent 6 }}
{{- end }}
