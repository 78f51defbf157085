#!/usr/bin/env bash
# target_recall.test.sh: an index measures its own recall, and searches reach the recall that they aim at.
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"

server_start main fsync=off jit=off autovacuum=off vecext.measure_recall=on max_parallel_maintenance_workers=0
# Random vectors make a small table as hard as a large one.
sql "CREATE EXTENSION vecext; SELECT setseed(0.4);
	CREATE FUNCTION noise() RETURNS vector RETURN (SELECT a || a
		FROM (SELECT array_agg(random() - 0.5) FROM generate_series(1, 60)) s (a));
	CREATE TABLE item AS SELECT id, noise()::vector(120) AS v FROM generate_series(1, 10000) id;
	CREATE TABLE ask AS SELECT n, q, ARRAY(SELECT id FROM item ORDER BY v <-> q LIMIT 200) AS best
		FROM (SELECT n, noise() AS q FROM generate_series(1, 250) n) s;
	CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops); ANALYZE item, ask" >/dev/null

# recall SETTINGS K [FILTER] [QUERIES], of queries that are no rows.
recall() {
	sql "SET enable_seqscan = off; $1; SELECT round(avg(hits) / $2, 3) FROM ask,
		LATERAL (SELECT ARRAY(SELECT id FROM unnest(best) id WHERE ${3:-true} LIMIT $2) OFFSET 0) t (truth),
		LATERAL (SELECT count(*) FROM (SELECT id FROM item WHERE ${3:-true} ORDER BY v <-> q LIMIT $2) s WHERE id = ANY (truth)) f (hits)
		WHERE n <= ${4:-250}"
}
stats() { sql "$1; SELECT $2 FROM hnsw_recall_stats('${3:-item_v}')"; }
search() { sql "SET enable_seqscan = off; $1; EXPLAIN ANALYZE SELECT id FROM item ORDER BY v <-> (SELECT noise()) LIMIT 10"; }
stale_after_search() { search "" >/dev/null && stats "" stale; }
workers() { sql "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'vecext recall worker' AND state = 'active'"; }
curves() { sql "SELECT md5(array_agg(c)::text) FROM hnsw_recall_curve('item_v') c"; }
pages="SET hnsw.use_copy = off"

fixed=$(recall "$pages; SET hnsw.ef_search = 40" 10)
at_most "$fixed" 0.92 "an ef_search of 40 is too low for this index"
is "$(stats "" "target_recall, ef_search, expected_recall, measured_at, stale")" "0.95|40|||t" "such searches do not measure it"
at_least "$(stats "SET hnsw.target_recall = 0.99" ef_search)" 400 "without a curve, a target assumes hard data"
becomes f "a search with default settings has it measured in the background" stale_after_search
becomes 0 "the worker ends" workers
is "$(sql "SELECT string_agg(DISTINCT graph, ','), array_agg(DISTINCT k) FROM hnsw_recall_curve('item_v')")" \
	"copy,pages|{1,10,100}" "the copy and the pages have curves"

