{{- $name := printf "%s-form" (include "rockpool.name" .) }}
{{- $mayForm := include "rockpool.mayForm" . }}
{{- if or .Values.form (include "rockpool.lastAttempt" .) }}
# Helm deletes a hook only for another one of its name. This one takes the permission away, and then goes itself.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  annotations:
    helm.sh/hook: pre-rollback,{{ if $mayForm }}post-install,post-upgrade{{ else }}pre-install,pre-upgrade,pre-delete{{ end }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- if $mayForm }}
---
# A rollback makes the forming Job again. So its permission is a hook, which no rollback makes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "rockpool.labels" (list . "form") | nindent 4 }}
  annotations: { helm.sh/hook: "pre-install,pre-upgrade" }
data:
  job: {{ include "rockpool.formJob" . }}
  until: {{ now | dateModify "1h" | unixEpoch | quote }}
---
# Helm takes the permission away only after this has seen a cluster.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}ed
  labels: {{- include "rockpool.labels" (list . "form") | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
spec:
  activeDeadlineSeconds: 3600
  template:
    {{- include "rockpool.pod" (list . "form") | nindent 4 }}
      {{- include "rockpool.placement" . | nindent 6 }}
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      containers:
        - name: wait
          {{- include "rockpool.container" . | nindent 10 }}
          command:
            - node
            - --eval
            - |
              const url = 'http://{{ include "rockpool.name" . }}.{{ .Release.Namespace }}.svc:8080/readyz';
              setInterval(() => fetch(url).then(({ ok }) => ok && process.exit(), () => console.log('No node answers yet.')), 2000);
          resources: {{ toJson .Values.stun.resources }}
---
# This is no hook: `helm install --wait` would run that only once the nodes are ready, which they never become without it.
# The next upgrade deletes it.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "rockpool.formJob" . }}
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
              [ -z "$UNTIL" ]
          env:
            - name: UNTIL
              valueFrom: { configMapKeyRef: { name: {{ $name }}, key: until, optional: true } }
            - { name: ROCKPOOL_HOST, value: {{ quote .Values.host }} }
            {{- include "rockpool.clusterEnv" . | nindent 12 }}
          resources: {{ toJson .Values.resources }}
          volumeMounts: [{ name: cluster, mountPath: /cluster, readOnly: true }]
      volumes: {{- include "rockpool.secretVolume" . | nindent 8 }}
{{- end }}
