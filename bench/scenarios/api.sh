# shellcheck shell=bash
# api.sh: throughput of one vecextd, over REST and gRPC.

sidecar=$WORK/bench-sidecar
http_port=7396 grpc_port=17396

## http-SET          REST: searches beside libpq, fusion, groups, upserts, retrieval and memory
##                     TURN_SECONDS=10 is the time of searches alone, and again beside upserts
scenario_http() { measure_rates http; }

## grpc-SET          searches and upserts over gRPC beside REST
scenario_grpc() { measure_rates grpc; }

measure_rates() { # SCENARIO
	install_requirements bench/cluster
	make_vectors
	build_vecextd
	PYTHONPATH=bench/dense:test/e2e/cluster:test/e2e/python python bench/cluster/rates.py --scenario "$1" --base "$BASE" \
		--queries "$QUERY_FILE" --metric "$METRIC" --rounds "$ROUNDS" --ef "$HTTP_EF_SEARCH" --m "$M" --ef-construction "$EF_CONSTRUCTION"
}

## clients-SET       the same with Python's qdrant-client
scenario_clients() {
	local count
	local -A distances=([l2]=Euclid [cosine]=Cosine)
	install_requirements bench/cluster
	start_sidecar
	qdrant_client load --base "$BASE" --distance "${distances[$METRIC]}" --hnsw "$M,$EF_CONSTRUCTION"
	sidecar_merge_all
	for count in 1 2 8; do
		qdrant_client search --queries "$QUERY_FILE" --ef-search "$HTTP_EF_SEARCH" --clients "$count" --rounds "$ROUNDS"
	done
}

qdrant_client() { python bench/clients/python_client.py "$@" --port "$http_port" --grpc-port "$grpc_port"; }

start_sidecar() {
	make_data
	say "building vecextd and starting it"
	build_vecextd
	sidecar_runs=yes
	stop_sidecar
	test/harness/sidecar.sh start "$sidecar" "$http_port"
}

stop_sidecar() { [ -z "${sidecar_runs:-}" ] || test/harness/sidecar.sh stop "$sidecar"; }
sidecar_url() { echo "http://127.0.0.1:$http_port"; }

sidecar_merge_all() {
	psql -qXAtd "host=$(test/harness/sidecar.sh socket "$sidecar") user=postgres dbname=postgres" \
		-c "SELECT hnsw_merge(c.oid), hnsw_prewarm(c.oid) FROM pg_class c JOIN pg_am a ON a.oid = c.relam WHERE a.amname = 'hnsw'" >/dev/null
}
