#!/usr/bin/env bash
# hnsw_quantization.test.sh: compact indexes with every kind of codes and every
# place of exact vectors, for every distance that they have: recall after a build
# and after merges, order by exact distances, hnsw_check(), and what is odd: tables
# of a few rows, constant and equal vectors, 1 to 16,000 dimensions, rows of another
# kind than those learned from.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"

server_start quantization fsync=off jit=off shared_buffers=128MB autovacuum=off max_worker_processes=16
hnsw_prepare

# index_of OPTIONS ROWS MORE: the table items with ROWS rows, then MORE inserted, of
# which the last ten stay pending.
index_of() {
	hnsw_table "$2" "$1"
	built=$(sql "SELECT hnsw_recall('items_v', ef_search => 100)")
	sql "INSERT INTO items (id, seed, v) SELECT seed, seed, $value FROM generate_series($2 + 1, $2 + $3) AS seed;
		SELECT hnsw_merge('items_v');
		INSERT INTO items (id, seed, v) SELECT seed, seed, $value FROM generate_series($2 + $3 + 1, $2 + $3 + 10) AS seed" >/dev/null
	merged=$(sql "SELECT hnsw_recall('items_v', ef_search => 100)")
}

# Vectors of many dimensions take long to make.
most_rows=(400 150)
large_rows=("${most_rows[@]}")
in_long_run "more large rows" || large_rows=(150 60)

# quantized NAME LAYOUT RECALL OPTIONS
quantized() {
	local rows=("${most_rows[@]}")
	[ "$2" != apart ] || rows=("${large_rows[@]}")
	layout "$2"
	index_of "pending_limit = 100000, $4" "${rows[@]}"
	at_least "$built" "$3" "$1: recall after the build"
	at_least "$merged" "$3" "$1: recall after merges"
	hnsw_clean "$1"
	is "$(sql "SELECT count(*) FROM (SELECT d < lag(d) OVER () AS wrong FROM
		(SELECT v $operator (SELECT v FROM items WHERE id = 7) AS d FROM items
		ORDER BY v $operator (SELECT v FROM items WHERE id = 7) LIMIT 30) q) r WHERE wrong")" 0 "$1: in order"
}

quantized "rabitq, 8 bits, L2" coded 0.97 "layout = compact, code_bits = 8"
quantized "rabitq, 4 bits, inner product" product 0.95 "exact = float32, layout = compact"
quantized "rabitq, 1 bit, cosine" apart 0.9 "layout = compact, code_bits = 1"
quantized "rabitq, table, cosine" apart 0.95 "layout = compact, exact = heap"
quantized "rabitq, table, L2" coded 0.95 "layout = compact, exact = heap, code_bits = 3"
quantized "scalar, L2" coded 0.97 "quantization = scalar, quantile = 0.95"
quantized "scalar, table, inner product" product 0.95 "quantization = scalar, exact = heap"
quantized "scalar, cosine of halves" half 0.97 "quantization = scalar"
quantized "binary, 2 bits, cosine" apart 0.8 "quantization = binary, binary_encoding = two_bits"
quantized "product, L2" coded 0.8 "quantization = product, compression = x4"
hnsw_layouts+="
taxicab  vector(48)       vector_l1_ops         <+>  make_vector(seed,48)
one      vector(1)        vector_l2_ops         <->  make_vector(seed,1)
"
quantized "scalar, L1" taxicab 0.95 "layout = compact"
quantized "one dimension" one 0.9 "layout = compact"

# ---- what a search does

layout coded
hnsw_table 500 "layout = compact, code_bits = 2"
explain() { # SETTINGS
	sql "SET enable_seqscan = off; SET vecext.filter_strategy = lazy; $1; EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF, SUMMARY OFF)
		SELECT id FROM items WHERE note = 0 ORDER BY v <-> (SELECT v FROM items WHERE id = 7) LIMIT 5" | tr -d ' '
}
like "$(explain "SET hnsw.rescore = auto")" 'CodesScored:[1-9]' "EXPLAIN ANALYZE counts codes"
like "$(explain "SET hnsw.rescore = auto")" 'RowsRescored:[1-9]' "EXPLAIN ANALYZE counts rescored rows"
is "$(explain "SET hnsw.rescore = off" | grep -c RowsRescored)" 0 "hnsw.rescore = off rescores nothing"
exact=$(sql "SELECT hnsw_recall('items_v', ef_search => 60)")
estimated=$(sql "SET hnsw.rescore = off; SELECT hnsw_recall('items_v', ef_search => 60)" | tail -1)
at_least "$exact" "$estimated" "rescoring does not lose recall"

