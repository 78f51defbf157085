-- storage_shortcuts.sql: vecext.storage_shortcuts turns each shortcut off, and the answers stay the same.
SELECT no_plan();
LOAD 'vecext';

SELECT is(current_setting('vecext.storage_shortcuts'), 'on', 'it is on by default');
SELECT throws_ok('SET ROLE pg_monitor; SET vecext.storage_shortcuts = off', '42501', NULL, 'only superusers change it');

-- Runs a query, and tells how much a counter of a relation's statistics rose.
CREATE FUNCTION run(shortcuts boolean, query text, counter text, relation regclass, OUT answer text, OUT rise bigint)
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	reading text := format('SELECT pg_stat_get_xact_%s($1) - $2', counter);
BEGIN
	PERFORM set_config('vecext.storage_shortcuts', shortcuts::text, true);
	EXECUTE reading INTO rise USING relation, 0;
	EXECUTE format('SELECT array_agg(q)::text FROM (%s) q', query) INTO answer;
	EXECUTE reading INTO rise USING relation, rise;
END $$;

-- `rises` is a condition on the counter's rises `fast` and `plain`. It proves that the two runs took different ways.
CREATE FUNCTION both_ways(query text, counter text, relation regclass, rises text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	plain record := run(false, query, counter, relation);
	fast record := run(true, query, counter, relation);
BEGIN
	RETURN NEXT ok(fast.answer = plain.answer, 'same answer: ' || query);
	RETURN NEXT is_empty(format('SELECT * FROM (VALUES (%s, %s)) r (fast, plain) WHERE NOT (%s)', fast.rise, plain.rise, rises),
		format('%s: %s', counter, rises));
END $$;

CREATE FUNCTION toast_index(regclass) RETURNS regclass
RETURN (SELECT indexrelid FROM pg_index JOIN pg_class c ON indrelid = reltoastrelid WHERE c.oid = $1);
CREATE FUNCTION point_at(i int, dims int) RETURNS vector IMMUTABLE
RETURN (SELECT array_agg(hashint8extended(i, d) % 1000)::real[]::vector FROM generate_series(1, dims) d);

-- TOAST. Only PostgreSQL's scans count the entries that they return. The longest value spans three leaves.
CREATE TABLE long (id int, payload jsonb, v vector(600));
ALTER TABLE long ALTER payload SET STORAGE EXTERNAL;
INSERT INTO long SELECT i, to_jsonb(repeat(md5(i::text), CASE i WHEN 90 THEN 50000 ELSE 3 * i END)), point_at(i, 600)
FROM generate_series(1, 200) i;
ALTER TABLE long ALTER payload SET STORAGE EXTENDED;
INSERT INTO long VALUES (0, to_jsonb(repeat('compressed', 50000)));
CREATE INDEX ON long USING hnsw (v vector_l2_ops) WITH (exact = heap);
SELECT both_ways(query, 'tuples_returned', toast_index('long'), 'fast = 0 AND plain > 0') FROM unnest(ARRAY[
	'SELECT md5(payload_json(payload)) FROM long',
	'SELECT vector_norm(v) FROM long',
	'SELECT id FROM long ORDER BY v <-> point_at(0, 600) LIMIT 10']) query;

-- A session's copy of the root of TOAST's index follows the splits of its leaves.
CREATE FUNCTION added_and_read(first int) RETURNS bigint LANGUAGE sql AS $$
	INSERT INTO long SELECT i, NULL, point_at(i, 600) FROM generate_series(first, first + 199) i;
	SELECT (run(true, 'SELECT vector_norm(v) FROM long', 'tuples_returned', toast_index('long'))).rise;
$$;
SELECT is(added_and_read(first), 0::bigint, 'new leaves are found') FROM generate_series(1000, 1400, 200) first;

CREATE TABLE item (id int PRIMARY KEY, payload jsonb, v vector(96)) WITH (fillfactor = 80);
CREATE INDEX item_n ON item USING gin (payload payload_integer_ops (path = 'n'));
INSERT INTO item SELECT i, jsonb_build_object('n', nullif(i % 40, 0)), point_at(i, 96) FROM generate_series(1, 800) i;
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops);
VACUUM ANALYZE item;
DELETE FROM item WHERE id % 7 = 0;

-- Buffers. A page that is pinned by its remembered buffer, or read without a pin, does not count as fetched.
SELECT both_ways('SELECT id FROM item ORDER BY v <-> point_at(0, 96) LIMIT 10', 'blocks_fetched', 'item_v', '2 * fast < plain');

