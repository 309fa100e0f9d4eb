# One archiver next to stateful-set.yaml, on its own volume. The image needs the raft-client package.
# Read the archive with `kubectl exec`, and run consumers as further containers of this pod, which share its fsGroup.
#
# After a restore, the archiver keeps exiting, and its error names a value for --accept. Check the cluster, and then run
#   kubectl set env deployment/archiver ACCEPT=VALUE
# The value accepts only that one restore, so you can leave it set.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: archive }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 50Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: archiver }
spec:
  replicas: 1
  strategy: { type: Recreate } # the old pod must release the directory first
  selector: { matchLabels: { app: archiver } }
  template:
    metadata: { labels: { app: archiver } }
    spec:
      securityContext: { fsGroup: 1000 }
      containers:
        - name: archiver
          image: app
          command: [node_modules/.bin/raft-client, archive, run, /data/archive]
          args: [--keep=7d, --group-readable, --accept=$(ACCEPT)]
          env:
            - { name: ACCEPT, value: none }
            - { name: RAFT_PEERS, value: 'app-0.app-raft:7001,app-1.app-raft:7001,app-2.app-raft:7001' }
            - { name: RAFT_TRANSPORT, value: tcp }
            - { name: RAFT_TOKEN, valueFrom: { secretKeyRef: { name: archiver, key: admin-token } } }
          volumeMounts: [{ name: archive, mountPath: /data }]
          # Alert when the pod is not ready. Do not add a liveness probe: the archive also lags while the cluster is down,
          # and a restart's backoff could then cause a gap.
          readinessProbe:
            exec: { command: [node_modules/.bin/raft-client, archive, status, /data/archive] }
            periodSeconds: 30
            timeoutSeconds: 10
      volumes: [{ name: archive, persistentVolumeClaim: { claimName: archive } }]
