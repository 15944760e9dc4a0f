{{- if .Values.mailbox.enabled }}
{{- $name := include "rockpool.name" . }}
{{- $mailbox := list . "mailbox" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-mailbox
  labels: {{- include "rockpool.labels" $mailbox | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ $name }}-mailbox
  # Otherwise a pod that cannot start would hold up the upgrade that corrects its settings.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "rockpool.selector" $mailbox | nindent 6 }}
  template:
    {{- include "rockpool.pod" $mailbox | nindent 4 }}
      {{- include "rockpool.placement" . | nindent 6 }}
      containers:
        - name: mailbox
          {{- include "rockpool.container" . | nindent 10 }}
          args:
            - mailbox
            - --data=/data/mailbox
            - --address=0.0.0.0
            - --metrics-port=9464
            - --nodes=http://{{ $name }}.{{ .Release.Namespace }}.svc:8080
            - {{ printf "--trusted-proxies=%s" (join "," .Values.trustedProxies) | quote }}
          {{- with .Values.mailbox.settings }}
          env: {{- include "rockpool.env" . | trim | nindent 12 }}
          {{- end }}
          {{- with .Values.mailbox.bucketSecret }}
          envFrom: [{ secretRef: { name: {{ quote . }} } }]
          {{- end }}
          ports:
            - { name: http, containerPort: 8060 }
            - { name: metrics, containerPort: 9464 }
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.mailbox.resources }}
          volumeMounts: [{ name: mailbox, mountPath: /data }]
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
{{- end }}
