# shellcheck shell=bash
# api.sh: throughput of one vecextd, over REST and gRPC.

sidecar=$WORK/bench-sidecar
http_port=7396 grpc_port=17396

## http-SET          REST: searches beside libpq, fusion, groups, upserts, retrieval and memory
scenario_http() {
	local count EF_SEARCH=$HTTP_EF_SEARCH
	install_requirements bench/harness
	start_sidecar
	load_points http --hnsw "{\"m\":$M,\"ef_construct\":$EF_CONSTRUCTION}" --connections 1 --prepared yes
	awk -v OFS='\t' '/^VmRSS/ { print "vecext", "memory after the load", $2 / 1024, "MB" }' "/proc/$(cat "$sidecar/pid")/status"
	sidecar_settled
	sidecar_psql "CREATE VIEW public.items AS SELECT id::text::int4 AS id, v1 AS v FROM qdrant_storage.c1_s0"
	# Its backends get to know the index, as those of a server that has run for a while do.
	ROUNDS=5 curve http search --connections 8 >/dev/null
	for count in 1 2 8; do
		# Cosine collections hold normalized vectors and order them by inner product.
		curve client search vecext --server "$(sidecar_conninfo)" --index qdrant_storage.c1_s0_v1 \
			--metric "${METRIC/cosine/ip}" --label "libpq, $count connections" --clients "$count" --no-share-cores
		curve http search --connections "$count"
		ratio "queries per second, HTTP : libpq, $count connections" {HTTP,libpq}", $count connections, ef $EF_SEARCH: queries per second"
	done
	http queries --queries "$QUERY_FILE" --ef-search "$EF_SEARCH"
	http groups --queries "$QUERY_FILE" --ef-search "$EF_SEARCH" --rounds "$ROUNDS"
	http retrieve --rows "$ROWS"
	http mixed --base "$BASE" --rows 5000 --queries "$QUERY_FILE" --ef-search "$EF_SEARCH"
}

## grpc-SET          searches and upserts over gRPC beside REST
scenario_grpc() {
	local count EF_SEARCH=$HTTP_EF_SEARCH
	start_sidecar
	load_points http --connections 1 --collection rest
	load_points grpc --connections 1
	ratio "upserted points per second, gRPC : REST" {"upsert over gRPC",upsert}", batches of 100: points per second"
	sidecar_merge_all
	for count in 1 2 8; do
		curve http search --connections "$count"
		curve grpc search --connections "$count"
		ratio "queries per second, gRPC : REST, $count connections" {gRPC,HTTP}", $count connections, ef $EF_SEARCH: queries per second"
	done
}

## clients-SET       the same with Python's qdrant-client
scenario_clients() {
	local count
	install_requirements bench/cluster
	start_sidecar
	load_points qdrant_client --hnsw "$M,$EF_CONSTRUCTION"
	sidecar_merge_all
	for count in 1 2 8; do
		qdrant_client search --queries "$QUERY_FILE" --ef-search "$HTTP_EF_SEARCH" --clients "$count" --rounds "$ROUNDS"
	done
}

http() { program http "$@" --port "$http_port" --system vecext; }
grpc() { program grpc "$@" --port "$grpc_port" --system vecext; }
qdrant_client() { python bench/clients/python_client.py "$@" --port "$http_port" --grpc-port "$grpc_port"; }

load_points() { # CLIENT OPTION...
	local -A distances=([l2]=Euclid [cosine]=Cosine)
	"$1" load --base "$BASE" --distance "${distances[$METRIC]}" "${@:2}"
}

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
sidecar_conninfo() { echo "host=$(test/harness/sidecar.sh socket "$sidecar") user=postgres dbname=postgres"; }
sidecar_psql() { psql -qXAtd "$(sidecar_conninfo)" -c "$1"; }

# Nothing is left to be merged, vacuumed or written.
sidecar_settled() {
	sidecar_psql "SELECT hnsw_merge('qdrant_storage.c1_s0_v1')" >/dev/null
	sidecar_psql "VACUUM ANALYZE qdrant_storage.c1_s0"
	sidecar_psql "SELECT hnsw_prewarm('qdrant_storage.c1_s0_v1')" >/dev/null
	sidecar_psql CHECKPOINT
}

sidecar_merge_all() {
	sidecar_psql "SELECT hnsw_merge(c.oid), hnsw_prewarm(c.oid) FROM pg_class c JOIN pg_am a ON a.oid = c.relam WHERE a.amname = 'hnsw'" >/dev/null
}
