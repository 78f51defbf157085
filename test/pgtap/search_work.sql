-- search_work.sql: a search reads the indexes and lists of keys that save work, and no others.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.25); END';
SET jit = off;
SET max_parallel_workers_per_gather = 0;
SET max_parallel_maintenance_workers = 0;
SET hnsw.debug_build_copy = on;
CREATE FUNCTION q() RETURNS vector IMMUTABLE RETURN array_fill(0.5, '{8}')::vector;
CREATE TABLE folder AS SELECT i AS id, jsonb_build_object('open', i % 5 < 2) AS meta, md5(i::text) AS title
FROM generate_series(0, 19999) i;
CREATE TABLE page WITH (autovacuum_enabled = off) AS SELECT i AS id, i AS folder, i % 100 AS day, i % 100 AS shelf,
	format('all w%s', i % 199) AS body,
	ARRAY(SELECT random() FROM generate_series(1, 8) WHERE i >= 0)::vector(8) AS v FROM generate_series(0, 19999) i;
CREATE UNIQUE INDEX ON folder (id);
CREATE UNIQUE INDEX ON page (id);
CREATE INDEX by_folder ON page (folder);
CREATE INDEX by_day ON page (day);
VACUUM ANALYZE folder, page;
UPDATE page SET day = 500 WHERE id < 3000; -- the statistics know no such day
CREATE INDEX words ON page USING inverted (body text_bm25_ops);
CREATE INDEX graph ON page USING hnsw (v vector_l2_ops) WITH (m = 8, ef_construction = 16);
GRANT SELECT ON folder, page TO pg_monitor;

CREATE FUNCTION plan_of(statement text) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) ' || statement INTO plan;
	RETURN plan;
END $$;
CREATE FUNCTION rows_checked(statement text) RETURNS int
	RETURN jsonb_path_query_first(plan_of(statement), 'strict $.**."Rows Checked"')::int;