# ---- rounded vectors

# misplaced SETTINGS FILTER LIMIT: how many of the rows found come after a farther one,
# by distances as SQL computes them.
misplaced() {
	sql "SET enable_seqscan = off; SET enable_sort = off; $1; SELECT count(*) || ' of ' || max(n) FROM
		(SELECT d < lag(d) OVER (ORDER BY n) - 1e-5 AS wrong, n FROM
		(SELECT d, row_number() OVER () AS n FROM
		(SELECT v <-> new_value(5000) AS d FROM items $2 ORDER BY v <-> new_value(5000) LIMIT $3) AS found) AS q) AS r
		WHERE wrong OR n = $3" | tail -1
}
in_order="1 of 300" # the last one only
for options in "layout = compact, exact = float16" "layout = inline, exact = float16"; do
	hnsw_table 400 "$options, pending_limit = 100000"
	sql "INSERT INTO items (id, seed, v) SELECT seed, seed, $value FROM generate_series(401, 450) AS seed" >/dev/null
	for settings in "SET hnsw.ef_search = 400" "SET hnsw.ef_search = 40" \
		"SET hnsw.ef_search = 40; SET hnsw.iterative_scan = strict_order"; do
		is "$(misplaced "SET hnsw.rescore = on; $settings" "" 300)" "$in_order" "$options, rescored: in order, $settings"
	done
	for rescore in auto on off; do
		is "$(sql "SET enable_seqscan = off; SET hnsw.rescore = $rescore; SET hnsw.ef_search = 500; SELECT count(*) FROM
			(SELECT id FROM items ORDER BY v <-> new_value(5000) LIMIT 500) AS found" | tail -1)" 450 "$options, rescore = $rescore: pending rows are found"
	done
	for strategy in lazy table; do
		is "$(misplaced "SET hnsw.rescore = on; SET vecext.filter_strategy = '$strategy'" "WHERE note = 0" 300)" "$in_order" \
			"$options, rescored: in order with a filter, $strategy"
	done
done

# ---- rows of the table, in TOAST

# neighbours OFF FILTER: the ten nearest to each of five rows, without what OFF names.
neighbours() {
	sql "SET hnsw.ef_search = 150; SET $1 = off; SELECT q.id, (SELECT string_agg(id::text, ' ') FROM
		(SELECT id FROM wide $2 ORDER BY v <-> q.v LIMIT 10) AS n) FROM wide q WHERE id <= 5 ORDER BY id" | tail -5
}
# toasted NAME DIMS STORAGE EXPRESSION
toasted() {
	sql "DROP TABLE IF EXISTS wide; CREATE TABLE wide (id int, v vector($2)); ALTER TABLE wide ALTER v SET STORAGE $3;
		INSERT INTO wide SELECT i, $4 FROM generate_series(1, 150) i;
		CREATE INDEX wide_v ON wide USING hnsw (v vector_l2_ops) WITH (exact = heap); ANALYZE wide" >/dev/null 2>&1
	local filter
	for filter in "" "WHERE id % 2 = 0"; do
		is "$(neighbours enable_seqscan "$filter")" "$(neighbours "enable_indexscan = off; SET vecext.enable_filtered_scan" "$filter")" \
			"$1: the nearest by the table's vectors $filter"
	done
}
chunks() { sql "SELECT count(*) FROM $(sql "SELECT reltoastrelid::regclass FROM pg_class WHERE relname = 'wide'")"; }
stored() { sql "SELECT pg_column_size(v) < $1 FROM wide WHERE id = 1"; }
toasted "out of line" 500 external "make_vector(i, 500)"
is "$(chunks)" 300 "out of line: the last of two chunks has a few bytes"
toasted "compressed" 500 extended "array_fill(power(i, 1.1)::real, ARRAY[500])::vector"
is "$(stored 1000) $(chunks)" "t 0" "compressed: in line"
toasted "compressed and out of line" 2000 extended "(array_fill(0::real, ARRAY[1000]) || make_vector(i, 1000)::real[])::vector"
is "$(stored 6000) $([ "$(chunks)" -gt 150 ] && echo chunks)" "t chunks" "compressed and out of line: it is both"
toasted "in line" 500 plain "make_vector(i, 500)"

