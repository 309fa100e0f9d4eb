# Drain one machine at a time. Three nodes keep a quorum, and five can also survive a failure during the drain.
# The budget limits only evictions, not rollouts, scaling or `kubectl delete pod`.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: raft }
