{{- if .Values.monitoring.enabled }}
{{- $labels := merge (include "gyre.labels" . | fromYaml) .Values.monitoring.labels | toYaml }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "gyre.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: probes
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}-jobs
  namespace: {{ .Release.Namespace }}
  labels: {{- $labels | nindent 4 }}
spec:
  namespaceSelector:
    matchNames: {{ include "gyre.namespaces" . | splitList "," | toJson }}
  selector:
    matchExpressions:
      - {key: gyre.dev/job, operator: Exists}
  podMetricsEndpoints:
    - port: probes
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- $labels | nindent 4 }}
spec:
  groups:
    {{- range $path, $file := .Files.Glob "alerts/*.yml" }}
    {{- (toString $file | fromYaml).groups | toYaml | nindent 4 }}
    {{- end }}
{{- end }}
