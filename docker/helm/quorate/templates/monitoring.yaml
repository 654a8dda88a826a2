{{- $monitoring := .Values.monitoring }}
{{- if $monitoring.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: {{ include "quorate.name" (list . "metrics") }}, labels: {{ toJson $monitoring.labels }} }
spec:
  selector: { matchLabels: {{ merge (dict "app" "quorate-metrics") (include "quorate.selector" . | fromJson) | toJson }} }
  endpoints:
    - port: rpc
      interval: 5s
      scheme: {{ ternary "https" "http" (or .Values.api.tls .Values.api.clientCertificates) }}
      {{- with $monitoring.tlsConfig }}
      tlsConfig: {{ toJson . }}
      {{- end }}
      {{- if or $monitoring.tokenSecret (not .Values.api.open) }}
      {{- include "quorate.checkToken" (list . "Prometheus") }}
      authorization:
        credentials: { name: {{ $monitoring.tokenSecret | default (include "quorate.name" (list . "metrics")) }}, key: token }
      {{- end }}
      # The alerts need this job name. A pod's address changes at every restart, so the instance is its name.
      relabelings:
        - { targetLabel: job, replacement: quorate }
        - { targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
---
{{- end }}
{{- if $monitoring.alerts }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: { name: {{ include "quorate.name" (list . "alerts") }}, labels: {{ toJson $monitoring.labels }} }
spec: {{- .Files.Get "files/alerts.yml" | nindent 2 }}
---
{{- end }}
{{- if $monitoring.dashboards }}
# Grafana's sidecar loads the ConfigMaps that have this label.
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ include "quorate.name" (list . "dashboards") }}, labels: { grafana_dashboard: "1" } }
data:
  {{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
  quorate-{{ base $path }}: {{ $.Files.Get $path | quote }}
  {{- end }}
{{- end }}
