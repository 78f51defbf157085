-- dense_lists.sql: the inverted index of vector and halfvec: plans, odd rows, odd queries, filters and options.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.3); END';
SET max_parallel_workers_per_gather = 0;
SET jit = off;
CREATE FUNCTION noise(topic int, dims int DEFAULT 384) RETURNS vector VOLATILE
	RETURN ARRAY(SELECT 0.4 * sin((topic + 1)::float8 * j * j) + random() - 0.5 FROM generate_series(1, dims) j)::vector;
CREATE TABLE source AS SELECT i AS id, i % 1000 AS tag, noise(i % 40)::vector(384) AS v FROM generate_series(1, 6000) i;
CREATE TABLE query AS SELECT i AS n, noise(i) AS q FROM generate_series(1, 20) i;

-- Rows that no code can hold, at the start and at the end of the table.
CREATE TABLE odd AS SELECT -i AS id, 7 AS tag, v::vector(384) FROM unnest(ARRAY[NULL, NULL, array_fill(0, '{384}')::vector,
	array_fill(1e17, '{384}')::vector, array_fill(-1e17, '{384}')::vector, array_fill(1e-25, '{384}')::vector])
	WITH ORDINALITY t(v, i);
CREATE TABLE item WITH (autovacuum_enabled = off) AS TABLE odd UNION ALL TABLE source;
CREATE INDEX ON item (tag);
ANALYZE item;

CREATE FUNCTION distances(statement text) RETURNS float8[] LANGUAGE plpgsql AS $$
DECLARE
	found float8[];
BEGIN
	EXECUTE format('SELECT ARRAY(%s)', statement) INTO found;
	RETURN found;
END $$;
CREATE FUNCTION exact(statement text) RETURNS float8[] SET enable_indexscan = off SET enable_seqscan = on
	RETURN distances(statement);
CREATE FUNCTION scan_of(statement text) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || statement INTO plan;
	RETURN jsonb_path_query_first(plan, 'strict $.** ? (@.Index == "lists")');
END $$;
-- In a template, %1$L is the query.
CREATE FUNCTION filled(template text, query_number int DEFAULT 1) RETURNS text
	RETURN format(template, (SELECT q FROM query WHERE n = query_number));
CREATE FUNCTION recall(template text, queries int DEFAULT 20) RETURNS float8 RETURN (
	SELECT avg((SELECT count(*) FROM unnest(distances(s)) d WHERE d = ANY (truth)) / cardinality(truth)::float8)
	FROM query, filled(template, n) s, exact(s) truth WHERE n <= queries AND scan_of(s) IS NOT NULL);
CREATE FUNCTION same(template text, name text) RETURNS text SET inverted.effort = 100000
	RETURN is(CASE WHEN scan_of(filled(template)) IS NOT NULL THEN distances(filled(template)) END,
		exact(filled(template)), name);
CREATE FUNCTION is_clean(name text) RETURNS text RETURN is((SELECT min(message) FROM inverted_check('lists'::text::regclass)), NULL, name);

CREATE TABLE example (name, examples, least_recall) AS VALUES
	('best score', 'vecquery_best_score(ARRAY[%s, %s], ARRAY[%s])', 0.9::float8),
	('sum', 'vecquery_sum_scores(ARRAY[%s, %s], ARRAY[%s])', 0.9),
	('difference', 'vecquery_sum_scores(ARRAY[%s], ARRAY[%s])', 0.9),
	('sum of negatives', 'vecquery_sum_scores(ARRAY[%s], ARRAY[%s, %s])', 0.9),
	('only negatives', 'vecquery_best_score(''{}''::vector[], ARRAY[%s, %s])', 0.9),
	('discovery', 'vecquery_discover(%s, ARRAY[%s], ARRAY[%s])', 0.9),
	('context', 'vecquery_context(ARRAY[%s], ARRAY[%s])', 0.9);

