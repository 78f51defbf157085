#!/usr/bin/env bash
# hnsw_churn.test.sh: inserts, updates, deletes, aborted inserts, searches, merges,
# VACUUM, autovacuum and measuring beside each other, in every layout, with pending rows and without: no
# client sees an error, hnsw_check() finds nothing, meanwhile and at the end, every
# row is found, and searches are nearly exact.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"

seconds=$(scaled 2)
server_start churn fsync=off jit=off shared_buffers=64MB max_worker_processes=16 deadlock_timeout=100ms "${background_work[@]}"
autovacuum=on
hnsw_prepare

# load NAME: goes on until searches were compared, which a slow machine may not have come
# to in the time.
load() {
	local rounds=0 compared=0
	while [ "$compared" -lt 20 ] && ((rounds++ < 60)); do
		load_begin "$seconds" 3 insert@6 update@3 touch@3 delete@5 abort@1
		load_begin "$seconds" 2 search@3 iterate@1
		load_begin "$seconds" 1 merge
		load_begin "$seconds" 1 vacuum
		load_begin "$seconds" 1 check
		load_join
		compared=$(sql "SELECT count(*) FROM recalls")
	done
	load_end "$1"
}

# churn NAME LAYOUT ROWS OPTIONS: with 0+N for ROWS, N rows inserted after the index
# was made.
churn() {
	layout "$2"
	hnsw_table "${3%+*}" "$4"
	[[ $3 != *+* ]] || sql "INSERT INTO items (id, seed, v) SELECT seed, seed, $value
		FROM (SELECT nextval('item_ids') AS seed FROM generate_series(1, ${3#*+})) AS seeds"
	load "$1: no client has an error"
	at_least "$(sql "SELECT recall_so_far()")" 0.9 "$1: recall meanwhile"
	note "$1: $load_transactions transactions, $(sql "SELECT count(*) FROM recalls") comparisons, $(sql "SELECT count(*) FROM items") rows"
	hnsw_churned "$1"
	sql "TRUNCATE recalls"
	# VACUUM connects the graph if it deletes a node, and before it merges.
	sql "SELECT hnsw_merge('items_v'); DELETE FROM items WHERE seed % 23 = 0" >/dev/null
	sql "VACUUM (INDEX_CLEANUP on) items"
	hnsw_clean "$1, after VACUUM"
	sql "BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL hnsw.ef_search = 200;
		SELECT count(compare_searches(query, 10)) FROM generate_series(1, 3000, 60) AS query; COMMIT" >/dev/null
	at_least "$(sql "SELECT recall_so_far()")" 0.98 "$1: recall at the end"
}

churn "plain, pending" plain 800 "pending_limit = 100"
churn "rounded, classical" rounded 300 "pending_limit = 0"
churn "coded, from empty" coded 0 "pending_limit = 20"
churn "values apart" apart 300 "pending_limit = 30"
churn "values in chunks" chunks 200 "pending_limit = 30"
# A small index is measured only if it has a target.
churn "measured" rounded 1500 "pending_limit = 100, target_recall = 0.99"
ok "measured: a worker has come to measure it" wait_until 300 prints t sql "SELECT EXISTS (SELECT FROM hnsw_recall_curve('items_v'))
	OR EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'vecext recall worker') FROM search(1, 10)"
churn "halfvec" half 800 "pending_limit = 10"
churn "bit" bits 400 "pending_limit = 100"
# SQL's order needs distances of vectors that were not rounded.
PGOPTIONS="-c hnsw.rescore=on" churn "compact, half precision, from empty" coded 0+450 "pending_limit = 20, layout = compact, exact = float16"
churn "compact, vectors in the table" compact 500 "pending_limit = 30"
# hnsw_check() compares the packed copy with the pages.
with_copy() {
	PGOPTIONS="-c hnsw.debug_build_copy=on" churn "copy, $1" "${@:2}"
	at_least "$(sql "SELECT copy_searches FROM hnsw_copy_stats('items_v')")" 50 "copy, $1: searches of it"
}
with_copy "from empty" rounded 0 "pending_limit = 20"
with_copy "inner product, classical" product 300 "pending_limit = 0"
with_copy "a node a page" lone 300 "pending_limit = 30"
with_copy "rounded" rounded 600 "pending_limit = 50"
with_copy "lean" coded 600 "pending_limit = 50, exact = heap"
# What differs among kinds of codes is how they are made, not how pages are written.
seconds=$(scaled 1)
churn "scalar codes, from empty" scalar 0+450 "pending_limit = 20"
churn "binary codes" binary 400 "pending_limit = 30"
churn "product codes, classical" learned 300 "pending_limit = 0"
seconds=$(scaled 2)
churn "sparse" sparse 400 "pending_limit = 100"
if in_long_run "further pairs of layout and pending_limit"; then
	churn "plain, classical" plain 800 "pending_limit = 0"
	churn "coded, pending" coded 800 "pending_limit = 50"
	churn "inner product" product 500 "pending_limit = 100"
	churn "a node a page" lone 300 "pending_limit = 30"
	churn "values in chunks, classical" chunks 100 "pending_limit = 0"
	churn "compact" coded 600 "pending_limit = 50, layout = compact, exact = float32"
	churn "sparse, classical" sparse 300 "pending_limit = 0"
fi
is "$(grep -cE 'PANIC|TRAP|signal [0-9]+|server process .* was terminated' "$(server_log churn)")" 0 "no process died"
done_testing
