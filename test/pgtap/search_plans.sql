-- search_plans.sql: a search does little needless work where the planner cannot know its filter.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.75); END';
CREATE TABLE chunk AS SELECT i AS id, i % 1000 AS document,
	jsonb_build_object('tag', 't' || i % 20, 'n', i % 101, 'plain', i % 3) AS payload,
	ARRAY(SELECT random() - 0.5 FROM generate_series(1, 576) WHERE i > 0)::vector(576) AS v FROM generate_series(1, 4000) i;
CREATE TABLE document AS SELECT i AS id, i % 100 AS team FROM generate_series(0, 999) i;
CREATE INDEX ON chunk USING hnsw (v vector_cosine_ops) WITH (m = 8, ef_construction = 16);
CREATE INDEX ON chunk USING gin (payload payload_keyword_ops (path = 'tag'));
CREATE INDEX ON chunk USING gin (payload payload_integer_ops (path = 'n'));
CREATE INDEX ON chunk (document);
CREATE UNIQUE INDEX ON chunk (id);
CREATE UNIQUE INDEX ON document (id);
ANALYZE chunk, document;
CREATE FUNCTION q() RETURNS vector IMMUTABLE RETURN array_fill(1, '{576}')::vector;

-- NULL if the plan has no Vector Search.
CREATE FUNCTION search_of(statement text) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || statement INTO plan;
	RETURN jsonb_path_query_first(plan, 'strict $.** ? (@."Custom Plan Provider" == "Vector Search")');
END $$;

SELECT is((search_of('SELECT c.id FROM chunk c ' || format(form, teams) || ' ORDER BY v <=> q() LIMIT 5')->'Actual Rows')::int, 5,
	'the search gives only rows that join: ' || format(form, teams))
FROM unnest(ARRAY['team = 3', 'team < 50', $$team::text LIKE '3%'$$, 'team IN (SELECT id FROM document WHERE team = 7)']) teams, unnest(ARRAY[
	'JOIN document d ON d.id = document WHERE %s',
	'JOIN document d ON d.id = document WHERE %s AND v <=> q() < 1.5',
	'WHERE document IN (SELECT id FROM document WHERE %s)',
	'WHERE EXISTS (SELECT FROM document d WHERE d.id = c.document AND %s)']) form;

SELECT is(search_of('SELECT c.id FROM chunk c JOIN document d ON d.id + 0 = document WHERE team < 3 ORDER BY v <=> q() LIMIT (SELECT 50)'),
	NULL, 'a narrow join without keys is sorted, also under an unknown LIMIT');

SELECT is(search_of('SELECT c.id FROM chunk c JOIN document d ON d.id = document WHERE document = 7 AND team = ' || team
	|| ' ORDER BY v <=> q() LIMIT 3')->'Actual Rows', rows::jsonb, 'a join by a constant key reads only rows that join, for team ' || team)
FROM (VALUES (7, '3'), (8, '0')) AS t (team, rows);

SET plan_cache_mode = force_generic_plan;
SET hnsw.debug_build_copy = on;
PREPARE by_ids (int[]) AS SELECT id FROM chunk WHERE id = ANY ($1) ORDER BY v <=> q() LIMIT 5;
SELECT cmp_ok((search_of(format('EXECUTE by_ids (%L)', ARRAY(SELECT generate_series(1, 300))))->>'Distances Computed')::int, '<', 100,
	'a list of ids is not sorted');

SELECT cmp_ok((search_of(format(form, condition))->'Rows Checked')::int, '<', 800, format(form, left(condition, 60)))
FROM unnest(ARRAY[
	$$payload->>'tag' LIKE 't%' AND length(payload->>'plain') = 1 AND jsonb_typeof(payload->'n') = 'number'$$,
	format('id <> ALL (%L)', ARRAY(SELECT id FROM chunk ORDER BY v <=> q() LIMIT 50)),
	format('v <=> q() > %s', (SELECT v <=> q() FROM chunk ORDER BY 1 OFFSET 100 LIMIT 1))]) condition, unnest(ARRAY[
	'SELECT id FROM chunk WHERE %s ORDER BY v <=> q() LIMIT 30',
	'SELECT id FROM chunk WHERE %s ORDER BY v <=> q(), id LIMIT 30',
	'SELECT rank() OVER (ORDER BY v <=> q()) FROM chunk WHERE %s ORDER BY 1 LIMIT 30',
	'SELECT team FROM chunk JOIN document d (document) USING (document) WHERE %s ORDER BY v <=> q(), id LIMIT 30']) form;
