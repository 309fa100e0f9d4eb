apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft
  labels: { app: raft }
spec:
  serviceName: raft
  replicas: 3
  # Start the pods in parallel, because a new cluster bootstraps only when all of its nodes are up.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: { app: raft }
  template:
    metadata:
      labels: { app: raft }
    spec:
      # The server transfers leadership and closes its log within 8 seconds.
      terminationGracePeriodSeconds: 20
      # The RAFT_* variables that Kubernetes injects for services would be mistaken for server flags.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app: raft }
      containers:
        - name: raft
          image: raft-server
          # raft-client uses the same variables to find the cluster: kubectl exec raft-0 -- raft-client status
          env:
            - name: RAFT_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: RAFT_PEERS
              value: raft-0=raft-0.raft:7600,raft-1=raft-1.raft:7600,raft-2=raft-2.raft:7600
            - name: RAFT_LISTEN
              value: 0.0.0.0:7600
            - name: RAFT_HTTP
              value: 0.0.0.0:7700
            - name: RAFT_STORAGE
              value: simplefile
            - name: RAFT_DATA
              value: /data/raft
            # The container needs 1.5 times this many MiB, plus 200.
            - name: RAFT_MAX_MEMORY
              value: '1024'
            - name: RAFT_TLS_CA
              value: /secrets/ca.pem
            - name: RAFT_TLS_CERT
              value: /secrets/node-$(RAFT_ID).pem
            - name: RAFT_TLS_KEY
              value: /secrets/node-$(RAFT_ID).key
            - name: RAFT_CLUSTER_TOKEN_FILE
              value: /secrets/cluster.token
            - name: RAFT_AUTH_TOKENS
              value: /secrets/clients
            - name: RAFT_TOKEN_FILE
              value: /secrets/admin.token
          ports:
            - name: raft
              containerPort: 7600
            - name: http
              containerPort: 7700
          # Reading a large log at startup can take a while.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 2
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - name: data
              mountPath: /data
            - name: secrets
              mountPath: /secrets
              readOnly: true
      volumes:
        - name: secrets
          secret:
            secretName: raft
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
