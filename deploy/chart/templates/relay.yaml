{{- if (.Values.relay).enabled }}
{{- $relay := .Values.relay }}
{{- $component := list . "relay" }}
# On the network of each host, so that nodes can name the hosts one by one, and two devices meet at the same one.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "rockpool.name" . }}-relay
  labels: {{- include "rockpool.labels" $component | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "rockpool.selector" $component | nindent 6 }}
  template:
    {{- include "rockpool.pod" $component | nindent 4 }}
      hostNetwork: true
      nodeSelector: {{ toJson .Values.stun.nodeSelector }}
      tolerations: {{ toJson .Values.stun.tolerations }}
      containers:
        - name: relay
          {{- include "rockpool.container" . | nindent 10 }}
          args:
            - relay
            - --host={{ include "rockpool.relayHost" . }}
            - --port={{ $relay.port }}
            - --cluster-secret-file=/cluster/secret
            {{- if $relay.tlsSecret }}
            - --certificate=/certificate
            - --tls-port={{ $relay.tlsPort }}
            {{- end }}
          ports:
            - { name: udp, containerPort: {{ $relay.port }}, protocol: UDP }
            - { name: tcp, containerPort: {{ $relay.port }} }
            {{- if $relay.tlsSecret }}
            - { name: tls, containerPort: {{ $relay.tlsPort }} }
            {{- end }}
          readinessProbe: { tcpSocket: { port: tcp } }
          resources: {{ toJson $relay.resources }}
          volumeMounts:
            - { name: cluster, mountPath: /cluster, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- if $relay.tlsSecret }}
            - { name: certificate, mountPath: /certificate, readOnly: true }
            {{- end }}
      volumes:
        {{- include "rockpool.secretVolume" . | nindent 8 }}
        - { name: tmp, emptyDir: { medium: Memory } }
        {{- with $relay.tlsSecret }}
        - { name: certificate, secret: { secretName: {{ quote . }} } }
        {{- end }}
{{- end }}
