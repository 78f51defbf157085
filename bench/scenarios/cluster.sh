# shellcheck shell=bash
# cluster.sh: the scripts of bench/cluster and bench/qdrant, which start their own nodes.

## requests          CPU time of a search and wait for an upsert, by REST and gRPC; 50,000 x 768
##                     STAGE_BIN_BEFORE=directory gives VECEXTD_BEFORE its own PostgreSQL
scenario_requests() {
	use_set c768 50000
	make_vectors
	install_requirements bench/cluster
	measure_nodes requests_cpu.py "$BASE" "$QUERY_FILE"
}

## qdrant            CPU time of each kind of read beside Qdrant's engine; 50,000 x 768 with payloads
##                     QDRANT_URL=address QDRANT_PID=process compares with a server on this machine instead
##                     ONLY=pattern chooses reads by a regular expression
scenario_qdrant() {
	use_set c768 50000
	make_vectors
	ONLY=$ONLY beside_qdrant measure.py "$BASE" "$QUERY_FILE"
}

## cliffs            the random reads of test/compare/qdrant that cost most beside Qdrant; 20,000 points
scenario_cliffs() { SEED=$SEED beside_qdrant cliffs.py; }

beside_qdrant() { # SCRIPT ARGUMENT...
	[ -z "${QDRANT_URL:-}" ] || [ -d "/proc/${QDRANT_PID:-none}" ] || fail "QDRANT_URL needs QDRANT_PID, the server's process"
	export QDRANT_URL QDRANT_PID
	install_requirements bench/qdrant
	build_vecextd
	PYTHONPATH=test/e2e/cluster:test/e2e/python:test/compare/qdrant python "bench/qdrant/$1" "${@:2}"
}

## cluster           three peers: time until ready, idle CPU, a remote shard beside a local one; 10,000 x 128
scenario_cluster() { measure_nodes measure.py; }

## sql               three peers: searches, scans and COPY in SQL beside the same through REST; 30,000 x 128
scenario_sql() {
	install_requirements bench/cluster
	measure_nodes sql.py
}

## reports           three peers: filters, orders, groups and texts in SQL beside REST, and transactions; 30,000 points
scenario_reports() {
	install_requirements bench/cluster
	measure_nodes reports.py
}

## backup            a backup of three peers beside snapshots of the same shards; 50,000 x 768
scenario_backup() {
	install_requirements bench/cluster
	measure_nodes backup.py
}

## attached          an attached table beside a collection: searches, policies, writes; 30,000 x 128
scenario_attached() {
	install_requirements bench/cluster
	measure_nodes attached.py
}

## embedding         an embedded table beside its model alone, the delay of a vector, and the CPU time of other updates
scenario_embedding() {
	local service
	install_requirements bench/cluster
	service=$(bash -c 'for part in tap installers llama; do . "test/harness/$part.sh"; done; tap_finished=yes
		llama_with_minilm >&2 && declare -p LLAMA_SERVER LLAMA_MODEL' llama) || fail "llama.cpp or its model cannot be installed"
	eval "$service"
	measure_nodes embedded_columns.py
}

## source            following a source: the first copy beside a plain subscription, lag and a resync; 30,000 and 300,000 x 768
scenario_source() {
	install_requirements bench/cluster
	SOURCE_BIN=$(bash -c 'for part in tap other_postgresql; do . "test/harness/$part.sh"; done; tap_finished=yes
		conda_postgresql 18 pgvector >&2 && echo "$prefix/bin"' source) || fail "PostgreSQL 18 with pgvector cannot be installed"
	export SOURCE_BIN
	measure_nodes search_replica.py
}

## replicas          three peers beside one node: searches, upserts, delays after faults, catching up (root)
scenario_replicas() { measure_nodes replicas.py; }

## updates           single upserts from 16 clients and from one, under an open snapshot, by filter, of unchanged points
##                     ONLY=pattern chooses among rate, cpu, filter, unchanged, snapshot, "one node" and "three peers"
scenario_updates() { ONLY=$ONLY measure_nodes updates.py; }

## snapshots         creation and recovery beside COPY, CREATE INDEX and vecext-migrate; 50,000 x 768
scenario_snapshots() { measure_nodes snapshots.py; }

## transfer          a shard of 200,000 x 768 moves, beside COPY and CREATE INDEX; updates during resharding
scenario_transfer() { measure_nodes transfer.py; }

## tracing           CPU time of a search with spans exported; 10,000 x 128
scenario_tracing() { measure_nodes tracing.py; }

## sizing            bytes of table, index and packed copy for a point, by dimensions
scenario_sizing() { measure_nodes sizing.py; }

## scale-collections idling, changes of metadata, listings, failover and starts, up to 1,000 collections
## scale-shards      the same up to 64 shards
## scale-peers       the same up to 32 peers; SIZES="3 9" chooses other numbers for all three
scenario_scale() { measure_nodes scale.py "$1"; }

## dashboard         its size, the time to draw 100 points, searches beside an idle screen for TURN_SECONDS=15
##                     needs Chromium; COMMIT_BEFORE=commit also compares that commit's quickstart with HEAD's
scenario_dashboard() {
	hash chromium-headless-shell chromedriver || fail "the browser is missing: .ci/deps.sh packages-dashboard.txt"
	install_requirements bench/cluster
	no_proxy=127.0.0.1,localhost measure_nodes dashboard.py
}

measure_nodes() { # SCRIPT ARGUMENT...
	build_vecextd
	PYTHONPATH=test/e2e/cluster:test/e2e/python:test/e2e/dashboard:test/e2e/cluster_sql:test/e2e/embedded:test/e2e/source \
		python "bench/cluster/$1" "${@:2}"
}

## whole-requests    the servers' CPU time for loads, searches and large answers; 30,000 real embeddings with texts
##                     BEFORE_BIN=directory VECEXTD_BEFORE=program add another build; ONLY=pattern chooses reads
scenario_whole() {
	[ -z "${VECEXTD_BEFORE:-}" ] || [ -n "$BEFORE_BIN" ] || fail "VECEXTD_BEFORE needs BEFORE_BIN, its PostgreSQL"
	install_requirements bench/dense
	use_set text384 30000
	make_vectors
	install_requirements bench/cluster
	build_vecextd
	BEFORE_BIN=$BEFORE_BIN ONLY=$ONLY PYTHONPATH=bench/dense:test/e2e/cluster:test/e2e/python \
		python bench/whole_requests/measure.py "$BASE" "$QUERY_FILE"
}
