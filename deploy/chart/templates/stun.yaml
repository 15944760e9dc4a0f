{{- $stun := .Values.stun }}
{{- if ne $stun.mode "none" }}
{{- $name := printf "%s-stun" (include "rockpool.name" .) }}
{{- $component := list . "stun" }}
{{- $onHosts := eq $stun.mode "hostNetwork" }}
# STUN tells a device its public address, so nothing on the way may replace that address.
apiVersion: apps/v1
kind: {{ ternary "DaemonSet" "Deployment" $onHosts }}
metadata:
  name: {{ $name }}
  labels: {{- include "rockpool.labels" $component | nindent 4 }}
spec:
  {{- if not $onHosts }}
  replicas: 2
  {{- end }}
  selector:
    matchLabels: {{- include "rockpool.selector" $component | nindent 6 }}
  template:
    {{- include "rockpool.pod" $component | nindent 4 }}
      hostNetwork: {{ $onHosts }}
      nodeSelector: {{ toJson $stun.nodeSelector }}
      tolerations: {{ toJson $stun.tolerations }}
      containers:
        - name: stun
          {{- include "rockpool.container" . | nindent 10 }}
          args: [stun, --port, {{ quote $stun.port }}]
          ports: [{ name: stun, containerPort: {{ $stun.port }}, protocol: UDP }]
          resources: {{ toJson $stun.resources }}
{{- if not $onHosts }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "rockpool.labels" $component | nindent 4 }}
  annotations: {{ toJson $stun.serviceAnnotations }}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector: {{- include "rockpool.selector" $component | nindent 4 }}
  ports: [{ name: stun, port: {{ $stun.port }}, protocol: UDP }]
{{- end }}
{{- end }}