# ---- odd tables

# odd NAME TYPE ROWS OPTIONS EXPRESSION: all rows are found, from a table that has
# them already and from one that gets them.
odd() {
	local filling
	for filling in before after; do
		sql "SET client_min_messages = warning; DROP TABLE IF EXISTS odd; CREATE TABLE odd (id int, v $2)" >/dev/null
		[ $filling = after ] || sql "INSERT INTO odd SELECT i, $5 FROM generate_series(1, $3) i" >/dev/null
		sql "CREATE INDEX odd_v ON odd USING hnsw (v vector_l2_ops) WITH ($4)" >/dev/null
		[ $filling = before ] || sql "INSERT INTO odd SELECT i, $5 FROM generate_series(1, $3) i; SELECT hnsw_merge('odd_v')" >/dev/null
		is "$(sql "SET enable_seqscan = off; SET hnsw.ef_search = 200; SELECT count(*) FROM
			(SELECT id FROM odd ORDER BY v <-> (SELECT v FROM odd WHERE id = 1) LIMIT 100) q" | tail -1)" "$(($3 > 100 ? 100 : $3))" \
			"$1, rows $filling the index: all are found"
		is "$(sql "SELECT count(*) FROM hnsw_check('odd_v', exclusive => true) WHERE level = 'error'")" 0 "$1, rows $filling the index: clean"
	done
}
for codes in "code_bits = 4" "quantization = scalar" "quantization = product" "quantization = binary" "exact = heap"; do
	odd "one row, $codes" "vector(32)" 1 "layout = compact, $codes" "make_vector(i, 32)"
	odd "equal vectors, $codes" "vector(32)" 600 "layout = compact, $codes" "array_fill(1, ARRAY[32])::vector"
done
odd "16,000 dimensions" "vector(16000)" 12 "layout = compact, exact = float16" "make_vector(i, 16000)"
odd "16,000 dimensions, binary" "vector(16000)" 12 "quantization = binary" "make_vector(i, 16000)"
odd "16,000 dimensions, product" "vector(16000)" 12 "quantization = product, compression = x64, exact = heap" "make_vector(i, 16000)"
like "$(sql "CREATE TABLE widest (v vector(16000)); CREATE INDEX ON widest USING hnsw (v vector_l2_ops) WITH (quantization = scalar)" 2>&1)" \
	'an hnsw node with m = 16 does not fit a page.*Use a smaller m, or smaller codes' "16,000 dimensions, scalar: refused with a hint"
for codes in "code_bits = 4" "quantization = scalar" "quantization = product" "quantization = binary"; do
	odd "one dimension, $codes" "vector(1)" 600 "layout = compact, $codes" "ARRAY[i]::vector"
done
odd "inserted one by one" "vector(32)" 800 "layout = compact, pending_limit = 0, quantization = scalar" "make_vector(i, 32)"

# ---- an index that begins empty

layout scalar
hnsw_table 0 "pending_limit = 20"
# more FIRST LAST: inserted.
more() {
	sql "INSERT INTO items (id, seed, v) SELECT seed, seed, $value FROM generate_series($1, $2) AS seed"
}
# graph: nodes, and rows that are pending
graph() {
	sql "SELECT nodes, pending_rows FROM hnsw_stats('items_v')"
}
more 1 100
like "$(sql "SELECT hnsw_merge('items_v')" 2>&1)" 'rows of hnsw index "items_v" stay pending.*learned from 512 rows; of 100 pending entries fewer are left.*0$' \
	"a few rows are not learned from"
sql "VACUUM items"
is "$(graph)" "0|100" "not by VACUUM either"
sql "DELETE FROM items WHERE id <= 50"
sql "VACUUM items"
more 101 520
sql "SELECT hnsw_merge('items_v')" >/dev/null 2>&1
is "$(graph)" "0|470" "rows that died do not count"
more 521 562
sql "SELECT hnsw_merge('items_v')" >/dev/null 2>&1
is "$(graph)" "512|0" "enough rows are learned from"
more 563 2000
sql "SELECT hnsw_merge('items_v')" >/dev/null 2>&1
at_least "$(sql "SELECT hnsw_recall('items_v')")" 0.97 "recall of rows that came later"
hnsw_clean "from empty"
hnsw_table 0 "pending_limit = 100000"
more 1 600
sql "DELETE FROM items"
sql "VACUUM items"
is "$(sql "SELECT hnsw_merge('items_v')") $(graph)" "0 0|0" "of rows that all died none is waited for"
for last in 3000 4100; do
	hnsw_table 0 "pending_limit = 100000"
	more 1 $last
	sql "DELETE FROM items WHERE id > 100"
	sql "VACUUM items"
	is "$(graph)" "$([ $last = 3000 ] && echo "0|100" || echo "100|0")" "a hundred rows of $last that came and went"
