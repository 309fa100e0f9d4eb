# Prometheus alerts for raft-server; add this file to rule_files. Test with `promtool test rules alert-cases.yaml`.
groups:
  - name: raft
    rules:
      - alert: RaftNoLeader
        expr: max by (job) (raft_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} has no leader and cannot accept writes. Start the nodes that are down, and check their logs.'
      - alert: RaftNodeDown
        expr: up == 0 and on (job) group by (job) (raft_term)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is not responding, so the cluster tolerates fewer failures.'
      - alert: RaftUnhealthy
        expr: raft_healthy == 0 or raft_disk_full == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is overloaded or has a full or unresponsive disk, and will not act as leader.'
      - alert: RaftPeerLags
        expr: raft_peer_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.peer }} is {{ $value }} entries behind. It is down, or slower than the other nodes.'
      - alert: RaftLeaderChangesOften
        expr: increase(raft_leader_changes_total[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: 'The leader changed {{ $value | humanize }} times in 15 minutes. Check for a slow node or network link.'
      - alert: RaftSnapshotsFail
        expr: increase(raft_snapshot_failures_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot take snapshots, so its log keeps growing. See snapshotError in its status.'
