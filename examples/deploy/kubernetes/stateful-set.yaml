# Gives each pod a volume that outlasts it. Replace `image: app` with your image, and apply this with common.yaml.
# With fewer than three replicas, set `bootstrapExpect` to their number. When you add replicas, raise it again, up to 3.
# At 1, a pod that loses its volume can form a second cluster.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: app }
spec:
  serviceName: app-raft
  replicas: 3
  podManagementPolicy: Parallel # starts pods without waiting for each other; cannot be changed later
  minReadySeconds: 10
  selector: { matchLabels: { app: app } }
  template:
    metadata: { labels: { app: app } }
    spec:
      terminationGracePeriodSeconds: 35
      securityContext: { fsGroup: 1000 } # lets a non-root user write to the volume
      topologySpreadConstraints: # so that one machine does not run two voters
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway # best effort, so that it never blocks a rollout
          labelSelector: { matchLabels: { app: app } }
      containers:
        - name: app
          image: app
          env:
            - { name: DISCOVER, value: 'app-raft:7001' }
            - { name: CLUSTER_TOKEN, valueFrom: { secretKeyRef: { name: app, key: cluster-token } } }
            - { name: DATA_DIR, value: /data/raft }
          volumeMounts: [{ name: data, mountPath: /data }]
          # Do not probe the /readyz of @raft/monitor. Without a leader, it fails on all pods, which takes the whole
          # application out of service.
          readinessProbe: { httpGet: { path: /ready, port: 3000 }, periodSeconds: 2 }
          # Keeps serving until no new requests are routed here. Before Kubernetes 1.30, use `exec: { command: [sleep, '5'] }`.
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
