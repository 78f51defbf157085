#!/usr/bin/env bash
# filtered_scan.test.sh: the node Vector Search against sequential scans, on many
# random tables, filters and queries: it returns as many rows as there are, only
# rows that pass, in order, and nearly always the nearest; whatever its strategy.
# Half of the cases have the default format, on pages, a lean copy or a full copy.
# Independently, half of them run without storage shortcuts.
. "$(dirname "$0")/../harness/tap.sh"

server_start filtered fsync=off autovacuum=off jit=off
sql "CREATE EXTENSION vecext"

# Rows have a place in [0,1) that the vectors are correlated with, so that a range
# of places is a range of space, and independent attributes.
sql "
CREATE FUNCTION random_vector(dims int, place float8, nonce int) RETURNS vector LANGUAGE sql VOLATILE AS \$\$
	SELECT array_agg((place * 4 + random())::real)::vector FROM generate_series(1, dims) WHERE nonce IS NOT NULL \$\$;

CREATE FUNCTION fill(name text, dims int, rows int, options text) RETURNS void LANGUAGE plpgsql AS \$\$
BEGIN
	EXECUTE format('CREATE TABLE %I (id int, place float8, a int, b int[], c text, v vector(%s))', name, dims);
	EXECUTE format('INSERT INTO %I SELECT i, p, (random() * 1000)::int, ARRAY[i %% 7, i %% 11], md5(i::text),
		CASE WHEN i %% 50 > 0 THEN random_vector(%s, p, i) END
		FROM (SELECT i, random() AS p FROM generate_series(1, %s) i) s', name, dims, rows * 9 / 10);
	EXECUTE format('CREATE INDEX %I ON %I USING hnsw (v vector_l2_ops) %s', name || '_v', name, options);
	EXECUTE format('CREATE INDEX ON %I (place)', name);
	EXECUTE format('CREATE INDEX ON %I (a)', name);
	EXECUTE format('CREATE INDEX ON %I USING gin (b)', name);
	EXECUTE format('CREATE INDEX ON %I USING brin (id) WITH (pages_per_range = 4)', name);
	-- Some rows stay in the pending segment, some are dead, some moved.
	EXECUTE format('INSERT INTO %I SELECT i, random(), (random() * 1000)::int, ARRAY[i %% 7, i %% 11], md5(i::text),
		random_vector(%s, random(), i) FROM generate_series(%s, %s) i', name, dims, rows * 9 / 10 + 1, rows);
	EXECUTE format('DELETE FROM %I WHERE id %% 13 = 0', name);
	EXECUTE format('UPDATE %I SET c = c || ''x'' WHERE id %% 17 = 0', name);
	EXECUTE format('ANALYZE %I', name);
END \$\$;

CREATE FUNCTION random_filter() RETURNS text LANGUAGE sql VOLATILE AS \$\$
	SELECT (ARRAY[
		format('a = %s', (random() * 1000)::int),
		format('a < %s', (power(10, random() * 3))::int),
		format('place < %s', power(10, -random() * 4)),
		format('place > %s', 1 - power(10, -random() * 4)),
		format('b @> ARRAY[%s]', (random() * 6)::int),
		format('b && ARRAY[%s, 8] AND a < %s', (random() * 6)::int, (random() * 1000)::int),
		format('id BETWEEN %s AND %s', (random() * 2000)::int, (random() * 4000)::int),
		format('a IN (%s, %s, 77) OR place < %s', (random() * 1000)::int, (random() * 1000)::int, random() / 50),
		format('c LIKE ''%s%%''', to_hex((random() * 15)::int)),
		format('a < %s AND c > ''%s''', (random() * 1000)::int, to_hex((random() * 15)::int)),
		format('a <> %s', (random() * 1000)::int),
		format('~dist~ < %s', exp(random() * 2)),
		format('~dist~ <= %s AND a < %s', exp(random() * 2), (random() * 1000)::int),
		format('place > %s AND -(~dist~) > -%s', random(), exp(random() * 2)),
		'id < 0', 'true', 'true', 'true', 'true'])[1 + floor(random() * 19)::int] \$\$;

-- Fetches row by row. Another search of the same index runs while the cursor is open.
CREATE FUNCTION read_cursor(name text, search text, OUT ids int[], OUT distances float8[]) LANGUAGE plpgsql AS \$\$
DECLARE
	rows refcursor; id int; distance float8;
BEGIN
	OPEN rows NO SCROLL FOR EXECUTE search;
	LOOP
		FETCH rows INTO id, distance;
		EXIT WHEN NOT FOUND;
		ids := ids || id;
		distances := distances || distance;
		IF cardinality(ids) = 3 THEN
			EXECUTE format('SELECT FROM %I ORDER BY v <-> (SELECT v FROM %I WHERE a > 500 LIMIT 1) LIMIT 3', name, name);
		END IF;
	END LOOP;
	CLOSE rows;
END \$\$;

-- A join with these drops rows, so it reads beyond the LIMIT.
CREATE TABLE remainders AS SELECT generate_series(0, 19) AS remainder;
ANALYZE remainders;
CREATE FUNCTION random_join() RETURNS text LANGUAGE sql VOLATILE AS \$\$
	SELECT format('JOIN remainders ON remainder = id %% 20 AND remainder < %s', (ARRAY[2, 10, 19])[1 + floor(random() * 3)::int]) \$\$;

-- Compares one query's answers. hits: of the nearest rows, how many came. walked: the graph whose nodes were visited.
CREATE FUNCTION compare(name text, joined text, filter text, query vector, k int, by_cursor boolean,
	OUT problem text, OUT expected int, OUT hits int, OUT strategy text, OUT walked text, OUT beyond_limit boolean)
	LANGUAGE plpgsql AS \$\$
DECLARE
	condition text := replace(filter, '~dist~', format('v <-> %L', query));
	search text := format('SELECT id, v <-> %L AS d FROM %I %s WHERE %s ORDER BY d LIMIT %s', query, name, joined, condition, k);
	statement text := format('SELECT array_agg(id), array_agg(d) FROM (%s) s', search);
	true_ids int[]; true_distances float8[]; ids int[]; distances float8[]; last float8; plan jsonb;
BEGIN
	SET LOCAL enable_indexscan = off; SET LOCAL enable_bitmapscan = off; SET LOCAL enable_seqscan = on;
	EXECUTE statement INTO true_ids, true_distances;
	SET LOCAL enable_indexscan = on; SET LOCAL enable_seqscan = off;
	PERFORM set_config('enable_bitmapscan', coalesce(current_setting('test.bitmaps', true), 'on'), true);
	IF by_cursor THEN
		SELECT * FROM read_cursor(name, search) INTO ids, distances;
	ELSE
		EXECUTE statement INTO ids, distances;
	END IF;
	EXECUTE 'EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) ' || statement INTO plan;
	plan := jsonb_path_query_first(plan, 'strict \$.** ? (exists (@.Graph))');
	strategy := plan->>'Strategy';
	walked := CASE WHEN plan->'Nodes Visited' > '0' THEN plan->>'Graph' END;
	beyond_limit := (plan->'Actual Rows')::numeric > k;
	expected := coalesce(cardinality(true_ids), 0);
	last := true_distances[expected];
	hits := (SELECT count(*) FROM unnest(distances) d WHERE d <= last OR last IS NULL);
	problem := CASE
		WHEN coalesce(cardinality(ids), 0) <> expected THEN
			format('%s rows instead of %s', coalesce(cardinality(ids), 0), expected)
		WHEN (SELECT count(DISTINCT i) FROM unnest(ids) i) <> expected THEN 'a row twice'
		WHEN distances <> (SELECT array_agg(d ORDER BY d) FROM unnest(distances) d) THEN 'not in order'
		WHEN array_position(distances, NULL) IS DISTINCT FROM array_position(true_distances, NULL) THEN 'not as many without a vector'
	END;
	IF problem IS NULL AND expected > 0 THEN
		EXECUTE format('SELECT CASE WHEN count(*) <> %s THEN ''a row that does not pass'' END FROM %I %s
			WHERE (%s) AND id = ANY (%L)', expected, name, joined, condition, ids) INTO problem;
	END IF;
	problem := problem || format(': %s %s WHERE %s LIMIT %s', name, joined, filter, k);
END \$\$;

-- Rows within a range, in no order: found, and there.
CREATE FUNCTION compare_range(name text, query vector, bound float8, OUT within int[], OUT expected int[]) LANGUAGE plpgsql AS \$\$
DECLARE
	statement text := format('SELECT array_agg(id) FROM %I WHERE v <-> %L < %s AND a <> 7', name, query, bound);
BEGIN
	SET LOCAL enable_indexscan = on; SET LOCAL enable_bitmapscan = off; SET LOCAL enable_seqscan = off;
	EXECUTE statement INTO within;
	SET LOCAL enable_indexscan = off; SET LOCAL enable_seqscan = on;
	EXECUTE statement INTO expected;
END \$\$;

-- Those with a graph have the default format. share: their percentage of the cases.
CREATE TABLE tables (name, dims, rows, options, graph, share) AS VALUES
	('plain', 8, 3000, '', NULL, 12),
	('coded', 32, 4000, '', NULL, 17),
	('pending', 32, 3000, 'WITH (pending_limit = 100000)', NULL, 10),
	('merged', 32, 3000, 'WITH (pending_limit = 0)', NULL, 10),
	('pages', 96, 3000, 'WITH (pending_limit = 1000, copy = off)', 'pages (copy is off)', 17),
	('lean_copy', 96, 3000, 'WITH (pending_limit = 1000)', 'lean copy', 17),
	('full_copy', 96, 3000, 'WITH (pending_limit = 1000)', 'copy', 17);

CREATE TABLE cases (name text, problem text, expected int, hits int, strategy text, walked text, beyond_limit boolean);
CREATE FUNCTION try_cases(cases int) RETURNS void LANGUAGE plpgsql AS \$\$
DECLARE
	t tables;
BEGIN
	FOR i IN 1..cases LOOP
		PERFORM set_config('vecext.storage_shortcuts', (random() < 0.5)::text, true);
		SELECT tables.* INTO t FROM tables, generate_series(1, share) ORDER BY random() LIMIT 1;
		INSERT INTO cases SELECT t.name, c.* FROM compare(t.name, CASE WHEN random() < 0.25 THEN random_join() END,
			random_filter(), random_vector(t.dims, random(), i), (ARRAY[1, 10, 10, 100])[1 + i % 4], random() < 0.2) c;
	END LOOP;
END \$\$" >/dev/null

sql "SELECT setseed(0.25); SELECT fill(name, dims, rows, options) FROM tables" >/dev/null
sql "SELECT hnsw_prewarm('full_copy_v'); SET hnsw.debug_lean_copy = on; SELECT hnsw_prewarm('lean_copy_v')" >/dev/null
default_tables="pages lean_copy full_copy"

explain() { sql "SET enable_seqscan = off; EXPLAIN (COSTS OFF) $1"; }
like "$(explain "SELECT id FROM coded WHERE a < 10 ORDER BY v <-> (SELECT v FROM coded WHERE id = 1) LIMIT 10")" \
	"Vector Search.*Bitmap Index Scan" "the queries use the node"

for setting in "hnsw.ef_search = 40" "work_mem = '64kB'" "test.bitmaps = off" "vecext.filter_strategy = steered" \
	"vecext.filter_strategy = lazy" "vecext.filter_strategy = among"; do
	sql "SET $setting; SELECT setseed(0.5); SELECT try_cases($(scaled 260))" >/dev/null || bail_out "the queries fail"
done
# On pages whose rows are visible to all, some of them behind a redirection, and on others.
for name in plain coded $default_tables; do
	sql -c "UPDATE $name SET c = c || 'x' WHERE id % 5 = 0" "VACUUM $name"
	[ $name = plain ] || sql "UPDATE $name SET c = c || 'y' WHERE id % 97 = 0"
done
sql "SELECT setseed(0.4); SELECT try_cases($(scaled 200))" >/dev/null || bail_out "the queries fail"
no_rows "SELECT problem FROM cases WHERE problem IS NOT NULL LIMIT 10" "rows are complete, pass, and come in order"
for name in plain coded pending merged $default_tables; do
	at_least "$(sql "SELECT round(sum(hits)::numeric / sum(expected), 4) FROM cases WHERE name = '$name'")" 0.98 "recall on $name"
done
at_least "$(sql "SELECT count(*) FROM cases WHERE expected > 0")" "$(scaled 800)" "cases with rows"
for strategy in "exact over bitmap" "exact over table" "graph, steered by bitmap" "graph, filter evaluated on rows met" \
	"graph, among matching rows"; do
	at_least "$(sql "SELECT count(*) FROM cases WHERE strategy LIKE '%$strategy%'")" 20 "used: $strategy"
done
for name in $default_tables; do
	walks="SELECT count(*) FROM cases JOIN tables USING (name) WHERE name = '$name'"
	at_least "$(sql "$walks AND walked = graph")" 10 "walked: $name"
	at_least "$(sql "$walks AND starts_with(walked, graph) AND beyond_limit")" 2 "read beyond the LIMIT: $name"
done

# Bounds from one row to most of the table; by a walk even where reading the table costs less.
sql "CREATE TABLE ranges AS SELECT name, r.* FROM tables,
	generate_series(1, share * $(scaled 3) / 2) i, compare_range(name, random_vector(dims, random(), i),
	exp(random() * 2)) r" >/dev/null || bail_out "the queries fail"
is "$(sql "SELECT count(*) FROM ranges WHERE NOT within <@ expected OR cardinality(within) <> (SELECT count(DISTINCT f) FROM unnest(within) f)")" 0 \
	"only rows within the range are found, each once"
at_least "$(sql "SELECT count(*) FROM ranges WHERE cardinality(expected) BETWEEN 1 AND 2000")" 20 "ranges with some rows"
at_least "$(sql "SELECT round(sum(cardinality(within))::numeric / sum(cardinality(expected)), 4) FROM ranges")" 0.98 "recall of ranges"
at_least "$(sql "SELECT round(avg(coalesce(cardinality(within), 0)::numeric / cardinality(expected)), 4) FROM ranges WHERE expected IS NOT NULL")" 0.98 \
	"recall of the average range"

# The neighbours of some queries are deleted. Each search marks dead rows, so the next one takes another course.
sql "SELECT setseed(0.3); TRUNCATE cases;
	CREATE TABLE holes AS SELECT random_vector(96, i / 5.0, i) AS query FROM generate_series(1, 4) i" >/dev/null
for name in $default_tables; do
	sql "DELETE FROM $name WHERE id IN (SELECT id FROM holes, LATERAL (SELECT id FROM $name ORDER BY v <-> query LIMIT 200) s)"
	sql "INSERT INTO cases SELECT '$name', c.* FROM holes, unnest(ARRAY['true', 'true', 'true', 'a <> 7', 'true'],
		ARRAY['', '', '', '', 'JOIN remainders ON remainder = id % 40']) AS runs (filter, joined),
		compare('$name', joined, filter, query, 10, false) c"
	at_least "$(sql "SELECT round(avg(hits) / 10, 4) FROM cases WHERE name = '$name'")" 0.95 "recall of repeated searches after deletes: $name"
done
no_rows "SELECT problem FROM cases WHERE problem IS NOT NULL LIMIT 10" "their rows are complete, pass, and come in order"

# A bitmap of more pages than work_mem has room for knows only the pages of some rows.
sql "SELECT setseed(0.6);
	CREATE TABLE wide (id int, a int, v vector(32)) WITH (fillfactor = 10);
	INSERT INTO wide SELECT i, (random() * 1000)::int, random_vector(32, random(), i) FROM generate_series(1, 9000) i;
	CREATE INDEX ON wide USING hnsw (v vector_l2_ops);
	CREATE INDEX ON wide (a);
	ANALYZE wide;
	CREATE MATERIALIZED VIEW wide_view AS SELECT * FROM wide;
	CREATE INDEX ON wide_view USING hnsw (v vector_l2_ops);
	CREATE INDEX ON wide_view (a);
	ANALYZE wide_view" >/dev/null || bail_out "no table"
wide="FROM wide WHERE a < 600 ORDER BY v <-> (SELECT v FROM wide WHERE id = 1) LIMIT 20"
nearest=$(sql "SET enable_indexscan = off; SET enable_bitmapscan = off; SELECT array_agg(id) FROM (SELECT id $wide) s")
for strategy in exact steered among; do
	lossy="SET work_mem = '64kB'; SET enable_seqscan = off; SET vecext.filter_strategy = $strategy"
	at_least "$(sql "$lossy; EXPLAIN (ANALYZE, COSTS OFF) SELECT id $wide" | sed -n 's/.*Rows in Bitmap: //p')" \
		"$(sql "SELECT count(*) + 500 FROM wide WHERE a < 600")" "the bitmap is lossy: $strategy"
	at_least "$(sql "$lossy; SELECT count(*) FROM (SELECT id $wide) s WHERE id = ANY ('$nearest')")" 19 "and the rows are found"
done
like "$(explain "SELECT id ${wide/FROM wide/FROM wide_view}")" "Vector Search" "a materialized view uses the node"
at_least "$(sql "SET enable_seqscan = off; SELECT count(*) FROM (SELECT id ${wide/FROM wide/FROM wide_view}) s WHERE id = ANY ('$nearest')")" 19 "and has the same rows"

sql "CREATE TABLE much (id int, kind int, v vector(3));
	INSERT INTO much SELECT i, i % 100, CASE WHEN i % 100 < 3 THEN ARRAY[i, 1, 0]::vector END FROM generate_series(1, 130000) i;
	CREATE INDEX ON much USING hnsw (v vector_l2_ops);
	CREATE INDEX ON much (kind);
	ANALYZE much" >/dev/null || bail_out "no table"
much() { echo "SELECT string_agg(id::text, ' ') FROM (SELECT id FROM much WHERE kind < $1 ORDER BY v <-> '[1000,1,0]' LIMIT 3) s"; }
is "$(explain "$(much 90)" | grep -c -e "Vector Search" -e Bitmap) $(explain "$(much 2)" | grep -c -e "Vector Search" -e Bitmap)" "1 2" \
	"no bitmap is planned of much of a large table"
is "$(sql "SET enable_seqscan = off; $(much 90)"), $(sql "SET enable_seqscan = off; $(much 2)")" "1000 1001 1002, 1000 1001 901" "and the rows are found"

# The first search marks the dead rows of the index, which the second then meets in its beam.
sql "CREATE TABLE dying (id int PRIMARY KEY, v vector(24)) WITH (autovacuum_enabled = off);
	INSERT INTO dying SELECT i, random_vector(24, random(), i) FROM generate_series(1, 3000) i;
	CREATE INDEX ON dying USING hnsw (v vector_l2_ops);
	DELETE FROM dying WHERE id <= 2400" >/dev/null || bail_out "no table"
dying="SET enable_seqscan = off; SET hnsw.ef_search = 1000; SELECT count(*) FROM (SELECT FROM dying ORDER BY v <-> (SELECT v FROM dying WHERE id = 3000) LIMIT 600) r"
is "$(sql "$dying"), $(sql "$dying")" "600, 600" "dead rows in the beam do not end a search"

# All rows that are left are wanted. One that a search finds only when it goes on past
# the dead ones must not come too late for the order.
sql "SELECT setseed(0.75);
	CREATE TABLE survivors (id int, v vector(24)) WITH (autovacuum_enabled = off);
	INSERT INTO survivors SELECT i, random_vector(24, random(), i) FROM generate_series(1, 3000) i;
	CREATE INDEX ON survivors USING hnsw (v vector_l2_ops);
	DELETE FROM survivors WHERE id > 30" >/dev/null || bail_out "no table"
survivors() { # SETTING
	sql "SELECT setseed(0.75); SET enable_seqscan = off; SET $1;
		SELECT DISTINCT (SELECT count(*) FROM (SELECT FROM survivors ORDER BY v <-> q LIMIT 30) r)
		FROM (SELECT random_vector(24, random(), i) AS q FROM generate_series(1, $(scaled 1000)) i) s" | tail -n +2
}
efforts=("hnsw.ef_search = 10")
! in_long_run "survivors with other settings" || efforts+=("hnsw.ef_search = 40" "work_mem = '64kB'")
for effort in "${efforts[@]}"; do
	is "$(survivors "$effort")" 30 "no row is left out because others were returned before it was found: $effort"
done
done_testing
