-- point_id_casts.sql: ids compare with integers and uuids, and indexes on either side serve that.
SELECT no_plan();
SET random_page_cost = 1.1;

CREATE TABLE cast_points (id point_id PRIMARY KEY);
INSERT INTO cast_points SELECT generate_series(0, 4999);
INSERT INTO cast_points VALUES (md5('1')::uuid), ('18446744073709551615');
CREATE TABLE cast_orders AS SELECT i - 5 AS doc, md5(i::text)::uuid AS token FROM generate_series(1, 5000) i;
CREATE INDEX ON cast_orders (doc);
CREATE INDEX ON cast_orders (token);
ANALYZE cast_points, cast_orders;

CREATE FUNCTION counts_by_index(source text, wanted bigint) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	plan text;
	counted bigint;
BEGIN
	EXECUTE 'EXPLAIN (FORMAT JSON) SELECT count(*) FROM ' || source INTO plan;
	EXECUTE 'SELECT count(*) FROM ' || source INTO counted;
	RETURN NEXT is(counted, wanted, source);
	RETURN NEXT ok(plan !~ 'Seq Scan|Hash|Merge' AND plan ~ 'Index Cond', 'which reads no whole table');
END $$;

SELECT counts_by_index(source, wanted) FROM (VALUES
	('cast_points WHERE id = 7', 1),
	('cast_points WHERE 7::smallint = id', 1),
	('cast_points WHERE id = -1', 0),
	('cast_points WHERE id = md5(''1'')::uuid', 1),
	('cast_points WHERE id IN (1, 2, -1)', 2),
	('cast_points WHERE id = ANY (ARRAY[1, 2, -1, NULL])', 2),
	('cast_points WHERE id = ANY (ARRAY(SELECT token FROM cast_orders WHERE doc < 0))', 1),
	('cast_points JOIN cast_orders ON id = doc WHERE doc < 2', 2),
	('cast_points JOIN cast_orders ON id = doc WHERE id > ''4994''', 1),
	('cast_points LEFT JOIN cast_orders ON token = id WHERE id > ''4998''', 3)) AS cases (source, wanted);

SELECT is(count(*), 5002::bigint, 'a negative number differs from every id') FROM cast_points WHERE NOT id = -1;
SELECT is(count(*), 6::bigint, 'also in NOT IN') FROM cast_points WHERE id NOT IN (SELECT doc FROM cast_orders);
SELECT is(count(*), 5006::bigint, 'and in a full join') FROM cast_points FULL JOIN cast_orders ON id = doc;
SELECT ok(7 = ANY (ARRAY['7'::point_id]) AND -1 <> ALL (ARRAY['18446744073709551615'::point_id]), 'an array of ids');

SELECT is(7::smallint::point_id::integer::point_id::bigint::point_id, '7', 'integers come back');
SELECT is(md5('1')::uuid::point_id::uuid, md5('1')::uuid, 'so do uuids');
SELECT throws_ok('SELECT (-1)::point_id', '22003', 'value "-1" is out of range for type point_id');
SELECT throws_ok($$SELECT '9223372036854775808'::point_id::bigint$$, '22003');
SELECT throws_ok('SELECT 2147483648::point_id::integer', '22003');
SELECT throws_ok('SELECT 7::point_id::uuid', '22P02');
SELECT is(ARRAY[count(point_number(id)), count(point_uuid(id))], '{5000,1}', 'the functions give NULL instead') FROM cast_points;
SELECT throws_ok($$SELECT md5('1')::uuid = 1::bigint$$, '42883');
SELECT throws_ok('SELECT point_id_key(-1::bigint)', '42883');

SELECT is(ARRAY[count(*) FILTER (WHERE id < 3), count(*) FILTER (WHERE id <= 3), count(*) FILTER (WHERE id > 4998),
	count(*) FILTER (WHERE id >= 4998), count(*) FILTER (WHERE 3 > id), count(*) FILTER (WHERE 3 >= id),
	count(*) FILTER (WHERE 4998 < id), count(*) FILTER (WHERE 4998 <= id)], '{3,4,3,4,3,4,3,4}', 'ranges take integers') FROM cast_points;
SELECT is(ARRAY[count(*) FILTER (WHERE id <= -1), count(*) FILTER (WHERE id > -1), count(*) FILTER (WHERE id > 9223372036854775807)],
	'{0,5002,2}', 'also those that are no ids') FROM cast_points;
SELECT is(point_id_bound(7, true), '8', 'a bound is an id');
SELECT is(ARRAY[min(id), max(id)], ARRAY['0', md5('1')]::point_id[], 'numbers come before uuids') FROM cast_points;
SELECT is(ARRAY[min(id), max(id)], '{7,4997}', 'also without an index') FROM cast_points WHERE point_number(id) % 10 = 7 GROUP BY id < 0;
CREATE FUNCTION range_plan() RETURNS SETOF text LANGUAGE plpgsql AS $$
BEGIN
	RETURN QUERY EXPLAIN SELECT max(id) FROM cast_points WHERE id < 7;
END $$;
SELECT matches(string_agg(line, ' '), 'Index Only Scan Backward.*Index Cond.*id < ''7''', 'the index serves both') FROM range_plan() line;

SELECT * FROM finish();
