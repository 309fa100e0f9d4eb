# An idle pod that holds the admin token, so that the servers do not. Anyone who can exec into it is an administrator.
#   kubectl exec deploy/raft-admin -- raft-client status
apiVersion: apps/v1
kind: Deployment
metadata:
  name: raft-admin
  labels: { app: raft-admin }
spec:
  selector:
    matchLabels: { app: raft-admin }
  template:
    metadata:
      labels: { app: raft-admin }
    spec:
      # As PID 1, sleep ignores SIGTERM.
      terminationGracePeriodSeconds: 1
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: admin
          image: raft-server
          command: [sleep, infinity]
          env:
            # The client learns about other members from these.
            - name: RAFT_PEERS
              value: raft-0.raft:7600,raft-1.raft:7600,raft-2.raft:7600
            - name: RAFT_TLS_CA
              value: /secrets/ca.pem
            - name: RAFT_TLS_CERT
              value: /secrets/client.pem
            - name: RAFT_TLS_KEY
              value: /secrets/client.key
            - name: RAFT_TOKEN_FILE
              value: /secrets/admin.token
          resources:
            requests: { cpu: 10m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - name: admin
              mountPath: /secrets
              readOnly: true
            - name: backups
              mountPath: /backups
      volumes:
        # `raft-client backup` writes a file, and the root file system is read-only.
        - name: backups
          emptyDir: {}
        - name: admin
          secret:
            secretName: raft-admin
            defaultMode: 0440
