-- rounded_values.sql: the default index of long vectors is small, and returns rows in the order of the table's
-- vectors although it stores them in 16 bits.
SELECT no_plan();
SET jit = off;
SET enable_sort = off;
SET max_parallel_maintenance_workers = 0;
DO 'BEGIN PERFORM setseed(0.5); END';

-- The first element makes the unit 2^-12. Siblings differ by less than that, in the elements that decide their
-- order. Some of them round to one vector. Every tenth family is too spiky to be rounded.
CREATE FUNCTION member(family int, nudge float8) RETURNS vector LANGUAGE sql IMMUTABLE AS $$
	SELECT array_agg(CASE WHEN d = 1 THEN 4.5 WHEN d < 10 THEN x + nudge * d
		ELSE x * CASE WHEN family % 10 = 0 THEN 0.001 ELSE 0.2 END END)::real[]::vector
	FROM generate_series(1, 256) AS d, float8(hashint4(family * 256 + d) / 2e9) AS x $$;
CREATE TABLE kin_source AS
SELECT i AS id, i % 7 AS tenant, member(i % 300, random() * 3e-5)::vector(256) AS v FROM generate_series(1, 1200) i;
CREATE TABLE kin_query AS SELECT member(i, 0) AS q FROM generate_series(1001, 1012) i;

