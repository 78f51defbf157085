-- synonyms.sql: a table gives synonyms to typed words, and neither these nor corrections reveal what a policy hides.
SELECT no_plan();

CREATE TABLE doc AS SELECT row_number() OVER () AS id, body, body NOT LIKE 'secret%' AS is_public FROM unnest(ARRAY[
	'red automobile', 'red car', 'blue car', 'green car', 'New York flat', 'NYC flat', 'York new flat', 'old laptop', 'old macbook',
	'vitamin D pills', 'vitamin C pills', 'calciferol pills', 'secret zebra', 'secret availability', 'zebu herd']) body;
CREATE INDEX words ON doc USING inverted (body text_bm25_ops (parameters = '{"language": "english"}')) WITH (synonyms = 'same');
CREATE FUNCTION ask(typed text, all_words boolean DEFAULT true) RETURNS textquery STABLE
RETURN websearch_to_textquery(typed, 'words', all_words, typos => true);
CREATE FUNCTION hits(query textquery) RETURNS text[] LANGUAGE sql
AS 'SELECT ARRAY(SELECT body FROM doc WHERE body @@ query ORDER BY body <#> query, id LIMIT 20)';
SET enable_seqscan = off;
SET jit = off;

SELECT throws_like($$SELECT ask('car')$$, 'table "%.same" with the synonyms of index "words" does not exist', 'a missing table is named');
CREATE TABLE same (words text);
SELECT throws_ok($$SELECT ask('car')$$, '42P16', 'table "same" of synonyms has no column "words" of type text[]', 'so is a wrong column');
SELECT throws_ok(format('ALTER INDEX words SET (synonyms = %L)', name), '22023', NULL, 'the option cannot be ' || quote_literal(name))
FROM unnest(ARRAY['', 'a.b.c', 'same; SELECT 1', '"same']) name;
DROP TABLE same;
CREATE TABLE same (words text[], also_finds text[], is_public boolean DEFAULT true);
SELECT is(hits(ask('automobile')), '{red automobile}', 'an empty table changes nothing');

INSERT INTO same VALUES ('{car, automobile, NULL, ""}', NULL), ('{NYC, New York}', NULL), ('{laptop}', '{MacBook}'),
	('{vitamin D, calciferol}', NULL), (NULL, NULL), ('{the, flat}', NULL);
SELECT is(hits(ask(typed)), found::text[], typed) FROM (VALUES
	('cars', '{red car,blue car,green car,red automobile}'), ('red automobile', '{red automobile,red car}'),
	('car*', '{red car,blue car,green car,red automobile}'), ('"car" red', '{red car}'), ('red -car', '{red automobile}'),
	('nyc', '{NYC flat,New York flat}'), ('new york flat', '{New York flat,York new flat,NYC flat}'),
	('york', '{New York flat,York new flat}'), ('new OR york', '{New York flat,York new flat}'),
	('laptop', '{old laptop,old macbook}'), ('macbook', '{old macbook}'), ('the herd', '{zebu herd}'),
	('calciferol', '{calciferol pills,vitamin D pills}'), ('vitamin A', '{vitamin D pills,vitamin C pills}')) cases (typed, found);
