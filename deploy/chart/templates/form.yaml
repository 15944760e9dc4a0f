{{- if and .Release.IsInstall .Values.form }}
# The one-time permission to make a cluster. It is no hook: `helm install --wait` would run that only once the nodes are ready,
# which they never become without it. The first upgrade deletes it.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "rockpool.name" . }}-form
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
          # A rollback to the first revision makes this Job again, so the permission ends an hour after the install.
          command:
            - sh
            - -c
            - |
              left=$(expr {{ now | dateModify "1h" | unixEpoch }} - $(date +%s))
              [ "$left" -le 0 ] || exec rockpool form --timeout "$left"
              echo 'The install was over an hour ago, so nothing is done. For a new cluster, run "rockpool form" in a node.'
          env:
            - { name: ROCKPOOL_HOST, value: {{ quote .Values.host }} }
            {{- include "rockpool.clusterEnv" . | nindent 12 }}
          resources: {{ toJson .Values.resources }}
          volumeMounts: [{ name: cluster, mountPath: /cluster, readOnly: true }]
      volumes: {{- include "rockpool.secretVolume" . | nindent 8 }}
{{- end }}