-- Distances that differ from a sort's at the same rank, by more than the arithmetic of floats.
CREATE FUNCTION misplaced(operator text, filter text, k int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	search text := format('ARRAY(SELECT (v %s $1) %%s FROM kin WHERE %s ORDER BY 1 LIMIT %s)', operator, filter, k);
	query vector;
	wrong bigint;
	total bigint := 0;
BEGIN
	FOR query IN TABLE kin_query LOOP
		EXECUTE format('SELECT count(*) FROM unnest(%s, %s) AS ranks (found, sorted)
			WHERE (abs(found - sorted) < 2.5e-7 * (1 + abs(sorted))) IS NOT TRUE', format(search, ''), format(search, '+ 0 * id'))
		INTO wrong USING query;
		total := total + wrong;
	END LOOP;
	RETURN total;
END $$;

CREATE FUNCTION orders(opclass text, operator text, bound text) RETURNS SETOF text LANGUAGE plpgsql SET hnsw.ef_search = 600 AS $$
DECLARE
	c record;
BEGIN
	CREATE TABLE kin AS SELECT * FROM kin_source WHERE id <= 700;
	CREATE INDEX ON kin (tenant);
	EXECUTE format('CREATE INDEX kin_v ON kin USING hnsw (v %s) WITH (pending_limit = 9999)', opclass);
	PERFORM hnsw_prewarm('kin_v');
	INSERT INTO kin SELECT * FROM kin_source WHERE id BETWEEN 701 AND 1100;
	PERFORM hnsw_merge('kin_v');
	INSERT INTO kin SELECT * FROM kin_source WHERE id > 1100;
	DELETE FROM kin WHERE id % 11 = 0;
	ANALYZE kin;
	FOR c IN SELECT * FROM unnest('{on, off}'::text[]) AS copy, (VALUES
		('vecext.enable_filtered_scan', 'on', 'true'), ('vecext.enable_filtered_scan', 'off', 'true'),
		('hnsw.rescore', 'off', 'true'), ('hnsw.exact_search', 'on', 'true'),
		('vecext.filter_strategy', 'lazy', 'tenant < 4'), ('vecext.filter_strategy', 'exact', 'tenant < 4'),
		('vecext.filter_strategy', 'lazy', format('v %s $1 < %s', operator, bound)),
		('vecext.filter_strategy', 'exact', format('tenant < 4 AND v %s $1 < %s', operator, bound))) AS v (name, value, filter)
	LOOP
		PERFORM set_config('hnsw.use_copy', c.copy, true), set_config(c.name, c.value, true);
		RETURN NEXT is(misplaced(operator, c.filter, 25), 0::bigint, format('%s, %s', opclass, c));
		EXECUTE 'RESET ' || c.name;
	END LOOP;
	RESET hnsw.use_copy;
	RETURN NEXT is_empty($q$SELECT * FROM hnsw_check('kin_v', exclusive => true) WHERE level = 'error'$q$, opclass || ' is sound');
	DROP TABLE kin;
END $$;
SELECT orders('vector_l2_ops', '<->', '2.7');
SELECT orders('vector_ip_ops', '<#>', '-22.4');
SELECT orders('vector_cosine_ops', '<=>', '0.14');

CREATE TABLE kin AS TABLE kin_source;
CREATE INDEX kin_v ON kin USING hnsw (v vector_l2_ops) WITH (layout = compact, exact = int16);
SET hnsw.ef_search = 600;
SET hnsw.rescore = off;
SELECT is(misplaced('<->', 'true', 25), 0::bigint, 'an index that names exact = int16 is always rescored');
RESET hnsw.rescore;
RESET hnsw.ef_search;
DROP INDEX kin_v;

CREATE INDEX ON kin USING hnsw (v vector_l2_ops) WITH (layout = inline, exact = float16);
SELECT cmp_ok(misplaced('<->', 'true', 25), '>', 50::bigint, 'an order by rounded vectors would be noticed');

-- Size, and the reads of TOAST.
CREATE TABLE long AS SELECT i AS id, i % 5 AS tenant,
	ARRAY(SELECT (random() - 0.5) * CASE WHEN d < 20 THEN 5 ELSE 1 END FROM generate_series(1, 768) d WHERE i > 0)::vector(768) AS v
FROM generate_series(1, 2000) i;
CREATE INDEX long_v ON long USING hnsw (v vector_cosine_ops);
SELECT cmp_ok(pg_relation_size('long_v') / (2000 * 3072.0), '<', 0.8, 'the index is smaller than its vectors');

CREATE FUNCTION vectors_read(filter text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	toast_index oid := (SELECT indexrelid FROM pg_index JOIN pg_class ON indrelid = reltoastrelid WHERE relname = 'long');
	query vector := (SELECT avg(v) FROM long WHERE id <= 3);
	before bigint := pg_stat_get_xact_numscans(toast_index);
BEGIN
	EXECUTE format('SELECT id FROM long WHERE %s ORDER BY v <=> $1 LIMIT 10', filter) USING query;
	RETURN pg_stat_get_xact_numscans(toast_index) - before;
END $$;
SELECT cmp_ok(vectors_read('true'), '<=', 4::bigint, 'only near ties are read from the table');

DROP INDEX long_v;
CREATE INDEX long_v ON long USING hnsw (v vector_cosine_ops) WITH (exact = heap);
CREATE INDEX ON long (id);
ANALYZE long;
SELECT cmp_ok(vectors_read('id <= 100'), '>=', 100::bigint, 'without a copy, a selective filter reads all its vectors at first');
SELECT cmp_ok(min(vectors_read('id <= 100')), '<=', 50::bigint, 'and later only those that can win') FROM generate_series(1, 5);
REINDEX INDEX long_v;
DO $$ BEGIN PERFORM hnsw_prewarm('long_v'); END $$;
SELECT cmp_ok(vectors_read('id <= 100'), '<=', 50::bigint, 'with a lean copy, only those that can win');

-- A session's hints grow stale: TRUNCATE keeps the file of a table that is as new as this.
DROP INDEX long_v;
CREATE INDEX long_v ON long USING hnsw (v vector_cosine_ops) WITH (copy = off);
CREATE TABLE long_source AS TABLE long;
CREATE FUNCTION wrong_results() RETURNS bigint LANGUAGE sql AS $$
	SELECT count(*) FROM long_source q WHERE q.id BETWEEN 1001 AND 1020
		AND ARRAY(SELECT id FROM long WHERE id <= 100 ORDER BY v <=> q.v LIMIT 10)
		<> ARRAY(SELECT id FROM long WHERE id <= 100 ORDER BY (v <=> q.v) + 0 * id LIMIT 10) $$;
SELECT is(wrong_results(), 0::bigint, 'a filter is exact while the nodes of rows are learned');
SELECT cmp_ok(vectors_read('id <= 100'), '<=', 4::bigint, 'and then reads only near ties');
TRUNCATE long;
INSERT INTO long SELECT * FROM long_source WHERE id <= 900 ORDER BY id DESC;
DO $$ BEGIN PERFORM hnsw_merge('long_v'); END $$;
UPDATE long SET v = v * v WHERE id <= 10;
SELECT is(wrong_results(), 0::bigint, 'also when other rows have their addresses, or are pending');

-- Near copies, built and merged beside a packed copy that cannot tell them apart.
CREATE TABLE frame_source AS SELECT i AS id, ARRAY(SELECT sin(i % 5 * j * j + j)
		+ 0.003 * (a * sin(j) + b * sin(2 * j) + c * sin(3 * j) + d * sin(5 * j) + e * sin(7 * j))
	FROM generate_series(1, 256) j)::vector(256) AS v
FROM (SELECT i, random() a, random() b, random() c, random() d, random() e FROM generate_series(1, 3000) i) r;
CREATE TABLE frame AS SELECT * FROM frame_source WHERE id <= 1000;
CREATE INDEX frame_v ON frame USING hnsw (v vector_l2_ops);
DO $$ BEGIN PERFORM hnsw_prewarm('frame_v'); END $$;
INSERT INTO frame SELECT * FROM frame_source WHERE id > 1000;
DO $$ BEGIN PERFORM hnsw_merge('frame_v'); END $$;
SELECT cmp_ok(hnsw_recall('frame_v')::numeric, '>=', 0.98, 'near copies are found');

-- Groups that codes cannot order, searched from within and from outside, and vectors of many lengths.
CREATE FUNCTION noise(seed int, scale float8) RETURNS vector LANGUAGE sql IMMUTABLE AS $$
	SELECT array_agg(scale * hashint4(seed * 256 + d) / 2.147e9)::real[]::vector FROM generate_series(1, 256) d $$;
CREATE FUNCTION share_found(search text) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
	share numeric;
BEGIN
	EXECUTE format('SELECT count(*) FILTER (WHERE id = ANY (found)) / count(*)::numeric
		FROM (SELECT ARRAY(%s) AS found, ARRAY(%s) AS sorted FROM kin_query OFFSET 0) AS both_ways, unnest(sorted) AS id',
		format(search, '(v <-> q)'), format(search, '(v <-> q) + 0 * id')) INTO share;
	RETURN share;
END $$;
CREATE FUNCTION finds(name text, value text, query text, search text, least_share numeric) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	copy text;
BEGIN
	DROP TABLE kin, kin_query;
	EXECUTE format('CREATE TABLE kin AS SELECT i AS id, (%s)::vector(256) AS v FROM generate_series(1, 3000) i', value);
	EXECUTE format('CREATE TABLE kin_query AS SELECT %s AS q FROM generate_series(1, 20) i', query);
	CREATE INDEX kin_v ON kin USING hnsw (v vector_l2_ops);
	PERFORM hnsw_prewarm('kin_v');
	FOREACH copy IN ARRAY '{off, on}'::text[] LOOP
		PERFORM set_config('hnsw.use_copy', copy, true);
		RETURN NEXT cmp_ok(share, '>=', least_share, format('%s, copy %s: %s', name, copy, round(share, 2))) FROM share_found(search) AS share;
	END LOOP;
END $$;
SELECT finds('within a tight group', 'noise(-(i % 3), 1) + noise(i, 0.15)', 'noise(-(i % 3), 1) + noise(i + 5000, 0.15)',
	'SELECT id FROM kin ORDER BY %s LIMIT 10', 0.9);
SELECT finds('beside a tight group', 'noise(-(i % 3), 1) + noise(i, 0.03)', 'noise(-(i % 3), 1) + noise(i + 5000, 0.7)',
	'SELECT id FROM kin ORDER BY %s LIMIT 10', 0.95);
SET vecext.filter_strategy = lazy;
SELECT finds('matches in another group', 'noise(-(i % 3), 1) + noise(i, 0.02)', 'noise(-1, 1) + noise(i + 5000, 0.02)',
	'SELECT id FROM kin WHERE id %% 3 = 0 ORDER BY %s LIMIT 10', 0.8);
SELECT finds('an equal vector', own, own, 'SELECT id FROM kin WHERE %1$s <= 1e-6 ORDER BY %1$s LIMIT 1', 1)
FROM text('noise(-(i % 20), 1 + i % 7) + noise(i, 0.5 * (1 + i % 7))') AS own;
RESET vecext.filter_strategy;

-- Near copies get equal estimates, so an inline index can discard one twice.
CREATE TABLE twins AS SELECT i AS id, (noise(200000 + i % 3, 1) + noise(i, 0.0005))::vector(256) AS v FROM generate_series(1, 900) i;
CREATE INDEX ON twins USING hnsw (v vector_ip_ops) WITH (layout = inline);
SET vecext.enable_filtered_scan = off;
SET hnsw.iterative_scan = relaxed_order;
SELECT is(count(DISTINCT (q.id, found.id)), 40 * 900::bigint, 'an iterative scan returns each row once')
FROM twins q, LATERAL (SELECT id FROM twins ORDER BY v <#> q.v LIMIT 900) found WHERE q.id <= 40;

CREATE TABLE single (v vector(256));
CREATE INDEX single_v ON single USING hnsw (v vector_l2_ops);
INSERT INTO single VALUES (member(1, 0));
SELECT is(hnsw_merge('single_v'), 1::bigint, 'an empty index needs no sample');

SELECT * FROM finish();
