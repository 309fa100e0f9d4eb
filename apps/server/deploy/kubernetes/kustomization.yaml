# Three nodes as a StatefulSet. See docs/operations/platforms.md for how to create the secrets and operate the cluster.
#   kubectl apply -k apps/server/deploy/kubernetes
#
# To upgrade or to rotate a secret, change the image or the files in secrets/, and apply again while all pods are ready.
# A new image or node certificate restarts the pods one at a time.
#
# Certificates last a year. To renew them, delete secrets/node-* and secrets/client.*, run `raft-server certs` again, and apply.
# If they have already expired, no pod is ready and the rollout stalls, so also run `kubectl delete pod -l app=raft`.
#
# A server sees only its own key, and only raft-admin has the admin token. Root on a server's machine can still read all node
# keys, and anyone who can create pods in the namespace can read every secret. Keep secrets/ca.key safe: new certificates need it.
resources:
  - service.yaml
  - stateful-set.yaml
  - disruption-budget.yaml
  - admin.yaml

images:
  - name: raft-server
    newName: raft-server
    newTag: latest

secretGenerator:
  # Kubernetes never updates a file that is mounted with subPathExpr, so this secret keeps the hash suffix in its name:
  # new certificates change the name, which starts a rollout. Delete the previous secret when the rollout is complete.
  - name: raft-nodes
    files:
      - secrets/node-raft-0.pem
      - secrets/node-raft-0.key
      - secrets/node-raft-1.pem
      - secrets/node-raft-1.key
      - secrets/node-raft-2.pem
      - secrets/node-raft-2.key
  # The servers reload ca.pem and clients, so this secret keeps its name. They read cluster.token only at startup:
  # after each step of its rotation, run `kubectl rollout restart statefulset/raft`.
  - name: raft-shared
    options: { disableNameSuffixHash: true }
    files:
      - secrets/ca.pem
      - secrets/cluster.token
      - secrets/clients
  - name: raft-admin
    options: { disableNameSuffixHash: true }
    files:
      - secrets/ca.pem
      - secrets/client.pem
      - secrets/client.key
      - secrets/admin.token
