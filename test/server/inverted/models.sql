-- models.sql: embeddings of several made-up models, and what a search of items costs beside a new index.
CREATE EXTENSION vecext;
SELECT setseed(0.5);

-- Rows of length 1 in 40 topics. The last 20 are queries.
CREATE TABLE meaning AS SELECT id, l2_normalize(ARRAY(SELECT sin((id % 40 + 1.0) * j * j) + 3 * (random() - 0.5)
	FROM generate_series(1, 128) j)::vector) AS v FROM generate_series(1, 8020) id;
ALTER TABLE meaning ADD PRIMARY KEY (id);

-- Each model adds its own common direction, which is three times as long as the rest.
CREATE FUNCTION direction(model int) RETURNS vector IMMUTABLE
	RETURN ARRAY(SELECT sign(hashint4(model * 1000 + j)) * 3 / sqrt(128) FROM generate_series(1, 128) j)::vector;
CREATE FUNCTION embedded(model int, first int, last int) RETURNS TABLE (id int, v vector) STABLE
	LANGUAGE sql AS 'SELECT id, v + (SELECT direction(model)) FROM meaning WHERE id BETWEEN first AND last ORDER BY id';

-- The means of 20 searches through the table's one inverted index.
CREATE FUNCTION cost_of(relation regclass, model int, key text, OUT buffers float8, OUT distances float8, OUT recall float8)
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	query vector;
	search text;
	plan jsonb;
	hits int;
BEGIN
	SELECT 0, 0, 0 INTO buffers, distances, recall;
	FOR query IN SELECT v FROM embedded(model, 8001, 8020) LOOP
		search := format('SELECT id FROM %s ORDER BY %s %L LIMIT 10', relation, key, query);
		EXECUTE format('SELECT count(*) FROM (%s) found JOIN (SELECT id FROM %s ORDER BY (%s %L) + 0 LIMIT 10) best USING (id)',
			search, relation, key, query) INTO hits;
		EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || search INTO plan;
		plan := jsonb_path_query_first(plan, 'strict $.** ? (exists (@."Lists Scanned"))');
		buffers := buffers + ((plan->'Shared Hit Blocks')::int + (plan->'Shared Read Blocks')::int) / 20.0;
		distances := distances + (plan->'Distances Computed')::int / 20.0;
		recall := recall + hits / 200.0;
	END LOOP;
END $$;

-- How many times as much a search of items costs as with a new index. The new one gets the rows in a random order.
CREATE FUNCTION excess(model int, key text DEFAULT 'v <->') RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
	own record := cost_of('items', model, key);
	best record;
BEGIN
	CREATE TABLE fresh (LIKE items INCLUDING STORAGE);
	INSERT INTO fresh SELECT * FROM items ORDER BY hashint4(id);
	EXECUTE replace(replace(pg_get_indexdef('items_v'::regclass), 'items_v', 'fresh_v'), 'public.items', 'fresh');
	best := cost_of('fresh', model, key);
	DROP TABLE fresh;
	ASSERT own.recall >= least(best.recall - 0.02, 0.97), format('recall is %s instead of %s', own.recall, best.recall);
	ASSERT NOT EXISTS (SELECT FROM inverted_check('items_v')), (SELECT min(message) FROM inverted_check('items_v'));
	RETURN round(greatest(own.buffers / best.buffers, own.distances / best.distances)::numeric, 2);
END $$;