SELECT is(search_of('SELECT id FROM chunk WHERE ' || condition || ' ORDER BY v <=> q() LIMIT 5'), NULL, condition || ' needs no search')
FROM unnest(ARRAY['id = 7', $$ctid = '(0,1)'$$]) condition;
SELECT is(search_of('SELECT id FROM chunk WHERE v <=> q() < 0.87 ORDER BY v <=> q()')->>'Graph', 'copy', 'a bound uses the copy');

SELECT cmp_ok((search_of('SELECT * FROM (SELECT id FROM chunk ORDER BY v <=> q() OFFSET 0) s WHERE id % 5 = 0 LIMIT 10')
	->'Distances Computed')::int, '<', 1000, 'a filter outside of the sorted subquery ends the search');

-- Only nested loops keep the order of a search. Without an index, each would read all of its other side.
CREATE TABLE done AS SELECT id AS item FROM chunk WHERE id % 1000 > 0;
ANALYZE done;
CREATE FUNCTION pairs_compared(statement text) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) ' || statement INTO plan;
	RETURN coalesce(sum(pairs::numeric), 0) FROM jsonb_path_query(plan, 'strict $.**."Rows Removed by Join Filter"') pairs;
END $$;
SELECT cmp_ok(pairs_compared(format(form, joined)), '<', 200000.0, format(form, joined)) FROM unnest(ARRAY[
	'JOIN done ON item = id WHERE true',
	'JOIN done ON item = id WHERE item % 2 = 0',
	'LEFT JOIN done ON item = id WHERE true',
	'JOIN (SELECT item, count(*) FROM done GROUP BY 1) counted ON item = id WHERE true',
	'WHERE id IN (SELECT item FROM done WHERE item > 100)',
	'WHERE NOT EXISTS (SELECT FROM done WHERE item = id)']) joined, unnest(ARRAY[
	'SELECT id FROM chunk %s ORDER BY v <=> q() LIMIT 10',
	'SELECT id FROM chunk %s ORDER BY v <=> q() LIMIT 1000',
	'SELECT id FROM chunk %s ORDER BY v <=> q() LIMIT (SELECT 1000)',
	'SELECT id FROM chunk %s AND v <=> q() < 1 ORDER BY v <=> q()',
	'SELECT id / 500 FROM chunk %s GROUP BY 1 ORDER BY min(v <=> q()) LIMIT 10']) form;

-- No row lacks a distance here, so the ranks of a similarity are as cheap as those of the distance.
CREATE TABLE unindexed AS TABLE document;
ANALYZE unindexed;
SELECT isnt(search_of(format('SELECT * FROM (SELECT %s OVER (ORDER BY %s) AS n FROM chunk JOIN %s d ON d.id = document) r WHERE n <= 10',
	rank, nearest, other)), NULL, format('%s by %s keeps its search beside %s', rank, nearest, other))
FROM unnest(ARRAY['row_number()', 'rank()']) rank, unnest(ARRAY['document', 'unindexed']) other,
	unnest(ARRAY['v <=> q()', '1 - (v <=> q()) DESC', '1 - (v <=> q()) DESC NULLS LAST']) nearest;

CREATE INDEX whole_payload ON chunk USING gin (payload jsonb_path_ops);
PREPARE by_json (jsonb) AS SELECT id FROM chunk WHERE payload @> $1 ORDER BY v <=> q() LIMIT 5;
SELECT is(search_of($$EXECUTE by_json ('{}')$$)->>'Rows in Bitmap', NULL, 'a wide value makes no GIN bitmap');
SELECT is(search_of($$EXECUTE by_json ('{"n": 7}')$$)->>'Rows in Bitmap', '40', 'a narrow one does');
DROP INDEX whole_payload;

-- A descending similarity puts the rows without a vector first. The graph lacks them.
INSERT INTO chunk SELECT 4000 + i, i, jsonb_build_object('plain', i) FROM generate_series(1, 3) i;
CREATE FUNCTION ids_of(statement text) RETURNS int[] LANGUAGE plpgsql AS $$
DECLARE
	ids int[];
BEGIN
	EXECUTE format('SELECT ARRAY(%s)', statement) INTO ids;
	RETURN ids;
END $$;
CREATE FUNCTION is_null_first(condition text, wanted int) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	statement text := format('SELECT id FROM chunk WHERE %s ORDER BY 1 - (v <=> q()) DESC LIMIT %s', condition, wanted);
	nulls int[] := ids_of(format('SELECT id FROM chunk WHERE v IS NULL AND %s LIMIT %s', condition, wanted));
	ids int[] := ids_of(statement);
