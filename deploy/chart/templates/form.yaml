{{- $name := printf "%s-form" (include "rockpool.name" .) }}
{{- if include "rockpool.mayForm" . }}
# A rollback to the first revision makes the Job below again. So its permission is a hook that only the install makes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "rockpool.labels" (list . "form") | nindent 4 }}
  annotations: { helm.sh/hook: pre-install }
data:
  until: {{ now | dateModify "1h" | unixEpoch | quote }}
{{- end }}
{{- if .Values.form }}
---
# Helm deletes a hook only for another one of its name. This one takes the permission away, and then goes itself.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback,pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- if include "rockpool.mayForm" . }}
---
# This is no hook: `helm install --wait` would run that only once the nodes are ready, which they never become without it.
# The first upgrade deletes it.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{- include "rockpool.labels" (list . "form") | nindent 4 }}
spec:
  backoffLimit: 2
  template:
    {{- include "rockpool.pod" (list . "form") | nindent 4 }}
      {{- include "rockpool.placement" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: form
          {{- include "rockpool.container" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              left=$(expr "${UNTIL:-0}" - $(date +%s))
              [ "$left" -le 0 ] || exec rockpool form --timeout "$left"
              echo 'Nothing is done: only an install may form a cluster, within an hour. For a new cluster, run "rockpool form" in a node.'
          env:
            - name: UNTIL
              valueFrom: { configMapKeyRef: { name: {{ $name }}, key: until, optional: true } }
            - { name: ROCKPOOL_HOST, value: {{ quote .Values.host }} }
            {{- include "rockpool.clusterEnv" . | nindent 12 }}
          resources: {{ toJson .Values.resources }}
          volumeMounts: [{ name: cluster, mountPath: /cluster, readOnly: true }]
      volumes: {{- include "rockpool.secretVolume" . | nindent 8 }}
{{- end }}
