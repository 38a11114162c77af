{{/* What values.schema.json cannot check, or cannot explain. */}}
{{- define "goaktd.checkValues" }}
{{- with .Values }}
  {{- $_ := required "set image to an image with goaktd, such as registry.example.com/bank:1.0.0" .image }}
  {{- $_ := required "set appVersion to the version of your application, such as 1.0.0" .appVersion }}
  {{- $_ := required "set tls.nodesSecret to a Secret with tls.crt, tls.key and ca.crt for the connections between nodes" .tls.nodesSecret }}
  {{- $_ := required "set tls.apiSecret to a Secret with tls.crt and tls.key for the HTTP ports" .tls.apiSecret }}
  {{- $_ := required "set tokensSecret to a Secret whose key `tokens` is a file of `goaktd token new`" .tokensSecret }}
  {{- $replicas := int .replicas }}
  {{- $quorum := int .quorum }}
  {{- if and (gt $replicas 0) (gt $quorum 1) (ge $quorum $replicas) }}
    {{- fail (printf "quorum is %d, but an update of %d replicas leaves only %d; lower quorum or add replicas" $quorum $replicas (sub $replicas 1)) }}
  {{- end }}
  {{- if and .monitoring.podMonitor (not .monitoring.tokenSecret) }}
    {{- fail "monitoring.podMonitor needs monitoring.tokenSecret, a Secret whose key `token` is a token with the role viewer" }}
  {{- end }}
  {{- if and .monitoring.podMonitor .networkPolicy.enabled (not .networkPolicy.prometheus) }}
    {{- fail "the network policy would block the scrapes of monitoring.podMonitor; list Prometheus in networkPolicy.prometheus" }}
  {{- end }}
{{- end }}
{{- end }}
