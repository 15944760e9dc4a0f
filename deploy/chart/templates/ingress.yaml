{{- if .Values.ingress.enabled }}
{{- $name := include "rockpool.name" . }}
{{- $hosts := prepend .Values.formerHosts .Values.host | uniq }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  labels: {{- include "rockpool.labels" (list . "node") | nindent 4 }}
  annotations: {{ toJson .Values.ingress.annotations }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: {{ toJson $hosts }}
      {{- with .Values.ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    {{- range $hosts }}
    - host: {{ quote . }}
      http:
        paths:
          {{- if $.Values.mailbox.enabled }}
          {{- /* Some controllers would take /mailbox-key, which nodes answer, for a part of the prefix /mailbox. */}}
          {{- range $path, $type := dict "/mailbox" "Exact" "/mailbox/" "Prefix" }}
          - path: {{ $path }}
            pathType: {{ $type }}
            backend: { service: { name: {{ $name }}-mailbox, port: { name: http } } }
          {{- end }}
          {{- end }}
          - path: /
            pathType: Prefix
            backend: { service: { name: {{ $name }}, port: { name: http } } }
    {{- end }}
{{- end }}
