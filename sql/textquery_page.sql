-- What a search page needs: @@ and && as index conditions, live statistics, typed queries, fields and headlines.
-- The suite text_matches compares random queries with a plain scan.
CREATE SCHEMA textquery_page;
SET search_path = textquery_page, public;
SET jit = off;
\pset format unaligned
\pset tuples_only on

-- The indexes of a plan, and how many rows its scans have read.
CREATE FUNCTION reading(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) ' || statement INTO plan;
	RETURN (SELECT format('%s: %s rows', string_agg(DISTINCT coalesce(node ->> 'Index Name', node ->> 'Index'), ', '),
		round(sum((node ->> 'Actual Rows')::numeric + coalesce((node ->> 'Rows Removed by Filter')::numeric, 0)
			+ coalesce((node ->> 'Rows Removed by Index Recheck')::numeric, 0)) FILTER (WHERE node ? 'Relation Name')))
		FROM jsonb_path_query(plan, 'strict $.** ? (exists (@."Node Type"))') node);
END $$;
CREATE FUNCTION estimate(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (FORMAT JSON) ' || statement INTO plan;
	RETURN plan #>> '{0,Plan,Plan Rows}';
END $$;
CREATE FUNCTION sqlstate(statement text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE statement;
	RETURN 'ok';
EXCEPTION WHEN OTHERS THEN
	RETURN SQLSTATE || ' ' || SQLERRM;
END $$;

CREATE TABLE mail WITH (autovacuum_enabled = off) AS
SELECT i AS id, i % 4 AS box, 'case' || i % 900 AS subject, 'please see the attached invoices case' || i % 700 AS body,
	format('{%s:1}/999', 1 + i % 700)::sparsevec AS tags, ARRAY[i, i % 17]::vector(2) AS place
FROM generate_series(1, 8000) i;
CREATE INDEX mail_body ON mail USING inverted (body);
CREATE INDEX mail_subject ON mail USING inverted (subject);
CREATE INDEX mail_tags ON mail USING inverted (tags);
CREATE INDEX mail_place ON mail USING hnsw (place vector_l2_ops) WITH (m = 4, ef_construction = 8);
ANALYZE mail;
CREATE FUNCTION q(words text DEFAULT 'case7') RETURNS textquery STABLE LANGUAGE sql RETURN websearch_to_textquery(words, 'mail_body');

-- Twelve rows have the word. No query reads the others.
SELECT reading(statement) FROM unnest(ARRAY[
	'SELECT box, count(*) FROM mail WHERE body @@ q() GROUP BY box',
	'SELECT id FROM mail WHERE body @@ q() ORDER BY subject LIMIT 5',
	'SELECT id FROM mail WHERE body @@ q() ORDER BY (body <#> q()) - box LIMIT 5',
	'SELECT id FROM mail WHERE subject @@ q() OR body @@ q() ORDER BY least(subject <#> q(), body <#> q()) LIMIT 5',
	'SELECT id FROM mail JOIN q() words ON body @@ words ORDER BY body <#> words LIMIT 5',
	'WITH w AS MATERIALIZED (SELECT q()) SELECT id FROM mail, w WHERE body @@ q',
	'SELECT id FROM mail WHERE body @@ ANY (ARRAY[q(), NULL])',
	'SELECT id FROM mail WHERE body @@ (SELECT NULL::textquery)',
	$$SELECT id FROM mail WHERE body @@ q() ORDER BY body <#> q('see') LIMIT 50$$,
	$$SELECT id FROM mail WHERE body @@ q('"invoices case7"') ORDER BY body <#> q('"invoices case7"') LIMIT 50$$,
	$$SELECT id FROM mail WHERE body @@ (SELECT q()) ORDER BY place <-> '[0,0]' LIMIT 2$$,
	$$SELECT id FROM mail WHERE body @@ q('case7*') ORDER BY place <-> '[0,0]' LIMIT 2$$,
	$$SELECT id FROM mail WHERE '{8:1}/999' && tags$$,
	'SELECT b.id FROM (SELECT tags FROM mail LIMIT 1) a JOIN mail b ON a.tags && b.tags']) statement;
-- All rows have this word. A query in FROM still reads only the best.
SELECT reading(format(form, $$SELECT id FROM mail JOIN to_textquery('see', 'mail_body') words ON body @@ words ORDER BY body <#> words LIMIT 5$$))
FROM unnest(ARRAY['%s', '%s FOR UPDATE', 'WITH c AS MATERIALIZED (%s) TABLE c', 'SELECT ARRAY(%s)']) form;
SELECT typed, hit.* FROM unnest('{case7,case8}'::text[]) typed, LATERAL (SELECT id, w::text::jsonb -> 'k'
	FROM mail, websearch_to_textquery(typed, 'mail_body', k => 2) w (q) WHERE body @@ q ORDER BY body <#> q, id LIMIT 1) hit;
SELECT count(*), count(words) FROM mail LEFT JOIN to_textquery('case7', 'mail_body') words ON body @@ words;
SELECT words, estimate(format('SELECT FROM mail WHERE body @@ q(%L)', words)), (SELECT count(*) FROM mail WHERE body @@ q(words))
FROM unnest(ARRAY['case7', 'case7 case8', 'see', 'see -case7', 'case7*', '"invoices case7"', 'unknown', '']) words;
SELECT estimate($$SELECT FROM mail WHERE tags && '{8:1}/999'$$), estimate('SELECT FROM mail JOIN q() words ON body @@ words');
SELECT sqlstate($$SELECT count(*) FROM mail WHERE tags && (SELECT '{8:1}/9'::sparsevec)$$);
SELECT sqlstate('ALTER TABLE mail ADD EXCLUDE USING inverted (tags WITH &&)');
DROP INDEX mail_place;

-- Row-level security
CREATE ROLE page_reader;
CREATE VIEW inbox AS SELECT id, body FROM mail WHERE id < 3000;
GRANT USAGE ON SCHEMA textquery_page TO page_reader;
GRANT SELECT ON mail, inbox TO page_reader;
ALTER TABLE mail ENABLE ROW LEVEL SECURITY;
CREATE POLICY early ON mail USING (id < 3000);
SET ROLE page_reader;
SELECT sqlstate('SELECT q()'), reading($$SELECT FROM mail WHERE body @@ plain_textquery('case7')$$);
SELECT count(DISTINCT estimate(format('SELECT FROM mail WHERE body @@ plain_textquery(%L)', w))) FROM unnest('{see,unknown}'::text[]) w;
RESET ROLE;
ALTER INDEX mail_body SET (share_statistics = on);
SET ROLE page_reader;
SELECT ARRAY(SELECT id FROM mail WHERE body @@ q() ORDER BY body <#> q(), id LIMIT 9), count(*) FROM mail WHERE body @@ q();
SELECT reading('SELECT FROM mail WHERE body @@ q()'), reading($$SELECT FROM mail WHERE body @@ q() OR body @@ q('case8')$$);
RESET ROLE;
REVOKE SELECT ON mail FROM page_reader;
SET ROLE page_reader;
SELECT sqlstate('SELECT FROM inbox WHERE body @@ q()');
RESET ROLE;
ALTER INDEX mail_body SET (share_statistics = public);
SET ROLE page_reader;
SELECT count(*) FROM inbox WHERE body @@ q();
RESET ROLE;
SELECT sqlstate('ALTER INDEX mail_body SET (share_statistics = some_users)');

-- Updates of another column hardly move a weight. Other sessions cannot hold back VACUUM of a temporary table.
CREATE TEMP TABLE busy AS TABLE mail;
CREATE INDEX ON busy (box);
CREATE INDEX busy_body ON busy USING inverted (body);
CREATE INDEX busy_tags ON busy USING inverted (tags);
CREATE TEMP VIEW weights AS SELECT to_textquery('case7 case8 see', 'busy_body')::text::jsonb AS words, sparsevec_idf('{8:1}/999', 'busy_tags') AS tags;
CREATE TEMP TABLE fresh AS TABLE weights;
DO $$ BEGIN FOR i IN 1..100 LOOP UPDATE busy SET box = box + 1 WHERE tags && '{8:1}/999'; END LOOP; END $$;
SELECT word, abs((w.words -> 'terms' -> word)::float8 - (f.words -> 'terms' -> word)::float8) < 0.1, w.tags <-> f.tags < 0.1
FROM weights w, fresh f, unnest('{case7,case8,see}'::text[]) word;
VACUUM busy;
SELECT w = f, (SELECT dead_rows > 0 FROM inverted_stats('busy_body')) FROM weights w, fresh f;
DELETE FROM busy WHERE id % 13 = 0;
VACUUM busy;
SELECT (SELECT words FROM weights) = textquery_corpus(body, plain_textquery('case7 case8 see'))::text::jsonb FROM busy;
DROP VIEW weights;

-- Partitions decide together on sharing.
CREATE TABLE spread (id integer, body text) PARTITION BY LIST ((id % 2));
CREATE TABLE even PARTITION OF spread FOR VALUES IN (0);
CREATE TABLE odd PARTITION OF spread FOR VALUES IN (1) WITH (fillfactor = 10);
INSERT INTO spread SELECT i, repeat('a ', 1 + i % 2 * 2) FROM generate_series(1, 3000) i;
CREATE INDEX spread_body ON spread USING inverted (body) WITH (share_statistics = public);
SET ROLE page_reader;
SELECT to_textquery('', 'spread_body');
RESET ROLE;
ALTER INDEX odd_body_idx RESET (share_statistics);
SET ROLE page_reader;
SELECT sqlstate($$SELECT to_textquery('a', 'spread_body')$$);
RESET ROLE;
-- The limit of 2,000 entries is for all of them. Beyond it, only a sample of rows is read.
BEGIN;
SET LOCAL vecext.storage_shortcuts = off; -- or pages in remembered buffers would not be counted
SELECT pg_stat_get_xact_blocks_fetched('odd'::regclass) AS blocks \gset
SELECT to_textquery('a', 'spread_body') IS NOT NULL;
SELECT pg_stat_get_xact_blocks_fetched('odd'::regclass) - :blocks BETWEEN 1 AND 40, pg_relation_size('odd') / 8192 > 60;
COMMIT;

-- What people type
CREATE TABLE pages (id integer, title text, body text);
INSERT INTO pages VALUES (1, 'Night', 'Red foxes hunt mice'), (2, 'Fox', 'The hunter is red'), (3, NULL, 'A dog hunts the foxes'), (4, 'Red', '');
CREATE INDEX pages_body ON pages USING inverted (body text_bm25_ops (parameters = '{"language": "english"}'));
INSERT INTO pages VALUES (5, 'Theory', 'A theory of mace in 2024'), (6, NULL, NULL);
SET enable_seqscan = off;
CREATE FUNCTION hits(query textquery) RETURNS integer[] LANGUAGE sql
	RETURN ARRAY(SELECT id FROM pages WHERE body @@ query ORDER BY body <#> query, id);
SELECT typed, hits(any_word), hits(every_word), every_word::text::jsonb -> 'match'
FROM unnest(ARRAY['red fox', '"red fox" dog', '“hunt a fox”', 'fox -dog', '-"red fox"', 'fox red OR dog', 'hun*', 'foxes*', 'the*', 'red -hunte*',
		'--dog', 'OR', 'OR dog OR', '"red fox', '- * "" -"', 'the', '(dog) & !', 'red-fo*']) typed,
	websearch_to_textquery(typed, 'pages_body') any_word, websearch_to_textquery(typed, 'pages_body', all_words => true) every_word;
SELECT typed, hits(websearch_to_textquery(typed, 'pages_body', all_words => true, typos => true))
FROM unnest(ARRAY['hnut', 'red huntre', 'mace', 'mice', '"mice"', 'hunt -mace', 'dig', '2025', 'bunt']) typed;
SELECT websearch_to_textquery('red foxes', 'pages_body')::text = to_textquery('red foxes', 'pages_body')::text;
SELECT sqlstate(format($$SELECT websearch_to_textquery(repeat(%L, %s), 'pages_body')$$, typed, times))
FROM (VALUES ('x* ', 256), ('x* ', 257), ('x ', 16000), ('x ', 16001), ('"', 1048576), ('"', 1048577)) v (typed, times);
SELECT sqlstate(format($$SELECT '{"terms": {}, "match": %s}'::textquery$$, json))
FROM unnest(ARRAY['1', '""', '{"all": []}', '{"near": ["a"]}', '{"phrase": [{"prefix": "a"}]}', repeat('{"not": ', 16) || '"a"' || repeat('}', 16)]) json;
SELECT hits('{"terms": {}, "match": {"not": {"not": "dog"}}, "parameters": {"language": "english"}}');

-- Fields
CREATE INDEX pages_fields ON pages USING inverted ((ARRAY[title, body]) text_array_bm25_ops (parameters = '{"language": "english"}', weights = '[3, 1]'));
SELECT typed, ARRAY(SELECT id FROM pages WHERE ARRAY[title, body] @@ query ORDER BY ARRAY[title, body] <#> query, id)
FROM unnest(ARRAY['fox', 'night mice', 'red -night', '"night red"']) typed, websearch_to_textquery(typed, 'pages_fields', true) query;
CREATE INDEX pages_repeated ON pages USING inverted ((repeat(coalesce(title, '') || ' ', 3) || body) text_bm25_ops (parameters = '{"language": "english"}'));
SELECT bool_and(ARRAY[title, body] <#> to_textquery('red fox', 'pages_fields')
	= (repeat(coalesce(title, '') || ' ', 3) || body) <#> to_textquery('red fox', 'pages_repeated')) FROM pages;
SELECT sqlstate(format('CREATE INDEX ON pages USING inverted (body text_bm25_ops (weights = %L))', weights))
FROM unnest(ARRAY['[2]', '3, 1', '[]', '[0]', '[1.5]', '[101]']) weights;

-- Headlines
SELECT textquery_headline('<i>Foxes</i> & "dogs" hunt', websearch_to_textquery('fox -dog hu*', 'pages_body'), escape_html => escapes) FROM unnest('{t,f}'::boolean[]) escapes;
SELECT textquery_headline('A fox ran. ' || repeat('Nothing happened. ', 9) || 'Then red foxes came over the long green hill.', to_textquery(words, 'pages_body'), 36, '[', ']', '…')
FROM unnest('{fox,red fox,hill,unknown}'::text[]) words;
SELECT textquery_headline('今天上海的天气预报很好，明天呢', plain_textquery('天气预报', '{"language": "chinese", "tokenizer_version": 2}'), 7);
SELECT textquery_headline('', plain_textquery('a')), textquery_headline('foxes', plain_textquery('foxes'), 2), sqlstate($$SELECT textquery_headline('a', plain_textquery('a'), 0)$$);

-- Two words with one key, and a refusal that names its row
CREATE TABLE twins AS SELECT unnest('{hthtdr,imoigt,mnlimg}'::text[]) AS body;
CREATE INDEX twins_body ON twins USING inverted (body);
SELECT terms FROM inverted_stats('twins_body');
SELECT typed, ARRAY(SELECT body FROM twins WHERE body @@ websearch_to_textquery(typed, 'twins_body')) FROM unnest('{imoigt,-imoigt,h*,euirmc,-euirmc}'::text[]) typed;
-- The first word has the key of the second text's pair. The third text has too many pairs.
INSERT INTO twins SELECT unnest(ARRAY['adnkb', 'wob abcis', string_agg(i::text, ' ')]) FROM generate_series(1, 40000) i;
REINDEX INDEX twins_body;
SELECT typed, ARRAY(SELECT left(body, 9) FROM twins WHERE body @@ query), reading(format('SELECT FROM twins WHERE body @@ %L::textquery', query))
FROM unnest(ARRAY['adnkb', 'adnkb*', '"wob abcis"', '"abcis wob"', '"7 8"', '"8 7"']) typed, websearch_to_textquery(typed, 'twins_body') query;
SELECT count(*) FROM inverted_check('twins_body');
DROP INDEX twins_body;
INSERT INTO twins SELECT string_agg(i::text, ' ') FROM generate_series(0, 65000) i;
CREATE INDEX twins_body ON twins USING inverted (body);

SET client_min_messages = warning;
DROP SCHEMA textquery_page CASCADE;
DROP ROLE page_reader;
