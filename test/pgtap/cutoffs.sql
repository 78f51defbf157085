-- cutoffs.sql: which groups, ranks, scores and joins with one row an index serves, and what EXPLAIN says if none fits.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.5); END';
CREATE FUNCTION q() RETURNS vector IMMUTABLE PARALLEL SAFE RETURN array_fill(1, '{16}')::vector;
CREATE TABLE chunk AS SELECT n AS id, n / 5 AS doc, n % 3 AS kind, format('w%s w%s %s', n % 50, n % 71, repeat('x ', n % 13)) AS body,
	ARRAY(SELECT random() - 0.5 FROM generate_series(1, 16) WHERE n > 0)::vector(16) AS v FROM generate_series(1, 5000) n;
CREATE TABLE doc AS SELECT n AS doc, md5(n::text) AS title FROM generate_series(0, 1000) n;
ALTER TABLE chunk ADD PRIMARY KEY (id);
ALTER TABLE doc ADD PRIMARY KEY (doc);
CREATE INDEX near ON chunk USING hnsw (v vector_cosine_ops);
CREATE INDEX words ON chunk USING inverted (body);
ANALYZE chunk, doc;
CREATE VIEW scored AS SELECT *, v <=> q() AS d FROM chunk;
CREATE VIEW best AS SELECT DISTINCT ON (doc) id, doc, d FROM scored ORDER BY doc, d;
CREATE FUNCTION documents(query vector) RETURNS TABLE (doc int, d float8) STABLE LANGUAGE sql
	AS 'SELECT doc, min(v <=> query) FROM chunk GROUP BY 1 ORDER BY 2';
CREATE FUNCTION texts(query text) RETURNS SETOF int STABLE LANGUAGE sql
	AS $$SELECT id FROM chunk, to_textquery(query, 'words') q WHERE body @@ q ORDER BY body <#> q, id LIMIT 10$$;
CREATE FUNCTION embedded() RETURNS vector LANGUAGE plpgsql AS 'BEGIN RETURN q(); END';

