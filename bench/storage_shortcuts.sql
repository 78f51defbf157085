-- storage_shortcuts.sql: the CPU time of whole statements with vecext.storage_shortcuts on and off.
-- Run it with psql as a superuser, in a database with vecext on Linux. It needs shared_buffers of 128 MB.
CREATE SCHEMA shortcuts;
SET search_path = shortcuts, public;
CREATE FUNCTION point_at(i int, dims int) RETURNS vector RETURN (
	SELECT array_agg(hashint8extended(i, d) % 500 + hashint8extended(i % 5, -d) % 1000)::real[]::vector FROM generate_series(1, dims) d);
CREATE TABLE short WITH (fillfactor = 80) AS
SELECT i AS id, jsonb_build_object('n', i % 20) AS payload, point_at(i, 128)::vector(128) AS v FROM generate_series(1, 20000) i;
CREATE TABLE long AS SELECT i AS id, point_at(i, 768)::vector(768) AS v FROM generate_series(1, 2000) i;
CREATE UNIQUE INDEX ON short (id);
CREATE INDEX ON short USING gin (payload payload_integer_ops (path = 'n'));
CREATE INDEX ON short USING hnsw (v vector_l2_ops);
VACUUM ANALYZE short, long;

CREATE FUNCTION cpu_us() RETURNS numeric RETURN split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::numeric / 1000;

-- Plans and runs a statement for a fifth of a second. Its parameter is a rising number.
CREATE FUNCTION cost(statement text, shortcuts boolean) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
	start numeric := cpu_us();
	runs int := 0;
BEGIN
	PERFORM set_config('vecext.storage_shortcuts', shortcuts::text, true);
	WHILE runs % 20 > 0 OR cpu_us() - start < 200000 LOOP
		runs := runs + 1;
		EXECUTE statement USING runs;
	END LOOP;
	RETURN round((cpu_us() - start) / runs);
END $$;

SET hnsw.use_copy = off;
SET vecext.hot_payload_updates = on;
SELECT name, min(cost(statement, true)) AS on_us, min(cost(statement, false)) AS off_us FROM (VALUES
	-- With any oversampling, no code is read without a pin.
	('search, all pinned', 'SET hnsw.oversampling = 1.001; SELECT id FROM short ORDER BY v <-> (SELECT v FROM short WHERE id = $1) LIMIT 10'),
	('search', 'SET hnsw.oversampling = 1; SELECT id FROM short ORDER BY v <-> (SELECT v FROM short WHERE id = $1) LIMIT 10'),
	('search among 200 ids', 'SELECT id FROM short WHERE id = ANY (ARRAY(SELECT generate_series($1 % 100, 20000, 100)))
		ORDER BY v <-> (SELECT v FROM short WHERE id = $1) LIMIT 10'),
	('exact search in TOAST', format('SELECT id FROM long ORDER BY v <-> %L LIMIT 10', point_at(0, 768))),
	('count', $$SELECT payload_count('short', '{"must": {"key": "n", "match": {"value": 3}}}')$$),
	('count by a bitmap scan', $$SELECT count(*) FROM short WHERE payload ~@ '{"must": {"key": "n", "match": {"value": 3}}}'$$)
) s (name, statement), generate_series(1, 3) GROUP BY name ORDER BY name;
SELECT 'update and merge' AS name, cost(statement, true) AS on_us, cost(statement, false) AS off_us
FROM CAST($$UPDATE short SET payload = payload || jsonb_build_object('at', ctid) WHERE id = $1 * 13 % 20000;
	SELECT hnsw_merge('short_v_idx') WHERE $1 % 100 = 0$$ AS text) statement;
DROP SCHEMA shortcuts CASCADE;
