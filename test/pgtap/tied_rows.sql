-- tied_rows.sql: rows with exactly equal distances are neither lost nor repeated.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.1); END';
SET jit = off;
SET enable_sort = off;

-- The estimates of these pending rows have no error.
CREATE TABLE fresh (id int, v vector(384));
CREATE INDEX ON fresh USING inverted (v vector_l2_ops);
INSERT INTO fresh SELECT i, ARRAY(SELECT CASE WHEN i <= 300 THEN 0.5 ELSE random() END FROM generate_series(1, 384))
FROM generate_series(1, 1000) i;
CREATE VIEW copies AS SELECT count(DISTINCT id)::int
FROM (SELECT id FROM fresh ORDER BY v <-> array_fill(0.5, '{384}')::vector LIMIT 10) nearest WHERE id <= 300;

-- All rows on the right side of a context have the same score.
CREATE TABLE spot AS SELECT i AS id, ARRAY(SELECT sin(i % 9 * j) + random() * 0.2 FROM generate_series(1, 32) j)::vector(32) AS v
FROM generate_series(1, 2000) i;
CREATE INDEX ON spot USING hnsw (v vector_l2_ops);
ANALYZE fresh, spot;
CREATE VIEW contexts AS SELECT count(DISTINCT (a.id, found.id))::int FROM spot a JOIN spot b ON b.id = a.id + 1,
	LATERAL (SELECT id FROM spot ORDER BY v <-> vecquery_context(ARRAY[a.v], ARRAY[b.v]) LIMIT 10) found WHERE a.id <= 200;

SELECT is((TABLE copies), 10, 'lists return pending copies of the query');
SELECT is((TABLE contexts), 2000, 'each search by a context returns ten different rows');
SET vecext.enable_filtered_scan = off;
SELECT is((TABLE copies), 10, 'a plain scan returns those copies');
SELECT is((TABLE contexts), 2000, 'a plain scan repeats no row');

SELECT * FROM finish();