CREATE FUNCTION lines_of(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	line record;
	lines text := '';
BEGIN
	FOR line IN EXECUTE statement LOOP
		lines := lines || line || E'\n';
	END LOOP;
	RETURN lines;
END $$;
CREATE FUNCTION sorted_lines_of(statement text) RETURNS text SET enable_indexscan = off RETURN lines_of(statement);
CREATE FUNCTION plan_of(statement text) RETURNS text RETURN lines_of('EXPLAIN (ANALYZE, VERBOSE, COSTS OFF, TIMING OFF) ' || statement);
CREATE FUNCTION is_served(statement text) RETURNS SETOF text BEGIN ATOMIC
	VALUES (is(lines_of(statement), sorted_lines_of(statement), statement)),
		(matches(plan_of(statement), '(?n)Vector Search.*actual rows=\d\d?\M', 'and a search gives it few rows'));
END;

SET hnsw.ef_search = 1;
SELECT is_served(statement) FROM unnest(ARRAY[
	'SELECT doc, min(d) FROM scored GROUP BY doc ORDER BY 2 LIMIT 10',
	'SELECT doc FROM scored GROUP BY doc ORDER BY max(1 - d) DESC, doc LIMIT 10 OFFSET 5',
	'SELECT doc, 1 - min(d) FROM scored GROUP BY doc HAVING min(d) < 0.3 ORDER BY 2 DESC LIMIT 10',
	'SELECT title FROM doc JOIN scored USING (doc) GROUP BY doc.doc ORDER BY min(d) LIMIT 10',
	'SELECT id FROM chunk JOIN doc USING (doc) GROUP BY id ORDER BY v <=> q() LIMIT 10',
	'SELECT doc FROM chunk GROUP BY doc ORDER BY min(v <=> (SELECT v FROM chunk WHERE id = 7)) LIMIT 10',
	$$SELECT doc FROM chunk GROUP BY doc ORDER BY min(body <#> to_textquery('w3 w30', 'words')), doc LIMIT 5$$,
	'SELECT * FROM documents(q()) LIMIT 10',
	'SELECT * FROM best ORDER BY d LIMIT 10',
	'SELECT id FROM best WHERE doc > 100 AND d < 0.4 ORDER BY 1 - d DESC LIMIT 10',
	'SELECT min(d), max(1 - d) FROM scored',
	'SELECT min(d) FROM scored WHERE kind = 1',
	'SELECT * FROM (SELECT id, row_number() OVER (ORDER BY d) r FROM scored) s WHERE r <= 20',
	'SELECT * FROM (SELECT doc, rank() OVER (ORDER BY 1 - d DESC) r FROM scored) s JOIN doc USING (doc) WHERE r = 3',
	'SELECT id FROM scored ORDER BY round((1 - d)::numeric, 2) DESC, id LIMIT 10',
	'SELECT round(d) FROM scored ORDER BY 1 LIMIT 10',
	'SELECT id FROM scored ORDER BY (1 - d)::real DESC LIMIT 10',
	'(SELECT id FROM scored ORDER BY 1 / (1 + d) DESC LIMIT 10) UNION SELECT 0 ORDER BY 1',
	'SELECT a.id FROM chunk a, chunk b WHERE b.id = 7 ORDER BY a.v <=> b.v LIMIT 10',
	'SELECT a.id FROM chunk a JOIN chunk b USING (kind) WHERE b.id = 7 AND a.id <> b.id ORDER BY 1 - (b.v <=> a.v) DESC, 1 LIMIT 10',
	'SELECT title FROM chunk a JOIN doc USING (doc), chunk b WHERE b.id = 7 ORDER BY a.v <=> b.v LIMIT 10',
	'SELECT a.doc FROM chunk a, chunk b WHERE b.id = 7 GROUP BY 1 ORDER BY min(a.v <=> b.v) LIMIT 10',
	'WITH b AS MATERIALIZED (SELECT v AS q FROM chunk WHERE id = 7) SELECT id FROM chunk, b ORDER BY v <=> q LIMIT 10',
	'WITH b AS (SELECT avg(v) AS q FROM chunk WHERE doc = 7) SELECT id FROM chunk, b ORDER BY v <=> q LIMIT 10',
	'WITH b AS (SELECT embedded() AS q) SELECT id FROM chunk, b ORDER BY v <=> q LIMIT 10',
	'SELECT id FROM chunk, embedded() q WHERE v <=> q < 0.3 ORDER BY v <=> q LIMIT 10',
	$$SELECT * FROM texts('w3 w30')$$,
	$$SELECT * FROM texts('absent')$$]) statement;
RESET hnsw.ef_search;
SELECT matches(plan_of('SELECT DISTINCT id, d FROM scored ORDER BY d LIMIT 10'), '(?n)Vector Search.*actual rows=\d\d\M', 'DISTINCT ends early');
SELECT matches(plan_of('SELECT a.id FROM chunk a, chunk b WHERE b.id = 0 ORDER BY a.v <=> b.v LIMIT 10'),
	'(?n)Vector Search.*never executed', 'no row means no search');

SELECT doesnt_match(plan_of(statement), 'Vector Search|Vector Cutoff', statement) FROM unnest(ARRAY[
	'SELECT doc, count(*) FROM scored GROUP BY doc ORDER BY min(d) LIMIT 10',
	'SELECT doc, min(v <-> q()) FROM scored GROUP BY doc ORDER BY min(d) LIMIT 10',
	'SELECT doc FROM scored GROUP BY doc ORDER BY max(d) LIMIT 10',
	'SELECT doc FROM scored GROUP BY doc ORDER BY min(d) DESC LIMIT 10',
	'SELECT doc FROM scored GROUP BY doc ORDER BY min(d) FILTER (WHERE kind = 1) LIMIT 10',
	'SELECT doc FROM scored GROUP BY doc HAVING min(d) > 0.3 ORDER BY min(d) LIMIT 10',
	'SELECT doc FROM scored GROUP BY ROLLUP (doc) ORDER BY min(d) LIMIT 10',
	'SELECT doc FROM scored GROUP BY doc ORDER BY min(d)',
	'SELECT doc, count(*) OVER () FROM scored GROUP BY doc ORDER BY min(d) LIMIT 10',
	'SELECT kind FROM scored GROUP BY kind ORDER BY min(d) LIMIT 10',
	'SELECT min(d) FROM scored WHERE random() < 0.5',
	'SELECT * FROM best LIMIT 10',
	'SELECT * FROM best WHERE id % 2 = 0 ORDER BY d LIMIT 10',
	'SELECT * FROM best ORDER BY best LIMIT 10',
	'SELECT * FROM best JOIN doc USING (doc) ORDER BY d LIMIT 10',
	'SELECT * FROM (SELECT DISTINCT ON (doc) d FROM scored ORDER BY doc, id) s ORDER BY d LIMIT 10',
	'SELECT * FROM (SELECT row_number() OVER w r, lead(id, 9) OVER w FROM scored WINDOW w AS (ORDER BY d)) s WHERE r <= 20',
	'SELECT * FROM (SELECT row_number() OVER (PARTITION BY kind ORDER BY d) r FROM scored) s WHERE r <= 20',
	'SELECT id FROM scored ORDER BY 1 / (d - 0.5) DESC LIMIT 10',
	'SELECT id FROM scored ORDER BY round(d::numeric, kind) LIMIT 10',
	'SELECT a.id FROM chunk a, chunk b WHERE b.id + 0 = 7 ORDER BY a.v <=> b.v LIMIT 10',
	'SELECT id FROM chunk, unnest(ARRAY[q()]) q ORDER BY v <=> q LIMIT 10']) statement;

SELECT is(lines_of(statement), sorted_lines_of(statement), statement) FROM unnest(ARRAY[
	'SELECT doc FROM scored GROUP BY doc ORDER BY round(min(d)::numeric, NULL), doc LIMIT 3',
	'SELECT doc FROM scored GROUP BY doc ORDER BY min(d) LIMIT 9223372036854775807 OFFSET 995',
	'SELECT min(d) FROM scored WHERE kind = 3',
	'SELECT min(d) FROM scored WHERE doc = 3 GROUP BY doc ORDER BY 1 LIMIT 3',
	'SELECT * FROM best WHERE doc = 3 ORDER BY d LIMIT 3',
	'SELECT * FROM (SELECT DISTINCT ON (v) d FROM scored, generate_series(1, 3) ORDER BY v, d) s ORDER BY d LIMIT 3',
	'SELECT (SELECT DISTINCT (1 - d)::real FROM scored ORDER BY 1 DESC LIMIT 1)']) statement;

SET plan_cache_mode = force_generic_plan;
PREPARE documents AS SELECT * FROM documents($1) LIMIT $2;
SELECT throws_ok('EXECUTE documents(q(), -1)', '2201W', NULL, 'a negative LIMIT is an error as ever');
SET vecext.approximate_groups = on;
SELECT matches(plan_of('EXECUTE documents(q(), 10)'), 'Strategy: graph', 'the setting lets the graph find groups');
SELECT results_eq('SELECT count(DISTINCT doc) FROM (SELECT * FROM best ORDER BY d LIMIT 700) b', 'VALUES (700::bigint)', 'and fill the LIMIT');
SELECT is(lines_of('EXECUTE documents(q(), NULL)'), sorted_lines_of('SELECT * FROM documents(q())'), 'LIMIT NULL stays exact');
SELECT matches(plan_of('SELECT id FROM scored ORDER BY d::real LIMIT 3'), 'Strategy: exact', 'so do scores');
RESET vecext.approximate_groups;
SELECT matches(plan_of('EXECUTE documents(q(), 10)'), 'Strategy: exact', 'a prepared statement follows the setting');

CREATE FUNCTION explained_as(format text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan text;
BEGIN
	EXECUTE format('EXPLAIN (ANALYZE, FORMAT %s) SELECT id FROM chunk ORDER BY v <-> q() LIMIT 3', format) INTO plan;
	RETURN plan;
END $$;
SELECT is(explained_as('json')::jsonb #>> '{0, Index Not Used}', 'near orders by <=>, not by <->', 'EXPLAIN names the operator');
SELECT matches(explained_as('yaml'), '\d\n  Index Not Used: "near[^\n]*"$', 'also in YAML');
SELECT matches(explained_as('xml'), 'Time>\n    <Index-Not-Used>near.*</Index-Not-Used>\n  </Query>\n</explain>$', 'and in XML');
SELECT matches(lines_of('EXPLAIN ' || statement), 'Index Not Used: \w+ gives the nearest rows first', statement) FROM unnest(ARRAY[
	'SELECT id FROM scored ORDER BY d DESC LIMIT 3',
	'SELECT count(*) FROM (SELECT id FROM scored ORDER BY 1 - d LIMIT 3) s',
	$$SELECT id FROM chunk ORDER BY body <#> to_textquery('w3', 'words') DESC LIMIT 3$$]) statement;
CREATE INDEX ON chunk USING hnsw (v vector_l2_ops);
SELECT doesnt_match(lines_of('EXPLAIN ' || statement), 'Index Not Used', statement) FROM unnest(ARRAY[
	'SELECT id FROM scored ORDER BY d LIMIT 3',
	'SELECT id FROM chunk ORDER BY v <-> q() LIMIT 3',
	'SELECT id FROM chunk ORDER BY id DESC LIMIT 3',
	'(COSTS OFF) SELECT id FROM scored ORDER BY d DESC LIMIT 3',
	$$ANALYZE SELECT lines_of('SELECT id FROM scored ORDER BY d DESC LIMIT 3')$$]) statement;

CREATE FUNCTION plan_by_similarity(tail text) RETURNS text RETURN lines_of('EXPLAIN SELECT id FROM scored ORDER BY 1 - d DESC ' || tail);
SELECT doesnt_match(plan_by_similarity('LIMIT 3'), 'Index Not Used', 'a similarity fits while each row has a vector');
INSERT INTO chunk (id, doc) VALUES (0, 0);
SELECT matches(plan_by_similarity('LIMIT 3'), 'Index Not Used: near lacks the NULL vectors, which come first: add NULLS LAST', 'one NULL ends that');
SELECT doesnt_match(plan_by_similarity('NULLS LAST LIMIT 3'), 'Index Not Used', 'and the advice helps');
SELECT matches(lines_of('EXPLAIN SELECT doc FROM scored GROUP BY doc ORDER BY max(1 - d) DESC LIMIT 3'), 'add NULLS LAST', 'groups get it too');

SELECT * FROM finish();
