{{- $labels := merge (include "goaktd.labels" . | fromYaml) .Values.monitoring.labels }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {{ include "goaktd.labels" . }}
  podMetricsEndpoints:
    - port: admin
      path: /metrics
      scheme: https
      interval: 15s
      tlsConfig:
        serverName: {{ .Release.Name }}.{{ .Release.Namespace }}.svc
        ca:
          secret: {name: {{ include "goaktd.caSecret" . | quote }}, key: ca.crt}
      authorization:
        credentials: {name: {{ .Values.monitoring.tokenSecret | default (print .Release.Name "-viewer") | quote }}, key: token}
      relabelings:
        # The alert rules and the dashboard expect one job for each cluster, whose name begins with "goakt".
        - {action: replace, targetLabel: job, replacement: goakt/{{ .Release.Namespace }}/{{ .Release.Name }}}
        # They show a node by this label, and the name of a node is that of its pod.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  {{- /* The file is a symbolic link into packaging/monitoring. */}}
  {{- .Files.Get "alerts.yml" | nindent 2 }}
{{- end }}