for copy in on off; do
	for case in 0:0.935 0.9:0.885 0.99:0.975; do
		settings="SET hnsw.use_copy = $copy; SET hnsw.target_recall = ${case%:*}" least=${case#*:}
		at_least "$(recall "$settings" 10)" "$least" "$settings"
		at_least "$(recall "$settings" 1)" "$least" "  LIMIT 1"
		at_least "$(recall "$settings" 100 true 30)" "$least" "  LIMIT 100"
		at_least "$(recall "$settings; SET vecext.filter_strategy = lazy" 10 "id % 3 < 1" 80)" "$least" "  with a filter"
	done
done
at_least "$(sql "$pages; SET enable_seqscan = off; SET hnsw.target_recall = 0.99; BEGIN;
	DELETE FROM item WHERE id IN (SELECT unnest(best[:100]) FROM ask WHERE n <= 40);
	SELECT round(avg((id = ANY (truth))::int), 3)
	FROM (SELECT q, ARRAY(SELECT id FROM unnest(best) WITH ORDINALITY b (id, place) JOIN item USING (id) ORDER BY place LIMIT 10)
		FROM ask WHERE n <= 40 OFFSET 0) a (q, truth), LATERAL (SELECT id FROM item ORDER BY v <-> q LIMIT 10) s;
	ROLLBACK")" 0.985 "a high target holds behind deleted rows"
at_most "$(recall "$pages; SET hnsw.target_recall = 0.6" 10)" 0.75 "a low target saves effort"
at_least "$(recall "$pages; SET vecext.enable_filtered_scan = off" 10)" 0.935 "a plain index scan has the default too"
like "$(search "")" "Expected Recall: 0\.9[5-8]" "EXPLAIN shows the expected recall"
is "$(sql "SELECT expected_recall FROM hnsw_stats('item_v')")" "$(stats "" expected_recall)" "so does hnsw_stats"

# Which setting wins.
is "$(recall "$pages; SET hnsw.ef_search = 40" 10)" "$fixed" "an explicit ef_search keeps its meaning"
usual=$(stats "" "target_recall, ef_search")
is "$(PGOPTIONS="-c hnsw.ef_search=40" stats "" "target_recall, ef_search")" "|40" "also as an option of the connection"
is "$(stats "BEGIN; SET LOCAL hnsw.ef_search = 40; COMMIT" "target_recall, ef_search")" "$usual" "the default returns after SET LOCAL"
is "$(stats "$pages; SET hnsw.ef_search = 20; SET hnsw.raise_ef_search = on" "target_recall, ef_search > 40")" "0.95|t" "raise_ef_search = on"
is "$(stats "SET hnsw.raise_ef_search = off" "target_recall, ef_search")" "|40" "raise_ef_search = off"
is "$(sql "ALTER INDEX item_v SET (target_recall = 0.98)" 2>&1)" "" "the option needs no REINDEX"
is "$(stats "" target_recall) $(stats "SET hnsw.target_recall = 0.8" target_recall)" "0.98 0.8" "the setting wins over the option"
is "$(stats "SET hnsw.target_recall = 0.8; SET hnsw.ef_search = 700" ef_search)" 700 "the greater effort holds"
is "$(sqlstate "ALTER INDEX item_v SET (target_recall = 95)")" 22023 "a percentage is refused"
sql "ALTER INDEX item_v RESET (target_recall)"
for target in 0.99999 1; do
	like "$(search "SET hnsw.target_recall = $target")" "Strategy: exact" "a target of $target gives an exact search"
	is "$(recall "SET hnsw.target_recall = $target" 10 true 20)" 1.000 "  which finds all rows"
done

# hnsw_recall
for type in vector text; do
	is "$(sql "$pages; SELECT round(hnsw_recall('item_v', 1000, 10, 40, array_agg(q::$type) || '{NULL}')::numeric, 3) FROM ask")" \
		"$fixed" "hnsw_recall takes queries as $type"
done
is "$(sqlstate "SELECT hnsw_recall('item_v', 10, 10, NULL, ARRAY['[1,2]'])")" 22000 "a query of other dimensions is refused"
at_most "$(sql "$pages; SELECT abs(hnsw_recall('item_v', ef_search => 40) - hnsw_recall('item_v', 1000, 10, 40,
	ARRAY(SELECT noise() FROM setseed(0.5), generate_series(1, 1000))))::numeric")" 0.02 "sampled rows do not flatter"
is "$(sql "SELECT hnsw_recall('item_v', '5') > 0")" t "untyped arguments are not ambiguous"
sql "CREATE TABLE line AS SELECT ARRAY[i, i]::vector(2) AS v FROM generate_series(1, 500) i;
	CREATE INDEX line_v ON line USING hnsw (v vector_l2_ops); CREATE ROLE watcher IN ROLE pg_read_all_stats"
at_least "$(sql "SELECT hnsw_recall('line_v')")" 0.99 "hiding a row does not cut a line in two"
is "$(stats "SET hnsw.target_recall = 0.9" "ef_search, expected_recall" line_v)" "|1" "a target searches a tiny index exactly"
is "$(sqlstate "SET ROLE watcher; SELECT hnsw_measure('line_v')")" 42501 "only the owner may measure"
sql "SET vecext_test.nodes_for_wide_walks = 1; SELECT hnsw_measure('line_v')" >/dev/null
at_least "$(stats "" expected_recall line_v)" 0.99 "a row that a walk and the table both give counts once"
is "$(stats "" ef_search line_v)" 40 "the default never goes below 40"

is "$(stats "SET hnsw.target_recall = 0.97" ef_search line_v)" 40 "nor does a higher target"
sql "CREATE TABLE twin AS SELECT v FROM item, generate_series(1, 25) WHERE id <= 100;
	CREATE INDEX twin_v ON twin USING hnsw (v vector_l2_ops)"
at_least "$(sql "SELECT hnsw_recall('twin_v', 100)")" 0.99 "hiding a row does not cut off its duplicates"
sql "SELECT setseed(0.6); CREATE TABLE grouped AS SELECT (v + noise() * array_fill(0.05, '{120}')::vector)::vector(120) AS v
	FROM item, generate_series(1, 12) WHERE id <= 400; CREATE INDEX grouped_v ON grouped USING hnsw (v vector_l2_ops)" >/dev/null
at_most "$(sql "$pages; SELECT abs(hnsw_recall('grouped_v', 250, 10, 20) - hnsw_recall('grouped_v', 250, 10, 20,
	ARRAY(SELECT q FROM ask)))::numeric")" 0.12 "near copies of a sampled row do not flatter"
sql "SELECT setseed(0.7); ALTER INDEX grouped_v SET (pending_limit = 100000);
	INSERT INTO grouped SELECT v + noise() * array_fill(0.05, '{120}')::vector FROM item, generate_series(1, 6) WHERE id <= 400" >/dev/null
# Two samples give a ratio of 0.99, with a deviation of 0.01. If the copies counted as neighbours, it would be 1.11.
at_most "$(sql "$pages; SELECT (hnsw_recall('grouped_v', 250, 10, 20) / hnsw_recall('grouped_v', 250, 10, 20,
	ARRAY(SELECT q FROM ask)))::numeric")" 1.05 "nor do those that are pending"
sql "SELECT setseed(0.6); CREATE TABLE scaled AS SELECT ((v + noise() * array_fill(0.05, '{120}')::vector) *
	array_fill(0.7 + 0.6 * random(), '{120}')::vector)::vector(120) AS v FROM item, generate_series(1, 30) WHERE id <= 160;
	CREATE INDEX scaled_v ON scaled USING hnsw (v vector_ip_ops)" >/dev/null