-- An unchanged metapage is not pinned.
SELECT both_ways($$SELECT sum(hnsw_pending_rows('item_v')) FROM generate_series(1, 20)$$, 'blocks_fetched', 'item_v',
	'fast <= 1 AND plain >= 20');

-- GIN: every function that vecextd calls. Then a search, which takes PostgreSQL's bitmap instead.
CREATE FUNCTION few() RETURNS jsonb IMMUTABLE RETURN '{"must": {"key": "n", "match": {"any": [3, 4]}}}'::jsonb;
CREATE FUNCTION items(tid[]) RETURNS SETOF item LANGUAGE sql AS 'SELECT * FROM item WHERE ctid = ANY ($1)';
SELECT both_ways(query, 'numscans', 'item_n', 'fast > 0 AND plain = 0') FROM unnest(ARRAY[
	$$SELECT payload_count('item', few()), payload_count('item', few(), false)$$,
	$$SELECT payload_count_missing('item', 'n', 'integer')$$,
	$$SELECT payload_count_values('item', '{}', 5, 'n', 'integer', (SELECT count(*) FROM item))$$,
	$$SELECT payload_facet('item_n'::regclass, 50)$$,
	$$SELECT id FROM items(payload_sample('item', few(), 100)) ORDER BY id$$,
	$$SELECT id FROM items(payload_first_by_key('item', few(), 5, 100)) WHERE id >= 100 ORDER BY id LIMIT 5$$,
	$$SELECT id FROM items(payload_first_by_value('item', few(), 5, 'n', 'integer', false, NULL)) ORDER BY payload, id LIMIT 5$$]) query;
SET vecext.filter_strategy = exact;
SELECT both_ways('SELECT id FROM item WHERE payload_match(payload, few()) ORDER BY v <-> point_at(0, 96) LIMIT 10',
	'tuples_returned', 'item_n', 'fast = 0 AND plain > 0');

SELECT to_regcollation('"und-x-icu"') IS NOT NULL AS has_icu \gset
\if :has_icu
CREATE COLLATION english FROM "en-x-icu";
\else
SELECT skip('this PostgreSQL has no ICU, so titles have the collation C');
CREATE COLLATION english FROM "C";
\endif
-- B-trees with several levels, deleted pages and NULLs. The versions of one row fill several leaves.
CREATE TABLE keyed (id int UNIQUE WITH (fillfactor = 10), point point_id UNIQUE WITH (deduplicate_items = off),
	title text COLLATE english UNIQUE, tag name UNIQUE, seen int UNIQUE, v vector(2));
CREATE INDEX ON keyed USING hnsw (v vector_l2_ops);
CREATE FUNCTION title(i int) RETURNS text RETURN repeat(chr(65 + i % 2 * 32 + i % 25) || md5(i::text), 1 + i % 30);
CREATE FUNCTION among(key text, of_number text, step int) RETURNS text RETURN format(
	'SELECT id FROM keyed WHERE %s = ANY (ARRAY(SELECT %s FROM (SELECT generate_series(2100, 0, -%s)
		UNION ALL VALUES (NULL), (700), (700)) n (i))) ORDER BY v <-> ''[0, 0]'' LIMIT 3000', key, of_number, step);
INSERT INTO keyed SELECT i, i, title(i), i, i, ARRAY[n, 0] FROM generate_series(1, 3000) n, LATERAL (SELECT CASE WHEN n <= 2000 THEN n END) k (i);
DELETE FROM keyed WHERE id BETWEEN 1000 AND 1500;
VACUUM ANALYZE keyed;
DO 'BEGIN FOR i IN 1..500 LOOP UPDATE keyed SET seen = -i WHERE id = 700; END LOOP; END';
SET enable_sort = off;
SELECT both_ways(among(key, of_number, step), 'numscans', format('keyed_%s_key', key)::regclass, 'fast = 1 AND plain >= 1')
FROM (VALUES ('id', 'i'), ('point', 'i::point_id'), ('title', 'title(i)'), ('tag', 'i::name')) k (key, of_number), unnest('{1, 7, 97}'::int[]) step;
SELECT both_ways(among('id', 'i::bigint', 7), 'numscans', 'keyed_id_key', 'fast = plain');
RESET enable_sort;

-- Heap-only updates.
SET vecext.hot_payload_updates = on;
CREATE FUNCTION stamp() RETURNS jsonb LANGUAGE sql
AS $$UPDATE item SET payload = payload || jsonb_build_object('at', ctid) WHERE id = 1 RETURNING payload - 'at'$$;
SELECT both_ways('SELECT stamp()', 'tuples_hot_updated', 'item', 'fast = 1 AND plain = 0');

SELECT * FROM finish();
