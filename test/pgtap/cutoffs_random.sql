-- cutoffs_random.sql: groups, ranks, scores and joins with one row give the rows of PostgreSQL's own plan.
-- SEED chooses the run.
\set seed 1
\getenv seed SEED
SELECT no_plan();
SELECT setseed(sin(:seed)) \gset
SET jit = off;

CREATE FUNCTION any_of(VARIADIC choices text[]) RETURNS text RETURN choices[1 + floor(random() * cardinality(choices))];
-- Small integers give many ties.
CREATE FUNCTION any_vector() RETURNS vector
	RETURN ARRAY[1 + floor(random() * 9), floor(random() * 9) - 4, floor(random() * 9) - 4, floor(random() * 3)];

CREATE TABLE doc AS SELECT n AS doc, n % 7 AS team, CASE WHEN n > 1 THEN any_vector() END AS centre FROM generate_series(1, 150) n;
ALTER TABLE doc ADD PRIMARY KEY (doc);
CREATE TABLE clean (id int PRIMARY KEY, doc int, kind int, v vector(4));
INSERT INTO clean SELECT n, nullif(floor(random() ^ 2 * 170), 3), n % 10, any_vector() FROM generate_series(1, 900) n;
CREATE INDEX ON clean (kind);
CREATE TABLE odd (LIKE clean INCLUDING ALL);
INSERT INTO odd SELECT id, doc, kind, CASE WHEN doc = 90 OR id % 97 = 0 THEN NULL WHEN doc = 91 OR id % 89 = 0 THEN '[0,0,0,0]' ELSE v END
FROM clean;
CREATE TABLE lists (LIKE clean INCLUDING ALL);
CREATE TABLE copied (LIKE clean INCLUDING ALL);
CREATE TABLE parts (LIKE clean INCLUDING ALL) PARTITION BY HASH (id);
CREATE TABLE parts_0 PARTITION OF parts FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE parts_1 (v vector(4), kind int, doc int, id int NOT NULL);
ALTER TABLE parts ATTACH PARTITION parts_1 FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO lists TABLE odd;
INSERT INTO parts TABLE odd;
INSERT INTO copied TABLE clean;
-- Vectors that differ by less than their index stores.
CREATE TABLE rounded (LIKE clean INCLUDING ALL);
INSERT INTO rounded SELECT id, doc, kind, ARRAY[3 + id / 4096.0, 200 + kind % 2, 0, 3 + id % 7 / 4096.0] FROM clean;
SET client_min_messages = warning;
CREATE INDEX ON rounded USING hnsw (v vector_ip_ops) WITH (exact = float16);
SELECT format('CREATE INDEX %1$s_%2$s ON %1$s USING %3$s (v vector_%2$s_ops)', name, metric, CASE name WHEN 'lists' THEN 'inverted' ELSE 'hnsw' END)
FROM unnest('{clean, odd, lists, copied, parts}'::text[]) name, unnest('{l2, ip, cosine}'::text[]) metric \gexec
SELECT count(hnsw_prewarm(name)) FROM unnest('{copied_l2, copied_ip, copied_cosine}'::regclass[]) name \gset
ANALYZE doc, clean, odd, lists, copied, parts, rounded;
CREATE VIEW united AS SELECT * FROM clean UNION ALL SELECT id + 1000, doc, kind, v FROM odd;

CREATE ROLE cutoff_reader;
GRANT SELECT ON ALL TABLES IN SCHEMA public TO cutoff_reader;
SELECT format('ALTER TABLE %1$s ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON %1$s USING (%2$s)', name,
	any_of('id % 3 > 0', 'kind < 4', 'doc IN (SELECT doc FROM doc WHERE team > 2)'))
FROM unnest('{clean, odd, lists, copied, parts}'::text[]) name \gexec

