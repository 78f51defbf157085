-- BM25 over texts: the type textquery, its operators, the index, and the texts of payloads.
-- The suite text_search compares random searches with a plain computation.
CREATE SCHEMA textquery;
SET search_path = textquery, public;
\pset format unaligned
\pset tuples_only on

CREATE FUNCTION shown(property text, statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) ' || statement INTO plan;
	RETURN (SELECT string_agg(node ->> property, ' + ') FROM jsonb_path_query(plan, 'strict $.** ? (exists (@."Relation Name"))') node);
END $$;
CREATE FUNCTION sqlstate(statement text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE statement;
	RETURN 'ok';
EXCEPTION WHEN OTHERS THEN
	RETURN SQLSTATE || ' ' || SQLERRM;
END $$;

-- The type
SELECT '{"terms": {"foxes": 2, "a\"\n": 0.5}}'::textquery;
SELECT ' {"b": 0, "k": 2, "avg_len": 3.25, "parameters": {"language": "en"}, "terms": {}}'::textquery;
SELECT convert_from(textquery_send(plain_textquery('Été')), 'UTF8');
SELECT plain_textquery('The Foxes, the fox!', '{"language": "english"}', k => 2);
SELECT plain_textquery('userName', '{"tokenizer": "code"}');
SELECT sqlstate(format('SELECT %L::textquery', json)) FROM unnest(ARRAY['red fox', '[]', '{}', '{"terms": ["a"]}',
	'{"terms": {"a": 0}}', '{"terms": {"a": 1e999}}', '{"terms": {"a": 1, "a": 2}}', '{"terms": {}, "k": "1"}',
	'{"terms": {}, "k": -1}', '{"terms": {}, "b": 1.5}', '{"terms": {}, "avg_len": 0}', '{"terms": {}, "k1": 1}',
	'{"terms": {}, "parameters": 1}', '{"terms": {}, "parameters": {"tokenizer": "x"}}']) json;
SELECT sqlstate($$SELECT plain_textquery('a', k => 'infinity')$$);
SELECT sqlstate($$SELECT plain_textquery('a', b => 'nan')$$);
SELECT sqlstate($$SELECT plain_textquery('a', '{"avg_len": 3}')$$);
SELECT sqlstate($$SELECT plain_textquery(repeat('a ', 16000))$$), sqlstate($$SELECT plain_textquery(repeat('a ', 16001))$$);
SELECT sqlstate($$SELECT plain_textquery(repeat('a', 1048577))$$);

-- The operators
SELECT body, round((body <#> plain_textquery('red fox'))::numeric, 4), body @@ plain_textquery('red fox')
FROM unnest(ARRAY['red fox', 'Red red', 'blue', '', NULL]) body;
SELECT texts <#> plain_textquery('red fox'), texts @@ plain_textquery('red fox')
FROM (VALUES ('{red,fox,NULL}'::text[]), ('{{x},{"red fox"}}'), ('{}'), ('{NULL}')) t (texts);
SELECT 'a a a'::text <#> plain_textquery('a', k => 1e300), 'a a a'::text <#> plain_textquery('a', k => 0);

-- PostgreSQL's own operators still get their untyped operands.
SELECT '{a}'::text[] && '{a,b}', '{a}'::varchar[] && '{b}', 'fox'::text @@ 'fox', 'fox'::varchar @@ 'fox', 'fox' @@ 'fox',
	'fox'::tsvector @@ 'fox', 'fox' @@ 'fox'::tsquery, '{"a": 2}'::jsonb @@ '$.a > 1';
PREPARE untyped AS SELECT '{a}'::text[] && $1, 'fox'::text @@ $2, '[1]'::vector <#> $3;
SELECT parameter_types FROM pg_prepared_statements WHERE name = 'untyped';

-- The texts of payloads
SELECT to_json(payload_text('{"key": "a", "b": [1, {"c": "d"}, null, "e"]}')), to_json(payload_text('"a"')), payload_text('[1]') IS NULL;
SELECT to_json(payload_text('{"t": ["a", 1, ["b"], "c"]}', 't')), payload_text('{"t": 1}', 't') IS NULL;
SELECT to_json(payload_texts('{"o": [{"t": ["a", "b"]}, "t", {"t": 1}, {"t": "c"}]}', 'o[].t', nested)) FROM unnest('{o,o[]}'::text[]) nested;
SELECT payload_texts('{"o": {"t": "a"}}', 'o[].t', 'o');
SELECT sqlstate($$SELECT payload_text('{}', 'a..b')$$);
SELECT sqlstate(format($$SELECT payload_texts('{}', %L, 'o')$$, path)) FROM unnest('{o,o[],o.t,o[0].t,p[].t}'::text[]) path;

-- Scores, which are those of Qdrant 1.20 for the same points
CREATE TABLE points (id integer, payload jsonb);
INSERT INTO points VALUES (1, '{"t": "red fox"}'), (2, '{"t": "Red red wine, dry"}'), (3, '{"t": ["blue fox", "fox den", "hill"]}');
CREATE INDEX plain ON points USING inverted (payload_text(payload, 't'));
CREATE INDEX stopped ON points USING inverted (payload_text(payload, 't') text_bm25_ops (parameters = '{"stopwords": "english"}'));
CREATE INDEX prefixes ON points USING inverted (payload_text(payload, 't') text_bm25_ops (parameters = '{"tokenizer": "prefix"}'));
INSERT INTO points VALUES (4, '{"t": "the sea"}'), (5, '{"t": "!!!"}'), (6, '{"t": 7}'), (7, '{}');
CREATE FUNCTION ranking(query textquery) RETURNS text LANGUAGE sql AS $$
	SELECT string_agg(format('%s: %s', id, round(score::numeric, 5)), ', ') FROM (
		SELECT id, -(payload_text(payload, 't') <#> query) AS score FROM points
		WHERE payload_text(payload, 't') @@ query ORDER BY score DESC, id) s $$;
SET enable_seqscan = off;
SELECT to_textquery('red fox', 'plain');
SELECT ranking(to_textquery('red fox', 'plain'));
SELECT ranking(to_textquery('red fox', 'plain', 2, 0)), ranking(to_textquery('red fox', 'plain', k => 0));
SELECT ranking(to_textquery('red fox', 'stopped')), ranking(to_textquery('red fox', 'prefixes'));
SELECT ranking(textquery_corpus(payload_text(payload, 't'), plain_textquery('red fox'))) FROM points WHERE id IN (1, 2, 5, 6);
SELECT textquery_corpus(NULL::text, plain_textquery('red')), textquery_corpus('a'::text, NULL) IS NULL;
SELECT sqlstate($$SELECT textquery_corpus(w, plain_textquery(w)) FROM unnest('{a,b}'::text[]) w$$);
SELECT ranking(to_textquery('', 'plain')) IS NULL, ranking(to_textquery('unknown', 'plain')) IS NULL;
SELECT id FROM points ORDER BY payload_text(payload, 't') <#> to_textquery('fox', 'plain'), id LIMIT 10;
DELETE FROM points WHERE id = 4;
SELECT ranking(to_textquery('red fox', 'plain'));

-- Each query uses the index that has its tokenizer. Without one, all rows are measured.
SELECT shown('Index', search), shown('Strategy', search) FROM unnest('{plain,stopped,prefixes}'::text[]) name,
	format($$SELECT id FROM points ORDER BY payload_text(payload, 't') <#> to_textquery('re', %L) LIMIT 2$$, name) search;
SELECT shown('Index', search) FROM unnest('{plain,stopped,prefixes}'::text[]) name,
	format($$SELECT p.* FROM unnest('{red,fox}'::text[]) words, LATERAL (SELECT id FROM points
		ORDER BY payload_text(payload, 't') <#> to_textquery(words, %L, k => length(words)) LIMIT 2) p$$, name) search;
SELECT shown('Index', $$SELECT id FROM points
	ORDER BY payload_text(payload, 't') <#> plain_textquery((SELECT 're'), '{"stopwords": "english"}') LIMIT 2$$);
DROP INDEX stopped, prefixes;
\set other 'SELECT id FROM points ORDER BY payload_text(payload, ''t'') <#> plain_textquery(''Red'', ''{"lowercase": false}'') LIMIT 1'
:other;
SELECT shown('Strategy', :'other');
SET vecext.enable_filtered_scan = off;
:other;
SELECT shown('Node Type', :'other');
RESET vecext.enable_filtered_scan;

-- Each element of an array is a document.
CREATE TABLE orders (id integer, payload jsonb);
INSERT INTO orders VALUES (1, '{"o": [{"t": "red fox"}, {"t": "blue fox den"}]}'), (3, '{"o": []}'), (4, NULL);
CREATE INDEX items ON orders USING inverted (payload_texts(payload, 'o[].t', 'o') text_array_bm25_ops);
INSERT INTO orders VALUES (2, '{"o": [{"t": "red den"}, {}]}');
SELECT id, round((payload_texts(payload, 'o[].t', 'o') <#> to_textquery('red fox', 'items'))::numeric, 5) FROM orders
ORDER BY payload_texts(payload, 'o[].t', 'o') <#> to_textquery('red fox', 'items') LIMIT 10;
SELECT textquery_corpus(payload_texts(payload, 'o[].t', 'o'), plain_textquery('red fox'))::text = to_textquery('red fox', 'items')::text FROM orders;
SELECT metric, rows, pending_rows FROM inverted_stats('items');
SELECT count(*) FROM inverted_check('items');

-- Ties end a search at once, bounds and filters work, and varchar is text.
CREATE TABLE notes (id integer, body varchar(100));
INSERT INTO notes SELECT i, 'note ' || repeat('fox ', (i % 1000 = 0)::int) || i FROM generate_series(1, 20000) i;
CREATE INDEX notes_body ON notes USING inverted (body);
CREATE INDEX ON notes (id);
ANALYZE notes;
RESET enable_seqscan;
-- The chooser tests a sample of 12 rows too.
SELECT shown('Rows Checked', search), shown('Distances Computed', search)
FROM format($$SELECT id FROM notes WHERE id <> 0 ORDER BY body <#> to_textquery('note', 'notes_body') LIMIT 5$$) search;
SET vecext.filter_strategy = lazy;
SELECT shown('Rows Checked', search), shown('Distances Computed', search)
FROM format($$SELECT id FROM notes WHERE id <> 0 ORDER BY body <#> to_textquery('note', 'notes_body') LIMIT 5$$) search;
RESET vecext.filter_strategy;
SELECT shown('Rows Checked', $$SELECT id FROM notes WHERE body @@ to_textquery('fox', 'notes_body') ORDER BY body <#> to_textquery('fox', 'notes_body') LIMIT 500$$);
SELECT shown('Rows Checked', $$SELECT id FROM notes WHERE -(body <#> to_textquery('fox note', 'notes_body')) > 1$$);
SELECT shown('Strategy', $$SELECT id FROM notes WHERE id % 2 = 0 ORDER BY body <#> to_textquery('note', 'notes_body') LIMIT 3$$);
SELECT n.id FROM unnest('{17,"fox 3000"}'::text[]) words,
	LATERAL (SELECT id FROM notes ORDER BY body <#> to_textquery(words, 'notes_body') LIMIT 1) n;
SELECT count(*) FROM notes WHERE body @@ to_textquery(repeat('x ', 15000) || 'fox', 'notes_body');
SELECT count(DISTINCT to_textquery(words, 'notes_body', k, b)::text)
FROM (VALUES ('fox', 1, 1), ('fox', 1, 1), ('fox', 2, 1), ('fox', 2, 0), ('fax', 2, 0)) q (words, k, b);
SELECT count(*) FROM (SELECT FROM notes ORDER BY body <#> (SELECT NULL::textquery) LIMIT 7) s;

-- Tokens with the same key are told apart.
CREATE TABLE twins (body text);
INSERT INTO twins VALUES (repeat('x', 200) || 'a' || repeat('x', 200)), (repeat('x', 200) || 'b' || repeat('x', 200));
CREATE INDEX twins_body ON twins USING inverted (body);
SET enable_seqscan = off;
SELECT terms FROM inverted_stats('twins_body');
SELECT substr(body, 201, 1) FROM twins, to_textquery(repeat('x', 200) || 'b' || repeat('x', 200), 'twins_body') q
WHERE body @@ q ORDER BY body <#> q LIMIT 5;

-- Long texts: counts beyond 255, lengths of several digits, and the limit of distinct tokens
CREATE TABLE books (id integer, body text);
CREATE INDEX books_body ON books USING inverted (body);
INSERT INTO books SELECT n, repeat('a ', n) || 'b' FROM unnest('{253,254,255,256,65024,65025,200000}'::int[]) n;
INSERT INTO books SELECT 1, string_agg(i::text, ' ') FROM generate_series(1, 65000) i;
SELECT sqlstate($$INSERT INTO books SELECT 2, string_agg(i::text, ' ') FROM generate_series(1, 65100) i$$);
SELECT to_textquery('a 65000', 'books_body')::text = textquery_corpus(body, plain_textquery('a 65000'))::text FROM books;
SELECT inverted_merge('books_body');
SELECT to_textquery('a 65000', 'books_body')::text = textquery_corpus(body, plain_textquery('a 65000'))::text FROM books;
SELECT ARRAY(SELECT id FROM books ORDER BY body <#> to_textquery('a', 'books_body', b => 0) LIMIT 10);
SELECT count(*) FROM inverted_check('books_body');

-- A partitioned index counts all partitions.
CREATE TABLE parts (id integer, body text) PARTITION BY LIST (id);
CREATE TABLE part1 PARTITION OF parts FOR VALUES IN (1);
CREATE TABLE part2 PARTITION OF parts FOR VALUES IN (2);
CREATE INDEX parts_body ON parts USING inverted (body text_bm25_ops (parameters = '{"language": "english"}'));
INSERT INTO parts VALUES (1, 'foxes hunt mice'), (2, 'a fox');
SELECT to_textquery('foxes hunting', 'parts_body');
SELECT id FROM parts ORDER BY body <#> to_textquery('foxes', 'parts_body') LIMIT 2;
SELECT shown('Strategy', $$SELECT id FROM parts ORDER BY body <#> to_textquery('foxes', 'parts_body') LIMIT 2$$);
CREATE TABLE part3 (id integer, body text);
CREATE INDEX adopted ON part3 USING inverted (body);
ALTER TABLE parts ATTACH PARTITION part3 FOR VALUES IN (3);
SELECT sqlstate($$SELECT to_textquery('foxes', 'parts_body')$$);
RESET enable_seqscan;

-- Wrong indexes and privileges
SELECT sqlstate($$CREATE INDEX ON parts USING inverted (body text_bm25_ops (parameters = '{"language": "elvish"}'))$$);
SELECT sqlstate($$CREATE INDEX ON parts USING inverted (body text_bm25_ops (parameters = 'english'))$$);
SELECT sqlstate($$CREATE INDEX ON parts USING inverted (body text_bm25_ops (path = 'a'))$$);
CREATE INDEX books_words ON books USING inverted (bm25_query(left(body, 9)));
SELECT sqlstate(format($$SELECT to_textquery('a', %L)$$, name)) FROM unnest('{books,books_words,notes_id_idx}'::text[]) name;
SELECT sqlstate($$SELECT sparsevec_idf('{1:1}/5', 'books_body')$$), sqlstate($$SELECT inverted_recall('books_body')$$);
CREATE ROLE textquery_reader;
GRANT USAGE ON SCHEMA textquery TO textquery_reader;
GRANT SELECT ON notes TO textquery_reader;
ALTER TABLE notes ENABLE ROW LEVEL SECURITY;
CREATE POLICY even ON notes USING (id % 2000 = 0);
SET ROLE textquery_reader;
SELECT sqlstate($$SELECT to_textquery('a', 'books_body')$$), sqlstate($$SELECT to_textquery('a', 'notes_body')$$);
SELECT id FROM notes ORDER BY body <#> (SELECT textquery_corpus(body, plain_textquery('3000 4000')) FROM notes) LIMIT 1;
RESET ROLE;

SET client_min_messages = warning;
DROP SCHEMA textquery CASCADE;
DROP ROLE textquery_reader;
