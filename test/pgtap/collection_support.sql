-- collection_support.sql: the functions by which the shards of a collection serve SQL. The suite cluster_sql has the rest.
SELECT no_plan();

SELECT is(ARRAY(SELECT type FROM unnest('{keyword,integer,float,bool,datetime,uuid}'::text[]) type WHERE payload_is_plain(value, type)),
	types, value::text || ' is plain for these types')
FROM (VALUES ('null'::jsonb, '{keyword,integer,float,bool,datetime,uuid}'::text[]), ('5', '{integer,float}'), ('5.0', '{float}'),
	('0.1', '{float}'), ('0.10000000000000001', '{}'), ('9007199254740993', '{integer}'), ('1e19', '{float}'), ('1e999', '{}'),
	('"5"', '{keyword}'), ('[5]', '{}'), ('{}', '{}'), ('true', '{bool}'), ('"2024-05-17 10:00+02"', '{keyword,datetime}'),
	('"2024-5-17"', '{keyword}'), ('"2024-13-17"', '{keyword}'), ('"0123456789ABCDEF0123456789abcdef"', '{keyword,uuid}')) AS v (value, types);
SELECT throws_ok($$SELECT payload_is_plain('5', 'number')$$, '22023');

CREATE TABLE counted_texts (body text);
INSERT INTO counted_texts VALUES ('red fox'), ('a red hen'), ('');
CREATE INDEX counted_body ON counted_texts USING inverted (body);
SELECT is(textquery_counts(plain_textquery('red fox wolf'), 'counted_body'), '{2,5,1,2,0}', 'texts, tokens, and each term');
SELECT throws_ok($$SELECT textquery_counts(plain_textquery('red'), 'counted_texts')$$, '42809');
SELECT throws_ok($$SELECT collection_textquery('red', 'counted_texts', 'body')$$, '42809', '"counted_texts" is not a collection');

SELECT is(vecext_row_writer((pg_current_xact_id()::text::bigint + 2000000000)::text::xid), vecext_row_writer('2'),
	'a writer from the future counts as frozen');
CREATE TABLE earlier AS SELECT vecext_shard_snapshot() AS snapshot;
SELECT isnt(vecext_shard_snapshot(), snapshot, 'a commit changes the snapshot') FROM earlier;
SELECT vecext_serial_read('counted_texts');
SELECT is_empty($$SELECT FROM pg_locks WHERE mode = 'SIReadLock'$$, 'other isolation levels take no predicate lock');
SELECT throws_ok($$SELECT vecext_serial_read('counted_body')$$, '42809');
SELECT throws_ok($$SET LOCAL ROLE pg_monitor; SELECT vecext_serial_read('counted_texts')$$, '42501');

SELECT * FROM finish();
