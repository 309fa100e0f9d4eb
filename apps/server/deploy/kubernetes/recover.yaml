# Starts a new cluster from the data of one node (here raft-2) after a majority is permanently lost. This job is not
# part of the kustomization; docs/kubernetes.md explains when to use it.
apiVersion: batch/v1
kind: Job
metadata:
  name: raft-recover
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      containers:
        - name: recover
          image: raft-server
          args: [storage, recover, --data, /data/raft, --new-cluster-id, second, --apply]
          volumeMounts:
            - name: data
              mountPath: /data
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: data-raft-2 }
