-- returned_distances.sql: a search of the packed copy that returns distances measures its rows in the table alone.
-- Random searches give the same rows with and without the distance, and the distance has the operator's bits.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.25); END';
SET effective_io_concurrency = 0; -- PostgreSQL 18 counts the buffers that it reads ahead
SET max_parallel_maintenance_workers = 0;
SET jit = off;
CREATE FUNCTION noise() RETURNS vector
RETURN l2_normalize(ARRAY(SELECT (random() - 0.5) / d FROM generate_series(4, 603) d)::vector);
CREATE TABLE source AS SELECT id, random() AS lot, noise() AS v FROM generate_series(1, 1200) id;
UPDATE source SET v = (SELECT v FROM source o WHERE o.id = source.id - 1) WHERE id % 50 = 0;

-- Returns the statements that go wrong.
CREATE FUNCTION wrong_statements(operator text, type text) RETURNS SETOF text LANGUAGE plpgsql SET enable_sort = off AS $$
DECLARE
	distance text;
	clauses text;
	plain float8[];
	returned float8[];
	computed float8[];
	ids int[];
BEGIN
	FOR turn IN 1..15 LOOP
		distance := format('v %s %L::%s', operator, noise(), type);
		clauses := format('FROM item WHERE id > 0 %s ORDER BY %s LIMIT %s OFFSET %s',
			(ARRAY['', 'AND lot < 0.8', 'AND lot + 0 < 0.3'])[turn % 3 + 1], distance, (ARRAY[1, 3, 10, 40, 100])[turn % 5 + 1], turn % 2);
		EXECUTE format('SELECT array_agg(id), array_agg(d) FROM (SELECT id, %s AS d %s) s', distance, clauses) INTO ids, returned;
		EXECUTE format('SELECT ARRAY(SELECT %s FROM item WHERE id = ANY ($1) ORDER BY 1)', distance) INTO computed USING ids;
		EXECUTE format('SELECT ARRAY(SELECT %s FROM item WHERE id = ANY (ARRAY(SELECT id %s)) ORDER BY 1)', distance, clauses) INTO plain;
		IF returned IS DISTINCT FROM computed OR returned IS DISTINCT FROM plain THEN
			RETURN NEXT format('turn %s: returned %s, computed %s, without the distance %s', turn, returned, computed, plain);
		END IF;
	END LOOP;
END $$;

CREATE FUNCTION buffers_of_search(operator text, type text) RETURNS bigint LANGUAGE plpgsql SET enable_sort = off AS $$
DECLARE
	plan jsonb;
BEGIN
	FOR run IN 1..2 LOOP
		EXECUTE format('EXPLAIN (ANALYZE, BUFFERS, FORMAT json) SELECT v %s %L::%s FROM item WHERE id > 0 ORDER BY 1 LIMIT 100',
			operator, (SELECT v FROM source WHERE id = 1), type) INTO plan;
	END LOOP;
	RETURN (plan #>> '{0,Plan,Shared Hit Blocks}')::bigint + (plan #>> '{0,Plan,Shared Read Blocks}')::bigint;
END $$;

CREATE FUNCTION check_index(type text, opclass text, operator text, options text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	label text := format('%s %s (%s)', opclass, operator, options);
	wrong text := format('SELECT wrong_statements(%L, %L)', operator, type);
BEGIN
	EXECUTE format('CREATE TABLE item WITH (fillfactor = 80) AS SELECT id, lot, v::%s(600) FROM source', type);
	EXECUTE format('CREATE INDEX item_v ON item USING hnsw (v %s) WITH (%s) WHERE id > 0', opclass, options);
	ANALYZE item;
	PERFORM hnsw_prewarm('item_v');
	-- The row is read twice, and TOAST's leaf and chunks once. Rows with equal vectors also need their node.
	RETURN NEXT cmp_ok(buffers_of_search(operator, type), '<', 650::bigint, label || ': buffers of 100 rows');
	RETURN NEXT is_empty(wrong, label);
	UPDATE item SET lot = 1 - lot WHERE id % 5 = 0;
	UPDATE item SET id = -id WHERE id % 11 = 0;
	DELETE FROM item WHERE id % 7 = 0;
	INSERT INTO item SELECT id + 10000, lot, noise() FROM source LIMIT 40;
	RETURN NEXT is_empty(wrong, label || ', after writes');
	DROP TABLE item;
END $$;

SELECT check_index('vector', 'vector_cosine_ops', '<=>', 'm = 16');
SELECT check_index('vector', 'vector_l2_ops', '<->', 'm = 16');
SELECT check_index('vector', 'vector_ip_ops', '<#>', 'm = 16');
SELECT check_index('vector', 'vector_ip_ops', '<=>', 'normalized = on');
SELECT check_index('halfvec', 'halfvec_cosine_ops', '<=>', 'm = 16');

SELECT * FROM finish();
