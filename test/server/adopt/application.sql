-- application.sql: a script for pgbench. It writes, and divides by zero if a search is wrong.
\set x random(1000, 60000)
SET enable_seqscan = off;
SET hnsw.ef_search = 200;
INSERT INTO items (v) VALUES (ARRAY[:x::int, 1, 1]);
INSERT INTO parts VALUES (:x::int % 200, ARRAY[:x::int, 1, 1]);
SELECT 1 / count(*) FROM near WHERE id = 9;
SELECT 1 / count(*) FROM (SELECT id FROM parts ORDER BY v <-> '[70,0,1]' LIMIT 1) AS found WHERE id = 70;