BEGIN
	RETURN NEXT is(ARRAY(SELECT unnest(ids[:cardinality(nulls)]) ORDER BY 1), nulls, statement || ': NULL comes first');
	RETURN NEXT is(count(DISTINCT id)::int, wanted, statement || ': no row comes twice') FROM unnest(ids) id;
	RETURN NEXT cmp_ok((search_of(statement)->'Distances Computed')::int, '<', 2000, statement || ': not all rows are measured');
END $$;
SELECT is_null_first(condition, wanted) FROM unnest(ARRAY[2, 10]) wanted,
	unnest(ARRAY['true', 'id % 4002 > 0', 'id % 4000 > 3', 'random() < 2', 'document <= 3']) condition;
SELECT is(search_of('SELECT id FROM chunk WHERE document = 2 ORDER BY 1 - (v <=> q()) DESC LIMIT 3')->>'Strategy', 'exact over bitmap',
	'a narrow filter needs no scan for them');
SELECT is(count(*) || ' ' || count(DISTINCT id), '4003 4003', 'reading to the end gives each row once')
FROM (SELECT id FROM chunk JOIN (VALUES (0), (1)) parity (bit) ON id % 2 + bit = 1 ORDER BY 1 - (v <=> q()) DESC LIMIT 5000) all_rows;
-- One of them makes a search for groups read all rows, and a search for ranks reads all that tie.
CREATE TABLE few AS SELECT generate_series(0, 49) AS part;
ANALYZE few;
SELECT isnt(search_of($$SELECT document FROM chunk LEFT JOIN few ON part = id % 50 GROUP BY 1
	ORDER BY max(1 - (v <=> q())) DESC LIMIT 5$$), NULL, 'a short loop keeps its search');
SELECT cmp_ok(pairs_compared($$SELECT d.id FROM chunk JOIN document d ON d.id + 0 = document GROUP BY 1
	ORDER BY max(1 - (v <=> q())) DESC LIMIT 1$$), '<', 200000.0, 'a NULL makes no loop over all pairs');
INSERT INTO chunk SELECT 5000 + i, i FROM generate_series(1, 400) i;
ANALYZE chunk;
SELECT cmp_ok(pairs_compared($$SELECT * FROM (SELECT id, row_number() OVER (ORDER BY 1 - (v <=> q()) DESC) AS n
	FROM chunk JOIN done ON $$ || joined || ') ranked WHERE n <= 1'), '<', 200000.0, 'nor do many that tie, by ' || joined)
FROM unnest(ARRAY['item = id % 1000', 'item::text = document::text']) joined;
DELETE FROM chunk WHERE v IS NULL;
ANALYZE chunk;

SET enable_sort = off;
SET jit = off;
SET enable_seqscan = off;
SET vecext.filter_strategy = 'table';
PREPARE any_within (float8) AS SELECT id FROM chunk p WHERE id <= 3 AND EXISTS (SELECT FROM chunk c WHERE c.v <=> p.v < $1);
SELECT is((search_of('EXECUTE any_within (2)')->>'Rows Checked')::int, 3, 'EXISTS ends a scan of the table at the first match');
RESET vecext.filter_strategy;
RESET enable_seqscan;
PREPARE by_two (jsonb, jsonb) AS SELECT id FROM chunk
WHERE payload_test(payload, 'tag', 'match_keyword', $1) AND NOT payload_test(payload, 'n', 'range', $2) ORDER BY v <=> q() LIMIT 5;
SELECT is((search_of($$EXECUTE by_two ('"t3"', '{"gte": 30}')$$)->>'Rows in Bitmap')::bigint,
	(SELECT count(*) FROM chunk WHERE id % 20 = 3 AND id % 101 < 30), 'the indexes of both conditions narrow the rows down');
SELECT results_eq($$
	SELECT c.id FROM generate_series(1, 3) n, LATERAL (SELECT id FROM chunk WHERE payload_test(payload, 'tag', 'match_keyword', '"t3"')
		AND NOT payload_test(payload, 'n', 'range', jsonb_build_object('gt', n)) ORDER BY v <=> q() LIMIT 50) c ORDER BY 1
$$, 'SELECT id FROM generate_series(1, 3) n, chunk WHERE id % 20 = 3 AND id % 101 <= n ORDER BY 1', 'each outer row has its own rows');

SELECT * FROM finish();
