{{/*
What the nodes have in common with the pods of the hooks.
With `onlyDatabase`, a pod gets no plugins, certificates or tokens, and so does not wait for Secrets that are created later.
*/}}

{{/*
The configuration files are annotations, which the downward API mounts. As part of the pod template, they last exactly as long as
their revision, so a pod of the old revision that starts during a failed upgrade gets the old files. A ConfigMap would have changed or gone.
*/}}
{{- define "goaktd.podAnnotations" }}
{{- $files := dict "goaktd/chart-config" (include "goaktd.config" .) "goaktd/values-config" .Values.config }}
{{- with .Values.database.rootCert }}{{ $_ := set $files "goaktd/database-ca" . }}{{ end }}
{{- merge $files .Values.podAnnotations | toYaml }}
{{- end }}

{{- define "goaktd.pod" -}}
# A Service named goaktd would add variables that look like settings.
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  seccompProfile: {type: RuntimeDefault}
{{- $copiesPlugins := and .Values.plugins.image (not .onlyDatabase) }}
{{- if or $copiesPlugins .readsZone }}
initContainers:
{{- end }}
{{- if .readsZone }}
  # goaktctl serves as the HTTP client, so no further image is needed. After an error, the node starts without a zone.
  - name: zone
    image: {{ quote .Values.image }}
    command:
      - sh
      - -c
      - >-
        account=/var/run/secrets/kubernetes.io/serviceaccount;
        server=$KUBERNETES_SERVICE_HOST; case $server in *:*) server="[$server]";; esac;
        goaktctl api "/api/v1/nodes/$MACHINE" --endpoint "https://$server:$KUBERNETES_SERVICE_PORT"
        --cacert $account/ca.crt --token-file $account/token --jq '.metadata.labels["topology.kubernetes.io/zone"] // ""'
        >/run/goaktd/zone || : >/run/goaktd/zone
    env:
      - name: MACHINE
        valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
    securityContext: {{ include "goaktd.containerSecurity" . }}
    resources: {{ toJson .Values.resources }}
    volumeMounts:
      - {name: run, mountPath: /run/goaktd}
{{- end }}
{{- if $copiesPlugins }}
  - name: plugins
    image: {{ quote .Values.plugins.image }}
    command: [cp, -R, /plugins/., /usr/lib/goaktd/plugins]
    securityContext: {{ include "goaktd.containerSecurity" . }}
    resources: {{ toJson .Values.resources }}
    volumeMounts:
      - {name: plugins, mountPath: /usr/lib/goaktd/plugins}
{{- end }}
{{- end }}

{{- define "goaktd.container" -}}
name: goaktd
image: {{ quote .Values.image }}
securityContext: {{ include "goaktd.containerSecurity" . }}
resources: {{ toJson .Values.resources }}
terminationMessagePolicy: FallbackToLogsOnError
env:
  - name: GOAKTD_NODE_NAME
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  {{- if .readsZone }}
  - {name: GOAKTD_NODE_ZONE_FILE, value: /run/goaktd/zone}
  {{- else }}
  # Since version 1.35, Kubernetes copies this label from the machine to the pod. Without the label, the variable is empty.
  - name: GOAKTD_NODE_ZONE
    valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
  {{- end }}
  - name: GOAKTD_REMOTING_BIND
    valueFrom: {fieldRef: {fieldPath: status.podIP}}
  - {name: GOAKTD_CLUSTER_APP_VERSION, value: {{ quote .Values.appVersion }}}
  {{- with .Values.plugins.load }}
  - {name: GOAKTD_PLUGINS_LOAD, value: {{ join "," . | quote }}}
  {{- end }}
  {{- if include "goaktd.databaseSecret" . }}
  - {name: GOAKTD_STATE_ENGINE, value: postgres}
  - {name: GOAKTD_STATE_POSTGRES_URL_FILE, value: /etc/goaktd/database/url}
  {{- end }}
  {{- if .Values.database.rootCert }}
  - {name: PGSSLROOTCERT, value: /etc/goaktd/conf.d/database-ca.crt}
  {{- end }}
  {{- range .Values.env }}
  - {{ toJson . }}
  {{- end }}
volumeMounts:
  - {name: config, mountPath: /etc/goaktd/conf.d, readOnly: true}
  - {name: run, mountPath: /run/goaktd}
  - {name: data, mountPath: /var/lib/goaktd}
  {{- if include "goaktd.databaseSecret" . }}
  - {name: database, mountPath: /etc/goaktd/database, readOnly: true}
  {{- end }}
  {{- if not .onlyDatabase }}
  - {name: nodes-tls, mountPath: /etc/goaktd/nodes-tls, readOnly: true}
  - {name: api-tls, mountPath: /etc/goaktd/api-tls, readOnly: true}
  - {name: tokens, mountPath: /etc/goaktd/tokens, readOnly: true}
  {{- if .Values.plugins.image }}
  - {name: plugins, mountPath: /usr/lib/goaktd/plugins, readOnly: true}
  {{- end }}
  {{- end }}
{{- end }}

{{/* All volumes except `data` and `database`. */}}
{{- define "goaktd.volumes" -}}
- name: config
  downwardAPI:
    items:
      - {path: 10-chart.toml, fieldRef: {fieldPath: "metadata.annotations['goaktd/chart-config']"}}
      - {path: 20-values.toml, fieldRef: {fieldPath: "metadata.annotations['goaktd/values-config']"}}
      {{- if .Values.database.rootCert }}
      - {path: database-ca.crt, fieldRef: {fieldPath: "metadata.annotations['goaktd/database-ca']"}}
      {{- end }}
- {name: run, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
{{- if not .onlyDatabase }}
- name: nodes-tls
  secret: {secretName: {{ .Values.tls.nodesSecret | default (print .Release.Name "-tls") | quote }}, defaultMode: 0440}
- name: api-tls
  secret: {secretName: {{ include "goaktd.apiSecret" . | quote }}, defaultMode: 0440}
- name: tokens
  secret:
    secretName: {{ .Values.tokensSecret | default (print .Release.Name "-tokens") | quote }}
    defaultMode: 0440
    items: [{key: tokens, path: tokens}]
{{- if .Values.plugins.image }}
- {name: plugins, emptyDir: {}}
{{- end }}
{{- end }}
{{- end }}
