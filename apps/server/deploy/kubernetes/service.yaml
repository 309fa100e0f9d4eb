# Gives each node a DNS name, such as raft-0.raft, even before it is ready: nodes must reach each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: raft
  labels: { app: raft }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: raft }
  ports:
    - name: raft
      port: 7600
    - name: http
      port: 7700
