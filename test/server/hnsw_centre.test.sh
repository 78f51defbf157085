#!/usr/bin/env bash
# hnsw_centre.test.sh: a graph whose rows have left its centre gets a new one. Searches, cursors, writers and a standby
# see the right rows at every point of that change, and after a crash in it.
# shellcheck disable=SC2119 # the arguments of copy.sh are optional
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"
# shellcheck source=test/server/hnsw/copy.sh
. "$hnsw_dir/copy.sh"
# shellcheck source=test/server/hnsw/pauses.sh
. "$hnsw_dir/pauses.sh"

settings=(fsync=off jit=off restart_after_crash=off)
server_start main "${settings[@]}"
hnsw_prepare

version() { sql "SELECT centre_version FROM hnsw_stats('items_v')"; }
# far_rows SHIFT: replaces all rows by 1,500 that lie so far from the first ones in each dimension. Only the old rows are
# vacuumed, so no merge has seen the new ones.
far_rows() {
	sql "DELETE FROM items" && sql "VACUUM items"
	value="(make_vector(seed, $dims) + array_fill($1, ARRAY[$dims])::vector)::$column_type"
	sql "SELECT define_layout('$column_type', '$operator', \$\$$value\$\$)" >/dev/null
	insert 1 1500
}
# test_rows_first LAYOUT DIMENSIONS: only VACUUM and hnsw_merge merge its rows.
test_rows_first() {
	layout "$1"
	dims=$2
	hnsw_table 300 "pending_limit = 100000"
	far_rows -4
}
# search() raises an error for rows that are out of order, missing or given twice.
answers_right() { # NAME
	at_least "$(sql "SELECT avg(cardinality(ARRAY(SELECT unnest((search(q, 10)).ids) INTERSECT
		(SELECT id FROM items ORDER BY (v $operator (SELECT new_value(q))) + random() * 0 LIMIT 10)))) / 10 FROM generate_series(5001, 5020) q")" \
		0.95 "$1: searches find the nearest rows"
}
measured_rows() {
	for query in 5001 5002 5003 5004; do
		sql "SET enable_sort = off; EXPLAIN ANALYZE SELECT id FROM items ORDER BY v $operator new_value($query) LIMIT 10"
	done | awk '/Distances Computed|Rescored/ { sum += $NF } END { print sum }'
}

# ---- the result ----

for variant in rounded:256 halves:96; do
	test_rows_first "${variant%:*}" "${variant#*:}"
	merge
	is "$(version)" 2 "$variant: the merge of far rows brings a new centre"
	at_most "$(sql "SELECT displacement FROM hnsw_stats('items_v')")" 0.1 "$variant: which fits them"
	is "$(sql "SELECT count(*) FROM hnsw_check('items_v', exclusive => true) WHERE message !~ 'reach'")" 0 "$variant: no code or chunk is left over"
	answers_right "$variant"
	healed=$(measured_rows)
	merge
	sql "VACUUM items"
	is "$(version)" 2 "$variant: it stays while the rows do"
	sql "REINDEX INDEX items_v"
	at_most "$healed" $((2 * $(measured_rows))) "$variant: searches measure about as many rows as in a new index"
done

test_rows_first rounded 256
merge
for shift in 9 -9; do
	far_rows $shift
	sql "VACUUM items"
done
is "$(version)" 4 "VACUUM follows each change of the model"
is "$(sql "SELECT count(*) FROM hnsw_check('items_v', exclusive => true) WHERE message !~ 'reach'")" 0 "and frees the former centres"
far_rows 20
sql "ALTER INDEX items_v RESET (pending_limit)"
insert 1501 4200
eventually 5 version "a worker does it unasked"

test_rows_first rounded 256
stop_at recoded:0 "a pass" "SELECT hnsw_merge('items_v')"
buffers() {
	sql "SET enable_sort = off; SET hnsw.use_copy = off;
		EXPLAIN (ANALYZE, BUFFERS) SELECT id FROM items ORDER BY v <-> (SELECT v FROM items LIMIT 1) LIMIT 10" |
		sed -n 's/^ *Buffers: shared hit=\([0-9]*\).*/\1/p' | head -n 1
}
reads_less_than() { (($(buffers) < $1)); }
with_two_models=$(buffers)
sql "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE wait_event = 'advisory'" >/dev/null
sql "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'holder'" >/dev/null
wait
ok "searches have an abandoned pass finished" wait_until 120 reads_less_than $((with_two_models * 2 / 3))

# Whatever the rows are, a centre that was learned from them must fit them.
for class in cosine l2 ip; do
	for word in a b c; do
		sql "CREATE TABLE same AS SELECT (SELECT hash_embed('n/a $word', 768))::vector(768) AS v FROM generate_series(1, 2100);
			CREATE INDEX same_v ON same USING hnsw (v vector_${class}_ops) WITH (m = 4, ef_construction = 8)"
		sql -c "SELECT hnsw_merge('same_v')" "SELECT centre_version FROM hnsw_stats('same_v'); DROP TABLE same" | tail -n 1
	done
done >"$tap_work/versions"
is "$(sort -u "$tap_work/versions")" 1 "equal rows keep their centre"

# ---- in the middle of the pass ----

test_rows_first rounded 256
server_standby standby main "${settings[@]}"
use main
stop_at recoded:0 "a pass" "SELECT hnsw_merge('items_v')"
answers_right "with codes of two models"
wait_for_replay main standby
answers_right "on a standby"
use main
kill_server main
wait
server_start main "${settings[@]}" max_worker_processes=0
is "$(version)" 2 "a crash keeps the new centre"
hnsw_sound "with codes of two models"
answers_right "after the crash"
sql "ALTER INDEX items_v SET (pending_limit = 0)"
insert 1501 1520
sql "DELETE FROM items WHERE id % 5 = 0"
sql "VACUUM items"
hnsw_clean "VACUUM has ended the pass"
answers_right "after VACUUM"

server_stop main
server_start main "${settings[@]}"

# ---- readers that began with the former centre ----

sql "ALTER INDEX items_v SET (pending_limit = 100000)"
sql "DELETE FROM items WHERE id > 400"
sql "VACUUM items"
prewarm
wait_for_replay main standby
prewarm
use main
nearest="SELECT id FROM items ORDER BY v <-> new_value(5001) LIMIT 300"
expected=$(sql "SET enable_indexscan = off; SET vecext.enable_filtered_scan = off; $nearest")
stop_at visit:20 "a search" "$nearest" "SET hnsw.use_copy = off; SET enable_sort = off; SET hnsw.ef_search = 400; SET vecext.enable_filtered_scan = off"
sql "INSERT INTO items (id, seed, v) SELECT id, id, make_vector(id, 256) + array_fill(30, '{256}')::vector FROM generate_series(2001, 4000) id"
merge
is "$(version)" 3 "the centre has moved under a search"
resume
is "$(<"$tap_work/stopped")" "$expected" "which returns the rows of its snapshot, in order"
wait_for_replay main standby
answers_right "a standby with a copy of before"
is "$(copy_state)" "not built" "it has dropped that copy"
prewarm
is "$(copy_state)" ready "and can have a new one"
done_testing
