-- hot_payload_updates.sql: an update of a payload is heap-only just if every index still describes the row.
SELECT no_plan();
LOAD 'vecext';
SET vecext.hot_payload_updates = on;

CREATE TABLE t (id int PRIMARY KEY, payload jsonb, v vector(2)) WITH (fillfactor = 50);
CREATE INDEX ON t USING gin (payload payload_keyword_ops (path = 'meta.city'));
CREATE INDEX ON t USING gin (payload payload_integer_ops (path = 'offers[].n', nested = 'offers'));
CREATE INDEX ON t USING gin (payload payload_float_ops (path = 'absent'));
CREATE INDEX ON t USING inverted (payload_text(payload, 'title') text_bm25_ops);
CREATE INDEX ON t USING hnsw (v vector_l2_ops);

CREATE FUNCTION hot_rows(statement text, relation regclass) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	earlier bigint := pg_stat_get_xact_tuples_hot_updated(relation);
BEGIN
	EXECUTE statement;
	RETURN pg_stat_get_xact_tuples_hot_updated(relation) - earlier;
END $$;
CREATE FUNCTION is_hot(statement text) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
	TRUNCATE t;
	INSERT INTO t VALUES (1, '{"meta": {"city": "Oslo"}, "offers": [{"n": 1}], "title": "red shoe"}', '[1,1]');
	RETURN hot_rows(statement, 't') = 1;
END $$;
CREATE FUNCTION patch(text) RETURNS text RETURN format('UPDATE t SET payload = payload || %L', $1);
CREATE FUNCTION harmless() RETURNS text RETURN patch('{"a": 1}');

SELECT ok(is_hot(statement), 'heap-only: ' || statement) FROM unnest(ARRAY[
	harmless(), patch('{"meta": {"a": "x", "city": "Oslo"}}'),
	harmless() || $$ WHERE payload_count('t', '{}') = 1$$,
	format('WITH u AS (%s RETURNING id) SELECT', harmless()),
	$$INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET payload = t.payload || '{"a": 1}'$$,
	$$MERGE INTO t USING (SELECT) s ON true WHEN MATCHED THEN UPDATE SET payload = payload || '{"a": 1}'$$]) statement;
SELECT is(payload_count('t', '{"must": [{"key": "meta.city", "match": {"value": "Oslo"}}, {"key": "a", "match": {"value": 1}}]}'),
	1::bigint, 'an index leads to the new version');

SELECT ok(NOT is_hot(statement), 'indexed again: ' || statement) FROM unnest(ARRAY[
	patch('{"meta": {"city": "Rome"}}'), patch('{"meta": {}}'), patch('{"meta": "Oslo"}'), patch('{"absent": 1}'),
	patch('{"offers": [{"n": 1.0}]}'), patch('{"offers": [{}, {"n": 1}]}'), patch('{"title": "red hat"}'), patch('{"title": null}'),
	'UPDATE t SET payload = NULL', $$UPDATE t SET payload = '5'$$, harmless() || ', id = 2', harmless() || $$, v = '[1,2]'$$]) statement;

SELECT ok(NOT is_hot(format('CREATE INDEX other ON t %s; %s; DROP INDEX other', definition, harmless())), 'indexed again for ' || definition)
FROM unnest(ARRAY['(payload)', 'USING gin (payload)', '(id) INCLUDE (payload)', $$((payload -> 'a'))$$, $$(id) WHERE payload ? 'a'$$,
	'((t IS NULL))', $$(((payload -> 'title')::int)) WHERE id = 2$$]) definition;

SELECT ok(is_hot(format('CREATE INDEX other ON t (id) WHERE payload ? %L; %s; DROP INDEX other', key, harmless())),
	'heap-only with a partial index on ' || key)
FROM unnest('{title, absent}'::text[]) key;

CREATE FUNCTION move() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.payload['meta'] = '{}'; RETURN NEW; END $$;
CREATE TRIGGER move BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION move();
SELECT ok(NOT is_hot(harmless()), 'what a trigger changes counts');
DROP TRIGGER move ON t;

SELECT ok(is_hot(harmless()), 'heap-only before a new index');
CREATE INDEX later ON t USING gin (payload payload_integer_ops (path = 'a'));
SELECT is(payload_facet('later', 5), '[{"count": 1, "value": 1}]', 'the new index has the new version');
DROP INDEX later;

ALTER TABLE t ADD COLUMN ballast text, ALTER ballast SET STORAGE PLAIN;
SELECT throws_ok(patch('{"b": 1}') || $$, ballast = repeat('x', 9000)$$, '54000', NULL, 'an update fails while the payload is hidden');
SELECT is(hot_rows(patch('{"absent": 2}'), 't'), 0, 'the next update sees the payload again');

CREATE TABLE chunk (payload jsonb) WITH (fillfactor = 90);
CREATE INDEX ON chunk USING gin (payload payload_text_ops (path = 'text'));
INSERT INTO chunk SELECT jsonb_build_object('text', repeat(string_agg(md5((i * j)::text), ' '), 5))
FROM generate_series(1, 60) i, generate_series(1, 15) j GROUP BY i;
SELECT cmp_ok(hot_rows($$UPDATE chunk SET payload = payload || '{"a": 1}'$$, 'chunk'), '>', 0, 'texts stay on their page while it has room');
-- Logical decoding omits unchanged values in TOAST.
SELECT is(pg_relation_size(reltoastrelid), 0::bigint, 'no value moves to TOAST to make room') FROM pg_class WHERE relname = 'chunk';

RESET vecext.hot_payload_updates;
SELECT ok(NOT is_hot(harmless()), 'it is off by default');

SELECT * FROM finish();
