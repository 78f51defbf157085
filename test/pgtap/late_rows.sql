-- late_rows.sql: LIMIT gets its rows, in order, even where the graph is too poor to find them in time.
SELECT no_plan();

-- Direct inserts with m = 2 leave islands, and the metapage does not count them.
CREATE TABLE spot (id int, v vector(12));
CREATE INDEX ON spot USING hnsw (v vector_l1_ops) WITH (m = 2, ef_construction = 4, pending_limit = 0);
INSERT INTO spot SELECT i, ARRAY(SELECT 100 * sin(i % 31 * j * j) + sin(i * i * j) FROM generate_series(1, 12) j)
FROM generate_series(1, 3000) i;
ANALYZE spot;
SELECT is(min(cardinality(ARRAY(SELECT id FROM spot ORDER BY v <+> a.v LIMIT k))), k, format('an island does not end LIMIT %s', k))
FROM spot a, unnest('{50, 200}'::int[]) k WHERE id <= 100 GROUP BY k;

DO 'BEGIN PERFORM setseed(0.5); END';
CREATE FUNCTION q() RETURNS vector IMMUTABLE PARALLEL SAFE RETURN array_fill(1, '{96}')::vector;
CREATE TABLE job AS SELECT i AS id, ARRAY(SELECT random() - 0.5 FROM generate_series(1, 96) WHERE i > 0)::vector(96) AS v
FROM generate_series(1, 8000) i;
CREATE TABLE flag AS SELECT id, rank() OVER (ORDER BY v <=> q()) AS place, v <=> q() AS known FROM job;
CREATE UNIQUE INDEX ON flag (id);
SET max_parallel_maintenance_workers = 0;
CREATE INDEX ON job USING hnsw (v vector_cosine_ops) WITH (m = 2, ef_construction = 4, layout = plain);
CREATE TABLE part (LIKE job INCLUDING INDEXES) PARTITION BY HASH (id);
CREATE TABLE part_0 PARTITION OF part FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE part_1 PARTITION OF part FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO part TABLE job;
REINDEX TABLE part;
ANALYZE job, flag, part;
CREATE VIEW best AS SELECT id, place, v <=> q() AS d FROM job JOIN flag USING (id) WHERE abs(place) <= 12;

