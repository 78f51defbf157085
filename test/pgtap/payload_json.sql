-- payload_json.sql: payload_json() equals the cast to text, wherever and however a payload is stored.
SELECT no_plan();

SELECT is(payload_json(j), j::text, 'prints ' || j::text) FROM unnest(ARRAY[
	'null', 'true', '""', '-1.50', '1e40', '1e-40', '[]', '{}', '[[], {}, [null]]', '{"": "", "a\"": {"é": [1, "x", 2.0, false]}}']::jsonb[]) j;
SELECT is(count(*) FILTER (WHERE payload_json(j) = j::text), 300::bigint * 35, 'each character at each place of a string')
FROM generate_series(1, 300) c, generate_series(0, 34) n, to_jsonb(repeat('a', n) || chr(c) || repeat('b', 34 - n)) j;
SELECT is(payload_json(j), j::text, 'an object with stored offsets')
FROM (SELECT jsonb_object_agg(i, jsonb_build_array(i, repeat('x', i % 5)) -> i % 3) AS j FROM generate_series(1, 200) i) s;

-- Values have up to ten chunks, and some begin on another leaf of the TOAST index than they end.
CREATE FUNCTION noise(seed int, bytes int) RETURNS text
	RETURN (SELECT left(string_agg(md5(seed || '/' || i), ''), bytes) FROM generate_series(0, bytes / 32) i);
CREATE TABLE stored (id int, payload jsonb);
INSERT INTO stored SELECT i, to_jsonb(repeat('x', 30000) || noise(i, 3000)) FROM generate_series(1, 50) i;
ALTER TABLE stored ALTER payload SET STORAGE EXTERNAL;
INSERT INTO stored SELECT i, to_jsonb(noise(i, i)) FROM generate_series(3700, 4200) i;
INSERT INTO stored SELECT i, to_jsonb(noise(i, i)) FROM generate_series(5000, 19000, 100) i;
CREATE FUNCTION check_stored(state text) RETURNS text RETURN (
	SELECT ok(bool_and(payload_json(payload) = payload::text), 'values in TOAST ' || state) FROM stored);
SELECT check_stored('after a load');
SELECT is(count(pg_column_compression(payload)), 50::bigint, 'some are compressed') FROM stored;
DELETE FROM stored WHERE id BETWEEN 3720 AND 4180;
VACUUM stored;
INSERT INTO stored SELECT -i, to_jsonb(noise(-i, 2500)) FROM generate_series(1, 400) i;
SELECT check_stored('on reused pages');
REINDEX TABLE CONCURRENTLY stored;
SELECT check_stored('with a new index');
VACUUM FULL stored;
SELECT check_stored('in new files');
CREATE TEMP TABLE own AS TABLE stored;
SELECT ok(bool_and(payload_json(own.payload) = payload_json(stored.payload)), 'values of a temporary table, in turn with others')
FROM own JOIN stored USING (id);

SELECT * FROM finish();
