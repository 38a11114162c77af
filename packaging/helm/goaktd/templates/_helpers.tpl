{{/* The labels that select the pods of this release, on one line. */}}
{{- define "goaktd.labels" -}}
{app.kubernetes.io/name: goaktd, app.kubernetes.io/instance: {{ quote .Release.Name }}}
{{- end }}

{{- define "goaktd.metadata" -}}
name: {{ quote .Release.Name }}
namespace: {{ quote .Release.Namespace }}
labels: {{ include "goaktd.labels" . }}
{{- end }}

{{- define "goaktd.containerSecurity" -}}
{readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
{{- end }}

{{/* The host names of the Service, as a JSON array. */}}
{{- define "goaktd.serviceNames" }}
{{- $name := printf "%s.%s" .Release.Name .Release.Namespace }}
{{- list .Release.Name $name (print $name ".svc") (print $name ".svc.cluster.local") | toJson }}
{{- end }}

{{- define "goaktd.apiSecret" }}
{{- .Values.tls.apiSecret | default (print .Release.Name "-tls") }}
{{- end }}

{{/* The Secret from which clients take ca.crt. */}}
{{- define "goaktd.caSecret" }}
{{- .Values.tls.apiSecret | default (print .Release.Name "-viewer") }}
{{- end }}

{{/* Empty if the release has no database. */}}
{{- define "goaktd.databaseSecret" }}
{{- if .Values.database.url }}{{ .Release.Name }}-database-url{{ else }}{{ .Values.database.secret }}{{ end }}
{{- end }}

{{/* Part of the spec of a Service. Kubernetes refuses it if the cluster lacks one of the families. */}}
{{- define "goaktd.ipFamilies" }}
{{- with .Values.ipFamilies }}
  ipFamilies: {{ toJson . }}
  ipFamilyPolicy: {{ ternary "SingleStack" "RequireDualStack" (eq (len .) 1) }}
{{- end }}
{{- end }}
