-- exhausted_scans.sql: every kind of hnsw scan can be read to its end, also beside a packed copy that it does not use.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.7); END';
CREATE TABLE spot AS SELECT i AS id, ARRAY(SELECT random() - 0.5 FROM generate_series(1, 128) WHERE i > 0)::vector(128) AS v
FROM generate_series(1, 1200) i;
ANALYZE spot;

CREATE FUNCTION nearest(query text, most int) RETURNS int[] LANGUAGE plpgsql AS $$
DECLARE
	ids int[];
BEGIN
	EXECUTE format('SELECT ARRAY(SELECT id FROM spot ORDER BY v <-> (SELECT %s FROM spot WHERE id = 1) LIMIT %s)', query, most) INTO ids;
	RETURN ids;
END $$;

CREATE FUNCTION scans(definition text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	c record;
	ids int[];
	different int;
BEGIN
	EXECUTE 'CREATE INDEX near ON spot USING ' || definition;
	PERFORM nearest('v', 10); -- builds the copy
	FOR c IN SELECT * FROM unnest('{off, on}'::text[]) AS node,
		unnest(ARRAY['v', $q$vecquery_best_score('{}', ARRAY[v])$q$]) AS query,
		(VALUES ('hnsw.exact_search', 'on', true), ('hnsw.target_recall', '1', true), ('hnsw.target_recall', '0.9', false),
			('ivfflat.probes', '100', definition ^@ 'ivfflat'), ('hnsw.iterative_scan', 'strict_order', false),
			('hnsw.iterative_scan', 'relaxed_order', false), ('hnsw.rescore', 'off', false)) AS s (setting, value, finds_all)
	LOOP
		PERFORM set_config('vecext.enable_filtered_scan', c.node, true), set_config(c.setting, c.value, true);
		ids := nearest(c.query, 2000);
		different := count(DISTINCT id) FROM unnest(ids) id;
		RETURN NEXT ok(different = cardinality(ids) AND different >= CASE WHEN c.finds_all THEN 1200 ELSE 40 END,
			format('%s, %s = %s, Vector Search %s, %s: %s rows', definition, c.setting, c.value, c.node, c.query, different));
		EXECUTE 'RESET ' || c.setting;
	END LOOP;
	DROP INDEX near;
END $$;

SET client_min_messages = warning;
SET hnsw.debug_build_copy = on;
SET enable_sort = off;
SET jit = off;
SELECT scans('hnsw (v vector_l2_ops)');
SELECT scans('hnsw (v vector_l2_ops) WITH (layout = inline)');
SELECT scans('hnsw (v vector_l2_ops) WITH (layout = compact, exact = heap)');
SELECT scans('ivfflat (v vector_l2_ops)');

SELECT * FROM finish();
