{{- $name := include "rockpool.name" . }}
{{- $labels := merge (include "rockpool.labels" (list . "monitoring") | fromYaml) .Values.monitoring.labels }}
{{- if .Values.monitoring.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {{ omit (include "rockpool.selector" (list . "node") | fromYaml) "app.kubernetes.io/component" | toJson }}
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      # A pod's address changes at each start, and the alerts would take the former one for something that is down.
      relabelings: [{ action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance }]
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec: {{- .Files.Get "alerts.yml" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.board }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-board
  labels: {{ merge (dict "grafana_dashboard" "1") $labels | toJson }}
data:
  rockpool.json: {{ .Files.Get "board.json" | toJson }}
{{- end }}
