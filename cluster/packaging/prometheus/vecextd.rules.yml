# vecextd.rules.yml: alerts for Prometheus. docs/reference/alerts.md says what each means and what to do.
#
# Give each cluster a scrape job of its own. With service.metrics_prefix, load a copy that has
# your prefix in place of PREFIX:
#
#     sed -E 's/\b(cluster|collection|embedding|grpc|postgres|quota|rest|snapshot|source|storage)_/PREFIX&/g' vecextd.rules.yml
groups:
  - name: vecextd
    rules:
      # postgres_up tells our targets from others, whatever their job is called.
      - alert: VecextdDown
        expr: up == 0 and on (job, instance) last_over_time(postgres_up[1w])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."

      - alert: PostgresDown
        expr: postgres_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot use its PostgreSQL."

      - alert: DiskFullWithinADay
        expr: predict_linear(storage_free_bytes[6h], 86400) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day."

      # The alert above ends when a disk stays full, as that of a peer does while the others go on.
      - alert: DiskFull
        expr: storage_free_bytes < 256 * 1024 * 1024
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has less than 256 MB left."

      # gRPC's codes are those that OpenTelemetry counts as the server's fault, except DEADLINE_EXCEEDED.
      # That one is 408 in REST.
      - alert: Errors
        expr: |
          sum by (job, instance) (
            rate(rest_responses_total{status=~"5.."}[5m]) or rate(grpc_responses_total{status=~"2|12|13|14|15"}[5m])
          )
          / sum by (job, instance) (rate(rest_responses_total[5m]) or rate(grpc_responses_total[5m]))
          > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} fails {{ $value | humanizePercentage }} of its requests."

      - alert: SlowSearches
        expr: |
          histogram_quantile(0.99, sum by (job, instance, le) (
            rate(rest_responses_duration_seconds_bucket{endpoint=~".*/points/(query|search|recommend|discover).*"}[5m])
            or rate(grpc_responses_duration_seconds_bucket{endpoint=~".*/(Query|Search|Recommend|Discover).*"}[5m])
          )) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1% of the searches on {{ $labels.instance }} take over 0.5 s."

      - alert: IndexNotBuilt
        expr: collection_failed_optimizations > 0
        labels: {severity: warning}
        annotations:
          summary: "An index build of {{ $labels.id }} failed on {{ $labels.instance }}."

      # Merges make the number fall again and again, so its low points are compared.
      # A few thousand points wait in a healthy index.
      - alert: MergeFallsBehind
        expr: |
          min_over_time(collection_pending_points[15m]) > min_over_time(collection_pending_points[15m] offset 15m)
          and collection_pending_points > 10000
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Points of {{ $labels.id }} arrive faster than {{ $labels.instance }} merges them."

      # The measurement has an error of about 0.01.
      - alert: RecallFallsShort
        expr: collection_expected_recall < collection_target_recall - 0.01
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Searches of {{ $labels.id }} on {{ $labels.instance }} have a recall of {{ $value | humanizePercentage }}."

      # The extra hour lets a daily snapshot be late.
      - alert: OldSnapshot
        expr: time() - (snapshot_last_success_timestamp_seconds > 0) > 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The newest snapshot of {{ $labels.id }} on {{ $labels.instance }} is older than a day."

      - alert: BackupFailed
        expr: increase(snapshot_schedule_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A scheduled backup failed on {{ $labels.instance }}."

      - alert: QuotaReached
        expr: quota_exceeded > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes because of {{ $labels.resource }}."

      - alert: WritesLocked
        expr: max by (job) (storage_write_locked) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The write lock of {{ $labels.job }} has been set for an hour."

      - alert: EmbeddingStopped
        expr: embedding_problem > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The column {{ $labels.column }} of {{ $labels.table }} on {{ $labels.instance }} gets no vectors."

      - alert: SourceStalled
        expr: source_stalled > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is too far behind its source."

      - alert: SourceRetainsWal
        expr: source_retained_wal_bytes > 10 * 1024 * 1024 * 1024
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The source keeps over 10 GB of WAL for {{ $labels.instance }}."

      # A worker that fails starts again every few seconds, so a scrape can see it run.
      - alert: SubscriptionDown
        expr: avg_over_time(postgres_subscription_up[10m]) < 0.3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The subscription {{ $labels.subscription }} on {{ $labels.instance }} gets no changes."

  - name: vecextd-cluster
    rules:
      # Every peer reports the number for the whole cluster.
      - alert: DeadReplicas
        expr: max by (job) (collection_dead_replicas) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Replicas of {{ $labels.job }} are dead or under repair: {{ $value }}."

      # Only the peers that have compared a shard know of its difference.
      - alert: ReplicasDiffer
        expr: max by (job, id) (collection_differing_points) > 0
        labels: {severity: critical}
        annotations:
          summary: "The replicas of {{ $labels.id }} in {{ $labels.job }} have different points."

      - alert: ShardWithoutReplica
        expr: min by (job) (collection_active_replicas_min) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A shard of {{ $labels.job }} has no active replica."

      # Counts the working voters that know a leader. A peer of an older version does not tell the latter.
      - alert: NoMajority
        expr: |
          sum by (job) (
            (cluster_voter * cluster_has_leader or cluster_voter)
            * on (job, instance) cluster_working_state{state="working"}
          )
          <= max by (job) (cluster_peers_total) / 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Half of the peers of {{ $labels.job }} or more are down or cut off."

      - alert: PeerCutOff
        expr: cluster_has_leader == 0 and on (job) max by (job) (cluster_has_leader) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs, but takes no part in its cluster's consensus."

      - alert: LongTransfer
        expr: collection_shard_transfer_incoming > 0
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been receiving shards of {{ $labels.id }} for two hours."
