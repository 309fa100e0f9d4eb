# Starts a new cluster from the data of one node (here raft-2) after a majority is permanently lost. This job is not
# part of the kustomization; docs/operations/platforms.md explains when to use it.
apiVersion: batch/v1
kind: Job
metadata:
  name: raft-recover
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: recover
          image: raft-server
          args: [storage, recover, --data, /data/raft, --new-cluster-id, second, --apply]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - name: data
              mountPath: /data
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: data-raft-2 }
