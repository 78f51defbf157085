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

SELECT is(search_of('SELECT c.id FROM chunk c ' || format(form, teams) || ' ORDER BY v <=> q() LIMIT 5') IS NOT NULL, searches,
	format(form, teams))
FROM (VALUES ('team = 3', false), ('team < 50', true)) AS t (teams, searches), unnest(ARRAY[
	'JOIN document d ON d.id = document WHERE %s',
	'JOIN document d ON d.id = document WHERE %s AND v <=> q() < 1.5',
	'WHERE document IN (SELECT id FROM document WHERE %s)',
	'WHERE EXISTS (SELECT FROM document d WHERE d.id = c.document AND %s)']) form;

SELECT is(search_of('SELECT c.id FROM chunk c JOIN document d ON d.id = document WHERE team < 3 ORDER BY v <=> q() LIMIT (SELECT 50)'),
	NULL, 'a narrow join is sorted also under an unknown LIMIT');

SET plan_cache_mode = force_generic_plan;
SET hnsw.debug_build_copy = on;
PREPARE by_ids (int[]) AS SELECT id FROM chunk WHERE id = ANY ($1) ORDER BY v <=> q() LIMIT 5;
SELECT cmp_ok((search_of(format('EXECUTE by_ids (%L)', ARRAY(SELECT generate_series(1, 300))))->>'Distances Computed')::int, '<', 100,
	'a list of ids is not sorted');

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