at_most "$(sql "$pages; SELECT (hnsw_recall('scaled_v', 250, 10, 10) - hnsw_recall('scaled_v', 250, 10, 10,
	ARRAY(SELECT q FROM ask)))::numeric")" 0.05 "nor do those of other lengths, by inner product"
sql "CREATE TABLE blank AS SELECT v FROM item WHERE id <= 5000 UNION ALL SELECT array_fill(0, '{120}')::vector(120) FROM generate_series(1, 60);
	CREATE INDEX blank_v ON blank USING hnsw (v vector_l2_ops); SELECT hnsw_measure('blank_v')" >/dev/null
at_least "$(sql "$pages; SELECT ((1 - recall) / (1 - hnsw_recall('blank_v', 160, 100, 100)))::numeric FROM hnsw_recall_curve('blank_v')
	WHERE (graph, k, ef_search) = ('pages', 100, 100)")" 2 "a curve counts 60 zero vectors as one of the nearest rows"
at_most "$(sql "$pages; SET hnsw.iterative_scan = strict_order; SET hnsw.target_recall = 0.99;
	SELECT hnsw_recall('item_v', 50, 10, 10)")" 0.85 "its ef_search overrides a target in iterative scans too"

# In a small index, a search for 100 rows exceeds any target with its least effort.
sql "SELECT setseed(0.7); CREATE FUNCTION wide_noise() RETURNS vector RETURN (SELECT array_agg(random() - 0.5) FROM generate_series(1, 96));
	CREATE TABLE few AS SELECT wide_noise()::vector(96) AS v FROM generate_series(1, 1500);
	CREATE INDEX few_v ON few USING hnsw (v vector_ip_ops) WITH (layout = plain); SELECT hnsw_measure('few_v')" >/dev/null
for case in 0.9:15:0.885 0.95:20:0.935 0.99:40:0.985; do
	IFS=: read -r target k least <<<"$case"
	at_least "$(sql "SET hnsw.target_recall = $target; SELECT hnsw_recall('few_v', 200, $k, NULL,
		ARRAY(SELECT wide_noise() FROM setseed(0.5), generate_series(1, 200)))::numeric")" "$least" "$target holds for $k rows too"
