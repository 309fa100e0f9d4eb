# Both stateful-set.yaml and deployment.yaml need these. See docs/operations/platforms.md.
# Pods must find each other before they are ready, so the headless Service publishes all addresses.
apiVersion: v1
kind: Service
metadata: { name: app-raft }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: app }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: app }
spec:
  maxUnavailable: 1 # draining machines evicts one pod at a time
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: { matchLabels: { app: app } }
