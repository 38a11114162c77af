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
