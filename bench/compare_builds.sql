-- The data and the clock of bench/compare_builds. Takes the variables `rows` and `queries`.
CREATE EXTENSION vecext;
SELECT setseed(0.5);

CREATE TABLE centres AS
SELECT cluster, array_agg(random()) AS centre
FROM generate_series(0, 19) cluster, generate_series(1, 128) GROUP BY cluster;

CREATE FUNCTION point_near(wanted int) RETURNS vector LANGUAGE sql AS $$
	SELECT array_agg(x + 2 * random())::vector FROM centres, unnest(centre) x WHERE cluster = wanted
$$;

CREATE TABLE items AS
SELECT id, id % 20 AS cluster, id / 20 % 100 AS plain, id / 20 % 100 AS indexed, point_near(id % 20)::vector(128) AS v
FROM generate_series(1, :rows) id;
CREATE TABLE queries AS SELECT id % 20 AS cluster, point_near(id % 20) AS v FROM generate_series(1, :queries) id;
CREATE INDEX ON items (indexed);
CREATE INDEX items_v ON items USING hnsw (v vector_l2_ops);
VACUUM ANALYZE items, queries;

-- The time that this backend has run, as Linux counts it.
CREATE FUNCTION cpu_milliseconds() RETURNS float8 LANGUAGE sql AS $$
	SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::float8 / 1e6
$$;

CREATE FUNCTION measure(statement text, OUT milliseconds float8, OUT result text) LANGUAGE plpgsql AS $$
DECLARE
	begun float8 := cpu_milliseconds();
BEGIN
	IF statement LIKE 'SELECT%' THEN
		EXECUTE statement INTO result;
	ELSE
		EXECUTE statement;
	END IF;
	milliseconds := cpu_milliseconds() - begun;
END
$$;
