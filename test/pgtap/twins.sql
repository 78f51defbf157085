-- twins.sql: random searches among many equal vectors find what a sort finds, with the copy and on pages.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.5); END';
SET max_parallel_maintenance_workers = 0;
SET jit = off;
CREATE FUNCTION noise(size float8) RETURNS vector
RETURN ARRAY(SELECT size * (random() - 0.5) FROM generate_series(1, 128))::vector;
CREATE TABLE original AS SELECT copies, noise(1) AS v FROM unnest('{400, 1200}'::int[]) copies;
-- Each original also has near copies, which the packed copy can hardly tell from it.
CREATE TABLE source AS SELECT row_number() OVER (ORDER BY random()) AS id, random() AS lot, * FROM (
	SELECT false AS is_copy, noise(1) AS v FROM generate_series(1, 800)
	UNION ALL SELECT true, v FROM original, generate_series(1, copies)
	UNION ALL SELECT false, v + noise(size) FROM original, unnest('{0.001, 0.01}'::float8[]) size, generate_series(1, 6)) t;
CREATE TABLE item (id bigint, lot float8, is_copy bool, v vector(128)) WITH (autovacuum_enabled = off);

-- Returns the statements that lose a row at the original's distance.
CREATE FUNCTION losing_statements(use_copy bool) RETURNS SETOF text LANGUAGE plpgsql
SET hnsw.use_copy = on SET enable_seqscan = off AS $$
DECLARE
	query vector;
	statement text;
	found bigint;
	wanted bigint;
BEGIN
	PERFORM set_config('hnsw.use_copy', use_copy::text, true);
	FOR turn IN 1..24 LOOP
		SELECT v INTO query FROM original ORDER BY random() LIMIT 1;
		statement := format('SELECT count(*) FILTER (WHERE is_copy) FROM (SELECT is_copy FROM %%s WHERE %s ORDER BY v <-> $1 LIMIT %s) s',
			(ARRAY['true', 'NOT is_copy OR lot < 0.02', 'v <-> $1 < 0.001', 'v <-> $1 < 0.001 AND lot < 0.02'])[turn % 4 + 1],
			(ARRAY['5', '20', '300', CASE WHEN turn % 4 > 1 THEN 'ALL' ELSE '10' END])[floor(4 * random()) + 1]);
		EXECUTE format(statement, 'item') INTO found USING query;
		EXECUTE format(statement, '(SELECT * FROM item OFFSET 0) t') INTO wanted USING query;
		IF found < wanted THEN
			RETURN NEXT format('%s finds %s of %s', statement, found, wanted);
		END IF;
	END LOOP;
END $$;

CREATE FUNCTION check_index(options text, built int) RETURNS SETOF text LANGUAGE plpgsql AS $$
BEGIN
	TRUNCATE item;
	INSERT INTO item SELECT * FROM source WHERE id <= built;
	EXECUTE format('CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops) WITH (%s)', options);
	INSERT INTO item SELECT * FROM source WHERE id > built;
	ANALYZE item;
	PERFORM hnsw_merge('item_v'), hnsw_prewarm('item_v');
	FOR deletes IN 0..1 LOOP
		DELETE FROM item WHERE deletes = 1 AND is_copy AND lot > 0.05;
		RETURN QUERY SELECT is_empty(format('SELECT losing_statements(%L)', use_copy),
			format('%s, %s rows built, %s deletions, copy %s', options, built, deletes, use_copy)) FROM unnest('{t, f}'::bool[]) use_copy;
	END LOOP;
	DROP INDEX item_v;
END $$;

SELECT check_index('m = 16', 5000);
SELECT check_index('m = 16', 600);
SELECT check_index('layout = inline', 5000);

SELECT * FROM finish();
