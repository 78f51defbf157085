-- exact_search.sql: with hnsw.exact_search, a poor graph gives the rows of a sort, and a packed copy reads few of them.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.25); END';
CREATE TABLE source AS SELECT i AS id, ARRAY(SELECT random() - 0.5 FROM generate_series(1, 576) WHERE i > 0)::vector(576) AS v
FROM generate_series(1, 1300) i;

CREATE FUNCTION effort(statement text, figure text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || statement INTO plan;
	RETURN jsonb_path_query_first(plan, format('$.**."%s"', figure)::jsonpath);
END $$;

CREATE TABLE examples AS
SELECT name, query FROM (SELECT array_agg(v ORDER BY id) FROM source WHERE id IN (7, 500, 1150, 1299, 1300)) AS given (e),
LATERAL (VALUES ('best score', vecquery_best_score(e[2:4], e[5:5])), ('only negatives', vecquery_best_score('{}', e[1:2])),
	('sum', vecquery_sum_scores(e[2:3], e[4:5])), ('discovery', vecquery_discover(e[5], e[1:2], e[3:4])),
	('context', vecquery_context(e[1:2], e[3:4])), ('feedback', vecquery_feedback(e[5], e[1:3], '{0.1, 0.9, 0.4}', 1, 1, 1)),
	('a zero example', vecquery_sum_scores(e[2:2], ARRAY[e[1] - e[1]]))) AS v (name, query);

CREATE FUNCTION searches(opclass text, operator text, options text, has_copy bool) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	search text := 'SELECT id FROM spot WHERE %s ORDER BY (v ' || operator || ' (SELECT v FROM source WHERE id = %s)) %s, id LIMIT 20';
	scored text := 'SELECT id, d FROM spot, LATERAL (SELECT v ' || operator || ' (SELECT %s) AS d) AS s WHERE %s ORDER BY d %s, id LIMIT 20';
	copy text;
	c record;
BEGIN
	CREATE TABLE spot AS SELECT * FROM source WHERE id <= 1100 UNION ALL SELECT -i, v FROM source, generate_series(1, 30) i WHERE id = 7;
	EXECUTE format('CREATE INDEX ON spot USING hnsw (v %s) WITH (m = 4, ef_construction = 8 %s)', opclass, options);
	CREATE INDEX ON spot (id);
	INSERT INTO spot SELECT * FROM source WHERE id BETWEEN 1101 AND 1200 UNION ALL VALUES (2000, NULL::vector);
	DELETE FROM spot WHERE id % 10 = 3;
	FOREACH copy IN ARRAY '{off, on}'::text[] LOOP
		PERFORM set_config('hnsw.use_copy', copy, true);
		FOR c IN SELECT * FROM (VALUES ('true', 1300, 'all rows'), ('true', 7, 'ties'), ('true', 1150, 'a pending row'),
			('id % 5 > 2', 1299, 'a filter'), ('id % 200 < 1 AND id > 0', 1298, 'too few rows')) AS v (filter, query, name)
		LOOP
			RETURN NEXT results_eq(format(search, c.filter, c.query, ''), format(search, c.filter, c.query, '+ 0 * id'),
				format('%s%s, copy %s: %s', opclass, options, copy, c.name));
		END LOOP;
		FOR c IN SELECT * FROM unnest('{true, id BETWEEN 900 AND 1160}'::text[]) AS filter,
			(SELECT format('query FROM examples WHERE name = %L', name) FROM examples UNION ALL VALUES ('v FROM source WHERE id = 1300')) AS v (query)
		LOOP
			RETURN NEXT results_eq(format(scored, c.query, c.filter, ''), format(scored, c.query, c.filter, '+ 0 * id'),
				format('%s%s, copy %s: distances of %s to %s', opclass, options, copy, c.filter, c.query));
		END LOOP;
	END LOOP;
	IF has_copy THEN
		RETURN NEXT cmp_ok(effort(format(search, 'true', 1300, ''), 'Distances Computed'), '<', 500, 'the copy spares most distances');
		FOR c IN SELECT * FROM (VALUES ('true', 500), ('id BETWEEN 700 AND 1100', 150)) AS v (filter, most) LOOP
			RETURN NEXT cmp_ok(effort(format(scored, 'query FROM examples WHERE name = ''sum''', c.filter, ''), 'Distances Computed'),
				'<', c.most, 'also by examples, where ' || c.filter);
		END LOOP;
	END IF;
	DROP TABLE spot;
END $$;

SET hnsw.exact_search = on;
SET hnsw.debug_build_copy = on;
SET hnsw.rescore = off;
SET enable_sort = off;
SET jit = off;
SELECT searches('vector_l2_ops', '<->', '', true);
SELECT searches('vector_l2_ops', '<->', ', layout = inline', true);
SELECT searches('vector_ip_ops', '<#>', '', true);
SELECT searches('vector_cosine_ops', '<=>', ', exact = float32', true);
SELECT searches('vector_l1_ops', '<+>', '', false);
SELECT searches('vector_l2_ops', '<->', ', layout = compact, exact = float16', false);
SELECT searches('vector_l2_ops', '<->', ', layout = compact, exact = heap', false);

-- Many nodes to a page, and a table that is larger than its index.
CREATE TABLE wide AS SELECT id, subvector(v, 1, 4)::vector(4) AS v, repeat('x', 1000) AS pad FROM source;
CREATE INDEX ON wide USING hnsw (v vector_l2_ops) WITH (m = 2, ef_construction = 4);
PREPARE nearest AS SELECT id FROM wide ORDER BY v <-> '[0,0,0,0]' LIMIT 20;
SELECT results_eq('nearest', $$SELECT id FROM wide ORDER BY vector_norm(v) LIMIT 20$$, 'short vectors');
SELECT is(effort('EXECUTE nearest', 'Nodes Visited'), 1300, 'they are read from the index');

SELECT * FROM finish();
