-- resumed_search.sql: a search goes on where it stopped, past dead rows and past rows that a join drops.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.3); END';
SET max_parallel_maintenance_workers = 0;
-- A search can mark a row as dead only after the deletion's commit was flushed.
SET synchronous_commit = on;
CREATE TABLE note WITH (autovacuum_enabled = off) AS
SELECT i AS id, ARRAY(SELECT 0.2 * sin((i % 10 + 1) * j * j) + random() - 0.5 FROM generate_series(1, 128) j)::vector(128) AS v
FROM generate_series(1, 10000) i;
CREATE INDEX note_v ON note USING hnsw (v vector_cosine_ops) WITH (pending_limit = 1000);
CREATE TABLE shown (id int PRIMARY KEY);
INSERT INTO shown SELECT id FROM note WHERE id / 10 % 2 = 0;
CREATE TABLE query AS SELECT id % 10 AS topic, avg(v) AS q FROM note WHERE id <= 30 GROUP BY 1;
VACUUM ANALYZE note, shown;
DELETE FROM note WHERE id IN (
	SELECT unnest(ARRAY(SELECT id FROM note ORDER BY (v <=> q) + 0 * id LIMIT 200)) FROM query WHERE topic < 5);

CREATE FUNCTION search(clauses text, q vector) RETURNS text
	RETURN format('SELECT id FROM note %s ORDER BY v <=> %L LIMIT 10', clauses, q);
CREATE FUNCTION ids(statement text) RETURNS SETOF int LANGUAGE plpgsql AS 'BEGIN RETURN QUERY EXECUTE statement; END';
CREATE FUNCTION exact_ids(statement text) RETURNS int[] SET enable_indexscan = off RETURN ARRAY(SELECT ids(statement));
CREATE FUNCTION scan_of(statement text) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || statement INTO plan;
	RETURN jsonb_path_query_first(plan, 'strict $.** ? (@.Index == "note_v")');
END $$;

CREATE TABLE trial AS SELECT name, search(clauses, q) AS statement, exact_ids(search(clauses, q)) AS truth
FROM query JOIN (VALUES ('deleted', '', true), ('deleted, filtered', 'WHERE id / 10 % 4 <> 0', true),
	('deleted, joined', 'JOIN shown USING (id)', true), ('joined', 'JOIN shown USING (id)', false)) t(name, clauses, deleted)
ON deleted = (topic < 5);

-- The first searches mark the dead rows, and later ones skip them.
CREATE FUNCTION keeps_recall(graph text) RETURNS SETOF text BEGIN ATOMIC
	SELECT cmp_ok(sum(hits)::int, '>=', 47, format('%s: %s, search %s finds the nearest rows', graph, name, round))
	FROM (SELECT name, round, (SELECT count(*) FROM ids(statement) id WHERE id = ANY (truth)) AS hits
		FROM generate_series(1, 3) round, trial ORDER BY round) s
	GROUP BY name, round ORDER BY name, round;
END;
CREATE FUNCTION resumes(graph text) RETURNS SETOF text BEGIN ATOMIC
	SELECT is(string_agg(DISTINCT concat_ws(', ', scan->>'Strategy', scan->>'Graph', scan->>'Searches'), '; '),
		format('graph, %s, 1', graph), format('%s: %s takes one search', graph, name))
	FROM trial, scan_of(statement) scan WHERE name <> 'deleted, filtered' GROUP BY name ORDER BY name;
END;

SET hnsw.debug_build_copy = on;
SELECT keeps_recall('copy');
SELECT resumes('copy');
SELECT cmp_ok(sum((scan_of(search('JOIN shown USING (id)', q))->'Nodes Visited')::int), '<',
	2 * sum((scan_of(search('', q))->'Nodes Visited')::int), 'a join that keeps half visits less than twice the nodes')
FROM query WHERE topic >= 5;

