# Drain one machine at a time, so that two of the three nodes keep a quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: raft }
