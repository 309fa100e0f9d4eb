# Prometheus alerts for raft-server; add this file to rule_files. Test with `promtool test rules alert-cases.yaml`.
#
# The rules expect one job per cluster, whose targets are the --http addresses of all of its nodes:
#
#   global: { evaluation_interval: 15s }
#   scrape_configs:
#     - job_name: raft
#       scrape_interval: 15s
#       static_configs: [{ targets: ['10.0.0.1:7700', '10.0.0.2:7700', '10.0.0.3:7700'] }]
#       authorization: { credentials_file: /etc/prometheus/raft.token } # only with --auth-tokens
#
# Service discovery must also return the nodes that are not ready.
groups:
  - name: raft
    rules:
      # A cluster that is down exports nothing, so declare the clusters that must exist. Repeat this rule for each job.
      - record: raft:cluster:declared
        expr: vector(1)
        labels: { job: raft }
      # An undeclared cluster is monitored from its first successful scrape until an hour after its job is removed.
      - record: raft:cluster:expected
        expr: |
          group by (job) (
            raft:cluster:declared
            or last_over_time(raft_term[1h])
            or (up and on (job) last_over_time(raft:cluster:expected[1h]))
          )
      - alert: RaftClusterDown
        expr: raft:cluster:expected unless on (job) raft_term
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'No node of {{ $labels.job }} reports metrics. The cluster is down, or Prometheus cannot scrape it: check its targets page.'
      - alert: RaftNoLeader
        expr: max by (job) (raft_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} has no leader and cannot accept writes. Start the nodes that are down, and check their logs.'
      - alert: RaftReplicationStalled
        expr: raft_replication_stalled == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} leads {{ $labels.job }} but commits nothing, so writes fail. Check the disks of the followers and the MTU of the network.'
      - alert: RaftTwoClusters
        expr: max by (job) (raft_other_clusters) > 0
        labels: { severity: critical }
        annotations:
          summary: 'The instances of {{ $labels.job }} form more than one cluster, and each grants its own locks. Stop all but one cluster; the logs list the addresses.'
      - alert: RaftDataLost
        expr: max by (job) (increase(raft_data_losses_total[15m])) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} was healed or replaced after losing its majority, so acknowledged writes may be missing. Find out why the instances crashed.'
      - alert: RaftNodeDown
        expr: up == 0 and on (job) raft:cluster:expected
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is not responding, so the cluster tolerates fewer failures.'
      # A node that has left service discovery, such as a pod that cannot be scheduled, has no `up` series.
      - alert: RaftNodeMissing
        expr: max by (job) (raft_members{kind="voter"} and on (job, instance) raft_leader == 1) - count by (job) (up) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Prometheus has no target for {{ $value }} of the voters of {{ $labels.job }}. They are down, or missing from its configuration.'
      - alert: RaftUnhealthy
        expr: (raft_healthy == 0 unless raft_replication_stalled == 1) or raft_disk_full == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is overloaded or has a full or unresponsive disk, and will not act as leader.'
      # A migration or a snapshot can raise the live size for a short time.
      - alert: RaftHeapHigh
        expr: raft_heap_live_bytes / raft_heap_limit_bytes >= 0.7
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The JavaScript heap of {{ $labels.instance }} is {{ $value | humanizePercentage }} full. If the replicated state is the cause, all members will crash together. Free memory, or raise node --max-old-space-size, to at most 75% of the available memory. See docs/operations/monitoring.md#heap.'
      - alert: RaftPeerLags
        expr: raft_peer_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.peer }} is {{ $value }} entries behind. It is down, or slower than the other nodes.'
      # A rolling restart can change the leader once per node, so allow one more change for each node that just started.
      - alert: RaftLeaderChangesOften
        expr: |
          increase(raft_leader_changes_total[15m]) > 3
          unless increase(raft_leader_changes_total[15m])
            <= on (job) group_left () (3 + count by (job) (time() - process_start_time_seconds < 20 * 60))
        labels: { severity: warning }
        annotations:
          summary: 'The leader changed {{ $value | humanize }} times in 15 minutes. Check for a slow node or network link.'
      # A node that missed a check still reports the previous result, so only the newest check is used.
      - alert: RaftReplicasDiffer
        expr: |
          max by (job) (
            raft_differing_members
            and raft_last_check_index == on (job) group_left () max by (job) (raft_last_check_index)
          ) > 0
        labels: { severity: critical }
        annotations:
          summary: 'The members of {{ $labels.job }} have different states. Fix the cause, make a member with the right state the leader, then run raft-client check --repair. A repair discards the writes that only the replaced members have, even acknowledged ones. See docs/operations/backups.md#check-and-repair-replicas.'
      - alert: RaftSnapshotsFail
        expr: increase(raft_snapshot_failures_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot take snapshots, so its log keeps growing. See snapshotError in its status.'
      # A replica that lags behind has outdated records, so only the leader's count is used.
      # With showNames or --http-show-names, each cron job gets its own alert. Otherwise, the cluster gets one.
      - alert: RaftJobOverdue
        expr: |
          max by (job, name) (raft_kv_job_problem{problem="overdue"} and on (job, instance) raft_leader == 1)
          or on (job) max by (job) (raft_kv_overdue_jobs and on (job, instance) raft_leader == 1) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ with $labels.name }}Cron job {{ . }}{{ else }}A cron job{{ end }} of {{ $labels.job }} is overdue: no instance runs it, or a run hangs. See raft-client jobs.'
      - alert: RaftJobFailing
        expr: |
          max by (job, name) (raft_kv_job_problem{problem="failing"} and on (job, instance) raft_leader == 1)
          or on (job) max by (job) (raft_kv_failing_jobs and on (job, instance) raft_leader == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ with $labels.name }}Cron job {{ . }}{{ else }}A cron job{{ end }} of {{ $labels.job }} is failing. See its error in raft-client jobs.'
      - alert: RaftJobAbandoned
        expr: |
          max by (job, name) (raft_kv_job_problem{problem="abandoned"} and on (job, instance) raft_leader == 1)
          or on (job) max by (job) (raft_kv_abandoned_jobs and on (job, instance) raft_leader == 1) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ with $labels.name }}Cron job {{ . }}{{ else }}A cron job{{ end }} of {{ $labels.job }} gave up on a run. See raft-client jobs, fix the cause, then use raft-client jobs run NAME.'
      - alert: RaftAlarmsFailing
        expr: max by (job) (raft_failing_alarms) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The state machine of {{ $labels.job }} has failing alarms: {{ $value }}. See alarm_failed in the log of the leader.'
      # The leader may still run the old release, so any member with a newer version counts, unless it holds the switch
      # with `automatic: false`. If your rolling deploys take longer than 30 minutes, raise `for`.
      - alert: RaftDeployStuck
        expr: |
          max by (job) (raft_definition_latest_version unless raft_deploy_held == 1)
          > max by (job) (raft_definition_active_version)
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.job }} has not switched to version {{ $value }} of its definition. Run raft-client status to see which member or migration delays it.'
      # If your certificates are renewed with less than 14 days left, lower this threshold.
      - alert: RaftCertificateExpiresSoon
        expr: (raft_tls_certificate_expiry_timestamp_seconds - time() > 0) < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: 'A TLS certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. Renew it.'
      - alert: RaftCertificateExpired
        expr: raft_tls_certificate_expiry_timestamp_seconds <= time()
        labels: { severity: critical }
        annotations:
          summary: 'A TLS certificate of {{ $labels.instance }} has expired, so new connections from clients and peers fail. Renew it.'
