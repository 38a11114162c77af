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
  {{- toYaml .data | nindent 2 }}
{{- end }}

{{- $name := .Release.Name }}
{{- $namespace := .Release.Namespace }}

{{- $tls := (lookup "v1" "Secret" $namespace (print $name "-tls")).data }}
{{- if not (or (and .Values.tls.nodesSecret .Values.tls.apiSecret) $tls) }}
  {{- /* The authority is kept, so that pods with a renewed certificate can join those with the old one. */}}
  {{- $authority := "" }}
  {{- with lookup "v1" "Secret" $namespace (print $name "-authority") }}
    {{- $authority = buildCustomCert (index .data "tls.crt") (index .data "tls.key") }}
  {{- else }}
    {{- $authority = genCA (print $name " nodes") (int (mul 20 365)) }}
    {{- include "goaktd.generatedSecret" (dict "root" $ "suffix" "authority" "data" (dict "tls.crt" (b64enc $authority.Cert) "tls.key" (b64enc $authority.Key))) }}
  {{- end }}
  {{- $hosts := append (include "goaktd.serviceNames" . | fromJsonArray) "localhost" }}
  {{- $node := genSignedCert $name (list "127.0.0.1") $hosts (int (mul 5 365)) $authority }}
  {{- $tls = dict "tls.crt" (b64enc $node.Cert) "tls.key" (b64enc $node.Key) "ca.crt" (b64enc $authority.Cert) }}
  {{- include "goaktd.generatedSecret" (dict "root" $ "suffix" "tls" "data" $tls) }}
{{- end }}

{{- $tokens := (lookup "v1" "Secret" $namespace (print $name "-tokens")).data }}
{{- if not (or .Values.tokensSecret $tokens) }}
  {{- $tokens = dict }}
  {{- $file := "" }}
  {{- range $role := list "admin" "caller" "viewer" }}
    {{- $token := randAlphaNum 43 }}
    {{- $_ := set $tokens $role (b64enc $token) }}
    {{- $file = printf "%s%s:%s:%s\n" $file $role $role (sha256sum $token) }}
  {{- end }}
  {{- include "goaktd.generatedSecret" (dict "root" $ "suffix" "tokens" "data" (set $tokens "tokens" (b64enc $file))) }}
{{- end }}

{{- /* Kubernetes grants access to a Secret as a whole, so clients get copies of just their keys. A copy is rendered whenever it differs. */}}
{{- range $role := list "caller" "viewer" }}
  {{- $data := dict }}
  {{- if not $.Values.tls.apiSecret }}
    {{- $_ := set $data "ca.crt" (get $tls "ca.crt") }}
  {{- end }}
  {{- if not $.Values.tokensSecret }}
    {{- $_ := set $data "token" (get $tokens $role) }}
  {{- end }}
  {{- $current := lookup "v1" "Secret" $namespace (print $name "-" $role) }}
  {{- if and $data (ne (toJson $data) (toJson $current.data)) }}
    {{- /* Helm deletes whatever has the name of a hook. */}}
    {{- if and $current (ne (dig "metadata" "labels" "app.kubernetes.io/name" "" $current) "goaktd") }}
      {{- fail (printf "the Secret %s-%s does not belong to this chart, which needs that name; rename it" $name $role) }}
    {{- end }}
    {{- include "goaktd.generatedSecret" (dict "root" $ "suffix" $role "data" $data) }}
  {{- end }}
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
