{{- include "goaktd.checkValues" . -}}
{{- /* The pod of the check does not read its zone, because it runs before the ClusterRole exists. */ -}}
{{- $node := merge (dict "readsZone" .Values.zoneFromNode) . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "goaktd.metadata" . | nindent 2 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ int .Values.replicas }}
  # A pod that is not ready must not delay the start of the others. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  # This differs from the default, which adds `partition: 0` and so gives every recreated pod the new revision, even a faulty one.
  updateStrategy: {type: RollingUpdate}
  # A new pod has passed with a share of the work when it becomes ready. This time also reveals a crash soon afterwards.
  # Older versions of Kubernetes ignore this with the policy Parallel.
  minReadySeconds: 30
  selector:
    matchLabels: {{ include "goaktd.labels" . }}
  template:
    metadata:
      labels: {{ include "goaktd.labels" . }}
      annotations:
        {{- include "goaktd.podAnnotations" . | nindent 8 }}
        {{- with .Values.database.url }}
        # A new URL replaces the pods. The checksum is short, so that it does not identify the password.
        checksum/database: {{ sha256sum . | trunc 4 | quote }}
        {{- end }}
    spec:
      serviceAccountName: {{ quote .Release.Name }}
      {{- include "goaktd.pod" $node | nindent 6 }}
      # SIGTERM drains the node, so there is no preStop hook. The last 30 seconds are for stop hooks and for leaving the cluster.
      {{- with .Values.shutdown }}
      terminationGracePeriodSeconds: {{ add .drainSeconds .lingerSeconds .stopSeconds 30 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.spread }}
          labelSelector:
            matchLabels: {{ include "goaktd.labels" . }}
      # A second constraint would make the scheduler ignore both on machines that have no zone.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {{ include "goaktd.labels" . }}
      containers:
        - {{ include "goaktd.container" $node | indent 10 | trim }}
          ports:
            - {name: api, containerPort: 8443}
            - {name: admin, containerPort: 4258}
            - {name: discovery-port, containerPort: 3322}
            - {name: peers-port, containerPort: 3320}
            - {name: remoting-port, containerPort: 50052}
          # The admin port has threads of its own, so it responds even if the workers are busy.
          # No probe limits the time until /startupz succeeds: a migration, or the wait for the store lease, may take long.
          startupProbe:
            httpGet: {path: /livez, port: admin, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: admin, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
          # A pod stays in the Service during an outage of the database that affects all pods.
          # Three failures take less time than the replacement of the next pod, whose drain may reveal a broken version.
          readinessProbe:
            httpGet: {path: "/readyz?traffic=true", port: admin, scheme: HTTPS}
            periodSeconds: 1
            timeoutSeconds: 5
      volumes:
        {{- include "goaktd.volumes" . | nindent 8 }}
        {{- with include "goaktd.databaseSecret" . }}
        - {name: database, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
  {{- if not .Values.persistence.enabled }}
        - {name: data, emptyDir: {}}
  {{- else }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.persistence.size }}}
  {{- end }}
{{- /* For a single pod, a budget would protect nothing, and block the drain of its machine while the pod is not ready. */}}
{{- if gt (int .Values.replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "goaktd.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "goaktd.labels" . }}
{{- end }}