-- Each gives a key and a score. `D` is a distance, `S` its score, `BEST` min or max, and `WAY` a direction.
CREATE TABLE shape (name, statement) AS VALUES
	('min', 'SELECT c.doc k, {BEST}({S}) s FROM {ROWS} GROUP BY 1 {HAVING} ORDER BY s {WAY} {END}'),
	('score of min', 'SELECT c.doc k, {OF_MIN} s FROM {ROWS} GROUP BY c.doc, c.kind % 2 {HAVING} ORDER BY s {WAY} {END}'),
	('min in a view', 'SELECT * FROM (SELECT c.doc k, {BEST}({S}) s FROM {ROWS} GROUP BY 1) b {WHERE} ORDER BY s {WAY} {END}'),
	('bare min', 'SELECT 0 k, {BEST}({S}) s FROM {ROWS} {HAVING}'),
	('distinct on', 'SELECT * FROM (SELECT DISTINCT ON (c.doc) id k, {S} s FROM {ROWS} ORDER BY c.doc, {PICK}, id) b {WHERE} ORDER BY s {WAY} {END}'),
	('distinct', 'SELECT * FROM (SELECT DISTINCT c.doc k, {S} s FROM {ROWS}) b ORDER BY s {WAY} {END}'),
	('row number', 'SELECT * FROM (SELECT id k, row_number() OVER (ORDER BY {S} {WAY}, id) s FROM {ROWS}) b WHERE s <= {N}'),
	('rank', 'SELECT * FROM (SELECT id k, {RANK}() OVER (ORDER BY {S} {WAY}) s FROM {ROWS}) b WHERE {N} > s'),
	('outer filter', 'SELECT 0 k, s FROM (SELECT id k, {D} s FROM {ROWS} ORDER BY s OFFSET 0) b WHERE k % 7 = 0 LIMIT {N}'),
	('score', 'SELECT id k, ({S})::real s FROM {ROWS} ORDER BY s {WAY} {END}');

