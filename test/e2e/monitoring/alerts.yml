# alerts.yml: for `promtool test rules`. Each alert fires for the instance or job "bad", but not too
# early, and never for the others.
rule_files: [../../../cluster/packaging/prometheus/vecextd.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{instance="bad"}', values: 1 1 0x20}
      - {series: 'postgres_up{instance="bad"}', values: 1 1 stale}
      - {series: 'up{instance="restarted"}', values: 1 1 0 1x20}
      - {series: 'postgres_up{instance="restarted"}', values: 1 1 stale 1x20}
      - {series: 'up{instance="another program"}', values: 1 1 0x20}
    alert_rule_test:
      - {alertname: VecextdDown, eval_time: 3m}
      - alertname: VecextdDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations: {summary: Prometheus cannot scrape bad.}

  - interval: 1m
    input_series:
      - {series: 'postgres_up{instance="bad"}', values: 1 0 0}
      - {series: 'postgres_up{instance="restarted"}', values: 1 0 1}
    alert_rule_test:
      - {alertname: PostgresDown, eval_time: 1m}
      - alertname: PostgresDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations: {summary: bad cannot use its PostgreSQL.}

  - interval: 1m
    input_series:
      - {series: 'storage_free_bytes{instance="bad"}', values: 1400-1x60}
      - {series: 'storage_free_bytes{instance="full in 25 hours"}', values: 1560-1x60}
      - {series: 'storage_free_bytes{instance="small but steady"}', values: 10x60}
    alert_rule_test:
      - {alertname: DiskFullWithinADay, eval_time: 20m}
      - alertname: DiskFullWithinADay
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations: {summary: The disk of bad will be full within a day.}

  - interval: 1m
    input_series:
      - {series: 'storage_free_bytes{instance="bad"}', values: 0x10}
      - {series: 'storage_free_bytes{instance="cleared"}', values: 0 300000000x9}
    alert_rule_test:
      - {alertname: DiskFull, eval_time: 0m}
      - alertname: DiskFull
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations: {summary: The disk of bad has less than 256 MB left.}

  - interval: 1m
    input_series:
      - {series: 'storage_write_locked{job="bad", instance="a"}', values: 1x70}
      - {series: 'storage_write_locked{job="bad", instance="b"}', values: 1x70}
      - {series: 'storage_write_locked{job="lifted", instance="a"}', values: 1x50 0x19}
    alert_rule_test:
      - {alertname: WritesLocked, eval_time: 50m}
      - alertname: WritesLocked
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: warning, job: bad}
            exp_annotations: {summary: The write lock of bad has been set for an hour.}

  - interval: 1m
    input_series:
      - {series: 'embedding_problem{instance="a", table="bad", column="v"}', values: 1x20}
      - {series: 'embedding_problem{instance="a", table="mended", column="v"}', values: 1x10 0x9}
    alert_rule_test:
      - {alertname: EmbeddingStopped, eval_time: 10m}
      - alertname: EmbeddingStopped
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, table: bad, column: v}
            exp_annotations: {summary: The column v of bad on a gets no vectors.}

  - interval: 1m
    input_series:
      - {series: 'source_stalled{instance="bad"}', values: 0x4 1x20}
      - {series: 'source_retained_wal_bytes{instance="bad"}', values: 0+3000000000x25}
      - {series: 'source_retained_wal_bytes{instance="busy"}', values: 0+3000000000x9 0x15}
      - {series: 'postgres_subscription_up{instance="a", subscription="bad"}', values: 1x4 0x9 1 0x9}
      - {series: 'postgres_subscription_up{instance="a", subscription="restarted"}', values: 1x15 0x2 1x7}
    alert_rule_test:
      - {alertname: SourceStalled, eval_time: 4m}
      - alertname: SourceStalled
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations: {summary: bad is too far behind its source.}
      - {alertname: SourceRetainsWal, eval_time: 15m}
      - alertname: SourceRetainsWal
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations: {summary: The source keeps over 10 GB of WAL for bad.}
      - {alertname: SubscriptionDown, eval_time: 12m}
      - alertname: SubscriptionDown
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, subscription: bad}
            exp_annotations: {summary: The subscription bad on a gets no changes.}

  - interval: 1m
    input_series:
      - {series: 'rest_responses_total{instance="bad", endpoint="r", status="200"}', values: 0+98x20}
      - {series: 'rest_responses_total{instance="bad", endpoint="r", status="503"}', values: 0+2x20}
      - {series: 'grpc_responses_total{instance="bad gRPC", endpoint="g", status="0"}', values: 0+95x20}
      - {series: 'grpc_responses_total{instance="bad gRPC", endpoint="g", status="13"}', values: 0+5x20}
      - {series: 'rest_responses_total{instance="rare", endpoint="r", status="500"}', values: 0+1x20}
      - {series: 'grpc_responses_total{instance="rare", endpoint="g", status="0"}', values: 0+200x20}
      - {series: 'rest_responses_total{instance="bad clients", endpoint="r", status="404"}', values: 0+50x20}
      - {series: 'grpc_responses_total{instance="bad clients", endpoint="g", status="3"}', values: 0+50x20}
      - {series: 'rest_responses_total{instance="idle", endpoint="r", status="500"}', values: 7x20}
    alert_rule_test:
      - {alertname: Errors, eval_time: 4m}
      - alertname: Errors
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad}
            exp_annotations: {summary: bad fails 2% of its requests.}
          - exp_labels: {severity: critical, instance: bad gRPC}
            exp_annotations: {summary: bad gRPC fails 5% of its requests.}

  - interval: 1m
    input_series:
      - {series: 'rest_responses_duration_seconds_bucket{instance="bad", endpoint="/c/points/query", le="0.5"}', values: 0+98x20}
      - {series: 'rest_responses_duration_seconds_bucket{instance="bad", endpoint="/c/points/query", le="1"}', values: 0+100x20}
      - {series: 'rest_responses_duration_seconds_bucket{instance="bad", endpoint="/c/points/query", le="+Inf"}', values: 0+100x20}
      - {series: 'grpc_responses_duration_seconds_bucket{instance="bad gRPC", endpoint="/qdrant.Points/Search", le="0.5"}', values: 0+98x20}
      - {series: 'grpc_responses_duration_seconds_bucket{instance="bad gRPC", endpoint="/qdrant.Points/Search", le="1"}', values: 0+100x20}
      - {series: 'grpc_responses_duration_seconds_bucket{instance="bad gRPC", endpoint="/qdrant.Points/Search", le="+Inf"}', values: 0+100x20}
      - {series: 'rest_responses_duration_seconds_bucket{instance="rare", endpoint="/c/points/query", le="0.5"}', values: 0+199x20}
      - {series: 'rest_responses_duration_seconds_bucket{instance="rare", endpoint="/c/points/query", le="1"}', values: 0+200x20}
      - {series: 'rest_responses_duration_seconds_bucket{instance="rare", endpoint="/c/points/query", le="+Inf"}', values: 0+200x20}
      - {series: 'rest_responses_duration_seconds_bucket{instance="slow upserts", endpoint="/c/points", le="0.5"}', values: 0x20}
      - {series: 'rest_responses_duration_seconds_bucket{instance="slow upserts", endpoint="/c/points", le="1"}', values: 0+100x20}
      - {series: 'rest_responses_duration_seconds_bucket{instance="slow upserts", endpoint="/c/points", le="+Inf"}', values: 0+100x20}
    alert_rule_test:
      - {alertname: SlowSearches, eval_time: 9m}
      - alertname: SlowSearches
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations: {summary: More than 1% of the searches on bad take over 0.5 s.}
          - exp_labels: {severity: warning, instance: bad gRPC}
            exp_annotations: {summary: More than 1% of the searches on bad gRPC take over 0.5 s.}

  - interval: 1m
    input_series:
      - {series: 'collection_failed_optimizations{instance="bad", id="docs"}', values: 0 1}
      - {series: 'collection_failed_optimizations{instance="bad", id="other"}', values: 0 0}
      - {series: 'quota_exceeded{instance="bad", resource="disk_usage"}', values: 0 1}
      - {series: 'quota_exceeded{instance="bad", resource="resident_memory"}', values: 0 0}
    alert_rule_test:
      - {alertname: IndexNotBuilt, eval_time: 0m}
      - alertname: IndexNotBuilt
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, id: docs}
            exp_annotations: {summary: An index build of docs failed on bad.}
      - {alertname: QuotaReached, eval_time: 0m}
      - alertname: QuotaReached
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, instance: bad, resource: disk_usage}
            exp_annotations: {summary: bad refuses writes because of disk_usage.}

  - interval: 1m
    input_series:
      - {series: 'collection_pending_points{instance="bad", id="docs"}', values: 20000+500x120}
      - {series: 'collection_pending_points{instance="trickle", id="docs"}', values: 0+30x120}
      - {series: 'collection_pending_points{instance="many shards", id="docs"}', values: 50000x120}
      - series: 'collection_pending_points{instance="merged now and then", id="docs"}'
        values: 20000+500x29 20000+500x29 20000+500x29 20000+500x30
    alert_rule_test:
      - {alertname: MergeFallsBehind, eval_time: 1h}
      - alertname: MergeFallsBehind
        eval_time: 110m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, id: docs}
            exp_annotations: {summary: Points of docs arrive faster than bad merges them.}

  - interval: 1m
    input_series:
      - {series: 'collection_expected_recall{instance="bad", id="docs", vector="image"}', values: 0.9x70}
      - {series: 'collection_target_recall{instance="bad", id="docs", vector="image"}', values: 0.95x70}
      - {series: 'collection_expected_recall{instance="close", id="docs"}', values: 0.945x70}
      - {series: 'collection_target_recall{instance="close", id="docs"}', values: 0.95x70}
      - {series: 'collection_expected_recall{instance="low target", id="docs"}', values: 0.9x70}
      - {series: 'collection_target_recall{instance="low target", id="docs"}', values: 0.9x70}
    alert_rule_test:
      - {alertname: RecallFallsShort, eval_time: 50m}
      - alertname: RecallFallsShort
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, id: docs, vector: image}
            exp_annotations: {summary: Searches of docs on bad have a recall of 90%.}

  - interval: 5m
    input_series:
      - {series: 'snapshot_last_success_timestamp_seconds{instance="bad", id="docs"}', values: 1x312}
      - {series: 'snapshot_last_success_timestamp_seconds{instance="late", id="docs"}', values: 1x293 88200x18}
      - {series: 'snapshot_last_success_timestamp_seconds{instance="none", id="docs"}', values: 0x312}
    alert_rule_test:
      - {alertname: OldSnapshot, eval_time: 24h20m}
      - alertname: OldSnapshot
        eval_time: 25h30m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, id: docs}
            exp_annotations: {summary: The newest snapshot of docs on bad is older than a day.}

  - interval: 5m
    input_series:
      - {series: 'snapshot_schedule_failures_total{instance="bad"}', values: 1+1x20}
      - {series: 'snapshot_schedule_failures_total{instance="recovered"}', values: 0 1x19}
    alert_rule_test:
      - {alertname: BackupFailed, eval_time: 0m}
      - alertname: BackupFailed
        eval_time: 90m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad}
            exp_annotations: {summary: A scheduled backup failed on bad.}

  - interval: 1m
    input_series:
      - {series: 'collection_dead_replicas{job="bad", instance="a"}', values: 2x10}
      - {series: 'collection_dead_replicas{job="bad", instance="b"}', values: 2x10}
      - {series: 'collection_dead_replicas{job="repaired", instance="a"}', values: 1x3 0x6}
    alert_rule_test:
      - {alertname: DeadReplicas, eval_time: 3m}
      - alertname: DeadReplicas
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: bad}
            exp_annotations: {summary: "Replicas of bad are dead or under repair: 2."}

  # One peer finds a difference in "docs", which is then repaired.
  - interval: 1m
    input_series:
      - {series: 'collection_differing_points{job="bad", instance="a", id="docs"}', values: 0 3 3 0}
      - {series: 'collection_differing_points{job="bad", instance="b", id="docs"}', values: 0x3}
      - {series: 'collection_differing_points{job="bad", instance="a", id="good"}', values: 0x3}
    alert_rule_test:
      - alertname: ReplicasDiffer
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: bad, id: docs}
            exp_annotations: {summary: The replicas of docs in bad have different points.}
      - {alertname: ReplicasDiffer, eval_time: 3m}

  # "bad" has four peers. One is absent, and another has stopped. "good" has two of three.
  - interval: 1m
    input_series:
      - {series: 'cluster_peers_total{job="bad", instance="a"}', values: 4x5}
      - {series: 'cluster_voter{job="bad", instance="a"}', values: 1x5}
      - {series: 'cluster_voter{job="bad", instance="b"}', values: 1x5}
      - {series: 'cluster_voter{job="bad", instance="c"}', values: 1x5}
      - {series: 'cluster_working_state{job="bad", instance="a", state="working"}', values: 1x5}
      - {series: 'cluster_working_state{job="bad", instance="b", state="working"}', values: 1x5}
      - {series: 'cluster_working_state{job="bad", instance="c", state="working"}', values: 1x2 0x2}
      - {series: 'cluster_peers_total{job="good", instance="a"}', values: 3x5}
      - {series: 'cluster_voter{job="good", instance="a"}', values: 1x5}
      - {series: 'cluster_voter{job="good", instance="b"}', values: 1x5}
      - {series: 'cluster_working_state{job="good", instance="a", state="working"}', values: 1x5}
      - {series: 'cluster_working_state{job="good", instance="b", state="working"}', values: 1x5}
    alert_rule_test:
      - {alertname: NoMajority, eval_time: 3m}
      - alertname: NoMajority
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: bad}
            exp_annotations: {summary: Half of the peers of bad or more are down or cut off.}

  # All peers run. "bad" is split three ways. "good" has lost its link to c, and its b is of an older version.
  - interval: 1m
    input_series:
      - {series: 'cluster_peers_total{job="bad", instance="a"}', values: 3x5}
      - {series: 'cluster_voter{job="bad", instance="a"}', values: 1x5}
      - {series: 'cluster_working_state{job="bad", instance="a", state="working"}', values: 1x5}
      - {series: 'cluster_has_leader{job="bad", instance="a"}', values: 1x2 0x2}
      - {series: 'cluster_voter{job="bad", instance="b"}', values: 1x5}
      - {series: 'cluster_working_state{job="bad", instance="b", state="working"}', values: 1x5}
      - {series: 'cluster_has_leader{job="bad", instance="b"}', values: 1x2 0x2}
      - {series: 'cluster_voter{job="bad", instance="c"}', values: 1x5}
      - {series: 'cluster_working_state{job="bad", instance="c", state="working"}', values: 1x5}
      - {series: 'cluster_has_leader{job="bad", instance="c"}', values: 1x2 0x2}
      - {series: 'cluster_peers_total{job="good", instance="a"}', values: 3x5}
      - {series: 'cluster_voter{job="good", instance="a"}', values: 1x5}
      - {series: 'cluster_working_state{job="good", instance="a", state="working"}', values: 1x5}
      - {series: 'cluster_has_leader{job="good", instance="a"}', values: 1x5}
      - {series: 'cluster_voter{job="good", instance="b"}', values: 1x5}
      - {series: 'cluster_working_state{job="good", instance="b", state="working"}', values: 1x5}
      - {series: 'cluster_voter{job="good", instance="c"}', values: 1x5}
      - {series: 'cluster_working_state{job="good", instance="c", state="working"}', values: 1x5}
      - {series: 'cluster_has_leader{job="good", instance="c"}', values: 1 0x4}
    alert_rule_test:
      - {alertname: NoMajority, eval_time: 3m}
      - alertname: NoMajority
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: bad}
            exp_annotations: {summary: Half of the peers of bad or more are down or cut off.}
      - {alertname: PeerCutOff, eval_time: 2m}
      - alertname: PeerCutOff
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: good, instance: c}
            exp_annotations: {summary: "c runs, but takes no part in its cluster's consensus."}

  - interval: 1m
    input_series:
      - {series: 'collection_active_replicas_min{job="bad", instance="a"}', values: 0x10}
      - {series: 'collection_active_replicas_min{job="bad", instance="b"}', values: 0x10}
      - {series: 'collection_active_replicas_min{job="new collection", instance="a"}', values: 0x1 1x8}
    alert_rule_test:
      - {alertname: ShardWithoutReplica, eval_time: 3m}
      - alertname: ShardWithoutReplica
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: bad}
            exp_annotations: {summary: A shard of bad has no active replica.}

  - interval: 1m
    input_series:
      - {series: 'collection_shard_transfer_incoming{instance="bad", id="docs"}', values: 1x130}
      - {series: 'collection_shard_transfer_incoming{instance="done", id="docs"}', values: 1x100 0x29}
    alert_rule_test:
      - {alertname: LongTransfer, eval_time: 100m}
      - alertname: LongTransfer
        eval_time: 125m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, id: docs}
            exp_annotations: {summary: bad has been receiving shards of docs for two hours.}
