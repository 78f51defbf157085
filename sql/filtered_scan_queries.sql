-- The node Vector Search in queries as applications write them.
SET max_parallel_workers_per_gather = 0;
SET jit = off;
SET enable_seqscan = off;
CREATE TABLE notes (id int PRIMARY KEY, author int, body text, v vector(3));
CREATE TABLE authors (id int PRIMARY KEY, country text);
INSERT INTO notes SELECT i, i % 50, CASE WHEN i % 20 = 0 THEN 'an old word' ELSE 'none' END, ARRAY[i, i % 10, 1]::vector FROM generate_series(1, 2000) i;
INSERT INTO authors SELECT i, CASE WHEN i % 10 = 0 THEN 'fr' ELSE 'it' END FROM generate_series(0, 49) i;
CREATE INDEX notes_v ON notes USING hnsw (v vector_l2_ops);
CREATE INDEX notes_body ON notes USING gin (to_tsvector('english', body));
CREATE INDEX notes_author ON notes (author);
ANALYZE notes, authors;
-- A query's rows, if they are the same as without the index.
CREATE FUNCTION rows_of(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE expected text; found text;
BEGIN
	SET LOCAL enable_indexscan = off; SET LOCAL enable_bitmapscan = off; SET LOCAL enable_seqscan = on;
	EXECUTE format('SELECT string_agg(r::text, '' '') FROM (%s) r', query) INTO expected;
	SET LOCAL enable_indexscan = on; SET LOCAL enable_bitmapscan = on; SET LOCAL enable_seqscan = off;
	EXECUTE format('SELECT string_agg(r::text, '' '') FROM (%s) r', query) INTO found;
	RETURN CASE WHEN found IS DISTINCT FROM expected THEN found || ' instead of ' || expected ELSE found END;
END $$;
CREATE FUNCTION searches(query text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || query INTO plan;
	RETURN jsonb_path_query_first(plan, 'strict $.** ? (@."Custom Plan Provider" == "Vector Search").Searches');
END $$;

-- further keys and ties need one row more, not another search
SELECT searches($$SELECT id FROM notes ORDER BY v <-> '[900.2,3.1,1]', id LIMIT 10$$) AS keys,
	searches($$SELECT id FROM notes ORDER BY v <-> '[900.2,3.1,1]' FETCH FIRST 10 ROWS WITH TIES$$) AS ties,
	searches($$SELECT id FROM notes WHERE author < 40 ORDER BY v <-> '[900.2,3.1,1]', id OFFSET 5 LIMIT 10$$) AS filtered;
PREPARE by_author(int, int) AS SELECT id FROM notes WHERE author = $1 ORDER BY v <-> '[900.2,3.1,1]' LIMIT $2;
PREPARE page(int, int) AS SELECT id FROM notes ORDER BY v <-> '[900.2,3.1,1]', id LIMIT $1 OFFSET $2;
SET plan_cache_mode = force_generic_plan;
SELECT searches('EXECUTE page(50, 100)') AS page, searches('EXECUTE by_author(7, 3)') AS by_author;
RESET plan_cache_mode;
SELECT rows_of($$SELECT count(*) FROM (SELECT id FROM notes ORDER BY v <-> '[900,3,1]' FETCH FIRST 3 ROWS WITH TIES) s$$) AS with_ties;
-- a query that turns out to be NULL: so are all distances, and further keys decide
SELECT rows_of($$SELECT v <-> (SELECT v FROM notes WHERE id = -1) FROM notes ORDER BY 1 LIMIT 2$$) AS distances,
	rows_of($$SELECT id, v <-> (SELECT v FROM notes WHERE id = -1) FROM notes ORDER BY 2, id DESC LIMIT 2$$) AS keys,
	rows_of($$SELECT id, v <-> (SELECT v FROM notes WHERE id = -1) FROM notes WHERE author < 40 ORDER BY 2, id % 100 DESC, id LIMIT 2$$) AS filtered,
	rows_of($$SELECT count(*) FROM (SELECT FROM notes ORDER BY v <-> (SELECT v FROM notes WHERE id = -1) FETCH FIRST 2 ROWS WITH TIES) s$$) AS ties;

-- more rows than hnsw.ef_search, counted by a LIMIT above a window or around a subquery,
-- or by a cursor
SELECT count(*) FROM (SELECT id, rank() OVER (ORDER BY v <-> '[900.2,3.1,1]') FROM notes ORDER BY v <-> '[900.2,3.1,1]' LIMIT 100) s;
SELECT count(*) FROM (SELECT id FROM (SELECT id FROM notes ORDER BY v <-> '[900.2,3.1,1]') nearest LIMIT 100) s;
BEGIN;
DECLARE nearest CURSOR FOR SELECT id > 0 AS found FROM notes ORDER BY v <-> '[900.2,3.1,1]';
MOVE 99 FROM nearest;
FETCH 1 FROM nearest;
COMMIT;

-- a window over all rows counts them all
SELECT rows_of($$SELECT id, count(*) OVER () FROM notes WHERE author < 40 ORDER BY v <-> '[900.2,3.1,1]' LIMIT 2$$);
SELECT rows_of($$SELECT id, rank() OVER (ORDER BY v <-> '[900.2,3.1,1]'), count(*) OVER () FROM notes ORDER BY v <-> '[900.2,3.1,1]' LIMIT 2$$);

-- hybrid search by ranks
SELECT rows_of($$WITH semantic AS (SELECT id, rank() OVER (ORDER BY v <-> '[900.2,3.1,1]') AS rank FROM notes ORDER BY v <-> '[900.2,3.1,1]' LIMIT 20),
		words AS (SELECT id, rank() OVER (ORDER BY id) AS rank FROM notes, plainto_tsquery('english', 'old') query
			WHERE to_tsvector('english', body) @@ query ORDER BY id LIMIT 60)
	SELECT coalesce(semantic.id, words.id) AS id FROM semantic FULL JOIN words USING (id)
	ORDER BY coalesce(1.0 / (60 + semantic.rank), 0) + coalesce(1.0 / (60 + words.rank), 0) DESC, 1 LIMIT 5$$);

-- joins, IN, EXISTS, NOT EXISTS
SELECT rows_of($$SELECT n.id, a.id FROM notes n JOIN authors a ON a.id = n.author WHERE a.country = 'fr' ORDER BY n.v <-> '[900.2,3.1,1]' LIMIT 4$$);
SELECT rows_of($$SELECT id FROM notes WHERE author IN (SELECT id FROM authors WHERE country = 'fr') ORDER BY v <-> '[900.2,3.1,1]' LIMIT 4$$);
SELECT rows_of($$SELECT id FROM notes n WHERE EXISTS (SELECT FROM authors a WHERE a.id = n.author AND country = 'fr') OR id = 901 ORDER BY v <-> '[900.2,3.1,1]' LIMIT 4$$);
SELECT rows_of($$SELECT a.id FROM authors a WHERE NOT EXISTS (SELECT FROM notes n WHERE n.v <-> '[900.2,3.1,1]' < 46 AND n.author = a.id - 1) ORDER BY 1$$);
SELECT rows_of($$SELECT a.id, (SELECT n.id FROM notes n WHERE n.author = a.id ORDER BY n.v <-> '[900.2,3.1,1]' LIMIT 1) FROM authors a WHERE a.id < 4 ORDER BY 1$$);
SELECT rows_of($$SELECT DISTINCT ON (author) author, id FROM (SELECT * FROM notes ORDER BY v <-> '[900.2,3.1,1]' LIMIT 60) s WHERE author < 3 ORDER BY author, v <-> '[900.2,3.1,1]'$$);
-- subqueries among the columns, which change with the outer row, too
SELECT rows_of($$SELECT q.id, near.* FROM (VALUES (1, '[100.2,3.1,1]'::vector), (2, '[500.2,3.1,1]')) q (id, v), LATERAL (SELECT n.id,
	(SELECT count(*) FROM authors a WHERE a.id <= n.author + 9 AND a.id > (SELECT min(b.id) FROM authors b WHERE b.id > q.id * 3)) AS authors
	FROM notes n ORDER BY n.v <-> q.v LIMIT 2) near$$);
EXPLAIN (COSTS OFF) SELECT id, (SELECT country FROM authors a WHERE a.id = n.author) FROM notes n ORDER BY v <-> '[100.2,3.1,1]' LIMIT 2;

-- a function as applications have it, by each kind of plan
CREATE FUNCTION match_notes(query vector, threshold float8, most int) RETURNS TABLE (id int, similarity float8) LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN QUERY SELECT n.id, 1 - (n.v <-> query) FROM notes n WHERE 1 - (n.v <-> query) > threshold ORDER BY n.v <-> query LIMIT most;
END $$;
SELECT id FROM match_notes('[900.2,3.1,1]', -5, 3);
SELECT count(*) FROM match_notes('[900.2,3.1,1]', -5, 100);
SET plan_cache_mode = force_generic_plan;
SELECT id FROM match_notes('[900.2,3.1,1]', -5, 3);
SELECT count(*) FROM match_notes('[900.2,3.1,1]', -5, 100);
RESET plan_cache_mode;

-- the row of a cursor
BEGIN;
DECLARE nearest CURSOR FOR SELECT id FROM notes WHERE author < 40 ORDER BY v <-> '[900.2,3.1,1]';
FETCH 2 FROM nearest;
UPDATE notes SET body = 'seen' WHERE CURRENT OF nearest;
SELECT id FROM notes WHERE body = 'seen';
ROLLBACK;
-- memory is that of the rows found, not of all that there could be
BEGIN;
SET LOCAL vecext.filter_strategy = lazy;
DECLARE within CURSOR FOR SELECT id FROM notes WHERE v <-> '[900.2,3.1,1]' < 20;
FETCH 1 FROM within;
SELECT sum(total_bytes) < 10000000 AS little FROM pg_backend_memory_contexts WHERE name = 'hnsw search';
ROLLBACK;
-- nor is it that of all rows that are gone over, and what there was no room for comes all the same:
-- rows with equal distances, and without one
CREATE TABLE many (id int, v vector(2));
INSERT INTO many SELECT i, CASE WHEN i % 50 > 0 THEN ARRAY[i % 100, i % 3]::vector END FROM generate_series(1, 12000) i;
CREATE INDEX many_v ON many USING hnsw (v vector_l2_ops);
ANALYZE many;
SET work_mem = '64kB';
SET vecext.filter_strategy = 'table';
BEGIN;
DECLARE nearest CURSOR FOR SELECT id FROM many WHERE id % 12 > 0 ORDER BY v <-> '[50.2,1.1]';
FETCH 1 FROM nearest;
SELECT sum(total_bytes) < 150000 AS little FROM pg_backend_memory_contexts WHERE name = 'hnsw search';
ROLLBACK;
SELECT searches($$SELECT id FROM many WHERE id % 12 > 0 ORDER BY v <-> '[50.2,1.1]'$$);
SELECT count(*), count(DISTINCT id), count(d) AS near, count(*) FILTER (WHERE d < before OR (d IS NOT NULL AND number > 10800)) AS misplaced FROM
	(SELECT id, d, lag(d) OVER () AS before, row_number() OVER () AS number FROM
		(SELECT id, v <-> '[50.2,1.1]' AS d FROM many WHERE id % 12 > 0 ORDER BY v <-> '[50.2,1.1]') s) s;
RESET work_mem;
RESET vecext.filter_strategy;
DROP TABLE many;

-- where a row that a range misses would show as one too many, the table is read
SELECT joined, searches('SELECT FROM ' || joined) FROM unnest(ARRAY[
	$$authors a LEFT JOIN notes n ON n.author = a.id AND n.v <-> '[900.2,3.1,1]' < 20$$,
	$$notes n LEFT JOIN authors a ON n.author = a.id WHERE n.v <-> '[900.2,3.1,1]' < 20$$,
	$$authors a LEFT JOIN notes n ON n.author = a.id ORDER BY n.v <-> '[900.2,3.1,1]' LIMIT 3$$,
	$$authors a LEFT JOIN (SELECT DISTINCT author FROM notes WHERE v <-> '[900.2,3.1,1]' < 20) n ON n.author = a.id$$,
	$$authors a LEFT JOIN (SELECT author FROM notes WHERE v <-> '[900.2,3.1,1]' < 20 ORDER BY v <-> '[900.2,3.1,1]' LIMIT 3) n ON n.author = a.id$$]) joined;
SELECT query, searches(query) FROM unnest(ARRAY[
	$$SELECT id FROM authors WHERE id NOT IN (SELECT author FROM notes WHERE v <-> '[900.2,3.1,1]' < 20)$$,
	$$SELECT id <> ALL (SELECT author FROM notes WHERE v <-> '[900.2,3.1,1]' < 20) FROM authors$$,
	$$SELECT id FROM authors a WHERE id < 4 OR NOT EXISTS (SELECT FROM notes n WHERE author % 50 = a.id AND v <-> '[900.2,3.1,1]' < 20)$$,
	$$SELECT id FROM authors WHERE id NOT IN (SELECT author FROM notes WHERE v <-> '[900.2,3.1,1]' < 20 ORDER BY v <-> '[900.2,3.1,1]' LIMIT 3)$$,
	$$SELECT id FROM notes WHERE id NOT IN (SELECT id FROM authors) AND v <-> '[900.2,3.1,1]' < 20$$,
	$$SELECT id FROM authors EXCEPT SELECT author FROM notes WHERE v <-> '[900.2,3.1,1]' < 2$$,
	$$SELECT author FROM notes WHERE v <-> '[900.2,3.1,1]' < 2 EXCEPT SELECT id FROM authors$$]) query;
-- even by a graph of few edges, which does not lead to all rows, there is no row too many
CREATE TABLE thin (id int, v vector(32));
INSERT INTO thin SELECT i, (SELECT array_agg(((hashint4(i * 32 + j) & 65535) / 65536.0)::real ORDER BY j)::vector FROM generate_series(1, 32) j)
	FROM generate_series(1, 4000) i;
SET max_parallel_maintenance_workers = 0; -- the same graph each time
CREATE INDEX thin_v ON thin USING hnsw (v vector_l2_ops) WITH (m = 2, ef_construction = 4);
RESET max_parallel_maintenance_workers;
ANALYZE thin;
SELECT v AS tenth FROM thin WHERE id = 10 \gset
SELECT rows_of(format($$SELECT count(*), count(b.id) FROM thin a LEFT JOIN thin b ON b.id = a.id AND b.v <-> %L < 1.8$$, :'tenth')) AS left_join,
	rows_of(format($$SELECT count(*) FROM thin a WHERE NOT EXISTS (SELECT FROM thin b WHERE b.id = a.id AND b.v <-> %L < 1.8)$$, :'tenth')) AS anti_join,
	rows_of(format($$SELECT count(*) FROM (SELECT id FROM thin WHERE v <-> %L < 1.8) a FULL JOIN thin b USING (id) WHERE a.id IS NULL OR b.id IS NULL$$, :'tenth')) AS full_join;
-- a join reads more rows of a range than LIMIT has: those that a later search finds nearer come, too
CREATE FUNCTION rows_read(near vector) RETURNS int LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
	EXECUTE format('EXPLAIN (ANALYZE, FORMAT JSON) SELECT FROM thin JOIN authors a ON a.id = thin.id + 10000 WHERE v <-> %L < 2.1 LIMIT 1', near) INTO plan;
	RETURN jsonb_path_query_first(plan, 'strict $.** ? (@."Custom Plan Provider" == "Vector Search")."Actual Rows"')::int;
END $$;
SET enable_hashjoin = off;
SET enable_mergejoin = off;
SELECT sum(rows_read(q.v)) - sum((SELECT count(*) FROM thin WHERE (v <-> q.v) + 0 * id < 2.1)) AS missed FROM thin q WHERE id <= 20;
RESET enable_hashjoin;
RESET enable_mergejoin;
-- nor too few for aggregates that want an order, nor for windows that look at the last one, in the query or around it
SET enable_seqscan = off;
SELECT cardinality(array_agg(id ORDER BY v <-> :'tenth')) AS ordered FROM thin;
RESET enable_seqscan;
SELECT rows_of(format($$SELECT id, count(*) OVER () FROM (SELECT id FROM thin ORDER BY v <-> %L) s LIMIT 1$$, :'tenth')) AS around,
	rows_of(format($$SELECT id, percent_rank() OVER w, cume_dist() OVER w, ntile(4) OVER w FROM thin WINDOW w AS (ORDER BY v <-> %1$L)
		ORDER BY v <-> %1$L LIMIT 1 OFFSET 999$$, :'tenth')) AS shares,
	rows_of(format($$SELECT last_value(id) OVER w, nth_value(id, 3999) OVER w FROM thin WINDOW w AS (ORDER BY v <-> %1$L
		ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) ORDER BY v <-> %1$L LIMIT 1$$, :'tenth')) AS last;
SELECT searches($$SELECT id, count(*) OVER () FROM (SELECT id FROM notes ORDER BY v <-> '[900.2,3.1,1]' LIMIT 20) s$$) AS limited,
	searches($$SELECT id, last_value(id) OVER (ORDER BY v <-> '[900.2,3.1,1]') FROM notes ORDER BY v <-> '[900.2,3.1,1]' LIMIT 20$$) AS so_far;

-- all rows within a distance are changed, not nearly all: the table is read
RESET enable_seqscan;
EXPLAIN (COSTS OFF) DELETE FROM notes WHERE v <-> '[900.2,3.1,1]' < 20;
EXPLAIN (COSTS OFF) UPDATE notes SET body = '' WHERE v <-> '[900.2,3.1,1]' < 20;
DROP TABLE notes, authors, thin;
DROP FUNCTION rows_of, searches, match_notes, rows_read;
