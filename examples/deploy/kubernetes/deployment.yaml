# Use this instead of stateful-set.yaml only for data that you can rebuild, because each pod's disk is deleted with the pod.
# Pass `ephemeral: true, completeDiscovery: true` to `joinCluster`, and set `bootstrapExpect` as stateful-set.yaml describes.
#
# When you first add `joinCluster` to an existing Deployment, the new pods have no cluster to join. They serve requests once
# `ready()` times out, but their cluster calls fail and their jobs wait until there are `bootstrapExpect` new pods and no old one.
#
# With a single replica, fix or undo a rollout that is stuck on a new pod that cannot start. If the old pod restarts during
# that time, it accepts no writes, because the new pod might have newer data.
apiVersion: apps/v1
kind: Deployment
metadata: { name: app }
spec:
  replicas: 3
  minReadySeconds: 10 # a release that crashes sooner does not replace the old pods
  strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  selector: { matchLabels: { app: app } }
  template:
    metadata: { labels: { app: app } }
    spec:
      terminationGracePeriodSeconds: 35
      topologySpreadConstraints: # so that one machine does not run two voters
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway # best effort, so that it never blocks a rollout
          labelSelector: { matchLabels: { app: app } }
          matchLabelKeys: [pod-template-hash]
      containers:
        - name: app
          image: app
          env:
            - { name: DISCOVER, value: 'app-raft:7001' }
            - { name: CLUSTER_TOKEN, valueFrom: { secretKeyRef: { name: app, key: cluster-token } } }
            - { name: DATA_DIR, value: /scratch }
          volumeMounts: [{ name: scratch, mountPath: /scratch }]
          # Do not probe the /readyz of @raft/monitor. Without a leader, it fails on all pods, which takes the whole
          # application out of service.
          readinessProbe: { httpGet: { path: /ready, port: 3000 }, periodSeconds: 2 }
          # Keeps serving until no new requests are routed here. Before Kubernetes 1.30, use `exec: { command: [sleep, '5'] }`.
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
      volumes: [{ name: scratch, emptyDir: {} }] # survives a crash of the container
