-- range_joins.sql: joins with a bound on the distance read about as many rows as their cheapest plan needs.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.4); END';
SET max_parallel_workers_per_gather = 0;
SET jit = off;
CREATE TABLE spot AS SELECT i AS id, i % 499 AS tenant, i % 150 AS topic,
	ARRAY(SELECT sin((i % 150 + 1)::float8 * j * j) + 0.2 * random() FROM generate_series(1, 96) j)::vector(96) AS v
	FROM generate_series(1, 24000) i;
ALTER TABLE spot ADD PRIMARY KEY (id);
CREATE INDEX ON spot (tenant);
CREATE TABLE pick AS SELECT generate_series(1, 15000, 47) AS id;
ANALYZE spot, pick;
CREATE ROLE spot_reader;
GRANT SELECT ON spot TO spot_reader;
ALTER TABLE spot ENABLE ROW LEVEL SECURITY;
CREATE POLICY seen ON spot USING (tenant > coalesce(current_setting('app.least', true)::int, 150));

CREATE FUNCTION result(statement text, OUT rows text) LANGUAGE plpgsql
AS $$ BEGIN EXECUTE format('SELECT array_agg(r ORDER BY r) FROM (%s) r', statement) INTO STRICT rows; END $$;
CREATE FUNCTION exact(statement text) RETURNS text SET vecext.enable_filtered_scan = off RETURN result(statement);
CREATE FUNCTION work(statement text, counter text, bitmap text DEFAULT NULL) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || statement INTO plan;
	plan := jsonb_path_query_first(plan, 'strict $.** ? (@.Index == "near")');
	RETURN (CASE WHEN bitmap IS NULL THEN plan WHEN plan #>> '{Plans,0,Index Name}' = bitmap THEN plan #> '{Plans,0}' END -> counter)::numeric;
END $$;
CREATE FUNCTION runs_of(statement text, index text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || statement INTO plan;
	RETURN jsonb_path_query_first(plan, 'strict $.** ? (@."Index Name" == $index)."Actual Loops"', jsonb_build_object('index', index));
END $$;
CREATE SEQUENCE calls;
CREATE FUNCTION is_counted(int) RETURNS bool STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN nextval('calls') > 0; END $$;
CREATE FUNCTION counted_list() RETURNS int[] STABLE LANGUAGE plpgsql COST 1
AS $$ BEGIN PERFORM nextval('calls'); RETURN ARRAY(SELECT generate_series(1, 400)); END $$;
GRANT ALL ON calls TO PUBLIC;
CREATE FUNCTION calls_of(statement text) RETURNS int BEGIN ATOMIC
	SELECT setval('calls', 1);
	SELECT result(statement);
	SELECT currval('calls');
END;
CREATE FUNCTION pages_read(statement text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	before bigint := (SELECT pg_stat_get_xact_blocks_fetched('spot'::regclass));
BEGIN
	PERFORM result(statement);
	RETURN pg_stat_get_xact_blocks_fetched('spot'::regclass) - before;
END $$;

-- Each row has 100 others within the distance 2.
CREATE FUNCTION test_method(method text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	pairs text := 'SELECT a.id AS a, b.id AS b FROM spot a JOIN spot b ON a.v <-> b.v < 2 AND %s WHERE a.id <= 10';
	probe text := 'SELECT id FROM spot a WHERE id <= 10 AND EXISTS (SELECT FROM spot b WHERE a.v <-> b.v < 2 AND %s)';
	nearest text := 'SELECT a.id AS a, b.id AS b FROM spot a,
		LATERAL (SELECT id FROM spot WHERE id BETWEEN a.id AND a.id + %s ORDER BY v <-> a.v LIMIT 10) b WHERE a.id <= 10';
	misjudged text := '2000 AND id % 500 > 498';
	latest text := 'SELECT id FROM spot WHERE v <-> %L < %s ORDER BY id DESC LIMIT 20';
	query vector := (SELECT v FROM spot WHERE id = 1);
	half float8 := (SELECT percentile_disc(0.5) WITHIN GROUP (ORDER BY v <-> query) FROM spot);
	tenth float8 := (SELECT percentile_disc(0.12) WITHIN GROUP (ORDER BY v <-> query) FROM spot);
BEGIN
	EXECUTE format('CREATE INDEX near ON spot USING %s (v vector_l2_ops)', method);
	RETURN QUERY SELECT is(result(statement), exact(statement), method || ': ' || statement)
	FROM unnest(ARRAY[pairs, probe]) form, unnest(ARRAY['b.id BETWEEN a.id + 1 AND a.id + 149 + a.id % 2',
		'b.id BETWEEN a.id AND a.id + 9000', 'b.tenant = a.tenant', 'b.id + 0 > 23850 + 2 * a.id - 5']) condition,
		format(form, condition) statement;
	RETURN NEXT cmp_ok(work(format(replace(pairs, '< 2', '< 0.1'), 'b.id BETWEEN a.id + 1 AND a.id + 20'), 'Rows Checked'), '<=', 200,
		method || ' reads a window by its B-tree');
	RETURN NEXT cmp_ok(work(format(replace(pairs, '< 2', '< 0.1'), 'b.id BETWEEN a.id AND a.id + 14000'), 'Actual Rows', 'spot_pkey'),
		'<=', 2800, method || ' lists little of a wide window');
	-- Lists measure all rows of so tight a cluster, even for the first one.
	RETURN QUERY SELECT cmp_ok(work(format(probe, 'a.id <> b.id'), 'Rows Matched'), '<', 800, 'a graph ends an EXISTS early')
	WHERE method = 'hnsw';
	RETURN NEXT is(work(format('SELECT FROM spot JOIN pick USING (id) WHERE v <-> %L < %s', query, tenth), 'Searches'), NULL,
		method || ' leaves a middling bound to a narrow join');
	RETURN NEXT cmp_ok(work(format(nearest, 14000), 'Rows Checked'), '<', 14000, method || ' searches a wide window of each outer row');
	RETURN NEXT isnt(work(format(nearest, '14000 AND topic < 50'), 'Searches'), NULL, method || ' does so beside a mild filter');
	RETURN NEXT cmp_ok(work(format(nearest, '14000 AND topic = 50'), 'Rows Checked'), '<', 2 * 140000,
		method || ' reads about the window beside a selective one');
	SET LOCAL hnsw.debug_build_copy = on;
	PERFORM result(format(nearest, 14000));
	RETURN NEXT cmp_ok(work(format(nearest, misjudged), 'Shared Hit Blocks'), '<', 15000, method || ' learns that a filter keeps few rows');
	RETURN NEXT is(result(format(nearest, misjudged)), exact(format(nearest, misjudged)), method || ' finds those');
	RESET hnsw.debug_build_copy;
	RETURN NEXT is(result(format(nearest, 30)), exact(format(nearest, 30)), method || ' is exact in a narrow one');

	RETURN NEXT cmp_ok(pages_read(format('SELECT id FROM spot WHERE v <-> %L < 0.1 ORDER BY id DESC LIMIT 1', query)), '<', 300,
		method || ' does not count on an early end of the other order');
	RETURN QUERY SELECT cmp_ok(pages_read(format('SELECT id FROM spot WHERE v <-> %L < 2 AND id + 0 < 1700 ORDER BY id %s', query, ending)),
		'<', 900, method || ' does not stop the search for too few rows under ' || ending)
	FROM unnest(ARRAY['LIMIT (SELECT 20)', 'FETCH FIRST 12 ROWS WITH TIES']) ending;
	RETURN NEXT cmp_ok(pages_read(format('SELECT b.tenant FROM spot a JOIN spot b ON b.id = a.topic + 23000
		WHERE a.v <-> %L < (SELECT 20) ORDER BY a.id LIMIT 20', query)), '<', 300, method || ' keeps the index of a join');
	PREPARE latest (vector, float8) AS SELECT id FROM spot WHERE v <-> $1 < $2 ORDER BY id DESC LIMIT 20;
	PREPARE picked (vector, float8) AS SELECT id FROM spot JOIN pick USING (id) WHERE v <-> $1 < $2;
	RETURN QUERY SELECT is(count(work(format('EXECUTE %s (%L, 20)', name, query), 'Searches')), 0::bigint,
		format('%s leaves a loose bound to the other index in all runs of %s', method, name))
	FROM unnest('{latest,picked}'::text[]) name, generate_series(1, 8) GROUP BY name;
	DEALLOCATE latest;
	DEALLOCATE picked;

	SET ROLE spot_reader;
	RETURN NEXT is(work(format(latest, query, 20), 'Searches'), NULL, method || ' sees a loose bound under a policy');
	RETURN NEXT isnt(work(format(latest, query, 0.1), 'Searches'), NULL, method || ' sees a tight one');
	RESET ROLE;
	EXECUTE format('ALTER POLICY seen ON spot USING (topic = ANY (%L))',
		ARRAY(SELECT topic FROM spot GROUP BY topic HAVING min(v <-> query) > half));
	SET ROLE spot_reader;
	RETURN NEXT is(work(format(latest, query, half), 'Plan Rows'), coalesce(work(format(latest, query, 0.1), 'Plan Rows'), -1),
		method || ' counts no hidden row in its estimate');
	RESET ROLE;
	ALTER POLICY seen ON spot USING (1 / (id <= 3000)::int <> 0);
	SET ROLE spot_reader;
	RETURN NEXT lives_ok(format('EXPLAIN ' || latest, query, 20), method || ' samples no policy that can fail');
	RESET ROLE;
	ALTER POLICY seen ON spot USING (is_counted(id));
	SET ROLE spot_reader;
	RETURN NEXT cmp_ok(calls_of(statement), '<', 4 * calls_of(replace(statement, 'BY id', 'BY id + 0')) + 10,
		method || ' calls a dear policy little more than the search alone does')
	FROM format(latest, query, 0.1) statement;
	RESET ROLE;
	-- The planner may not sample this policy, so the statement chooses its plan while it runs.
	ALTER POLICY seen ON spot USING (tenant IN (SELECT generate_series(1, 400)));
	SET ROLE spot_reader;
	RETURN QUERY SELECT unnest(ARRAY[
		is(result(statement), exact(statement), format('%s has the rows within %s of: %s', method, bound, form)),
		cmp_ok(pages_read(statement), '<', 900, format('%s reads few pages within %s of: %s', method, bound, form))])
	FROM unnest(ARRAY[0.1, 2, tenth, half, 20]) bound, unnest(ARRAY[
		latest,
		latest || ' OFFSET 3',
		replace(latest, '20', '(SELECT 20)'),
		replace(latest, 'LIMIT 20', 'FETCH FIRST 20 ROWS WITH TIES'),
		'SELECT id FROM spot WHERE v <-> %L < %s AND tenant = ANY (ARRAY(SELECT generate_series(1, 300))) ORDER BY id LIMIT 5',
		replace(latest, 'ORDER', 'AND tenant = ANY (counted_list()) ORDER'),
		'SELECT a.id FROM spot a JOIN spot b ON b.id = a.topic WHERE a.v <-> %L < %s ORDER BY a.id LIMIT 5']) form,
		format(form, query, bound) statement;
	RETURN QUERY SELECT unnest(ARRAY[
		is(result(statement), exact(statement), method || ' has the rows of each outer row'),
		cmp_ok(pages_read(statement), '<', 900, method || ' chooses anew for each')])
	FROM format('SELECT n, id FROM unnest(ARRAY[0.1, 20, 0.1, %s, 0.1]) WITH ORDINALITY b (r, n), LATERAL (%s) s',
		tenth, format(latest, query, 'r')) statement;
	RETURN QUERY SELECT is(result(statement), exact(statement), method || ' renews the subquery of ' || test)
	FROM unnest(ARRAY['tenant % 7 NOT IN', 'tenant = 0 OR tenant % 7 IN']) test,
		format('SELECT n, id FROM generate_series(1, 6) n, LATERAL (%s) s',
			format(latest, query, format('%s AND (id + 0 < 23700 AND (%s (SELECT generate_series(n, n + 2))) OR id + 0 = 0)', half, test))) statement;
	RETURN NEXT cmp_ok(pages_read(format(latest, query, '2 AND id + 0 < 3000')), '<', 900,
		method || ' keeps the search if the matches come last in the order');
	RETURN NEXT is(runs_of(format(latest, query, '2 AND id + 0 < 3000'), 'spot_pkey'), 1, method || ' lets the other order pause');
	RESET ROLE;
	ALTER POLICY seen ON spot USING (tenant = ANY (counted_list()));
	SET ROLE spot_reader;
	RETURN NEXT cmp_ok(calls_of(format(latest, query, '(SELECT 20)')), '<', 20, method || ' does not compute a list for each row');
	RESET ROLE;
	ALTER POLICY seen ON spot USING (tenant > coalesce(current_setting('app.least', true)::int, 150));
	DROP INDEX near;
END $$;
SELECT test_method(method) FROM unnest('{hnsw,inverted}'::text[]) method;

CREATE TABLE small AS SELECT * FROM spot WHERE id <= 3000;
ALTER TABLE small ADD PRIMARY KEY (id);
CREATE INDEX near ON small USING hnsw (v vector_l2_ops);
ANALYZE small;
SELECT is(work('SELECT FROM small a, LATERAL (SELECT FROM small WHERE id BETWEEN a.id AND a.id + 2500 ORDER BY v <-> a.v LIMIT 10) b
	WHERE a.id <= 5', 'Searches'), 5, 'a window of a small table is searched too');
DROP TABLE small;

CREATE TABLE note AS SELECT i AS id, format('w%s w%s', i % 7, i % 13) AS body FROM generate_series(1, 40000) i;
ALTER TABLE note ADD PRIMARY KEY (id);
CREATE INDEX near ON note USING inverted (body text_bm25_ops);
ANALYZE note;
SET plan_cache_mode = force_generic_plan;
PREPARE ranked (int, int) AS SELECT id FROM note WHERE id BETWEEN $1 AND $2 ORDER BY body <#> to_textquery('w3 w11', 'near') LIMIT 10;
SELECT cmp_ok(work('EXECUTE ranked (1, 39000)', 'Actual Rows', 'note_pkey'), '<', 4000, 'a text search gives up the bitmap of a wide window');
SELECT is(work('EXECUTE ranked (1, 50)', 'Rows in Bitmap'), 50, 'and uses that of a narrow one');
SET vecext.filter_strategy = exact;
SELECT is(runs_of('EXECUTE ranked (1, 6000)', 'note_pkey'), 1, 'a greater budget goes on with the same scan');
RESET vecext.filter_strategy;
INSERT INTO note VALUES (0, 'w3 rare');
SELECT is(work($$SELECT id FROM note WHERE body @@ to_textquery('rare', 'near') AND body @@ to_textquery('w3 w11', 'near')
	ORDER BY body <#> to_textquery('w3 w11', 'near') LIMIT 10$$, 'Rows in Bitmap'), 1, 'a second @@ gives a bitmap');

DROP OWNED BY spot_reader;
DROP ROLE spot_reader;
SELECT * FROM finish();
