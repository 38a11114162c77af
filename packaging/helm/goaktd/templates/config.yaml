{{- include "goaktd.checkValues" . }}
{{- $service := printf "%s.%s" .Release.Name .Release.Namespace -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "goaktd.metadata" . | nindent 2 }}
data:
  10-chart.toml: |
    [system]
    name = {{ .Values.systemName | default .Release.Name | quote }}
    shutdown-timeout = "{{ int .Values.shutdown.stopSeconds }}s"
    [shutdown]
    drain-timeout = "{{ int .Values.shutdown.drainSeconds }}s"
    linger = "{{ int .Values.shutdown.lingerSeconds }}s"
    [cluster]
    enabled = true
    discovery-port = 3322
    peers-port = 3320
    minimum-peers-quorum = {{ int .Values.quorum }}
    rebalance-on-join = true
    [remoting]
    port = 50052
    [discovery]
    providers = ["kubernetes"]
    kubernetes.pod-labels = {"app.kubernetes.io/name" = "goaktd", "app.kubernetes.io/instance" = {{ quote .Release.Name }}}
    [tls]
    cert = "/etc/goaktd/nodes-tls/tls.crt"
    key = "/etc/goaktd/nodes-tls/tls.key"
    ca = "/etc/goaktd/nodes-tls/ca.crt"
    [admin]
    listen = "0.0.0.0:4258"
    socket = "/run/goaktd/admin.sock"
    loopback-role = "none"
    names = ["{{ .Release.Name }}", "{{ $service }}", "{{ $service }}.svc", "{{ $service }}.svc.cluster.local"]
    token-file = "/etc/goaktd/tokens/tokens"
    tls.cert = "/etc/goaktd/api-tls/tls.crt"
    tls.key = "/etc/goaktd/api-tls/tls.key"
    [api]
    listen = "0.0.0.0:8443"
    loopback-role = "none"
  {{- with .Values.config }}
  20-values.toml: {{ quote . }}
  {{- end }}
