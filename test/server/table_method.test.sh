#!/usr/bin/env bash
# table_method.test.sh: indexes on tables of an access method other than heap, which
# knows neither the ways that vecext has of its own to rows of a heap nor all that a
# table access method may have. Its method is in the library for tests
# (src/pg/injection.h).
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"

server_start method fsync=off jit=off autovacuum=off
hnsw_prepare
sql "CREATE FUNCTION other_method(internal) RETURNS table_am_handler AS '\$libdir/vecext', 'vecext_test_table_method' LANGUAGE C;
	CREATE ACCESS METHOD other TYPE TABLE HANDLER other_method;
	ALTER DATABASE postgres SET default_table_access_method = other"

# The nearest of the rows that pass, by the settings $1 and exactly.
nearest="SELECT id FROM items WHERE id % 3 = 0 AND note IN (0, 1) ORDER BY v"
same_nearest() {
	local strategy expected found
	expected=$(sql "SET enable_indexscan = off; $nearest $operator new_value(9) LIMIT 10")
	found=$(sql "SET enable_seqscan = off; SET enable_sort = off; $1; $nearest $operator new_value(9) LIMIT 10")
	strategy=$(sql "SET enable_seqscan = off; SET enable_sort = off; $1; EXPLAIN (ANALYZE, COSTS OFF) $nearest $operator new_value(9) LIMIT 10" |
		sed -n 's/.*Strategy: //p')
	is "$strategy" "$2" "$name, $1: its strategy"
	at_least "$(comm -12 <(sort <<<"$expected") <(sort <<<"$found") | wc -l)" 9 "$name, $1: the nearest rows that pass"
}

for name in coded compact sparse; do
	layout $name
	hnsw_table 2000 "pending_limit = 100000"
	is "$(sql "SELECT amname FROM pg_class JOIN pg_am a ON a.oid = relam WHERE relname = 'items'")" other "$name: the table is of that method"
	# Few rows to a page, so that a small bitmap has no room for them. A B-tree would give a list instead.
	sql "ALTER TABLE items SET (fillfactor = 10);
		INSERT INTO items (id, note, seed, v) SELECT seed, seed % 5, seed, new_value(seed) FROM generate_series(2001, 6000) AS seed;
		CREATE INDEX ON items USING hash (note);
		DELETE FROM items WHERE id % 7 = 0; UPDATE items SET note = note + 1 WHERE id % 11 = 0"
	sql "VACUUM ANALYZE items"
	hnsw_churned "$name" # that VACUUM ends by merging two thirds of the rows
	same_nearest "SET vecext.filter_strategy = lazy" "graph, filter evaluated on rows met"
	same_nearest "SET vecext.filter_strategy = steered" "graph, steered by bitmap"
	same_nearest "SET vecext.filter_strategy = exact" "exact over bitmap"
	same_nearest "SET vecext.filter_strategy = 'table'" "exact over table"
	[ $name = sparse ] || same_nearest "SET vecext.filter_strategy = steered; SET work_mem = '64kB'" "graph, steered by bitmap"
	[ $name = sparse ] || same_nearest "SET vecext.filter_strategy = exact; SET work_mem = '64kB'" "exact over table"
	is "$(sql "SET enable_seqscan = off; SET enable_sort = off; SELECT id FROM items ORDER BY v $operator new_value(2345) LIMIT 1")" \
		"$(sql "SELECT id FROM items ORDER BY v $operator new_value(2345), id LIMIT 1")" "$name: a search without a filter"
done
done_testing
