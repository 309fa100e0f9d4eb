rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:
  - name: a healthy cluster fires no alerts
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x100' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x100' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x100' }
      - { series: 'raft_healthy{job="raft", instance="a"}', values: '1x100' }
      - { series: 'raft_disk_full{job="raft", instance="a"}', values: '0x100' }
      - { series: 'raft_peer_lag_entries{job="raft", instance="a", peer="2"}', values: '5x100' }
      - { series: 'raft_leader_changes_total{job="raft", instance="a"}', values: '1x100' }
      - { series: 'raft_snapshot_failures_total{job="raft", instance="a"}', values: '0x100' }
    promql_expr_test:
      - { expr: 'count(ALERTS)', eval_time: 20m, exp_samples: [] }
  - name: each fault fires its alert
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x100' }
      - { series: 'up{job="raft", instance="b"}', values: '1x20 0x80' }
      - { series: 'up{job="other", instance="c"}', values: '0x100' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x20 0x80' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x100' }
      - { series: 'raft_healthy{job="raft", instance="a"}', values: '1x20 0x80' }
      - { series: 'raft_peer_lag_entries{job="raft", instance="a", peer="2"}', values: '0x20 20000x80' }
      - { series: 'raft_leader_changes_total{job="raft", instance="a"}', values: '0x20 0+1x80' }
      - { series: 'raft_snapshot_failures_total{job="raft", instance="a"}', values: '0x20 0+1x80' }
    promql_expr_test:
      - expr: 'group by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftNoLeader"}', value: 1 }
          - { labels: '{alertname="RaftNodeDown", instance="b"}', value: 1 }
          - { labels: '{alertname="RaftUnhealthy", instance="a"}', value: 1 }
          - { labels: '{alertname="RaftPeerLags", instance="a"}', value: 1 }
          - { labels: '{alertname="RaftLeaderChangesOften", instance="a"}', value: 1 }
          - { labels: '{alertname="RaftSnapshotsFail", instance="a"}', value: 1 }