done

# Without clusters, a walk of the copy ends at its ceiling of steps. That is generous for 100 rows, whatever the ef.
sql "SELECT setseed(0.1); CREATE FUNCTION widest_noise() RETURNS vector RETURN (SELECT array_agg(random() - 0.5) FROM generate_series(1, 384));
	CREATE TABLE even AS SELECT widest_noise()::vector(384) AS v FROM generate_series(1, 10000);
	CREATE INDEX even_v ON even USING hnsw (v vector_cosine_ops); SELECT hnsw_prewarm('even_v'); SELECT hnsw_measure('even_v')" >/dev/null
at_least "$(sql "SET hnsw.target_recall = 0.99; SELECT hnsw_recall('even_v', 100, 40, NULL,
	ARRAY(SELECT widest_noise() FROM setseed(0.5), generate_series(1, 100)))::numeric")" 0.98 "0.99 holds for 40 rows in the copy"
sql "DROP TABLE few, even" >/dev/null

# Before the first curve.
sql "CREATE TABLE many AS SELECT ARRAY[i % 181, i / 181]::vector(2) AS v FROM generate_series(1, 32000) i;
	CREATE INDEX many_v ON many USING hnsw (v vector_l2_ops) WITH (m = 8, ef_construction = 16)"
at_least "$(stats "" ef_search many_v)" 60 "without a curve, the default effort grows with the index"
is "$(stats "SET hnsw.ef_search = 40" ef_search many_v)" 40 "an explicit one does not"
sql "SELECT hnsw_measure('many_v')" >/dev/null
is "$(stats "" ef_search many_v)" 40 "with a curve, easy data returns to the least effort"
for copy in on off; do
	at_most "$(stats "SET hnsw.use_copy = $copy" ef_search)" \
		$((2 * $(stats "SET hnsw.use_copy = $copy; SET hnsw.target_recall = 0.95" ef_search))) \
		"on hard data, the default is less than twice the effort for 0.95, copy $copy"
done

# Queries in clusters that have no rows.
sql "SET vecext.measure_recall = off; SELECT setseed(0.8);
	CREATE FUNCTION spread(factor float8) RETURNS vector RETURN (SELECT array_agg(factor * (random() - 0.5)) FROM generate_series(1, 128));
	CREATE TABLE centre AS SELECT n, spread(1) AS c FROM generate_series(1, 120) n;
	CREATE TABLE island AS SELECT (c + spread(0.4))::vector(128) AS v FROM centre, generate_series(1, 300) WHERE n <= 20;
	CREATE INDEX island_v ON island USING hnsw (v vector_l2_ops) WITH (copy = keep);
	SELECT hnsw_prewarm('island_v'); SELECT hnsw_measure('island_v'); ANALYZE island" >/dev/null
far_recall() { sql "$1; SELECT hnsw_recall('island_v', 100, 10, NULL, array_agg(c))::numeric(4, 3) FROM centre WHERE n > 20"; }
at_most "$(far_recall "$pages; SET hnsw.ef_search = 40")" 0.92 "an explicit ef_search stays too low for queries far from all rows"
for copy in on off; do
	at_least "$(far_recall "SET hnsw.use_copy = $copy")" 0.95 "the default finds their rows, copy $copy"
	at_least "$(far_recall "SET hnsw.use_copy = $copy; SET hnsw.target_recall = 0.99")" 0.99 "  and a target finds more"
done
near_buffers() {
	sql "$pages; $1; EXPLAIN (ANALYZE, BUFFERS) SELECT FROM centre,
		LATERAL (SELECT FROM island ORDER BY v <-> c LIMIT 10) s WHERE n <= 20" | grep -om1 'hit=[0-9]*' | cut -d= -f2
}
at_most "$(near_buffers "SET enable_seqscan = off")" $(($(near_buffers "SET enable_seqscan = off; SET hnsw.ef_search = 40") * 11 / 10)) \
	"queries among the rows do not pay for that"