SELECT is(hits(ask('nyc laptop', false)), '{NYC flat,old laptop,old macbook,New York flat}', 'any word, or a whole synonym');
SELECT is('car automobile' <#> ask('car'), 'car wash' <#> ask('car'), 'a synonym adds nothing to its word');
SELECT is(textquery_headline('A flat in New York', ask('nyc')), 'A flat in <b>New</b> <b>York</b>', 'a headline marks a synonym');
SELECT is(hits(to_textquery('automobile', 'words')), '{red automobile}', 'to_textquery has no synonyms');

INSERT INTO same SELECT ARRAY['herd', 'flock' || i] FROM generate_series(1, 200) i;
SELECT is(jsonb_array_length(ask('herd')::text::jsonb #> '{variants,herd}'), 32, 'a word has at most 32 synonyms');
INSERT INTO same VALUES (array_fill('herd'::text, '{50000}'));
SELECT lives_ok($$SELECT ask(repeat('herd ', 64))$$, 'a row that repeats itself takes no quadratic time');
INSERT INTO same VALUES (array_fill('herd'::text, '{50000}'));
SELECT throws_ok($$SELECT ask('herd')$$, '54000', NULL, 'too many entries are refused');
DELETE FROM same WHERE words[1] = 'herd';
CREATE INDEX same_words ON same USING inverted (words text_array_bm25_ops (parameters = '{"language": "english"}'));
SELECT is(hits(ask('nyc')), '{NYC flat,New York flat}', 'the table may have an index');
SELECT cmp_ok(pg_stat_get_xact_numscans('same_words'::regclass) + pg_stat_get_numscans('same_words'::regclass), '>', 0::bigint, 'which serves')
WHERE ask('nyc') IS NOT NULL;

CREATE TABLE course AS SELECT unnest(ARRAY['ML course', 'machine learning course', 'sewing machine course', 'cooking course',
	'learning Greek', 'learning chess', 'World Health Organization guidance', 'WHO guidance', 'guidance for those who travel',
	'Disney+ plan', 'Disney C++ plan']) AS body;
CREATE TABLE short (words text[]);
INSERT INTO short VALUES ('{ML, machine learning}'), ('{WHO, World Health Organization}'), ('{+, plus}');
CREATE INDEX course_words ON course USING inverted (body) WITH (language = 'english', synonyms = short);
CREATE FUNCTION courses(typed text, all_words boolean) RETURNS text[] RETURN ARRAY(
	SELECT textquery_headline(body, query, 99, '[', ']') FROM course, websearch_to_textquery(typed, 'course_words', all_words) query
	WHERE body @@ query ORDER BY body <#> query, body LIMIT 4);
SELECT is(array_to_string(courses(typed, all_words), ', '), found, typed) FROM (VALUES
	('ML course', false, '[ML] [course], [machine] [learning] [course], cooking [course], sewing machine [course]'),
	('machine learning', false, '[machine] [learning] course, [ML] course, sewing [machine] course, [learning] Greek'),
	('the WHO', true, '[WHO] guidance, [World] [Health] [Organization] guidance'),
	('WHO guidance', true, '[WHO] [guidance], [World] [Health] [Organization] [guidance]'),
	('world health organization', true, '[WHO] guidance, [World] [Health] [Organization] guidance'),
	('who travels', true, 'guidance for those who [travel]'),
	('disney plus', true, '[Disney+] plan')) cases (typed, all_words, found);
SELECT is('sewing machine' <#> stored, -1::float8, 'a stored query of version 0.4.0 keeps its score')
FROM CAST('{"terms": {"ml": 2, "machine": 1}, "variants": {"ml": ["machine"]}}' AS textquery) stored;
SELECT throws_ok(format($$SELECT '{"terms": {"a": 1, "b": 1}, "variants": {"a": ["b"]}, "synonyms": %s}'::textquery$$, synonyms),
	'22023', NULL, 'a query cannot have the synonyms ' || synonyms)
FROM unnest(ARRAY['{}', '[1]', '[{}]', '[{"entries": {"": ""}}]', '[{"entries": {"x": 1}}]', '[{"entries": {"x": ""}, "weight": 0}]',
	'[{"entries": {"x": ""}, "of": ["b"]}]', '[{"entries": {"x": ""}, "of": ["c"]}]', '[{"entries": {"x": ""}, "of": ["a"], "typed": "y"}]']) synonyms;
SELECT throws_ok(format($$SELECT '{"terms": {}, "synonyms": [{"entries": %s}]}'::textquery$$, json_object_agg(i, '')), '54000', NULL,
	'nor more than 64') FROM generate_series(1, 65) i;

CREATE TABLE parted (body text) PARTITION BY HASH (body);
CREATE TABLE part PARTITION OF parted FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE INDEX parted_words ON parted USING inverted (body);
ALTER INDEX part_body_idx SET (synonyms = same);
SELECT ok('automobile' @@ websearch_to_textquery('car', 'parted_words'), 'a partition names the table for its parent');

CREATE ROLE box_reader;
GRANT SELECT ON doc TO box_reader;
CREATE FUNCTION readers(typed text) RETURNS text SET role = box_reader RETURN ask(typed)::text;
SELECT throws_ok($$SELECT readers('car')$$, '42501', 'permission denied for table same', 'a reader needs the table');
GRANT SELECT ON same TO box_reader;
INSERT INTO same VALUES ('{herd, takeover}', NULL, false);
SELECT matches(readers(typed), shown, format('without policies, %s gives %s', typed, shown))
FROM (VALUES ('herd', 'takeov'), ('zebr', 'zebra'), ('availabil*', '"avail"')) cases (typed, shown);
ALTER TABLE doc ENABLE ROW LEVEL SECURITY;
ALTER TABLE same ENABLE ROW LEVEL SECURITY;
CREATE POLICY public_only ON doc USING (is_public);
CREATE POLICY public_only ON same USING (is_public);
SELECT throws_ok($$SELECT readers('zebr')$$, '42501', NULL, 'a policy closes the index');
ALTER INDEX words SET (share_statistics = on);
SELECT doesnt_match(readers(typed), hidden, format('if it is shared, %s does not give %s', typed, hidden))
FROM (VALUES ('herd', 'takeov'), ('zebr', 'zebra'), ('zeb*', 'zebra'), ('availbility', '"avail"'), ('availabil*', '"avail"'),
	('-availabil*', '"avail"')) cases (typed, hidden);
SELECT matches(readers(typed), shown, format('but %s gives %s', typed, shown))
FROM (VALUES ('car', 'automobil'), ('zebr', 'zebu'), ('zeb*', 'zebu')) cases (typed, shown);
INSERT INTO doc VALUES (20, 'connect', true), (21, 'connectivity', false), (22, 'connected', true);
SELECT is(readers(typed) LIKE '%"connect"%', is_shown, 'a visible stem needs a visible word for ' || typed)
FROM (VALUES ('connecte*', true), ('connectiv*', false)) cases (typed, is_shown);
CREATE INDEX inflected ON doc USING inverted (body text_bm25_ops (parameters = '{"language": "english", "tokenizer_version": 3}'))
	WITH (share_statistics = on);
INSERT INTO doc VALUES (23, 'hunt', true), (24, 'hunting', false), (25, 'terminated', true);
CREATE INDEX spaced ON doc USING inverted
	(body text_bm25_ops (parameters = '{"language": "english", "tokenizer_version": 3, "tokenizer": "whitespace"}')) WITH (share_statistics = on);
CREATE FUNCTION readers_corrections(typed text, index regclass) RETURNS text SET role = box_reader
RETURN websearch_to_textquery(typed, index, true, true)::text;
SELECT is(readers_corrections(typed, index) LIKE stem, is_shown, format('and so does the typo %s in %s', typed, index))
FROM unnest('{inflected,spaced}'::regclass[]) index,
	(VALUES ('huntign', '%"hunt"%', false), ('terminatde', '%"termin"%', true)) cases (typed, stem, is_shown);
DROP FUNCTION readers_corrections;
DROP INDEX inflected, spaced;

ALTER POLICY public_only ON doc USING (is_public = current_setting('box.tenant')::boolean);
ALTER POLICY public_only ON same USING (is_public = current_setting('box.tenant')::boolean);
CREATE FUNCTION tenants_queries(typed text) RETURNS text[] LANGUAGE plpgsql SET role = box_reader AS $$
DECLARE
	tenant text;
	queries text[];
BEGIN
	FOREACH tenant IN ARRAY '{true,false,true}'::text[] LOOP
		tenant := set_config('box.tenant', tenant, true);
		queries := queries || websearch_to_textquery(typed, 'words')::text;
	END LOOP;
	RETURN queries;
END $$;
SELECT is(ARRAY(SELECT unnest(tenants_queries(typed)) ~ word), '{f,t,f}', 'a loop over tenants gives each its own ' || typed)
FROM (VALUES ('zeb*', 'zebra'), ('herd', 'takeov')) cases (typed, word);
ALTER POLICY public_only ON doc USING (is_public);

DROP FUNCTION readers, ask;
DROP INDEX words;
CREATE INDEX fields ON doc USING inverted ((ARRAY[id::text, body]) text_array_bm25_ops (weights = '[2, 1]')) WITH (share_statistics = public) WHERE id > 1;
CREATE FUNCTION readers_terms(typed text) RETURNS text[] SET role = box_reader
RETURN ARRAY(SELECT jsonb_object_keys(websearch_to_textquery(typed, 'fields')::text::jsonb -> 'terms'));
SELECT is(readers_terms('zeb*'), '{zeb,zebu}', 'the same holds for a partial index of fields');
REVOKE SELECT ON doc FROM box_reader;
SELECT is(readers_terms('zeb*'), '{zeb}', 'a role that sees no row gets no word');

SELECT finish();
