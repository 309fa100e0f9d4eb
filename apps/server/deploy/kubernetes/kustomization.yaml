# Three nodes as a StatefulSet. See docs/kubernetes.md for how to create the secrets and operate the cluster.
#   kubectl apply -k apps/server/deploy/kubernetes
resources:
  - service.yaml
  - stateful-set.yaml
  - disruption-budget.yaml

images:
  - name: raft-server
    newName: raft-server
    newTag: latest

secretGenerator:
  - name: raft
    files:
      - secrets/ca.pem
      - secrets/node-raft-0.pem
      - secrets/node-raft-0.key
      - secrets/node-raft-1.pem
      - secrets/node-raft-1.key
      - secrets/node-raft-2.pem
      - secrets/node-raft-2.key
      - secrets/cluster.token
      - secrets/clients
      - secrets/admin.token

generatorOptions:
  # The servers reload certificates and tokens automatically. A new secret name would restart them unnecessarily.
  disableNameSuffixHash: true
