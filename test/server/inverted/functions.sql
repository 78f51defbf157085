-- functions.sql: writes and comparisons for tests of inverted indexes, with the values of the table pool.
CREATE FUNCTION pooled(n bigint) RETURNS pool.v%TYPE STABLE LANGUAGE sql RETURN (SELECT v FROM pool WHERE seed = n % 500);

-- The query for a value of the pool. A pool of texts brings its own.
CREATE FUNCTION query_of(anyelement) RETURNS anyelement IMMUTABLE LANGUAGE sql AS 'SELECT $1';

CREATE SEQUENCE ids;
CREATE PROCEDURE add_rows(n int) LANGUAGE plpgsql AS $$ BEGIN
	INSERT INTO items SELECT id, pooled(id) FROM (SELECT nextval('ids') id FROM generate_series(1, n)) i;
END $$;

-- Inserts, updates and deletes some rows. Each client has its own rows, so they never deadlock.
CREATE PROCEDURE churn(client int) LANGUAGE plpgsql AS $$ BEGIN
	CALL add_rows(12);
	UPDATE items SET v = pooled(id + 1) WHERE id IN (SELECT id FROM items WHERE id % 4 = client ORDER BY id DESC LIMIT 3);
	DELETE FROM items WHERE id IN (SELECT id FROM items WHERE id % 4 = client ORDER BY id LIMIT 10);
END $$;

CREATE FUNCTION by_index(query pool.v%TYPE, k int, candidates int DEFAULT 1000000)
RETURNS TABLE (id bigint, distance float8) STABLE LANGUAGE plpgsql
SET enable_seqscan = off SET enable_sort = off SET inverted.candidates = 1 SET inverted.effort = 1 AS $$
DECLARE
	scans bigint := pg_stat_get_xact_numscans('items_v'::regclass);
BEGIN
	PERFORM set_config('inverted.candidates', candidates::text, true),
		set_config('inverted.effort', candidates::text, true);
	RETURN QUERY EXECUTE 'SELECT id, v <#> $1 FROM items ORDER BY v <#> $1 LIMIT $2' USING query_of(query), k;
	ASSERT pg_stat_get_xact_numscans('items_v'::regclass) > scans, 'the index was not used';
END $$;

-- Raises an error unless the index answers as a sequential scan does under the same snapshot.
CREATE FUNCTION compare(seed int, k int) RETURNS void STABLE LANGUAGE plpgsql AS $$
DECLARE
	query pool.v%TYPE := coalesce(pooled(seed), pooled(1));
	got record;
BEGIN
	SELECT coalesce(array_agg(distance ORDER BY ordinality), '{}') distances, count(*) = count(DISTINCT id) once INTO got
	FROM by_index(query, k) WITH ORDINALITY;
	ASSERT got.once, 'a row came twice';
	ASSERT got.distances = ARRAY(SELECT d FROM (SELECT v <#> (SELECT query_of(query)) d FROM items OFFSET 0) a ORDER BY d LIMIT k),
		format('query %s has other distances', seed);
	IF pg_typeof(query) IN ('multivec', 'vector') THEN
		ASSERT (SELECT count(DISTINCT id) = cardinality(got.distances)
				AND array_agg(distance ORDER BY ordinality) IS NOT DISTINCT FROM array_agg(distance ORDER BY distance)
			FROM by_index(query, k, 20) WITH ORDINALITY), 'a search by centroids lacks rows or order';
	END IF;
END $$;

-- The same for the bitmap of && or @@, which multivectors and dense vectors do not have.
CREATE FUNCTION compare_matches(seed int) RETURNS void STABLE LANGUAGE plpgsql
SET enable_seqscan = off SET enable_indexscan = off AS $$
DECLARE
	query pool.v%TYPE := coalesce(pooled(seed), pooled(1));
	scans bigint := pg_stat_get_xact_numscans('items_v'::regclass);
	same boolean;
BEGIN
	IF pg_typeof(query) NOT IN ('multivec', 'vector') THEN
		EXECUTE format('SELECT ARRAY(SELECT id FROM items WHERE v %1$s (SELECT $1) ORDER BY id)
				= ARRAY(SELECT id FROM items WHERE coalesce(v %1$s $1, false) ORDER BY id)',
			CASE pg_typeof(query) WHEN 'sparsevec'::regtype THEN '&&' ELSE '@@' END) INTO same USING query_of(query);
		ASSERT same, format('query %s has other matches', seed);
		ASSERT pg_stat_get_xact_numscans('items_v'::regclass) > scans, 'the index was not used';
	END IF;
END $$;

CREATE FUNCTION verify() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	fault text := (SELECT min(message) FROM inverted_check('items_v'));
BEGIN
	ASSERT fault IS NULL, fault;
END $$;
