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
  - name: all nodes are down, for longer than any lookback window
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x20 0x290' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x20 stale' }
      - { series: 'up{job="raft", instance="b"}', values: '1x20 0x290' }
      - { series: 'raft_term{job="raft", instance="b"}', values: '3x20 stale' }
    promql_expr_test:
      - expr: &firing group by (alertname, job, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="raft"}', value: 1 }
          - { labels: '{alertname="RaftNodeDown", job="raft", instance="a"}', value: 1 }
          - { labels: '{alertname="RaftNodeDown", job="raft", instance="b"}', value: 1 }
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="raft"}', value: 1 }
          - { labels: '{alertname="RaftNodeDown", job="raft", instance="a"}', value: 1 }
          - { labels: '{alertname="RaftNodeDown", job="raft", instance="b"}', value: 1 }
  - name: all targets leave service discovery
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x20 stale' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x20 stale' }
      - { series: 'up{job="raft", instance="b"}', values: '1x20 stale' }
      - { series: 'raft_term{job="raft", instance="b"}', values: '3x20 stale' }
    promql_expr_test:
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="raft"}', value: 1 }
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="raft"}', value: 1 }
  - name: no scrape has ever succeeded, because the nodes are down or respond with 401
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '0x20' }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="raft"}', value: 1 }
          - { labels: '{alertname="RaftNodeDown", job="raft", instance="a"}', value: 1 }
  - name: there has never been a target
    interval: 15s
    input_series: []
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="raft"}', value: 1 }
  - name: the targets are not Raft nodes
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x20' }
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="raft"}', value: 1 }
  - name: the cluster comes back
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '0x20 1x20' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '_x21 3x20' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '_x21 1x20' }
    promql_expr_test:
      - { expr: *firing, eval_time: 6m, exp_samples: [] }
  - name: a majority is down
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x20 0x40' }
      - { series: 'up{job="raft", instance="b"}', values: '1x20 0x40' }
      - { series: 'raft_term{job="raft", instance="b"}', values: '3x20 stale' }
      - { series: 'up{job="raft", instance="c"}', values: '1x20 0x40' }
      - { series: 'raft_term{job="raft", instance="c"}', values: '3x20 stale' }
    promql_expr_test:
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="RaftNoLeader", job="raft"}', value: 1 }
          - { labels: '{alertname="RaftNodeDown", job="raft", instance="b"}', value: 1 }
          - { labels: '{alertname="RaftNodeDown", job="raft", instance="c"}', value: 1 }
  - name: one node is down
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_members{kind="voter", job="raft", instance="a"}', values: '3x60' }
      - { series: 'up{job="raft", instance="b"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="b"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="b"}', values: '0x60' }
      - { series: 'up{job="raft", instance="c"}', values: '1x20 0x40' }
      - { series: 'raft_term{job="raft", instance="c"}', values: '3x20 stale' }
    promql_expr_test:
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="RaftNodeDown", job="raft", instance="c"}', value: 1 }
  - name: one node leaves service discovery
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_members{kind="voter", job="raft", instance="a"}', values: '3x60' }
      - { series: 'up{job="raft", instance="b"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="b"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="b"}', values: '0x60' }
      - { series: 'up{job="raft", instance="c"}', values: '1x20 stale' }
      - { series: 'raft_term{job="raft", instance="c"}', values: '3x20 stale' }
    promql_expr_test:
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="RaftNodeMissing", job="raft"}', value: 1 }
  - name: the declared one of two clusters leaves service discovery
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x20 stale' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x20 stale' }
      - { series: 'up{job="second", instance="b"}', values: '1x290' }
      - { series: 'raft_term{job="second", instance="b"}', values: '3x290' }
      - { series: 'raft_leader{job="second", instance="b"}', values: '1x290' }
    promql_expr_test:
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="raft"}', value: 1 }
  - name: the undeclared one of two clusters is down
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x290' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x290' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x290' }
      - { series: 'up{job="second", instance="b"}', values: '1x20 0x290' }
      - { series: 'raft_term{job="second", instance="b"}', values: '3x20 stale' }
    promql_expr_test:
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="second"}', value: 1 }
          - { labels: '{alertname="RaftNodeDown", job="second", instance="b"}', value: 1 }
  - name: an undeclared cluster is forgotten an hour after its job is removed
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x290' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x290' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x290' }
      - { series: 'up{job="second", instance="b"}', values: '1x20 stale' }
      - { series: 'raft_term{job="second", instance="b"}', values: '3x20 stale' }
    promql_expr_test:
      - expr: *firing
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="RaftClusterDown", job="second"}', value: 1 }
      - { expr: *firing, eval_time: 70m, exp_samples: [] }
  - name: a rolling restart that moves the leader three times fires no alerts
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x20 0 0 1x137' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x20 stale _ 4x137' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x19 0 stale _ 0x12 1x124' }
      - { series: 'raft_leader_changes_total{job="raft", instance="a"}', values: '1x19 2 stale _ 1x6 2x7 3x123' }
      - { series: 'process_start_time_seconds{job="raft", instance="a"}', values: '-9000x20 stale _ 330x137' }
      - { series: 'up{job="raft", instance="b"}', values: '1x28 0 0 1x129' }
      - { series: 'raft_term{job="raft", instance="b"}', values: '3x28 stale _ 4x129' }
      - { series: 'raft_leader{job="raft", instance="b"}', values: '0x19 1x7 0 stale _ 0x129' }
      - { series: 'raft_leader_changes_total{job="raft", instance="b"}', values: '1x19 2x7 3 stale _ 1x6 2x123' }
      - { series: 'process_start_time_seconds{job="raft", instance="b"}', values: '-9000x28 stale _ 450x129' }
      - { series: 'up{job="raft", instance="c"}', values: '1x36 0 0 1x121' }
      - { series: 'raft_term{job="raft", instance="c"}', values: '3x36 stale _ 4x121' }
      - { series: 'raft_leader{job="raft", instance="c"}', values: '0x27 1x7 0 stale _ 0x121' }
      - { series: 'raft_leader_changes_total{job="raft", instance="c"}', values: '1x19 2x7 3x7 4 stale _ 1x123' }
      - { series: 'process_start_time_seconds{job="raft", instance="c"}', values: '-9000x36 stale _ 570x121' }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 39m, exp_samples: [] }
  - name: restarts do not hide frequent elections
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_leader_changes_total{job="raft", instance="a"}', values: '0+1x60' }
      - { series: 'process_start_time_seconds{job="raft", instance="a"}', values: '0x60' }
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RaftLeaderChangesOften", job="raft", instance="a"}', value: 1 }
  - name: two clusters discover each other, and one is stopped
    interval: 15s
    input_series:
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_other_clusters{job="raft", instance="a"}', values: '0x10 1x20 0x30' }
      - { series: 'raft_other_clusters{job="raft", instance="b"}', values: '0x10 1x20 stale' }
    promql_expr_test:
      - { expr: *firing, eval_time: 2m, exp_samples: [] }
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftTwoClusters", job="raft"}', value: 1 }
      - { expr: *firing, eval_time: 10m, exp_samples: [] }
  - name: a cluster heals
    interval: 15s
    input_series:
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x100' }
      - { series: 'raft_data_losses_total{job="raft", instance="a"}', values: '0x10 1x90' }
    promql_expr_test:
      - { expr: *firing, eval_time: 2m, exp_samples: [] }
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftDataLost", job="raft"}', value: 1 }
      - { expr: *firing, eval_time: 20m, exp_samples: [] }
  - name: a job is late briefly, then overdue until it runs again
    interval: 15s
    input_series:
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_kv_overdue_jobs{job="raft", instance="a"}', values: '1x5 0x9 2x20 0x20' }
    promql_expr_test:
      - { expr: *firing, eval_time: 1m, exp_samples: [] }
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="RaftJobOverdue", job="raft"}', value: 1 }
      - { expr: *firing, eval_time: 11m, exp_samples: [] }
  - name: a job looks overdue only to a follower that lags behind
    interval: 15s
    input_series:
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_leader{job="raft", instance="b"}', values: '0x60' }
      - { series: 'raft_kv_overdue_jobs{job="raft", instance="a"}', values: '0x60' }
      - { series: 'raft_kv_overdue_jobs{job="raft", instance="b"}', values: '1x60' }
    promql_expr_test:
      - { expr: *firing, eval_time: 10m, exp_samples: [] }
  - name: a job recovers with a retry, later keeps failing, gives up, and is fixed
    interval: 15s
    input_series:
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_kv_failing_jobs{job="raft", instance="a"}', values: '1x5 0x1 1x35 0x15' }
      - { series: 'raft_kv_abandoned_jobs{job="raft", instance="a"}', values: '0x35 1x7 0x15' }
    promql_expr_test:
      - { expr: *firing, eval_time: 1m, exp_samples: [] }
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="RaftJobFailing", job="raft"}', value: 1 }
      - { expr: *firing, eval_time: 12m, exp_samples: [] }
    alert_rule_test:
      - alertname: RaftJobAbandoned
        eval_time: 9m
        exp_alerts:
          - exp_labels: { job: raft, severity: warning }
            exp_annotations:
              summary: 'A cron job of raft gave up on a run. See raft-client jobs, fix the cause, then use raft-client jobs run NAME.'
  - name: alerts name the jobs that the leader names
    interval: 15s
    input_series:
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_kv_failing_jobs{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_kv_abandoned_jobs{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_kv_overdue_jobs{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_kv_job_problem{job="raft", instance="a", name="x", problem="failing"}', values: '1x60' }
      - { series: 'raft_kv_job_problem{job="raft", instance="a", name="y", problem="abandoned"}', values: '1x60' }
      - { series: 'raft_kv_job_problem{job="raft", instance="a", name="z", problem="overdue"}', values: '1x60' }
      - { series: 'raft_kv_job_problem{job="raft", instance="b", name="old", problem="failing"}', values: '1x60' }
    promql_expr_test:
      - expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})'
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="RaftJobFailing", name="x"}', value: 1 }
          - { labels: '{alertname="RaftJobAbandoned", name="y"}', value: 1 }
          - { labels: '{alertname="RaftJobOverdue", name="z"}', value: 1 }
    alert_rule_test:
      - alertname: RaftJobFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: { job: raft, name: x, severity: warning }
            exp_annotations: { summary: 'Cron job x of raft is failing. See its error in raft-client jobs.' }
  - name: a certificate nears its expiry, expires and is renewed
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - {
          series: 'raft_tls_certificate_expiry_timestamp_seconds{job="raft", instance="a"}',
          values: '1300000x10 600x39 9000000x10',
        }
    promql_expr_test:
      - { expr: *firing, eval_time: 2m, exp_samples: [] }
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftCertificateExpiresSoon", job="raft", instance="a"}', value: 1 }
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - { labels: '{alertname="RaftCertificateExpired", job="raft", instance="a"}', value: 1 }
      - { expr: *firing, eval_time: 14m, exp_samples: [] }
  - name: replicas differ, the leader restarts, and a follower misses the check after the repair
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_last_check_index{job="raft", instance="a"}', values: '0x9 50x9 0x19 90x20' }
      - { series: 'raft_differing_members{job="raft", instance="a"}', values: '0x9 1x9 0x40' }
      - { series: 'raft_last_check_index{job="raft", instance="b"}', values: '0x9 50x50' }
      - { series: 'raft_differing_members{job="raft", instance="b"}', values: '0x9 1x50' }
    promql_expr_test:
      - { expr: *firing, eval_time: 2m, exp_samples: [] }
      - expr: *firing
        eval_time: 3m
        exp_samples: &differ
          - { labels: '{alertname="RaftReplicasDiffer", job="raft"}', value: 1 }
      - { expr: *firing, eval_time: 8m, exp_samples: *differ }
      - { expr: *firing, eval_time: 11m, exp_samples: [] }
  - name: the leader commits nothing for five minutes
    interval: 15s
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x40' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x40' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x40' }
      - { series: 'raft_healthy{job="raft", instance="a"}', values: '1x9 0x19 1x10' }
      - { series: 'raft_replication_stalled{job="raft", instance="a"}', values: '0x9 1x19 0x10' }
    promql_expr_test:
      - { expr: *firing, eval_time: 2m, exp_samples: [] }
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftReplicationStalled", job="raft", instance="a"}', value: 1 }
      - { expr: *firing, eval_time: 9m, exp_samples: [] }
  - name: an alarm fails briefly, and then alarms fail on two successive leaders
    interval: 1m
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_failing_alarms{job="raft", instance="a"}', values: '1x1 0x7 3x2 0x20' }
      - { series: 'raft_failing_alarms{job="raft", instance="b"}', values: '0x12 3x6 0x13' }
    promql_expr_test:
      - { expr: *firing, eval_time: 1m, exp_samples: [] }
      - { expr: *firing, eval_time: 14m, exp_samples: [] }
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="RaftAlarmsFailing", job="raft"}', value: 1 }
      - { expr: *firing, eval_time: 21m, exp_samples: [] }
  - name: a deploy waits 40 minutes for the leader, which runs the old release
    interval: 1m
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_definition_active_version{job="raft", instance="a"}', values: '1x40 2x19' }
      - { series: 'raft_definition_latest_version{job="raft", instance="a"}', values: '1x39 2x20' }
      - { series: 'raft_deploy_held{job="raft", instance="a"}', values: '0x60' }
      - { series: 'raft_definition_active_version{job="raft", instance="b"}', values: '1x40 2x19' }
      - { series: 'raft_definition_latest_version{job="raft", instance="b"}', values: '2x60' }
      - { series: 'raft_deploy_held{job="raft", instance="b"}', values: '0x60' }
    promql_expr_test:
      - { expr: *firing, eval_time: 29m, exp_samples: [] }
      - expr: *firing
        eval_time: 31m
        exp_samples:
          - { labels: '{alertname="RaftDeployStuck", job="raft"}', value: 1 }
      - { expr: *firing, eval_time: 42m, exp_samples: [] }
  - name: a held deploy fires no alert until one member releases it
    interval: 1m
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_definition_active_version{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_definition_latest_version{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_deploy_held{job="raft", instance="a"}', values: '0x60' }
      - { series: 'raft_definition_active_version{job="raft", instance="b"}', values: '1x60' }
      - { series: 'raft_definition_latest_version{job="raft", instance="b"}', values: '2x60' }
      - { series: 'raft_deploy_held{job="raft", instance="b"}', values: '1x60' }
      - { series: 'raft_definition_active_version{job="raft", instance="c"}', values: '1x60' }
      - { series: 'raft_definition_latest_version{job="raft", instance="c"}', values: '2x60' }
      - { series: 'raft_deploy_held{job="raft", instance="c"}', values: '1x19 0x40' }
    promql_expr_test:
      - { expr: *firing, eval_time: 45m, exp_samples: [] }
      - expr: *firing
        eval_time: 51m
        exp_samples:
          - { labels: '{alertname="RaftDeployStuck", job="raft"}', value: 1 }
  - name: a member that lags behind a finished deploy is not a stuck deploy
    interval: 1m
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x60' }
      - { series: 'raft_leader{job="raft", instance="a"}', values: '1x60' }
      - { series: 'raft_definition_active_version{job="raft", instance="a"}', values: '2x60' }
      - { series: 'raft_definition_latest_version{job="raft", instance="a"}', values: '2x60' }
      - { series: 'raft_deploy_held{job="raft", instance="a"}', values: '0x60' }
      - { series: 'raft_definition_active_version{job="raft", instance="b"}', values: '1x60' }
      - { series: 'raft_definition_latest_version{job="raft", instance="b"}', values: '2x60' }
      - { series: 'raft_deploy_held{job="raft", instance="b"}', values: '0x60' }
    promql_expr_test:
      - { expr: *firing, eval_time: 45m, exp_samples: [] }
  - name: a heap that stays full fires an alert, unlike a short peak or a heap that is not measured
    interval: 1m
    input_series:
      - { series: 'up{job="raft", instance="a"}', values: '1x10' }
      - { series: 'raft_term{job="raft", instance="a"}', values: '3x10' }
      - { series: 'raft_heap_live_bytes{job="raft", instance="a"}', values: '69 69 75x4 30x4' }
      - { series: 'raft_heap_limit_bytes{job="raft", instance="a"}', values: '100x10' }
      - { series: 'raft_heap_live_bytes{job="raft", instance="b"}', values: '69x3 90 69x5' }
      - { series: 'raft_heap_limit_bytes{job="raft", instance="b"}', values: '100x10' }
      - { series: 'raft_heap_live_bytes{job="raft", instance="c"}', values: '0x10' }
      - { series: 'raft_heap_limit_bytes{job="raft", instance="c"}', values: '0x10' }
    promql_expr_test:
      - { expr: *firing, eval_time: 3m, exp_samples: [] }
      - expr: *firing
        eval_time: 4m30s
        exp_samples:
          - { labels: '{alertname="RaftHeapHigh", job="raft", instance="a"}', value: 1 }
      - { expr: *firing, eval_time: 7m, exp_samples: [] }
