# A cluster of three nodes, which find each other through the API of Kubernetes. To operate it:
#   kubectl exec goaktd-0 -- goaktctl members
apiVersion: v1
kind: ConfigMap
metadata:
  name: goaktd
  labels: {app.kubernetes.io/name: goaktd}
data:
  node.toml: |
    [system]
    name = "shop"
    shutdown-timeout = "60s"
    [cluster]
    enabled = true
    minimum-peers-quorum = 2
    [discovery]
    providers = ["kubernetes"]
    kubernetes.pod-labels = {"app.kubernetes.io/name" = "goaktd"}
    [remoting]
    # The NetworkPolicy below lets only members connect. Remove this if you configure [tls].
    insecure = true
    [demo]
    kinds = "true"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: goaktd
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: goaktd
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: goaktd
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: goaktd}
subjects:
  - {kind: ServiceAccount, name: goaktd}
---
apiVersion: v1
kind: Service
metadata:
  name: goaktd
  labels: {app.kubernetes.io/name: goaktd}
spec:
  clusterIP: None
  # Members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: goaktd}
  ports:
    - {name: discovery-port, port: 3322}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: goaktd
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: goaktd}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: goaktd}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: goaktd
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: goaktd}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: goaktd
  labels: {app.kubernetes.io/name: goaktd}
spec:
  serviceName: goaktd
  replicas: 3
  # With a quorum of 2, the first pod is ready only when the second one runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: goaktd}
  template:
    metadata:
      labels: {app.kubernetes.io/name: goaktd}
    spec:
      serviceAccountName: goaktd
      # Longer than preStop, shutdown.drain-timeout and system.shutdown-timeout together.
      terminationGracePeriodSeconds: 210
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: goaktd
          image: goaktd:1.2.0
          env:
            - name: GOAKTD_REMOTING_BIND
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: GOAKTD_ADMIN_LISTEN
              value: "127.0.0.1:4258"
            - name: GOAKTD_LOG_FORMAT
              value: json
          ports:
            - {name: discovery-port, containerPort: 3322}
            - {name: peers-port, containerPort: 3320}
            - {name: remoting-port, containerPort: 50052}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          # The kubelet cannot reach the pod's loopback address, so the probes use the unix socket.
          startupProbe:
            exec: {command: [goaktctl, health, --startup]}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            exec: {command: [goaktctl, health, --live]}
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            exec: {command: [goaktctl, health, --ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec: {command: [goaktctl, drain, self, --yes, --deadline, 60s]}
          resources:
            requests: {cpu: 250m, memory: 128Mi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: config, mountPath: /etc/goaktd/conf.d, readOnly: true}
            - {name: run, mountPath: /run/goaktd}
            - {name: state, mountPath: /var/lib/goaktd}
      volumes:
        - name: config
          configMap: {name: goaktd}
        - name: run
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: state
          emptyDir: {}
