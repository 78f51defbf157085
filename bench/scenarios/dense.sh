# shellcheck shell=bash
# dense.sh: dense searches in turns with other systems.

## pgvector-SET      CPU time of builds, searches, filtered searches and inserts beside pgvector
##                     ONLY="filters small inserts" chooses what follows the searches; "none" leaves out all three
## pgvector-text384  the same on 50,000 real embeddings
## pgvector-pooled768 the same on 100,000 hard ones
scenario_pgvector() {
	has_pgvector || fail "pgvector-SET needs pgvector (PGVECTOR, PGVECTOR_BIN or PGVECTOR_SERVER), and at most 2,000 dimensions"
	start_server
	measure_dense beside_pgvector.py --graph "$(graph_options)" --server "$(connection_of pgvector)" --parts "$ONLY"
}

## application-SET   unprepared statements with stock settings: permissions, new connections, partitions, a burst of writes
##                     ONLY="plain connection join in exists array policy-in policy-exists policy-owner
##                     partitions-build partitions-search partitions-memory burst"; "policy" and "partitions" mean all three
## application-text384 the same on 50,000 real embeddings
## application-pooled768 the same on 100,000 hard ones
scenario_application() {
	stop_servers
	stock_settings=yes start_server
	PYTHONPATH=bench/dense measure_dense ../application/measure.py --graph "$(graph_options)" --only "$ONLY" \
		--pgvector "$(! has_pgvector || connection_of pgvector)"
	stop_servers
}

## vectordbbench-SET VectorDBBench, unchanged, on vecext, vecextd, and pgvector if there is one
## vectordbbench-text384 the same on 50,000 real embeddings
## vectordbbench-pooled768 the same on 100,000 hard ones
scenario_vectordbbench() {
	[[ $SET = c* ]] || install_requirements bench/dense # it embeds the texts
	start_server
	start_sidecar
	install_requirements bench/vectordbbench
	python bench/vectordbbench/measure.py --base "$BASE" --queries "$QUERY_FILE" --truth "$TRUTH" --metric "$METRIC" \
		--results "$RESULTS" --m "$M" --ef-construction "$EF_CONSTRUCTION" --clients "$CLIENTS" \
		--vecext "$(connection_of vecext)" --vecextd "$(sidecar_url)" --pgvector "$(! has_pgvector || connection_of pgvector)"
}

## copy-SET          the packed copy beside pages, SymphonyQG and Qdrant's engine: searches, filters, a writer
##                     BESIDE="core symphonyqg qdrant compact"; above 100,000 rows the default is the first two
##                     ONLY=searches: only prepared searches and one LATERAL statement of them all, beside SymphonyQG
## copy-text384      the same on 50,000 real embeddings
## copy-pooled768    the same on 100,000 hard ones
scenario_copy() {
	[[ $BESIDE != auto && $BESIDE != *core* ]] || build_programs vecext-bench-core
	start_server
	measure_dense measure.py --with "$(index_options vecext)" --peers "$BESIDE" --reuse-peer "$REUSE_PEER" --only "$ONLY" \
		--core "$PROGRAMS/vecext-bench-core.so" --m "$M" --ef-construction "$EF_CONSTRUCTION" --threads "$(library_threads)"
}

## life-SET          one index with default settings: size, searches, filters, VACUUM of a tenth, inserts
##                     SERVER_BEFORE=conninfo adds a running server with another build, whose table items it replaces
## life-text384      the same on 50,000 real embeddings
## life-pooled768    the same on 100,000 hard ones
scenario_life() {
	start_server
	measure_dense life.py --index "$(index_options vecext)" --before "${SERVER_BEFORE:-}"
}

## build-SET         CREATE INDEX with one thread, two, 64 MB and a tenth of the rows; searches and merges afterwards
##                     beside pgvector if there is one, and SERVER_BEFORE as for life-SET
## build-text384     the same on 50,000 real embeddings
## build-pooled768   the same on 100,000 hard ones
scenario_build() {
	start_server
	measure_dense builds.py --graph "$(graph_options)" --before "${SERVER_BEFORE:-}" \
		--pgvector "$(! has_pgvector || connection_of pgvector)"
}

