-- near_ties.sql: rows whose distances differ only in the last bits come in the order of the operator.
SELECT no_plan();
SET jit = off;
SET enable_sort = off;
SET max_parallel_maintenance_workers = 0;
SET hnsw.ef_search = 400;

-- Small groups of near copies, so that a graph search finds all of them.
CREATE TABLE source AS SELECT i AS id, ARRAY(SELECT (hashint4(i % 29 * 32 + d) + hashint4(i * 32 + d) / 1e6)::real
	FROM generate_series(1, 32) d)::vector AS v FROM generate_series(1, 300) i;

-- Three pages, each of which starts after the last row of the one before.
-- In PostgreSQL 15, a plain index scan cannot serve a second sort key.
CREATE FUNCTION pages(distance text, filter text, query anyelement, by_id boolean) RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
	d float8 := -1;
	id int := 0;
	rows text[];
BEGIN
	FOR page IN 1..3 LOOP
		FOR d, id IN EXECUTE format('SELECT %1$s, %3$s FROM spot WHERE %2$s AND ($3 = 0 OR (%1$s, %3$s) > ($2, $3)) ORDER BY 1%4$s LIMIT 7',
			distance, filter, CASE WHEN by_id THEN 'id' ELSE '1' END, CASE WHEN by_id THEN ', 2' END) USING query, d, id
		LOOP
			rows := rows || (d, id)::text;
		END LOOP;
	END LOOP;
	RETURN rows;
END $$;

CREATE FUNCTION keeps_order(value text, operator text, definition text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	distance text := format('(v %s $1)', operator);
	c record;
	scans bigint;
	wrong text[] := '{}';
BEGIN
	EXECUTE format('CREATE TABLE spot AS SELECT id, %1$s AS v FROM source WHERE id <= 260;
		CREATE INDEX spot_v ON spot USING %2$s; CREATE INDEX ON spot ((id %% 2));
		INSERT INTO spot SELECT id, %1$s FROM source WHERE id > 260; ANALYZE spot', value, definition);
	PERFORM hnsw_prewarm('spot_v');
	FOR c IN SELECT * FROM unnest('{on, off}'::text[]) AS copy, (VALUES
		('on', 'auto', 'off', 'off', 'true'), ('on', 'auto', 'on', 'off', 'true'), ('on', 'lazy', 'off', 'off', 'id % 2 = 0'),
		('on', 'steered', 'off', 'off', 'id % 2 = 0'), ('on', 'exact', 'off', 'off', 'id % 2 = 0'), ('on', 'table', 'off', 'off', 'id > 9'),
		('off', 'auto', 'off', 'off', 'true'), ('off', 'auto', 'on', 'off', 'true'), ('off', 'auto', 'off', 'strict_order', 'true'))
		AS v (node, strategy, exact, iteration, filter) WHERE node = 'on' OR definition NOT LIKE '%normalized%'
	LOOP
		PERFORM set_config('hnsw.use_copy', c.copy, true), set_config('vecext.enable_filtered_scan', c.node, true),
			set_config('vecext.filter_strategy', c.strategy, true), set_config('hnsw.exact_search', c.exact, true),
			set_config('hnsw.iterative_scan', c.iteration, true);
		scans := pg_stat_get_xact_numscans('spot_v'::text::regclass);
		IF (SELECT pages(distance, c.filter, v, c.node = 'on') IS DISTINCT FROM pages(distance || ' + 0 * id', c.filter, v, c.node = 'on')
			FROM spot WHERE id = 6) THEN
			wrong := wrong || c::text;
		ELSIF pg_stat_get_xact_numscans('spot_v'::text::regclass) = scans THEN
			wrong := wrong || ('no index for ' || c::text);
		END IF;
	END LOOP;
	DROP TABLE spot;
	RETURN is(wrong, '{}', definition);
END $$;

SELECT keeps_order('v::vector(32)', '<=>', format('hnsw (v vector_cosine_ops) WITH (%s)', options))
FROM unnest('{layout = inline, layout = plain, layout = compact, exact = int16, exact = heap}'::text[]) AS options;
SELECT keeps_order('l2_normalize(v)::vector(32)', '<=>', format('hnsw (v vector_ip_ops) WITH (normalized, %s)', options))
FROM unnest('{layout = inline, exact = int16}'::text[]) AS options;
SELECT keeps_order('v::sparsevec(32)', '<=>', 'hnsw (v sparsevec_cosine_ops)');
SELECT keeps_order('(l2_normalize(v) * array_fill(id, ''{32}'')::vector)::halfvec(32)', '<=>', 'hnsw (v halfvec_cosine_ops)');
SET hnsw.rescore = on;
SELECT keeps_order('v::vector(32)', '<=>', 'hnsw (v vector_cosine_ops) WITH (exact = float16)');

-- The fractions n / (2n + 1) are too close for single precision.
CREATE TABLE marks AS SELECT n, rpad(rpad(repeat('1', n), 6000, '0') || repeat('1', 2 * n + 1 - 6000), 12000, '0')::bit(12000) AS v
FROM generate_series(5001, 5020) n;
CREATE INDEX ON marks USING hnsw (v bit_jaccard_ops);
SELECT results_eq($$SELECT n FROM marks ORDER BY v <%> rpad(repeat('1', 6000), 12000, '0')::bit(12000) LIMIT 10$$,
	'SELECT generate_series(5020, 5011, -1)', 'Jaccard distances of long bit strings');

SELECT * FROM finish();
