# Three agents with volumes. docs/agent/deployment.md shows how to build the image and create the secret bruit-agent.
# tests/agent/agent_rollouts.py reads the flags, the mount paths and the grace period from this file.
apiVersion: v1
kind: Service
metadata:
  name: bruit-peers
spec:
  clusterIP: None
  # A new agent is ready only after it has reached the others, so they must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: bruit-agent
  ports:
    - name: peers
      port: 7400
---
apiVersion: v1
kind: Service
metadata:
  name: bruit-agent
spec:
  # A client reads its own writes, and its stream ids are valid, only at the same agent.
  sessionAffinity: ClientIP
  selector:
    app.kubernetes.io/name: bruit-agent
  ports:
    - name: redis
      port: 6379
---
# Subscribers use one of these services, of which each replica needs one. The service above moves a client to another
# agent during a restart, and neither a restart window nor a cursor can follow it there. These also lead to a pod that
# is not ready, because its window is already running.
apiVersion: v1
kind: Service
metadata:
  name: bruit-agent-0
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: bruit-agent-0
  ports:
    - name: redis
      port: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: bruit-agent-1
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: bruit-agent-1
  ports:
    - name: redis
      port: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: bruit-agent-2
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: bruit-agent-2
  ports:
    - name: redis
      port: 6379
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bruit-agent
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: bruit-agent
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bruit-agent
spec:
  serviceName: bruit-peers
  replicas: 3
  # All pods start together. An update still replaces one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: bruit-agent
  template:
    metadata:
      labels:
        app.kubernetes.io/name: bruit-agent
    spec:
      automountServiceAccountToken: false
      # The agent would warn of variables such as BRUIT_AGENT_PORT, which look like its settings.
      enableServiceLinks: false
      # Enough for --leave-on-stop, if you add it: its handover takes up to 25 s.
      terminationGracePeriodSeconds: 30
      # One failed node should not take all copies. A cluster with fewer nodes than agents still runs them.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: bruit-agent
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: agent
          image: bruit-agent
          imagePullPolicy: IfNotPresent
          args:
            - run
            - --join=bruit-peers
            - --secret-file=/etc/bruit-agent/cluster.key
            - --data-dir=/var/lib/bruit-agent/data
            - --socket=/run/bruit-agent/agent.sock
            - --client-listen=0.0.0.0:6379
            - --password-file=/etc/bruit-agent/password
            - --metrics-listen=0.0.0.0:7411
          ports:
            - name: peers
              containerPort: 7400
            - name: redis
              containerPort: 6379
            - name: metrics
              containerPort: 7411
          # The memory covers three times the default of --key-bytes, the log and the buffers.
          resources:
            requests:
              cpu: 100m
              memory: 1Gi
          readinessProbe:
            httpGet:
              path: /ready
              port: metrics
            periodSeconds: 2
          # Not /ready: a restart does not help an agent that waits for its peers.
          livenessProbe:
            httpGet:
              path: /metrics
              port: metrics
            timeoutSeconds: 5
            failureThreshold: 6
          # The agent may need minutes to open a large data directory.
          startupProbe:
            httpGet:
              path: /metrics
              port: metrics
            periodSeconds: 2
            failureThreshold: 150
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: secret
              mountPath: /etc/bruit-agent
              readOnly: true
            - name: data
              mountPath: /var/lib/bruit-agent
            - name: socket
              mountPath: /run/bruit-agent
            # `bruit-agent import -` keeps a copy of its input here, which would otherwise take memory.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: secret
          secret:
            secretName: bruit-agent
            defaultMode: 0440
        - name: socket
          emptyDir: {}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 2Gi
