# The flags for raft-server.service. On each machine, save this as /etc/raft/raft.yaml with that machine's id. Copy the cluster
# token to /etc/raft/cluster.token, and the file of client tokens to /etc/raft/clients.
id: 1
peers: 1=a:7001,2=b:7001,3=c:7001
cluster-token-file: /run/credentials/raft-server.service/cluster.token
auth-tokens: /run/credentials/raft-server.service/clients