# Only a change makes a curve stale.
quiet() { sql "SET vecext.measure_recall = off; SET client_min_messages = warning; $1" >/dev/null; }
grid() { echo "SELECT ARRAY[i % 37, i % 41, i % 43] FROM generate_series($1, $2) i"; }
measure_calm="SELECT hnsw_measure('calm_v')"
for change in "INSERT INTO calm SELECT NULL FROM generate_series(1, 6000); ANALYZE calm" \
	"DELETE FROM calm WHERE (v::real[])[1] < 15" "DELETE FROM calm" "BEGIN; INSERT INTO calm $(grid 1501 3000); ROLLBACK"; do
	quiet "DROP TABLE IF EXISTS calm; CREATE TABLE calm (v vector(3)); INSERT INTO calm $(grid 1 1500);
		CREATE INDEX calm_v ON calm USING hnsw (v vector_l2_ops) WITH (pending_limit = 0)"
	quiet "$change; $measure_calm"
	is "$(stats "" stale calm_v)" f "a new curve is fresh after ${change:0:42}"
done
quiet "INSERT INTO calm VALUES (NULL); INSERT INTO calm $(grid 3001 4600)"
is "$(stats "" stale calm_v)" t "direct inserts count as growth, without ANALYZE"
quiet "CREATE TABLE hub AS SELECT id, (v + array_fill(CASE WHEN id <= 100 THEN 0.6 ELSE 0.3 END, '{120}')::vector)::vector(120) AS v
	FROM item WHERE id <= 2000; CREATE INDEX hub_v ON hub USING hnsw (v vector_ip_ops); SELECT hnsw_measure('hub_v')"
stale_without() { quiet "DELETE FROM hub WHERE $1" && sql "VACUUM (INDEX_CLEANUP ON) hub" && stats "" stale hub_v; }
is "$(stale_without "id > 1900") $(stale_without "id <= 100")" "f t" "a few removed rows count only if they are popular"
exec 8> >(psql -XAtq >/dev/null)
echo "BEGIN; INSERT INTO calm $(grid 4601 9000); SELECT pg_advisory_lock(7);" >&8
locks() { sql "SELECT count(*) FROM pg_locks WHERE $1"; }
becomes 1 "a large insert is open" locks "locktype = 'advisory'"
quiet "$measure_calm"
is "$(stats "" stale calm_v)" t "a curve is stale if its snapshot did not see uncommitted rows"
echo "COMMIT;" >&8

# One measurement serves both callers. The lock of that session holds the worker in the index's expression.
becomes 0 "no worker is left" workers
sql "CREATE FUNCTION gate(v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql AS
	\$\$ BEGIN PERFORM pg_advisory_xact_lock_shared(7) WHERE current_setting('track_counts') = 'off'; RETURN v; END \$\$;
	CREATE TABLE gated (v vector(3)); INSERT INTO gated $(grid 1 1200);
	CREATE INDEX gated_v ON gated USING hnsw ((gate(v)::vector(3)) vector_l2_ops) WITH (target_recall = 0.9)"
becomes 1 "a worker measures" locks "locktype = 'advisory' AND NOT granted"
called_at=$(sql "SELECT now()")
sql "SELECT hnsw_measure('gated_v')" >/dev/null 8>&- &
by_hand=$!
becomes 1 "hnsw_measure waits for it" locks "locktype = 'page' AND NOT granted"
exec 8>&-
wait "$by_hand"
is "$(stats "" "measured_at < '$called_at', stale" gated_v)" "t|f" "and takes the worker's curve"
sql "DROP TABLE many, island, calm, gated"

if in_long_run "large groups of near copies"; then
	sql "SELECT setseed(0.7); CREATE TABLE crowd AS SELECT (v + noise() * array_fill(0.002, '{120}')::vector)::vector(120) AS v
		FROM item, generate_series(1, 80) WHERE id <= 250;
		CREATE INDEX crowd_v ON crowd USING hnsw (v vector_l2_ops) WITH (copy = off); SELECT hnsw_measure('crowd_v')" >/dev/null
	at_least "$(sql "SET hnsw.target_recall = 0.99; SELECT hnsw_recall('crowd_v', 250, 10, NULL, ARRAY(SELECT q FROM ask))")" \
		0.965 "a target holds although a wider beam can find less"
	sql "SELECT setseed(0.7); TRUNCATE crowd; INSERT INTO crowd SELECT v + noise() * array_fill(0.002, '{120}')::vector
		FROM item, generate_series(1, 80) WHERE id <= 45; REINDEX INDEX crowd_v; SELECT hnsw_measure('crowd_v')" >/dev/null
	at_least "$(sql "SET hnsw.target_recall = 0.99; SELECT hnsw_recall('crowd_v', 250, 10, NULL, ARRAY(SELECT q FROM ask))")" \
		0.965 "and in a table with few groups"
	sql "SELECT setseed(0.7); TRUNCATE crowd; INSERT INTO crowd SELECT v + noise() * array_fill(0.4, '{120}')::vector
		FROM item, generate_series(1, 90) WHERE id <= 40; REINDEX INDEX crowd_v; SELECT hnsw_measure('crowd_v')" >/dev/null
	at_least "$(sql "SET hnsw.target_recall = 0.99; SELECT hnsw_recall('crowd_v', 250, 10, NULL, ARRAY(SELECT q FROM ask))")" \
		0.965 "also if they are loose"
