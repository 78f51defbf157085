-- A statement that asks for all rows gets all rows, and a row that a search misses never becomes
-- a row too many. The graph has so few edges that it misses rows, and costs favour it.
SET max_parallel_workers_per_gather = 0;
SET max_parallel_maintenance_workers = 0;
SET jit = off;
CREATE TABLE docs (id int PRIMARY KEY, grp int, v vector(24));
INSERT INTO docs SELECT i, i % 10, array_agg(((hashint4(i * 24 + j) & 65535) / 65536.0)::real ORDER BY j)
	FROM generate_series(1, 3000) i, generate_series(1, 24) j GROUP BY i ORDER BY i;
CREATE INDEX docs_v ON docs USING hnsw (v vector_l2_ops) WITH (m = 2, ef_construction = 4);
ANALYZE docs;
CREATE FUNCTION q() RETURNS vector LANGUAGE sql IMMUTABLE AS 'SELECT array_fill(0.4, ARRAY[24])::vector';
SET seq_page_cost = 1000;
SET random_page_cost = 0.1;
SET enable_bitmapscan = off;
SET vecext.filter_strategy = lazy;
-- How many rows a statement gives, and whether the graph found them.
CREATE FUNCTION run(statement text, OUT rows int, OUT by_graph bool) LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || statement INTO plan;
	rows := (plan #> '{0,Plan,Actual Rows}')::numeric;
	by_graph := plan @? 'strict $.** ? (@.Strategy like_regex "^graph[^;]*$" || @."Index Name" == "docs_v")';
	RAISE SQLSTATE 'UNDO0';
EXCEPTION WHEN SQLSTATE 'UNDO0' THEN
END $$;
\pset format unaligned

-- all rows
SET plan_cache_mode = force_generic_plan;
PREPARE own(int) AS SELECT id FROM docs ORDER BY v <-> q() LIMIT $1;
PREPARE around(int) AS SELECT * FROM (SELECT id FROM docs ORDER BY v <-> q()) s LIMIT $1;
SELECT run.*, statement FROM unnest(ARRAY[
	'SELECT id FROM docs ORDER BY v <-> q()',
	'SELECT id FROM docs ORDER BY v <-> q() LIMIT ALL',
	'SELECT id FROM docs ORDER BY v <-> q() OFFSET 1',
	'SELECT id FROM docs WHERE grp <> 3 ORDER BY v <-> q()',
	'SELECT unnest(array_agg(id)) FROM (SELECT id FROM docs ORDER BY v <-> q()) s',
	'SELECT id, rank() OVER (ORDER BY v <-> q()) FROM docs ORDER BY id LIMIT 5',
	'SELECT id, rank() OVER (ORDER BY v <-> q()) FROM docs ORDER BY 2 DESC LIMIT 5',
	'SELECT * FROM (SELECT id FROM docs ORDER BY v <-> q() OFFSET 0) s WHERE id = 7 LIMIT 1',
	'SELECT min(v <-> q()) FROM docs',
	'UPDATE docs SET grp = n FROM (SELECT id, row_number() OVER (ORDER BY v <-> q()) n FROM docs) r WHERE r.id = docs.id RETURNING n',
	'DECLARE c CURSOR FOR SELECT id FROM docs ORDER BY v <-> q()',
	'EXECUTE own(NULL)',
	'EXECUTE around(NULL)']) statement, run(statement);
SET vecext.enable_filtered_scan = off;
SELECT * FROM run('SELECT id FROM docs ORDER BY v <-> q()');
RESET vecext.enable_filtered_scan;
BEGIN;
DECLARE nearest CURSOR FOR SELECT id FROM docs ORDER BY v <-> q();
FETCH 2 FROM nearest;
DELETE FROM docs WHERE CURRENT OF nearest RETURNING id;
ROLLBACK;

-- the first rows
SELECT run.*, statement FROM unnest(ARRAY[
	'EXECUTE own(50)',
	'EXECUTE around(50)',
	'SELECT rank() OVER (ORDER BY d) FROM (SELECT v <-> q() AS d FROM docs ORDER BY d) s LIMIT 50',
	'SELECT rank() OVER w FROM docs WINDOW w AS (ORDER BY v <-> q()), unused AS (PARTITION BY xmin) ORDER BY 1 LIMIT 50',
	'SELECT id, row_number() OVER (ORDER BY v <-> q()) FROM docs ORDER BY 2 LIMIT 50',
	'SELECT id, dense_rank() OVER (ORDER BY v <-> q()) FROM docs ORDER BY 2, id LIMIT 50',
	'DECLARE c CURSOR FOR SELECT id FROM docs ORDER BY v <-> q() LIMIT 50',
	'SELECT FROM docs WHERE id NOT IN (SELECT id FROM docs ORDER BY v <-> q() LIMIT 50)',
	'SELECT n.id FROM docs a LEFT JOIN LATERAL (SELECT id FROM docs WHERE v <-> a.v < 9 ORDER BY v <-> a.v LIMIT 5) n ON true WHERE a.id <= 10'
	]) statement, run(statement);
RESET plan_cache_mode;
-- a join that keeps fewer rows than LIMIT has gets those that the search finds late, in their places
CREATE VIEW joined AS SELECT v <-> q() AS d FROM docs JOIN generate_series(1, 100) g ON g + id % 2 < 2 ORDER BY d LIMIT 1600;
SELECT * FROM run('TABLE joined');
SELECT ARRAY(TABLE joined) = ARRAY(SELECT v <-> q() FROM docs WHERE id % 2 = 0 ORDER BY 1) AS same;
DROP VIEW joined;

-- a distance filter uses the graph where a miss only leaves a row out
CREATE VIEW near AS SELECT id, grp FROM docs WHERE v <-> q() < 1.2;
SELECT count(*) FILTER (WHERE v <-> q() < 1.2) AS near FROM docs;
SELECT by_graph, statement FROM unnest(ARRAY[
	'SELECT count(*) FROM near',
	'SELECT EXISTS (SELECT FROM docs WHERE v <-> q() < 0.01)',
	'SELECT * FROM (SELECT grp, count(*) FROM near GROUP BY grp) n JOIN generate_series(1, 5) grp USING (grp)',
	'SELECT (SELECT count(*) FROM near)',
	'SELECT * FROM near ORDER BY grp LIMIT 5',
	'WITH n AS MATERIALIZED (SELECT * FROM near) SELECT * FROM n LEFT JOIN docs USING (id)',
	'SELECT FROM docs WHERE grp = 1 OR id IN (SELECT id FROM near)',
	'DELETE FROM docs WHERE id IN (SELECT id FROM near OFFSET 0)']) statement, run(statement);
-- and nowhere else
SELECT run.*, statement FROM unnest(ARRAY[
	'DELETE FROM docs WHERE id NOT IN (SELECT id FROM near LIMIT 1000) RETURNING id',
	'WITH n AS MATERIALIZED (SELECT * FROM near) DELETE FROM docs WHERE id NOT IN (SELECT id FROM n) RETURNING id',
	'WITH n AS MATERIALIZED (SELECT * FROM near), m AS (SELECT id FROM n) SELECT id FROM docs EXCEPT TABLE m',
	'WITH n AS (TABLE near), d AS (DELETE FROM docs WHERE id NOT IN (SELECT id FROM n)) TABLE n',
	'SELECT FROM docs WHERE (id IN (SELECT id FROM near)) IS FALSE',
	'SELECT FROM docs WHERE id > (SELECT count(*) FROM near)',
	'SELECT n.id FROM generate_series(0, 9) g LEFT JOIN LATERAL (SELECT id FROM near WHERE grp = g OFFSET 0) n ON true',
	'SELECT FROM generate_series(0, 9) g, LATERAL (SELECT count(*) FROM near WHERE grp = g) n WHERE count = 0',
	'DELETE FROM docs WHERE id IN (SELECT id FROM (TABLE near ORDER BY grp, id) n LIMIT 100) RETURNING id',
	'SELECT grp FROM near GROUP BY grp HAVING count(*) < 1000',
	'UPDATE docs SET grp = (SELECT count(*) FROM near) WHERE id = 1 RETURNING id',
	'MERGE INTO docs USING (SELECT id FROM near OFFSET 0) n ON n.id = docs.id WHEN MATCHED THEN DELETE']) statement, run(statement);

-- a condition with side effects is tested once on a row, and passes no more rows than are returned
CREATE TABLE calls (id int PRIMARY KEY, passed bool);
CREATE FUNCTION claim(id int, every int) RETURNS bool LANGUAGE sql AS 'INSERT INTO calls VALUES (id, id % every = 0) RETURNING passed';
SELECT cardinality(d), d = ARRAY(SELECT unnest(d) ORDER BY 1) AS sorted
	FROM (SELECT ARRAY(SELECT v <-> q() FROM docs WHERE claim(id, 100) ORDER BY v <-> q() LIMIT 50) OFFSET 0) s (d);
WITH c AS (DELETE FROM calls RETURNING *) SELECT count(*), count(*) FILTER (WHERE passed) AS passed FROM c;
SELECT count(*) FROM (SELECT FROM docs WHERE grp < 7 AND (SELECT claim(id, 5)) ORDER BY v <-> q() LIMIT 3) s;
WITH c AS (DELETE FROM calls RETURNING *) SELECT count(*) < 100 AS few, count(*) FILTER (WHERE passed) AS passed FROM c;
-- a volatile policy comes before the user's conditions
CREATE FUNCTION is_even(id int) RETURNS bool LANGUAGE plpgsql VOLATILE AS 'BEGIN RETURN id % 2 = 0; END';
CREATE ROLE all_rows_reader;
GRANT SELECT ON docs TO all_rows_reader;
ALTER TABLE docs ENABLE ROW LEVEL SECURITY;
CREATE POLICY even ON docs USING (is_even(id));
SET ROLE all_rows_reader;
SELECT * FROM run('SELECT id FROM docs WHERE 1 / (1 - id % 2) > 0 ORDER BY v <-> q() LIMIT 10');
-- estimates tell nothing of vectors that a policy hides, or that the user may not read
CREATE FUNCTION pg_temp.estimate(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (FORMAT JSON) ' || statement INTO plan;
	RETURN plan #> '{0,Plan,Plan Rows}';
END $$;
SELECT count(DISTINCT pg_temp.estimate('SELECT FROM docs WHERE v <-> q() < ' || r)) FROM generate_series(0, 3) r;
RESET ROLE;
ALTER TABLE docs DISABLE ROW LEVEL SECURITY;
REVOKE SELECT ON docs FROM all_rows_reader;
CREATE VIEW half AS SELECT * FROM docs WHERE id <= 1500;
GRANT SELECT ON half TO all_rows_reader;
SET ROLE all_rows_reader;
SELECT count(DISTINCT pg_temp.estimate('SELECT FROM half WHERE v <-> q() < ' || r)) FROM generate_series(0, 3) r;
RESET ROLE;

DROP VIEW near, half;
DROP TABLE docs, calls;
DROP FUNCTION q, run, claim, is_even, pg_temp.estimate;
DROP ROLE all_rows_reader;