CREATE FUNCTION planned_cost(statement text) RETURNS numeric RETURN (plan_of(statement) #> '{0,Plan,Total Cost}')::numeric;
-- By all scans of an index, or all sequential scans of a table.
CREATE FUNCTION rows_read(statement text, relation text) RETURNS numeric BEGIN ATOMIC
	SELECT coalesce(sum(((scan->'Actual Rows')::numeric + coalesce(scan->'Rows Removed by Filter', '0')::numeric)
		* (scan->'Actual Loops')::numeric), 0)
	FROM jsonb_path_query(plan_of(statement), 'strict $.** ? (@."Index Name" == $name || @."Node Type" == "Seq Scan" && @."Relation Name" == $name)',
		jsonb_build_object('name', relation)) scan;
END;

CREATE FUNCTION uses_words(condition text, distance text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	rows text := format($f$SELECT * FROM page WHERE %s AND body @@ to_textquery('w7', 'words')$f$, condition);
	statement text := format('SELECT id FROM (%s) s ORDER BY %s, id LIMIT 20', rows, distance);
BEGIN
	RETURN NEXT cmp_ok(rows_checked(statement), '<', 300, statement || ': few texts are tested');
	RETURN NEXT results_eq(statement, replace(statement, ') s ORDER', ' OFFSET 0) s ORDER'), statement || ': rows');
END $$;
SELECT uses_words(condition || ranked, distance)
FROM unnest(ARRAY['day = 500', 'folder = ANY (ARRAY(SELECT generate_series(1, 3000)))']) condition, (VALUES
	('', 'v <-> q()'),
	($$ AND body @@ to_textquery('all', 'words')$$, $$body <#> to_textquery('all', 'words')$$)) AS orders (ranked, distance);
SELECT is(rows_read($$SELECT id FROM page WHERE day = 7 AND id < 5000 AND body @@ to_textquery('all', 'words') ORDER BY v <-> q() LIMIT 5$$, 'words'),
	0.0, 'a common word is tested on the few other matches');

SELECT cmp_ok(rows_checked('SELECT id FROM page WHERE day = 500 AND v <-> q() < 0.2 ORDER BY id + 0 LIMIT 10'), '<', 500,
	'a tight bound is searched, although the statistics promise few matches');

CREATE SEQUENCE calls;
CREATE FUNCTION is_dear(id int) RETURNS boolean STABLE LANGUAGE plpgsql AS 'BEGIN RETURN nextval(''calls'') > 0; END';
SELECT rows_checked('SELECT p.id FROM page p JOIN (SELECT * FROM folder WHERE id BETWEEN 1 AND 9) f ON f.id = p.shelf
	WHERE is_dear(p.id) AND p.id < 6000 ORDER BY v <-> q() LIMIT 50') AS checked \gset
SELECT cmp_ok(nextval('calls'), '<', :checked::bigint / 5, 'the keys of a join are tested before a dear condition');

CREATE FUNCTION counted(value int) RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN PERFORM nextval(''calls''); RETURN value; END';
CREATE FUNCTION computes_once(condition text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	statement text := format('SELECT id FROM (SELECT * FROM page WHERE %s) s ORDER BY v <-> q() LIMIT 10', condition);
	before bigint := nextval('calls');
BEGIN
	RETURN NEXT cmp_ok(rows_checked(statement), '>', 300, condition || ': many rows are tested');
	RETURN NEXT cmp_ok(nextval('calls') - before, '<', 20::bigint, condition || ': the operand is not computed for each');
	RETURN NEXT results_eq(statement, replace(statement, ') s ORDER', ' OFFSET 0) s ORDER'), condition || ': rows');
END $$;
SELECT computes_once(condition) FROM unnest(ARRAY['shelf = counted(7)', 'shelf = counted(NULL)', 'counted(2) > shelf AND id % 2 = 0',
	'shelf = counted(NULL) OR shelf = counted(1) AND body <> ''all w'' || counted(1)', 'ARRAY[shelf] && ARRAY[counted(3)]']) condition;

SET app.own = 0;
-- A statement may change a setting between two searches. day has an index, and shelf has none.
SELECT results_eq(format($$SELECT t, ARRAY(SELECT DISTINCT %1$s FROM (SELECT * FROM page WHERE %1$s = %2$s AND t = t ORDER BY v <-> q() LIMIT 5) s)
	FROM (SELECT t, set_config('app.own', t::text, true) FROM generate_series(1, 3) t) outside$$, own, operand),
	'SELECT t, ARRAY[t] FROM generate_series(1, 3) t', format('%s = %s follows the setting', own, operand))
FROM unnest('{day, shelf}'::text[]) own,
	unnest(ARRAY[$$current_setting('app.own')::int$$, $$ANY (string_to_array(current_setting('app.own'), ',')::int[])$$]) operand;

-- Built-in functions depend on settings too. Zone t has the offset t hours.
SELECT results_eq(format($$SELECT t, ARRAY(SELECT DISTINCT day FROM (SELECT * FROM page WHERE day = %s AND t = t ORDER BY v <-> q() LIMIT 5) s)
	FROM (SELECT t, set_config('timezone', 'Etc/GMT-' || t, true) FROM generate_series(1, 3) t) outside$$, operand),
	'SELECT t, ARRAY[t] FROM generate_series(1, 3) t', format('day = %s follows the time zone', operand))
FROM unnest(ARRAY[$$extract(hour FROM timestamptz '2024-01-01 00:00+00')::int$$, 'extract(timezone_hour FROM current_time)::int']) operand;

-- A setting can also change between two FETCH commands.
CREATE FUNCTION fetched(statement text) RETURNS SETOF int[] LANGUAGE plpgsql AS $$
DECLARE
	found refcursor;
	days int[];
BEGIN
	OPEN found FOR EXECUTE statement;
	FOR day IN 1..3 LOOP
		PERFORM set_config('app.own', day::text, true);
		FETCH found INTO days;
		RETURN NEXT days;
	END LOOP;
	CLOSE found;
END $$;
SELECT results_eq(format('SELECT fetched(%L)', format($$SELECT ARRAY(SELECT DISTINCT %1$s FROM
	(SELECT * FROM page WHERE %1$s = %2$s AND t = t ORDER BY v <-> q() LIMIT 5) s) FROM generate_series(1, 3) t$$, own, operand)),
	'SELECT ARRAY[t] FROM generate_series(1, 3) t', format('%s = %s follows the setting in a cursor', own, operand))
FROM unnest('{day, shelf}'::text[]) own,
	unnest(ARRAY[$$current_setting('app.own')::int$$, $$ANY (string_to_array(current_setting('app.own'), ',')::int[])$$]) operand;

CREATE SEQUENCE serial;
SELECT cmp_ok(rows_read(format($$SELECT %s, ARRAY(SELECT id FROM page WHERE day = %s ORDER BY v <-> x.v LIMIT 5)
	FROM page x WHERE id < 20$$, target, operand), 'by_day'), '<', 1000.0, format('%s keeps the bitmap of %s', target, operand))
FROM unnest(ARRAY[$$nextval('serial')$$, 'gen_random_uuid()']) target,
	unnest(ARRAY[$$current_setting('app.own')::int$$, '(now() IS NULL)::int']) operand;

SELECT is(rows_read(format('SELECT p.id FROM page p JOIN folder f ON f.id = folder ORDER BY v <-> q() LIMIT %s', wanted), 'page'), 0.0,
	format('a join that keeps all rows is searched for %s of them', wanted)) FROM unnest('{10, 300, 600, 1000}'::int[]) wanted;

-- An exact strategy that follows the bounds turns to the order of the table if most members fail.
SELECT results_eq(format(statement, ''), format(statement, 'OFFSET 0'), format('members that mostly fail: %s, %s rows', rest, wanted))
FROM unnest(ARRAY['(v <-> q()) + 0 > 1', 'sin(id) > 0.999', 'folder IN (SELECT id FROM folder WHERE title LIKE ''0a%'')']) rest,
	unnest('{1, 10, 100}'::int[]) wanted,
	format('SELECT id FROM (SELECT * FROM page WHERE day = 500 AND %s %%s) s ORDER BY v <-> q(), id LIMIT %s', replace(rest, '%', '%%'), wanted) statement;

ALTER TABLE page ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON page USING (folder IN (SELECT id FROM folder WHERE title NOT LIKE '0%'));
\set latest 'SELECT id FROM page WHERE v <-> q() < %s ORDER BY id DESC LIMIT 10'
SET ROLE pg_monitor;
SELECT cmp_ok(rows_read(format(:'latest', 0.25), 'folder'), '<', 5000.0, 'the few rows within a bound look their keys up');
SELECT results_eq(format(:'latest', 2), 'SELECT id FROM page ORDER BY id DESC LIMIT 10', 'the other order still wins under a loose bound');
SELECT cmp_ok(rows_read(format(:'latest', 2), 'page_id_idx'), '>=', 10.0, 'by its index');
RESET ROLE;
ALTER POLICY own ON page USING (EXISTS (SELECT FROM folder f WHERE f.id = folder AND md5(title) < 'a'));
SET ROLE pg_monitor;
SET plan_cache_mode = force_generic_plan;
PREPARE like_a_page (int, int) AS SELECT p.id FROM page x, page p WHERE x.id = $1 ORDER BY p.v <-> x.v LIMIT $2;
SELECT cmp_ok(planned_cost('EXECUTE like_a_page (1, 10)'), '<', current_setting('jit_above_cost')::numeric,
	'a dear policy and an unknown limit do not have a search in a join compiled');
RESET plan_cache_mode;
RESET ROLE;

DROP INDEX graph;
CREATE INDEX lists ON page USING inverted (v vector_l2_ops);
\set joined 'SELECT p.id FROM page p JOIN folder f ON f.id = folder WHERE %s ORDER BY v <-> q() LIMIT 10'
SELECT cmp_ok(rows_checked(format(:'joined', $$title LIKE '00%'$$)), '<', 300, 'a dear condition that keeps few rows gives its keys');
SET vecext.filter_strategy = 'lazy'; -- codes of so few dimensions are poor
SELECT cmp_ok(rows_read(format(:'joined', $$meta @> '{"open": true}'$$), 'folder'), '<', 10000.0,
	'one that keeps many is not tested on all of its table');

SELECT * FROM finish();
