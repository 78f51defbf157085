-- parallel_lateral.sql: parallel workers share a LATERAL join of searches, but only where they can run it.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.5); END';
SET jit = off;
CREATE TABLE note AS SELECT i AS id, i % 7 AS kind, ARRAY(SELECT random() FROM generate_series(i, i + 7))::vector(8) AS v
FROM generate_series(1, 6000) i;
CREATE INDEX ON note USING hnsw (v vector_l2_ops);
CREATE TABLE part (LIKE note) PARTITION BY HASH (id);
CREATE TABLE part_0 PARTITION OF part FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE part_1 PARTITION OF part FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO part SELECT * FROM note;
CREATE INDEX ON part USING hnsw (v vector_l2_ops);
CREATE TEMP TABLE private AS SELECT * FROM note;
CREATE INDEX ON private USING hnsw (v vector_l2_ops);
CREATE TABLE ask AS SELECT * FROM note WHERE id <= 1000;
CREATE TABLE few AS SELECT * FROM note WHERE id <= 100;
VACUUM ANALYZE note, part, private, ask, few;
-- The results must not depend on when a packed copy gets ready.
SET hnsw.use_copy = off;
SET hnsw.ef_search = 20;
CREATE FUNCTION in_leader(int) RETURNS bool STABLE PARALLEL RESTRICTED LANGUAGE plpgsql AS 'BEGIN RETURN true; END';

CREATE FUNCTION pairs(searched text, outer_table text = 'ask', joined text = 'JOIN') RETURNS text
	RETURN format('SELECT count(*), sum(hashint8(a.id * 10000 + n.id)) FROM %s a %s LATERAL
		(SELECT id FROM %s ORDER BY v <-> a.v LIMIT 3) n ON true', outer_table, joined, searched);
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
-- Unlike a loop, CREATE TABLE AS can run a parallel plan.
CREATE FUNCTION result_of(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	result text;
BEGIN
	EXECUTE 'CREATE TABLE result AS ' || statement;
	result := lines_of('TABLE result');
	DROP TABLE result;
	RETURN result;
END $$;
CREATE FUNCTION serial_result_of(statement text) RETURNS text SET max_parallel_workers_per_gather = 0
	RETURN result_of(statement);
CREATE FUNCTION is_shared(statement text, name text) RETURNS SETOF text SET parallel_leader_participation = off BEGIN ATOMIC
	VALUES (matches(lines_of('EXPLAIN ' || statement), 'Gather.*Nested Loop.*Vector Search', name || ': workers search')),
		(is(result_of(statement), serial_result_of(statement), name || ': the same rows'));
END;
CREATE FUNCTION is_serial(statement text, name text) RETURNS text
	RETURN matches(lines_of('EXPLAIN ' || statement), '^(?!.*Gather).*Vector Search', name);

SET max_parallel_workers_per_gather = 4;
SELECT is_shared(pairs('note', 'note'), 'a table with itself');
SELECT is_shared(pairs('note', 'note', 'LEFT JOIN'), 'an outer join');
SELECT is_shared(pairs('note WHERE kind = a.kind AND id <> a.id', 'note'), 'a filter by the outer row');
SELECT is_shared(pairs('part', 'note'), 'partitions');
SELECT matches(lines_of('EXPLAIN ' || pairs('note')), 'Gather', 'a thousand queries of a small table are enough');
SELECT is_serial(pairs('note', 'few'), 'a hundred are not');
SELECT is_serial(pairs('private', 'note'), 'workers cannot read a temporary table');
SELECT is_serial(pairs('note WHERE in_leader(id)', 'note'), 'a restricted function stays in the leader');
SELECT is_serial(pairs('note', 'note') || ' WHERE in_leader(n.id)', 'also in a condition on the results');
SELECT is_serial(format('SELECT (SELECT count FROM (%s) t) FROM few f', pairs('note WHERE kind = f.kind', 'note')),
	'a value from above the join stays in the leader');

-- PostgreSQL has planned one worker for this table, and the searches deserve more.
CREATE TABLE large AS SELECT i AS id, i % 100 AS kind, '[0,0,0,0,0,0,0,0]'::vector(8) AS v FROM generate_series(1, 200000) i;
ANALYZE large;
SELECT is(result_of('SELECT count(*) FROM (SELECT id FROM note ORDER BY id LIMIT 900) x JOIN large a USING (id),
	LATERAL (SELECT id FROM note ORDER BY v <-> a.v LIMIT 2) b WHERE a.kind = 7 AND a.id > 5'), E'(18)\n',
	'a plan can still use the outer table''s own Gather');

ALTER TABLE ask SET (parallel_workers = 2);
CREATE POLICY mine ON note USING (kind = 3);
ALTER TABLE note ENABLE ROW LEVEL SECURITY;
GRANT SELECT ON note, ask TO pg_monitor;
GRANT CREATE ON SCHEMA public TO pg_monitor;
SET ROLE pg_monitor;
SELECT is_shared('SELECT min(n.kind), max(n.kind), count(*) FROM ask a,
	LATERAL (SELECT kind FROM note ORDER BY v <-> a.v LIMIT 3) n', 'under a policy');
RESET ROLE;
ALTER POLICY mine ON note USING (in_leader(kind));
SET ROLE pg_monitor;
SELECT is_serial(pairs('note', 'ask'), 'a restricted function in a policy stays in the leader');
RESET ROLE;

SELECT * FROM finish();