## recall-SET        the default and hnsw.target_recall: recall, and CPU time beside the best ef_search
##                     VARIANTS="copy pages" TARGETS="default 0.9 0.95 0.99" ONLY="cpu limits filters hnsw_recall"
##                     REUSE_INDEX=yes keeps the server's files in DATA, and builds the index only once
## recall-text384    the same on 50,000 real embeddings
## recall-pooled768  the same on 100,000 hard ones
scenario_recall() {
	if [ "$REUSE_INDEX" = yes ]; then start_kept_server "$(file_of "$ROWS" recall-server)"; else start_server; fi
	measure_dense target_recall.py --index "$(index_options vecext)" --graphs "$VARIANTS" --targets "$TARGETS" --parts "$ONLY"
}

## statements        the random SQL of test/compare/postgres that an index slows down most; N=3600 statements
scenario_statements() {
	install_requirements bench/statements
	start_server
	SEED=$SEED PGDATABASE=bench_vecext PYTHONPATH=test/compare/postgres python bench/statements/measure.py
}

## regret-SET        drawn statements of applications on 30,000 rows, each beside its cheapest rewrite or setting
##                     CASES is a count, or numbers such as 3,20-25; ONLY is a regular expression for their descriptions
##                     BEFORE_BIN and pgvector are further rivals
## regret-text384    the same on real embeddings
## regret-pooled768  the same on hard ones
scenario_regret() {
	if [[ $SET = c* ]]; then install_requirements bench/harness; else install_requirements bench/dense; fi
	SEED=1 use_set "$SET" 30000 # SEED draws other statements for the same rows
	SEED=1 make_vectors
	local buffers=${SHARED_BUFFERS:-$(($(memory_mb) / 4))MB} earlier_address=
	stop_servers
	SHARED_BUFFERS=$buffers stock_settings=yes start_server
	[ -z "$BEFORE_BIN" ] || SHARED_BUFFERS=$buffers stock_settings=yes start_earlier_server
	python bench/regret/measure.py --base "$BASE" --queries "$QUERY_FILE" --rows "$ROWS" --seed "$SEED" --cases "$CASES" \
		--only "$ONLY" --rounds "$ROUNDS" --report "$RESULTS/regret-$SET.jsonl" --before "$earlier_address" \
		--pgvector "$(! has_pgvector || connection_of pgvector)"
	stop_servers
}

measure_dense() { # SCRIPT OPTION...
	install_requirements bench/dense
	make_vectors
	PGDATABASE=bench_vecext python "bench/dense/$1" --base "$BASE" --queries "$QUERY_FILE" --metric "$METRIC" --rounds "$ROUNDS" "${@:2}"
}

## disk-SET          500,000 rows with memory for a quarter of them, beside vecextd and Qdrant; cosine sets (root)
##                     PGVECTOR_BIN=directory adds a PostgreSQL with pgvector; REUSE_INDEX=yes keeps vecext's data
##                     vecext has lists, or a graph with VECEXT_WITH="layout = compact, exact = heap, code_bits = 2"
scenario_disk() {
	[ "$METRIC" = cosine ] || fail "disk-SET needs a set with cosine distance"
	install_requirements bench/dense
	QUERIES=30000 use_set "$SET" 500000
	QUERIES=30000 make_vectors
	build_vecextd
	PYTHONPATH=bench/dense:test/e2e/cluster:test/e2e/python python bench/disk/measure.py \
		--base "$BASE" --queries "$QUERY_FILE" --vecext "$STAGE_BIN" \
		--pgvector "${PGVECTOR_BIN:-}" --graph "$(graph_options)" --codes "$VECEXT_WITH" \
		--rounds "$ROUNDS" --clients "$CLIENTS" --reuse-peer "$REUSE_PEER" --reuse-index "$REUSE_INDEX"
}

## lists-SET         lists beside the smallest usual graph, faiss and LanceDB: build, searches, reads, VACUUM, inserts
##                     ONLY="graph libraries fill" chooses among these parts; cosine sets
## lists-text384     the same on 50,000 real embeddings
## lists-pooled768   the same on 100,000 hard ones
scenario_lists() { measure_lists --parts "${ONLY:-graph libraries fill}" --limit 0; }

## largest-SET       lists of 8,000,000 halfvec rows within 4 GB: build, searches, filters, a tenth replaced (root)
scenario_largest() {
	use_set "$SET" 8000000
	measure_lists --parts "" --limit "$((ROWS / 2000))"
}

measure_lists() {
	[ "$METRIC" = cosine ] || fail "this scenario needs a set with cosine distance"
	install_requirements bench/disk
	make_vectors
	stage_extension
	PYTHONPATH=bench/dense python bench/disk/lists.py --base "$BASE" --queries "$QUERY_FILE" --vecext "$STAGE_BIN" \
		--rounds "$ROUNDS" "$@"
}
