# Spreads the pods across zones. Add this to stateful-set.yaml or deployment.yaml, and pass `zone: process.env['ZONE']` to `joinCluster`.
spec:
  template:
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: app } }
          matchLabelKeys: [pod-template-hash] # for a Deployment
      containers:
        - name: app
          env:
            # Kubernetes 1.35 and newer copy this label from the Node to the pod by default. On older versions,
            # `fieldPath: spec.nodeName` at least spreads the voters across machines.
            - name: ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
