# A single node. Its admin API is reachable only inside the pod. To operate it:
#   kubectl exec deploy/goaktd -- goaktctl tree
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
    [demo]
    kinds = "true"
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: goaktd
  labels: {app.kubernetes.io/name: goaktd}
spec:
  # Replicas would be independent nodes. cluster.yaml has a cluster.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app.kubernetes.io/name: goaktd}
  template:
    metadata:
      labels: {app.kubernetes.io/name: goaktd}
    spec:
      # Longer than system.shutdown-timeout, because TERM stops the actors first.
      terminationGracePeriodSeconds: 75
      automountServiceAccountToken: false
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
            - name: GOAKTD_ADMIN_LISTEN
              value: "127.0.0.1:4258"
            - name: GOAKTD_LOG_FORMAT
              value: json
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          # The kubelet cannot reach the pod's loopback address, so the probes use the unix socket.
          startupProbe:
            exec: {command: [goaktctl, health, --startup]}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 30
          livenessProbe:
            exec: {command: [goaktctl, health, --live]}
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            exec: {command: [goaktctl, health, --ready]}
            periodSeconds: 5
            timeoutSeconds: 5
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