CREATE FUNCTION test_class(class text, operator text, value text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	nearest text := format('SELECT %1$s %2$s %%1$L d FROM item WHERE id > 0 ORDER BY d LIMIT 10', value, operator);
BEGIN
	EXECUTE format('CREATE INDEX lists ON item USING inverted ((%s) %s) %s', value, class,
		CASE WHEN value <> 'v' THEN 'WHERE id > 0' END);
	RETURN NEXT cmp_ok(recall(nearest), '>=', 0.95::float8, class || ' finds the nearest rows');
	RETURN QUERY SELECT cmp_ok(recall(format('SELECT %1$s %2$s %3$s d FROM item WHERE id > 0 ORDER BY d LIMIT 10', value,
		operator, format(examples, '%1$L::vector', '(SELECT v FROM source WHERE id = 25)', '(SELECT v FROM source WHERE id = 30)')), 4),
		'>=', least_recall, class || ' by ' || name) FROM example;
	RETURN NEXT is_clean(class || ' matches its table');
	DROP INDEX lists;
END $$;
CREATE INDEX lists ON item USING inverted (v vector_l2_ops);
SELECT cmp_ok((scan_of(filled('SELECT v <-> vecquery_sum_scores(''{}''::vector[], ARRAY[%L::vector]) d FROM item ORDER BY d LIMIT 10'))
	->> 'Distances Computed')::int, '<', 200, 'a query that only repels measures few rows');
DROP INDEX lists;
SELECT test_class(type || metric, operator, value)
FROM (VALUES ('vector', 'v'), ('halfvec', 'v::halfvec(384)')) t(type, value),
	(VALUES ('_l2_ops', '<->'), ('_ip_ops', '<#>'), ('_cosine_ops', '<=>')) m(metric, operator);

CREATE INDEX lists ON item USING inverted (v vector_ip_ops);
SELECT same('SELECT v <#> %1$L d FROM item ORDER BY d LIMIT 5', 'a huge row can be the nearest');
SELECT same('SELECT v <#> (%1$L::vector * array_fill(1e-6, ''{384}'')::vector) d FROM item ORDER BY d LIMIT 5',
	'the length of a query does not matter by inner product');
SELECT same('SELECT v <#> array_fill(0, ''{384}'')::vector d FROM item ORDER BY d LIMIT 5', 'a query of zeros ties all rows');
DROP INDEX lists;

CREATE TABLE unit AS SELECT id, l2_normalize(v)::vector(384) AS v FROM source WHERE id <= 2000;
CREATE INDEX lists ON unit USING inverted (v vector_ip_ops) WITH (normalized = on);
SELECT same(template, name) FROM (VALUES
	('SELECT v <=> %1$L d FROM unit ORDER BY d LIMIT 10', 'normalized vectors serve <=>'),
	('SELECT 1 - (v <=> %1$L) d FROM unit ORDER BY d DESC LIMIT 10', 'and its similarity'),
	('SELECT v <=> %1$L d FROM unit WHERE v <=> %1$L < 0.55 ORDER BY d LIMIT 100', 'and a bound on it')) t(template, name);
DROP INDEX lists;

-- Bounds on the distance
CREATE TABLE ranged AS TABLE source;
CREATE INDEX ON ranged (id);
CREATE INDEX lists ON ranged USING inverted (v vector_cosine_ops);
ANALYZE ranged;
SELECT is(scan_of(filled(format('SELECT id FROM ranged WHERE v <=> %s < %s ORDER BY id DESC LIMIT 100', q, bound))) IS NOT NULL,
	bound < 1, format('only a tight bound displaces another order: %s from %s', bound, q))
FROM unnest('{0.1, 1.1}'::float8[]) bound, unnest('{%1$L, (SELECT %1$L::vector)}'::text[]) q;
SELECT lives_ok($$EXPLAIN SELECT id FROM ranged WHERE v <=> '[1,2]' < 0.1$$, 'the sample ignores a query of other dimensions');
SELECT cmp_ok((scan_of(filled('SELECT id FROM ranged WHERE v <=> %1$L < 0.55 AND tag + 0 = 41 ' || rest))->'Rows Checked')::int,
	'<', 500, 'a bound ends the search although few rows pass the filter ' || rest)
FROM unnest('{"", "ORDER BY v <=> %1$L LIMIT 10"}'::text[]) rest;
SELECT cmp_ok(recall('SELECT v <=> %1$L FROM ranged WHERE v <=> %1$L < 0.55 AND id %% 7 = 0'), '>=', 0.98::float8, 'and finds them');
SELECT is(ARRAY[scan->>'Strategy', (scan->'Actual Rows')::int::text], '{lists; exact over table, 6000}',
	'a loose bound that the planner does not know falls back to the table')
FROM scan_of(filled('SELECT id FROM ranged WHERE v <=> %1$L < (SELECT 1.5)')) scan;
INSERT INTO ranged SELECT -id, tag, v FROM source WHERE id <= 200;
SELECT is(count(*), 400::bigint, 'duplicates lie right at the bound, in lists and pending')
FROM source a JOIN ranged b ON b.v <=> a.v <= 1e-7 WHERE a.id <= 200;
CREATE TABLE shared AS SELECT id FROM ranged WHERE id % 3 = 0;
ALTER TABLE shared ADD PRIMARY KEY (id);
ANALYZE shared;
SELECT is(scan_of(filled('SELECT id FROM ranged JOIN shared USING (id) ORDER BY v <=> %L LIMIT 10'))->>'Searches', '1',
	'the keys of a join are fetched before the first search');
DROP TABLE ranged;

-- From here on, the index also serves searches that it cannot make cheaper.
SET enable_seqscan = off;

-- The odd rows are now both in a segment and pending.
CREATE INDEX lists ON item USING inverted (v vector_cosine_ops);
INSERT INTO item SELECT id - 10, tag, v FROM odd UNION ALL SELECT -100 - n, 7, q FROM query WHERE n > 10;
SELECT is_clean('odd rows are indexed');
SELECT same(template, name) FROM (VALUES
	('SELECT v <=> %1$L d FROM item ORDER BY d LIMIT 10000', 'all rows come, with NaN and NULL last'),
	('SELECT v <=> %1$L d FROM item ORDER BY d NULLS FIRST LIMIT 7', 'NULLS FIRST'),
	('SELECT 1 - (v <=> %1$L) d FROM item ORDER BY d DESC LIMIT 12', 'NULL and NaN lead a descending similarity'),
	('SELECT 1 - (v <=> %1$L) d FROM item ORDER BY d DESC NULLS LAST LIMIT 12', 'NaN alone can lead'),
	('SELECT v <=> vecquery_best_score(ARRAY[%1$L::vector]) d FROM item ORDER BY d LIMIT 10000', 'all rows by a vecquery'),
	('SELECT v <=> vecquery_best_score(ARRAY[%1$L::vector]) d FROM item WHERE tag < 100 ORDER BY d LIMIT 5', 'and with a filter'),
	('SELECT v <=> (SELECT NULL::vecquery) d FROM item ORDER BY d LIMIT 3', 'a NULL vecquery'),
	('SELECT v <=> (SELECT NULL::vector) d FROM item ORDER BY d LIMIT 3', 'a NULL query'),
	('SELECT v <=> array_fill(0, ''{384}'')::vector d FROM item ORDER BY d LIMIT 3', 'a query without a direction'),
	('SELECT v <=> array_fill(1e-25, ''{384}'')::vector d FROM item ORDER BY d LIMIT 3', 'a query that underflows'),
	('SELECT v <=> %1$L d FROM item WHERE v <=> %1$L < 0.55 ORDER BY d LIMIT 500', 'a bound ends the rows'),
	('SELECT v <=> %1$L d FROM item WHERE 1 - (v <=> %1$L) > 0.45 ORDER BY d LIMIT 500', 'NaN passes a bound on the similarity'),
	('SELECT d FROM (SELECT v <=> %1$L d FROM item WHERE v <=> %1$L < 0.55 OFFSET 0) r ORDER BY d + 0', 'a range without an order'),
	('SELECT v <=> %1$L d FROM item WHERE tag + 0 = 7 ORDER BY d LIMIT 100', 'a filter that keeps fewer rows than LIMIT')
) t(template, name);
SELECT throws_ok($$SELECT id FROM item ORDER BY v <=> '[1,2]' LIMIT 1$$, '22000', 'different vector dimensions 384 and 2');

SELECT is(scan_of(filled(format('SELECT id FROM item %s ORDER BY v <=> %%1$L LIMIT 10', clause)))->>'Strategy', strategy, name)
FROM (VALUES ('', 'lists', 'a plain search scans lists'),
	('WHERE tag < 900', 'lists, filter evaluated on rows met', 'a wide filter needs no bitmap'),
	('WHERE tag < 180', 'lists, steered by bitmap', 'a narrow one has one'),
	('WHERE tag = 3', 'exact over bitmap', 'few matches are measured'),
	('WHERE tag + 0 = 3', 'lists, filter evaluated on rows met; exact over table', 'a scan gives up if nearly no row passes')
) t(clause, strategy, name);
SELECT cmp_ok(recall(format('SELECT v <=> %%1$L d FROM item %s ORDER BY d LIMIT 10', clause)), '>=', 0.95::float8, clause)
FROM unnest('{"WHERE tag < 100", "WHERE tag + 0 < 100", "WHERE id / 40 * 40 = id", "JOIN query ON n = tag / 10"}'::text[]) clause;
SELECT ok((scan->'Codes Scored')::int < 6000 AND (scan->'Distances Computed')::int < 40, 'a search reads a part of the index')
FROM scan_of(filled('SELECT id FROM item ORDER BY v <=> %1$L LIMIT 10')) scan;

CREATE FUNCTION lists_scanned() RETURNS int
	RETURN (scan_of(filled('SELECT id FROM item ORDER BY v <=> %1$L LIMIT 10'))->'Lists Scanned')::int;
SELECT lists_scanned() AS usual \gset
SET inverted.effort = 100;
SELECT lists_scanned() AS more \gset
SELECT cmp_ok(:more, '>', :usual, 'inverted.effort scans more lists');
RESET inverted.effort;
ALTER INDEX lists SET (target_recall = 0.99);
SELECT is(lists_scanned(), :more, 'so does a target');
SELECT cmp_ok(inverted_recall('lists', 20, 10, 1), '<', inverted_recall('lists', 20, 10), 'inverted_recall takes an effort');
SET inverted.target_recall = 0.95;
SELECT is(lists_scanned(), :usual, 'the setting wins over the option');
SET inverted.effort = 100;
SELECT is(lists_scanned(), :more, 'a greater effort wins over a target');
SELECT cmp_ok(inverted_recall('lists', 20, 10, 1), '<', inverted_recall('lists', 20, 10), 'but not over that of inverted_recall');
SET inverted.effort = 2;
SELECT is(lists_scanned(), :usual, 'a greater target wins over an effort');
RESET inverted.effort;
SET inverted.target_recall = 0.5;
SELECT cmp_ok(lists_scanned(), '<', :usual, 'a low target lowers the default effort');
SET inverted.target_recall = 1;
SELECT is(scan_of(filled('SELECT id FROM item ORDER BY v <=> %1$L LIMIT 10'))->>'Strategy', 'exact over table', 'a target of 1 is exact');
SELECT is(inverted_recall('lists', 3, 100), 1::float8, 'also in a plain index scan');
RESET inverted.target_recall;
SET hnsw.exact_search = on;
SELECT is(scan_of(filled('SELECT id FROM item ORDER BY v <=> %1$L LIMIT 10'))->>'Strategy', 'exact over table', 'so is hnsw.exact_search');
RESET hnsw.exact_search;
ALTER INDEX lists RESET (target_recall);

-- The first search meets the dead rows, and the second skips them.
DELETE FROM item WHERE id % 40 IN (1, 2, 3) AND id > 200;
SELECT cmp_ok(recall('SELECT v <=> %1$L d FROM item ORDER BY d LIMIT 10'), '>=', 0.95::float8, 'among dead rows, search ' || i)
FROM generate_series(1, 2) i;
VACUUM item;
SELECT cmp_ok(recall('SELECT v <=> %1$L d FROM item ORDER BY d LIMIT 10'), '>=', 0.95::float8, 'after VACUUM');
SELECT is_clean('VACUUM leaves a clean index');

-- Too few rows are removed for a rewrite, and all of them are nearer to the query than any live one.
CREATE FUNCTION fine_codes_read() RETURNS int
	RETURN (scan_of(filled('SELECT id FROM item ORDER BY v <=> %1$L LIMIT 10', 5))->'Fine Codes Read')::int;
SELECT fine_codes_read() AS usual \gset
INSERT INTO item SELECT -200, 0, q + noise(-1) * array_fill(0.1, '{384}')::vector FROM generate_series(1, 800), query WHERE n = 5;
SELECT inverted_merge('lists', true) AS merged \gset
DELETE FROM item WHERE id = -200;
VACUUM item;
SELECT is(dead_rows, 800::bigint, 'removed rows stay in their lists') FROM inverted_stats('lists');
SELECT cmp_ok(fine_codes_read(), '<=', 2 * :usual, 'but their fine codes are not read');

-- Copies of one row fill more than a list.
INSERT INTO item SELECT -1000 - i, 0, q FROM generate_series(1, 4000) i, query WHERE n = 1;
SELECT lives_ok($$SELECT inverted_merge('lists', true)$$, 'many copies are merged');
SELECT cmp_ok((scan_of(filled('SELECT id FROM item ORDER BY v <=> %1$L LIMIT 10'))->'Distances Computed')::int, '<', 300,
	'and few of them are measured');
SELECT is(cardinality(distances(filled('SELECT v <=> %1$L d FROM item ORDER BY d LIMIT 9000'))), 9000, 'yet all can be read');

ALTER INDEX lists SET (lists_per_row = 1);
REINDEX INDEX lists;
SELECT ok(postings < rows AND terms > 100, 'lists_per_row = 1 stores a row once') FROM inverted_stats('lists');
SELECT throws_ok('ALTER INDEX lists SET (lists_per_row = 3)', '22023');
SELECT cmp_ok(inverted_prewarm('lists') * 2, '<', segment_pages, 'prewarming leaves out the fine codes') FROM inverted_stats('lists');
DROP INDEX lists;

-- Noise has no clusters, so a small effort misses many rows.
CREATE TABLE hard AS SELECT i AS id, noise(-1, 64)::vector(64) AS v FROM generate_series(1, 6000) i;
CREATE INDEX lists ON hard USING inverted (v vector_l2_ops);
SET inverted.effort = 1;
SELECT cmp_ok(abs(inverted_recall('lists', 200, 1) - avg((distances(s) = exact(s))::int)), '<', 0.15::float8,
	'inverted_recall tells what new queries get')
FROM (SELECT format('SELECT v <-> %L d FROM hard ORDER BY d LIMIT 1', noise(-1, 64)) s FROM generate_series(1, 200)) fresh;
DROP INDEX lists;

-- By inner product, a few of these rows are the best for all. A search for one row misses them more often than one for two.
DO 'BEGIN PERFORM setseed(0.8); END';
CREATE TABLE aligned AS SELECT i AS id, (noise(-1, 64) + array_fill(3, '{64}')::vector)::vector(64) AS v FROM generate_series(1, 400) i;
CREATE INDEX lists ON aligned USING inverted (v vector_ip_ops);
SELECT ok(avg((distances(s) = exact(s))::int) - inverted_recall('lists', 400, 1) BETWEEN -0.003 AND 0.02,
	'inverted_recall searches for as many rows as it was told')
FROM (SELECT format('SELECT v <#> %L d FROM aligned ORDER BY d LIMIT 1', v) s FROM aligned) own;
RESET inverted.effort;
DROP INDEX lists;

-- These rows differ by less than their codes can tell.
CREATE TABLE near AS SELECT i AS id, ARRAY(SELECT sin((i % 5 + 1) * j * j) + 0.003 * random() FROM generate_series(1, 128) j)::vector(128) AS v
	FROM generate_series(1, 4000) i;
CREATE INDEX lists ON near USING inverted (v vector_l2_ops);
SELECT cmp_ok(inverted_recall('lists', 50), '>=', 0.95::float8, 'near copies are told apart');
SELECT is(count(*), 40::bigint, 'each finds itself') FROM near a, LATERAL (SELECT id FROM near ORDER BY v <-> a.v LIMIT 1) b
	WHERE a.id % 99 = 0 AND a.id = b.id;
DROP INDEX lists;

-- A young table: no dimensions in its type, NULLs first, and too few rows for a centre.
CREATE TABLE young (id int, v vector) WITH (autovacuum_enabled = off);
INSERT INTO young SELECT i, CASE WHEN i > 2000 THEN noise(i, 16000) END FROM generate_series(1, 2003) i;
CREATE INDEX lists ON young USING inverted (v vector_l2_ops) WITH (pending_limit = 1000000);
SELECT is(ARRAY[rows, pending_rows, inverted_merge('lists')], '{2000,3,0}'::bigint[], 'the first vectors stay pending')
FROM inverted_stats('lists');
SELECT throws_ok($$INSERT INTO young VALUES (0, '[1,2]')$$, '22000', 'index "lists" expects 16000 dimensions, not 2');
SELECT same('SELECT v <-> (SELECT v FROM young WHERE id = 2002) d FROM young ORDER BY d LIMIT 5', 'they are found');
INSERT INTO young SELECT i, noise(i, 16000) FROM generate_series(2004, 2012) i;
SELECT is(inverted_merge('lists', true), 12::bigint, 'more of them are merged');
INSERT INTO young VALUES (2013, noise(1, 16000));
SELECT same('SELECT v <-> (SELECT v FROM young WHERE id = 2013) d FROM young ORDER BY d LIMIT 15', 'at the most dimensions');
SELECT is_clean('the young index is clean');
DELETE FROM young;
VACUUM young;
INSERT INTO young VALUES (1, noise(1, 16000));
SELECT is_clean('an index that was emptied takes rows again');
SELECT is(unlisted_pages, 0::bigint, 'and has freed the pages of its centre') FROM inverted_stats('lists');

SELECT * FROM finish();
