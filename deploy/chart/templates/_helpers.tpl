{{/* Short enough for the names that are made from it, also those that Kubernetes makes for revisions. */}}
{{- define "rockpool.name" -}}
{{- ternary .Release.Name (printf "%s-rockpool" .Release.Name) (contains "rockpool" .Release.Name) | trunc 44 | trimSuffix "-" -}}
{{- end }}

{{/* This and the next two take the root and the name of a component. */}}
{{- define "rockpool.selector" -}}
app.kubernetes.io/name: rockpool
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "rockpool.labels" -}}
{{ include "rockpool.selector" . }}
{{- with first . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end }}
{{- end }}

{{/* The beginning of a pod's template, which ends within its `spec`. */}}
{{- define "rockpool.pod" -}}
{{- $values := (first .).Values -}}
metadata:
  labels:
    {{- include "rockpool.selector" . | nindent 4 }}
    {{- with $values.podLabels }}{{ toYaml . | nindent 4 }}{{ end }}
  annotations: {{ toJson $values.podAnnotations }}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext: {{ toJson $values.podSecurityContext }}
  {{- with $values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
{{- end }}

{{- define "rockpool.placement" -}}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{- define "rockpool.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
{{- end }}

{{/* Takes a map of settings. By toString, Helm would write a large number as 1e+06. */}}
{{- define "rockpool.env" -}}
{{- range $name, $value := . }}
- { name: {{ quote $name }}, value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }} }
{{- end }}
{{- end }}

{{/* Takes the name of a volume and its values. The label lets commands tell the data of nodes from backups. */}}
{{- define "rockpool.claim" -}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: {{ first . }}
    labels: { rockpool/volume: {{ first . }} }
  spec:
    accessModes: [ReadWriteOnce]
    resources: { requests: { storage: {{ (last .).size }} } }
    {{- with (last .).className }}
    storageClassName: {{ quote . }}
    {{- end }}
{{- end }}

{{/* The forming Job of an install that has not succeeded yet. The name outlives `helm uninstall`. */}}
{{- define "rockpool.lastAttempt" -}}
{{- lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-form" (include "rockpool.name" .)) | dig "data" "job" "" -}}
{{- end }}

{{/* Not empty if this may make a cluster. The chart's Secret outlives `helm uninstall`, and shows that this install is not the first. */}}
{{- define "rockpool.mayForm" -}}
{{- $hadInstall := lookup "v1" "Secret" .Release.Namespace (include "rockpool.name" .) | dig "metadata" "annotations" "helm.sh/resource-policy" "" -}}
{{- $job := include "rockpool.lastAttempt" . -}}
{{- $isUnformed := and $job (not (lookup "batch/v1" "Job" .Release.Namespace $job | dig "status" "succeeded" 0)) -}}
{{- if and .Values.form (or $isUnformed (and (not $job) .Release.IsInstall (not $hadInstall))) }}yes{{ end -}}
{{- end }}

{{/* A Job cannot be changed, so each attempt has its own. */}}
{{- define "rockpool.formJob" -}}
{{ include "rockpool.name" . }}-form{{ if .Release.IsUpgrade }}-{{ .Release.Revision }}{{ end }}
{{- end }}

{{/* Takes the root and the name of a component, whose pods it keeps on different hosts. */}}
{{- define "rockpool.apart" -}}
affinity:
  podAntiAffinity:
    {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "rockpool.selector" . | fromYaml)) }}
    {{- if (first .).Values.oneNodePerHost }}
    requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ toJson $term }} }]
    {{- end }}
{{- end }}

{{- define "rockpool.peers" -}}
{{ include "rockpool.name" . }}-peers.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The size comes from the ConfigMap, so that growing restarts no node. */}}
{{- define "rockpool.clusterEnv" -}}
- { name: ROCKPOOL_CLUSTER_SECRET_FILE, value: /cluster/secret }
- { name: ROCKPOOL_CLUSTER_NODES, value: {{ include "rockpool.peers" . }} }
- name: ROCKPOOL_CLUSTER_SIZE
  valueFrom: { configMapKeyRef: { name: {{ include "rockpool.name" . }}, key: size } }
{{- end }}

{{- define "rockpool.secretVolume" -}}
- name: cluster
  secret:
    secretName: {{ .Values.existingSecret | default (include "rockpool.name" .) | quote }}
    items: [{ key: secret, path: secret }]
    defaultMode: 0440
{{- end }}

{{- define "rockpool.stunUrls" -}}
{{- $stun := .Values.stun -}}
{{- $own := printf "stun:%s:%d" ($stun.host | default .Values.host) (int $stun.port) -}}
{{- ternary $stun.urls (prepend $stun.urls $own) (eq $stun.mode "none") | join "," -}}
{{- end }}

{{- define "rockpool.relayHost" -}}
{{ .Values.relay.host | default .Values.stun.host | default .Values.host }}
{{- end }}

{{- define "rockpool.relayUrls" -}}
{{- $host := include "rockpool.relayHost" . -}}
{{- with .Values.relay -}}
turn:{{ $host }}:{{ .port }},turn:{{ $host }}:{{ .port }}?transport=tcp
{{- if .tlsSecret }},turns:{{ $host }}:{{ .tlsPort }}?transport=tcp{{ end }}
{{- end }}
{{- end }}