CREATE FUNCTION plain_scan_keeps_recall(graph text) RETURNS text SET vecext.enable_filtered_scan = off BEGIN ATOMIC
	SELECT cmp_ok(count(*)::int, '>=', 47, graph || ': a plain index scan walks past dead nodes too')
	FROM trial, ids(statement) id WHERE name = 'deleted' AND id = ANY (truth);
END;
SELECT plain_scan_keeps_recall('copy');

-- Only the best pending rows are known at first. The others are merged while the search waits.
INSERT INTO note SELECT 20000 + i, q + ARRAY(SELECT (random() - 0.5) * 0.4 FROM generate_series(1, 128) WHERE i > 0)::vector
FROM query, generate_series(1, 300) i WHERE topic = 9;
CREATE FUNCTION rejects_while_merging(id int) RETURNS bool LANGUAGE plpgsql AS
	$$BEGIN PERFORM hnsw_merge('note_v'); RETURN id % 20 = 0; END$$;
SELECT is(ARRAY(SELECT ids(search('WHERE rejects_while_merging(id)', q))), exact_ids(search('WHERE id % 20 = 0', q)),
	'rows that are merged behind the walk are found')
FROM query WHERE topic = 9;
DELETE FROM note WHERE id > 20000;

ALTER INDEX note_v SET (copy = off);
SELECT keeps_recall('pages');
SELECT plain_scan_keeps_recall('pages');
SELECT resumes('pages (copy is off)');

ALTER INDEX note_v RESET (copy);
SET hnsw.debug_lean_copy = on;
SELECT keeps_recall('lean copy');
SELECT resumes('lean copy');
SELECT plain_scan_keeps_recall('lean copy');

BEGIN;
SET LOCAL hnsw.use_copy = off;
DELETE FROM note WHERE id IN (SELECT id FROM note ORDER BY v <=> (SELECT q FROM query WHERE topic = 8) LIMIT 150);
SELECT doesnt_match(scan_of(search('WHERE id / 10 % 10 <> 0', q))->>'Strategy', 'exact', 'invisible rows do not make a filter look rare')
FROM query WHERE topic = 8;
COMMIT;

-- The topics overlap, so a walk soon has ten rows of other topics. But few edges lead to the nearest of them.
CREATE TABLE mixed AS SELECT i AS id,
	ARRAY(SELECT 0.2 * sin((i % 20 + 1) * j * j) + random() FROM generate_series(1, 128) j)::vector(128) AS v
FROM generate_series(1, 12000) i;
CREATE INDEX ON mixed USING hnsw (v vector_l2_ops);
ANALYZE mixed;
RESET hnsw.debug_lean_copy;
CREATE FUNCTION finds_far_matches(graph text) RETURNS text BEGIN ATOMIC
	SELECT cmp_ok(sum((SELECT count(*) FROM unnest(exact_ids(statement)) id JOIN ids(statement) AS found (id) USING (id)))::int,
		'>=', 190, graph || ': matches outside of the topic of the query are found')
	FROM mixed, format('SELECT id FROM mixed WHERE id %% 2 <> 0 ORDER BY v <-> %L LIMIT 10', v) statement WHERE id % 2 = 0 AND id <= 40;
END;
SELECT finds_far_matches('copy');
SET hnsw.use_copy = off;
SELECT finds_far_matches('pages');
RESET hnsw.use_copy;

CREATE TABLE fresh (LIKE note) WITH (autovacuum_enabled = off);
CREATE INDEX fresh_v ON fresh USING hnsw (v vector_cosine_ops);
INSERT INTO fresh TABLE note LIMIT 400;
SET enable_seqscan = off;
SET hnsw.iterative_scan = relaxed_order;
BEGIN;
DECLARE waiting CURSOR FOR SELECT id FROM fresh ORDER BY v <=> (SELECT q FROM query LIMIT 1);
MOVE 5 waiting;
SELECT is(hnsw_merge('fresh_v')::int, 400, 'the first merge runs behind an iterative scan');
SELECT is(count(*)::int, 395, 'which still returns all rows') FROM ids('FETCH ALL waiting');
COMMIT;

SELECT * FROM finish();
