{{- /*
A generated Secret is a hook, and is rendered only while it does not exist. So it is there before the check runs, and Helm never
touches it again: a rollback brings back neither an old certificate nor a revoked token.
*/}}
{{- define "goaktd.generatedSecret" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .root.Release.Name }}-{{ .suffix }}
  namespace: {{ quote .root.Release.Namespace }}
  labels: {{ include "goaktd.labels" .root }}
  annotations: {helm.sh/hook: "pre-install,pre-upgrade", helm.sh/hook-weight: "-1"}
data:
  {{- range $key, $value := .data }}
  {{ $key }}: {{ b64enc $value | quote }}
  {{- end }}
{{- end }}

{{- $name := .Release.Name }}
{{- $namespace := .Release.Namespace }}

{{- if not (or (and .Values.tls.nodesSecret .Values.tls.apiSecret) (lookup "v1" "Secret" $namespace (print $name "-tls"))) }}
  {{- /* The authority is kept, so that pods with a renewed certificate can join those with the old one. */}}
  {{- $authority := "" }}
  {{- with lookup "v1" "Secret" $namespace (print $name "-authority") }}
    {{- $authority = buildCustomCert (index .data "tls.crt") (index .data "tls.key") }}
  {{- else }}
    {{- $authority = genCA (print $name " nodes") (int (mul 20 365)) }}
    {{- include "goaktd.generatedSecret" (dict "root" $ "suffix" "authority" "data" (dict "tls.crt" $authority.Cert "tls.key" $authority.Key)) }}
  {{- end }}
  {{- $hosts := append (include "goaktd.serviceNames" . | fromJsonArray) "localhost" }}
  {{- $node := genSignedCert $name (list "127.0.0.1") $hosts (int (mul 5 365)) $authority }}
  {{- include "goaktd.generatedSecret" (dict "root" $ "suffix" "tls" "data" (dict "tls.crt" $node.Cert "tls.key" $node.Key "ca.crt" $authority.Cert)) }}
{{- end }}

{{- if not (or .Values.tokensSecret (lookup "v1" "Secret" $namespace (print $name "-tokens"))) }}
  {{- $data := dict "tokens" "" }}
  {{- range $role := list "admin" "caller" "viewer" }}
    {{- $token := randAlphaNum 43 }}
    {{- $_ := set $data $role $token }}
    {{- $_ := set $data "tokens" (printf "%s%s:%s:%s\n" $data.tokens $role $role (sha256sum $token)) }}
  {{- end }}
  {{- include "goaktd.generatedSecret" (dict "root" $ "suffix" "tokens" "data" $data) }}
{{- end }}

{{- with .Values.database.url }}
---
# All revisions share the URL, because a replaced pod needs the current password.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "goaktd.databaseSecret" $ }}
  namespace: {{ quote $namespace }}
  labels: {{ include "goaktd.labels" $ }}
  # Old pods still mount it during an upgrade to database.secret.
  annotations: {helm.sh/resource-policy: keep}
data:
  url: {{ b64enc . | quote }}
{{- end }}