fi

if in_long_run "a large index takes the true rows from wide walks"; then
	sql "SET vecext_test.nodes_for_wide_walks = 1; SELECT hnsw_measure('item_v')" >/dev/null
	at_most "$(stats "$pages; SET hnsw.ef_search = 40" "abs(expected_recall - $fixed)::numeric")" 0.03 "wide walks give the same curve"
fi

# The curve is stored.
stored=$(curves)
sql "CREATE TABLE flush_wal ()"
server_crash main && server_start main fsync=off jit=off autovacuum=off vecext.measure_recall=on
is "$(curves)" "$stored" "a crash keeps the curves"
server_standby standby main fsync=off jit=off vecext.measure_recall=on
at_least "$(recall "$pages" 10)" 0.935 "a standby uses them"
is "$(sqlstate "SELECT hnsw_measure('item_v')")" 25006 "but cannot measure"
use main
sql "CREATE TABLE part AS SELECT id, ARRAY[id % 37, id % 41, id % 43]::vector(3) AS v FROM generate_series(1, 1200) id;
	CREATE INDEX part_v ON part USING hnsw (v vector_l2_ops) WITH (target_recall = 0.9)"
becomes f "an index with a target is measured after its build" stats "" stale part_v
sql -c "SET vecext.measure_recall = off; UPDATE part SET v = v + '[0.5,0,0]' WHERE id % 3 > 0" "VACUUM part"
is "$(stats "" stale part_v)" t "replacing most rows makes the curve stale"
stale_after_vacuum() { sql "VACUUM part" && stats "" stale part_v; }
becomes f "VACUUM renews it" stale_after_vacuum
sql "CREATE TABLE halves (half int, v vector(3)) PARTITION BY LIST (half);
	CREATE TABLE half_1 PARTITION OF halves FOR VALUES IN (1); CREATE TABLE half_2 PARTITION OF halves DEFAULT;
	INSERT INTO halves SELECT half, v FROM part, generate_series(1, 2) half;
	CREATE INDEX ON halves USING hnsw (v vector_l2_ops) WITH (target_recall = 0.9)"
sql "REINDEX INDEX part_v"
for index in half_1_v_idx half_2_v_idx part_v; do
	becomes f "of several builds, each is measured: $index" stats "" stale $index
done
sql "REINDEX TABLE CONCURRENTLY halves"
for index in half_1_v_idx half_2_v_idx; do
	becomes f "also of concurrent ones: $index" stats "" stale $index
done

# The worker runs an expression as the table's owner. There, this one would take twenty minutes.
sql "CREATE FUNCTION slow(v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql AS
	\$\$ BEGIN PERFORM pg_sleep(0.5) WHERE current_setting('track_counts') = 'off' AND current_user = 'watcher'; RETURN v; END \$\$;
	ALTER TABLE part OWNER TO watcher"
becomes 0 "the worker ends" workers
sql "CREATE INDEX part_slow ON part USING hnsw ((slow(v)::vector(3)) vector_l2_ops) WITH (target_recall = 0.9)"
sleepers() { sql -c "VACUUM part" "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"; }
becomes 1 "a worker is busy, as the owner" sleepers
is "$(sqlstate "SET lock_timeout = '30s'; DROP TABLE part")" 00000 "it gives way to DROP TABLE"
no_rows "SELECT * FROM hnsw_check('item_v') WHERE level = 'error'" "the index is sound"
done_testing
