-- agreement.sql: compares hnsw indexes on a column `val` of any type with sequential scans.
\set ECHO none

-- The k smallest distances to several queries, by the index and without it: how
-- many queries differ? A row is its distance, since rows may tie, and that may be
-- rounded another way in the index. ef_search is that of the session.
CREATE FUNCTION disagreements(tab regclass, op text, queries anyarray, k int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	query text := format('SELECT array_agg(d) FROM (SELECT (val %1$s $1)::float4 AS d FROM %2$s
		WHERE val IS NOT NULL ORDER BY val %1$s $1 LIMIT %3$s) q', op, tab, k);
	by_index float4[];
	by_scan float4[];
	wrong bigint := 0;
BEGIN
	FOR i IN 1..cardinality(queries) LOOP
		SET LOCAL enable_seqscan = off;
		SET LOCAL enable_indexscan = on;
		EXECUTE query INTO by_index USING queries[i];
		SET LOCAL enable_seqscan = on;
		SET LOCAL enable_indexscan = off;
		EXECUTE query INTO by_scan USING queries[i];
		IF cardinality(by_index) <> cardinality(by_scan) OR EXISTS (
			SELECT FROM unnest(by_index, by_scan) AS d (a, b) WHERE abs(a - b) > 1e-5 * (abs(b) + 1)) THEN
			wrong := wrong + 1;
		END IF;
	END LOOP;
	SET LOCAL enable_seqscan = off;
	SET LOCAL enable_indexscan = on;
	RETURN wrong;
END
$$;

-- Builds an index on two thirds of the samples, inserts the rest, and merges them.
CREATE FUNCTION try_index(type text, op text, opclass text, samples anyarray, queries anyarray, options text DEFAULT NULL,
	OUT code_bits int, OUT values_in text, OUT built bigint, OUT pending bigint, OUT merged bigint, OUT faults bigint)
LANGUAGE plpgsql AS $$
DECLARE
	first_rows int := cardinality(samples) * 2 / 3;
BEGIN
	EXECUTE format('CREATE TABLE s (id int, val %s)', type);
	INSERT INTO s SELECT i, samples[i] FROM generate_series(1, first_rows) i;
	EXECUTE format('CREATE INDEX s_idx ON s USING hnsw (val %s) %s', opclass, 'WITH (' || options || ')');
	SELECT h.code_bits, h.values_in INTO code_bits, values_in FROM hnsw_stats('s_idx') h;
	built := disagreements('s', op, queries, 20);
	INSERT INTO s SELECT i, samples[i] FROM generate_series(first_rows + 1, cardinality(samples)) i;
	INSERT INTO s VALUES (0, NULL);
	pending := disagreements('s', op, queries, 20);
	PERFORM hnsw_merge('s_idx');
	merged := disagreements('s', op, queries, 20);
	SELECT count(*) FROM hnsw_check('s_idx', exclusive => true) c WHERE c.level = 'error' INTO faults;
	DROP TABLE s;
END
$$;
\set ECHO all