CREATE FUNCTION lines_of(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	line record;
	lines text := '';
BEGIN
	FOR line IN EXECUTE statement LOOP
		lines := lines || line || ' ';
	END LOOP;
	RETURN lines;
END $$;
CREATE FUNCTION exact_lines_of(statement text) RETURNS text SET enable_indexscan = off RETURN lines_of(statement);
CREATE FUNCTION is_complete(statement text) RETURNS SETOF text BEGIN ATOMIC
	VALUES (is(lines_of(statement), exact_lines_of(statement), statement)),
		(matches(lines_of('EXPLAIN (VERBOSE) ' || statement), 'Vector Search', 'and the graph serves it'));
END;

SELECT is_complete(statement) FROM unnest(ARRAY[
	'SELECT place FROM best ORDER BY d LIMIT 12',
	'SELECT place FROM best ORDER BY d LIMIT 12 FOR SHARE',
	'SELECT place FROM best ORDER BY d, id LIMIT 20 FOR UPDATE SKIP LOCKED',
	'SELECT place FROM best ORDER BY 1 - d DESC LIMIT 7 OFFSET 5 FOR UPDATE',
	'SELECT place, rank() OVER (ORDER BY d) FROM best ORDER BY d LIMIT 12',
	'SELECT place, row_number() OVER (ORDER BY d) FROM best ORDER BY 2 LIMIT 12 OFFSET NULL',
	'SELECT place, lag(place) OVER (ORDER BY d) FROM best LIMIT 12',
	'SELECT DISTINCT ON (d) place FROM best ORDER BY d LIMIT 12',
	'SELECT place FROM best GROUP BY d, place ORDER BY d LIMIT 12',
	'SELECT place FROM best ORDER BY d FETCH FIRST 12 ROWS WITH TIES',
	'SELECT place FROM best, generate_series(1, 3) ORDER BY d FETCH FIRST 34 ROWS WITH TIES',
	'SELECT unnest(ARRAY[place, place]) FROM best ORDER BY d LIMIT 24',
	'SELECT unnest(ARRAY(SELECT place FROM flag WHERE id = job.id AND place <= 12)) FROM job ORDER BY v <=> q() LIMIT 12',
	'SELECT place FROM (SELECT * FROM best ORDER BY d) s LIMIT 12',
	'SELECT place FROM (SELECT * FROM best ORDER BY d OFFSET 4) s LIMIT 5 OFFSET 3',
	'SELECT place, a = b FROM (SELECT place, random() a, random() b FROM best ORDER BY d FETCH FIRST 12 ROWS WITH TIES) s',
	'SELECT (SELECT place + k FROM flag LIMIT 1), ARRAY(SELECT place * rank() OVER (ORDER BY d) FROM best LIMIT k) FROM generate_series(12, 14) k',
	'SELECT id, (SELECT place FROM flag WHERE id = job.id) FROM job WHERE id IN (SELECT id FROM flag WHERE abs(place) <= 12) ORDER BY v <=> q() LIMIT 12 FOR SHARE',
	'SELECT place FROM part JOIN flag USING (id) WHERE abs(place) <= 12 ORDER BY v <=> q() LIMIT 12 FOR SHARE'
	]) statement;
SELECT is(lines_of(statement), exact_lines_of(statement), statement) FROM unnest(ARRAY[
	'SELECT place FROM job JOIN flag ON v <=> q() = known WHERE abs(place) <= 12 ORDER BY known LIMIT 12',
	'SELECT place FROM best GROUP BY d, place HAVING place + random() < 7 ORDER BY d LIMIT 6',
	'SELECT place FROM best ORDER BY d LIMIT (SELECT 12) FOR SHARE',
	'SELECT place FROM best ORDER BY d LIMIT 0 FOR SHARE'
	]) statement;
SELECT is(lines_of(format('SELECT DISTINCT n FROM (SELECT count(*) n FROM best, generate_series(1, 3) GROUP BY d ORDER BY d LIMIT %s) s', k)),
	'(3) ', 'a late group is whole, with LIMIT ' || k) FROM generate_series(9, 12) k;
SET jit = off;
SET enable_hashagg = off;
SET enable_sort = off;
SELECT is_complete('SELECT place::text FROM best, generate_series(1, 3) GROUP BY d, place::text ORDER BY d LIMIT 12');
SELECT is_complete('SELECT place FROM best ORDER BY d LIMIT 12');
RESET enable_sort;

SET plan_cache_mode = force_generic_plan;
PREPARE first_places AS SELECT place FROM best ORDER BY d LIMIT $1 FOR SHARE;
SELECT is(lines_of(format('EXECUTE first_places(%s)', k)), lines_of('SELECT generate_series(1, 12)'), 'a generic plan with LIMIT ' || k)
FROM unnest(ARRAY['12', 'NULL']) k;

BEGIN;
DECLARE locking CURSOR FOR SELECT id FROM job JOIN flag USING (id) WHERE abs(place) <= 12 ORDER BY v <=> q() LIMIT 12 FOR UPDATE;
MOVE 3 IN locking;
UPDATE flag SET known = NULL WHERE CURRENT OF locking;
SELECT is(array_agg(place), '{3}', 'a cursor stands on the row that it gave last') FROM flag WHERE known IS NULL;
COMMIT;

-- A queue: other workers hold all rows but the nearest.
CREATE EXTENSION dblink;
SELECT dblink_connect('other', format('host=%s port=%s dbname=%s user=%s', current_setting('unix_socket_directories'),
	current_setting('port'), current_database(), current_user)) AS connected \gset
SELECT dblink_exec('other', $$BEGIN; DO 'BEGIN PERFORM FROM job JOIN flag USING (id) WHERE place > 12 FOR UPDATE OF job; END'$$) AS locked \gset
SELECT is(ARRAY(SELECT unnest(string_to_array(lines_of(statement), ' ')) ORDER BY 1),
	ARRAY(SELECT unnest(string_to_array(exact_lines_of(statement), ' ')) ORDER BY 1), statement)
FROM unnest(ARRAY['SELECT id FROM job ORDER BY v <=> q() LIMIT 12 FOR UPDATE SKIP LOCKED']) statement;
SELECT is_complete('SELECT * FROM (SELECT id FROM job ORDER BY v <=> q() LIMIT 12 FOR UPDATE SKIP LOCKED) s');
SELECT dblink_exec('other', $$ROLLBACK; BEGIN; UPDATE flag SET place = place + CASE place WHEN 2 THEN 100 ELSE 0 END WHERE place <= 3$$) AS changed \gset
SELECT dblink_send_query('other', format($$DO 'BEGIN WHILE pg_blocking_pids(%s) = ''{}'' LOOP PERFORM pg_sleep(0.01); END LOOP; END'; COMMIT$$,
	pg_backend_pid())) AS sent \gset
SELECT is(lines_of('SELECT place FROM best ORDER BY d LIMIT 12 FOR UPDATE'),
	lines_of('SELECT i FROM generate_series(1, 12) i WHERE i <> 2'), 'rows that change meanwhile are tested again');

SELECT finish();