CREATE FUNCTION any_statement(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	falls bool := random() < 0.5;
	score text := CASE WHEN falls THEN any_of('1 - @', '1 / (1.5 + @)', 'round((1 - @)::numeric * 10, 1)', '(-@)::real')
		ELSE any_of('@', '@', '@', '2 * @ + 1', 'floor(@ * 5)') END;
	ending text := any_of(', k LIMIT {N}', ', k DESC LIMIT {N} OFFSET 3', 'LIMIT {N}', 'FETCH FIRST 4 ROWS WITH TIES');
	query text := any_of(quote_literal(any_vector()), quote_literal(any_vector()), '$2', 'x.centre', 'one.centre');
	part text[];
BEGIN
	FOREACH part SLICE 1 IN ARRAY ARRAY[
		['END', ending],
		['N', any_of('1', '5', '5', '20', '120', '$1', '$1', '(SELECT 6)', 'x.doc')],
		['HAVING', any_of('', '', '', 'HAVING min({D}) < 1.2', 'HAVING min({D}) > 0.1', 'HAVING count(*) > 3')],
		['WHERE', any_of('', '', '', 'WHERE s < 1.2', 'WHERE s > 0.1', 'WHERE k % 2 = 0')],
		['PICK', any_of('{D}', '{D}', 's {WAY}', '{D} NULLS FIRST', '1 - {D} DESC', '{D} DESC', 'floor({D} / 3)', 'round({D})')],
		['BEST', CASE WHEN falls = (random() < 0.9) THEN 'max' ELSE 'min' END],
		['WAY', CASE WHEN falls = (random() < 0.9) THEN 'DESC' ELSE 'ASC' END || any_of('', '', ' NULLS FIRST', ' NULLS LAST')],
		['RANK', any_of('rank', 'dense_rank')],
		['OF_MIN', replace(score, '@', 'min({D})')],
		['S', replace(score, '@', '{D}')],
		['ROWS', any_of('clean', 'odd', 'lists', 'copied', 'parts', 'united', 'rounded') || ' c'
			|| any_of('', '', '', ' JOIN doc o ON o.doc = c.doc AND team < 3', ' LEFT JOIN doc o ON o.doc = c.doc',
				' JOIN doc o ON team = kind AND o.doc < 20', ' RIGHT JOIN doc o ON o.doc = c.doc')
			|| CASE query WHEN 'one.centre' THEN format(', (SELECT * FROM doc %s) one',
				any_of('WHERE doc = 7', 'WHERE doc = x.doc - 1', 'ORDER BY doc DESC LIMIT 1', 'WHERE doc IN (7, 8)')) ELSE '' END
			|| any_of('', '', ' WHERE kind = 3', ' WHERE c.doc = x.doc', ' WHERE id % 2 = 0', ' WHERE c.doc > 80', ' WHERE v IS NOT NULL', ' WHERE {D} > 0.05')],
		['D', format('(v %s %s)', any_of('<->', '<=>', '<#>'), query)]]
	LOOP
		statement := replace(statement, '{' || part[1] || '}', part[2]);
	END LOOP;
	-- Without a further key, any of the tied rows is right. Adding 0 removes the sign of zero.
	RETURN format('SELECT array_agg(r::text ORDER BY r) FROM (SELECT x.doc, s + 0, %s FROM doc x, LATERAL (%s) t WHERE x.doc <= 3) r',
		CASE ending WHEN 'LIMIT {N}' THEN '0' ELSE 'k' END, statement);
END $$;

CREATE FUNCTION run(statement text, arguments text, settings text, OUT result text, OUT plan text) LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE settings;
	EXECUTE 'PREPARE drawn (int, vector) AS ' || statement;
	EXECUTE 'EXPLAIN (VERBOSE, FORMAT JSON) EXECUTE drawn' || arguments INTO plan;
	EXECUTE 'EXECUTE drawn' || arguments INTO result;
	RAISE 'the settings are taken back';
EXCEPTION WHEN OTHERS THEN
	result := CASE SQLSTATE WHEN 'P0001' THEN coalesce(result, '') END;
	plan := CASE SQLSTATE WHEN 'P0001' THEN plan ELSE SQLERRM END;
	DEALLOCATE ALL;
END $$;

CREATE TABLE drawn AS SELECT name, any_statement(statement) AS statement,
	format('(%s, %L)', any_of('0', '3', '9', 'NULL'), any_of(any_vector()::text, any_vector()::text, '[0,0,0,0]', NULL)) AS arguments,
	format('SET ROLE %s; SET plan_cache_mode = %s; SET enable_seqscan = %s; SET %s', any_of('NONE', 'cutoff_reader'),
		any_of('auto', 'force_generic_plan'), any_of('on', CASE name WHEN 'outer filter' THEN 'on' ELSE 'off' END),
		any_of('work_mem = 64', 'hnsw.ef_search = 1', 'hnsw.rescore = off', 'hnsw.iterative_scan = relaxed_order',
			'enable_partitionwise_aggregate = on', 'enable_hashagg = off',
			'parallel_setup_cost = 0; SET min_parallel_table_scan_size = 0; SET max_parallel_workers = 0')) AS settings
FROM shape, generate_series(1, 80);
CREATE TABLE outcome AS SELECT drawn.*, ours.*, theirs.result AS expected
FROM drawn, run(statement, arguments, settings) ours,
	run(statement, arguments, settings || '; SET vecext.enable_filtered_scan = off; SET enable_indexscan = off; RESET enable_seqscan') theirs;

SELECT is_empty(format('SELECT settings, statement, arguments, coalesce(result, plan), expected FROM outcome
	WHERE name = %L AND (result = expected) IS NOT TRUE LIMIT 2', name), name || ' gives the rows of a sort') FROM shape;
SELECT cmp_ok(count(*) FILTER (WHERE plan ~ CASE name WHEN 'outer filter' THEN 'Vector Search' ELSE 'Vector Cutoff' END),
	'>=', 10::bigint, name || ' is often cut off') FROM outcome GROUP BY name;

SELECT is_empty($$SELECT settings, statement FROM outcome WHERE plan ~ 'Vector Cutoff' AND plan !~ 'Vector Search' LIMIT 2$$,
	'only a search is cut off');

DROP OWNED BY cutoff_reader;
DROP ROLE cutoff_reader;
SELECT * FROM finish();