done

# ---- rows of another kind

layout coded
hnsw_table 400 "quantization = scalar, pending_limit = 100000"
at_least "$(sql "SELECT 1.5 - error_ratio FROM hnsw_stats('items_v')")" 0 "codes fit the rows learned from"
sql "INSERT INTO items (id, seed, v) SELECT seed, seed, make_vector(seed, 128) + array_fill(100, ARRAY[128])::vector
	FROM generate_series(401, 1200) AS seed; SELECT hnsw_merge('items_v')" >/dev/null
at_least "$(sql "SELECT saturated FROM hnsw_stats('items_v')")" 0.3 "hnsw_stats() shows that rows have left the range"
sql "REINDEX INDEX items_v" >/dev/null
at_least "$(sql "SELECT 0.1 - saturated FROM hnsw_stats('items_v')")" 0 "REINDEX learns the new range"

# drifted NAME RECALL|lost OPTIONS: an UPDATE moves all rows, by several times their spread,
# from where codes were learned. Learned codes then tell nothing; those of RaBitQ get a new centre.
drifted() {
	hnsw_table 400 "$3, pending_limit = 100000"
	local before
	before=$(sql "SELECT estimate_error FROM hnsw_stats('items_v')")
	sql "UPDATE items SET v = v + array_fill(3, ARRAY[128])::vector; SELECT hnsw_merge('items_v')" >/dev/null
	sql "VACUUM (INDEX_CLEANUP on) items"
	if [ "$2" = lost ]; then
		at_least "$(sql "SELECT estimate_error - 5 * $before FROM hnsw_stats('items_v')")" 0 "$1: hnsw_stats() shows that estimates got worse"
	else
		at_least "$(sql "SELECT 1.5 * $before - estimate_error FROM hnsw_stats('items_v')")" 0 "$1: estimates are as good as before"
		at_least "$(sql "SELECT hnsw_recall('items_v', ef_search => 200)")" "$2" "$1: recall meanwhile"
	fi
	hnsw_clean "$1, after the update"
	sql "REINDEX INDEX items_v"
	at_least "$(sql "SELECT 1.5 * $before - estimate_error FROM hnsw_stats('items_v')")" 0 "$1: REINDEX learns anew"
	at_least "$(sql "SELECT hnsw_recall('items_v', ef_search => 100)")" 0.95 "$1: recall after REINDEX"
}
drifted "rabitq moved by an update" 0.95 "layout = compact"
drifted "scalar moved by an update" lost "quantization = scalar"
drifted "product moved by an update" lost "quantization = product, compression = x4"

# ---- a table that one transaction makes, fills, empties and fills: its files stay ----

psql -Xq -v ON_ERROR_STOP=1 >/dev/null 2>&1 <<'SQL'
BEGIN;
DROP TABLE items;
CREATE TABLE items (id bigint, v vector(64));
INSERT INTO items SELECT i, make_vector(i, 64) FROM generate_series(1, 800) AS i;
CREATE INDEX items_v ON items USING hnsw (v vector_l2_ops) WITH (quantization = scalar);
ALTER INDEX items_v SET (quantization = binary);
TRUNCATE items;
INSERT INTO items SELECT i, make_vector(i, 64) + array_fill(100, ARRAY[64])::vector FROM generate_series(1, 1500) AS i;
SELECT hnsw_merge('items_v');
COMMIT;
SQL
is "$(sql "SELECT quantization, rows FROM hnsw_stats('items_v')")" "binary|1500" "emptied and filled in one transaction: all rows are there"
hnsw_clean "emptied and filled in one transaction"

is "$(grep -cE 'PANIC|TRAP|signal [0-9]+|server process .* was terminated' "$(server_log quantization)")" 0 "no process died"
done_testing
