-- search_box.sql: what people type finds what they mean, by an index and by the operator alone.
SELECT no_plan();

CREATE TEMP TABLE doc (id serial, body text);
CREATE INDEX v1 ON doc USING inverted (body text_bm25_ops (parameters = '{"language": "english"}'));
CREATE INDEX v3 ON doc USING inverted (body text_bm25_ops (parameters = '{"language": "english", "tokenizer_version": 3}'));
SET enable_seqscan = off;
SET jit = off;

CREATE FUNCTION ask(typed text, index regclass DEFAULT 'v3', all_words boolean DEFAULT true) RETURNS textquery STABLE
RETURN websearch_to_textquery(typed, index, all_words, typos => true);
CREATE PROCEDURE hold(VARIADIC texts text[]) LANGUAGE sql AS 'TRUNCATE doc; INSERT INTO doc (body) SELECT unnest(texts)';
CREATE FUNCTION hits(query textquery) RETURNS text[] LANGUAGE sql
AS 'SELECT ARRAY(SELECT body FROM doc WHERE body @@ query ORDER BY body <#> query, id LIMIT 20)';
-- NULL unless the operator, a pending row, a segment and a count agree.
CREATE FUNCTION finds(sought text, typed text, index regclass) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	answers boolean[];
BEGIN
	CALL hold(sought);
	answers := ARRAY[sought @@ ask(typed, index), hits(ask(typed, index)) <> '{}'];
	PERFORM inverted_merge(index);
	answers := answers || ARRAY[sought @@ ask(typed, index), hits(ask(typed, index)) <> '{}',
		(SELECT count(*) FROM doc WHERE body @@ ask(typed, index)) = 1];
	RETURN CASE WHEN answers[1] = ALL (answers) THEN answers[1] END;
END $$;

SELECT is(finds(body, typed, index), is_found, format('%s: %s %s "%s"', index, typed, CASE WHEN is_found THEN 'finds' ELSE 'misses' END, body))
FROM unnest('{v1,v3}'::regclass[]) index, (VALUES
	-- Compounds
	('10.2.0.1', '10.0.1.2', false), ('ping 10.0.1.2.', '(10.0.1.2)', true),
	('ann@example.com bob@example.org', 'ann@example.org', false), ('ann@example.org', 'example.org', true),
	('release 3.2.1', 'release -1.2.3', true), ('release 1.2.3', 'release -1.2.3', false),
	('2024-02-01', '2024-01-02', false), ('size_max', 'max_size', false), ('x.y.z', 'y.x.z', false),
	('5, 1', '5.1', false), ('error code', 'error_code', false), ('RFC 1950', 'RFC-1950', true), ('5.1', '"5 1"', true),
	('get_the_item', 'get_an_item', false), ('get_an_item', 'get_an_item', true), ('it is a fox', 'is_a', false),
	('ann@mail.the.org', 'ann@mail.a.org', false), ('get the_file', '"get a_file"', false),
	('max_files', 'max_file', false), ('Max_Files', 'max_files', true), ('ann@mail.examples.org', 'ann@mail.example.org', false),
	('fox, red', 'red,fox', true), ('a well known fact', 'well-known', true), ('well-known', 'well-knwon', true),
	('known well', 'well-known', false), ('10.2.0.1', '10.0.1*', false), ('10.0.15.2', '10.0.1*', true),
	-- Typos
	('availability', 'availbility', true), ('function', 'fractional', false), ('simple', 'smple', true),
	('happy', 'hapyp', true), ('restoring', 'restroing', true), ('connector', 'conetor', true), ('plenty', 'planet', false), ('backup', 'abckup', true), ('plants', 'planets', true), ('large', 'lagre', true),
	('context', 'contention', false), ('stop before lunch', 'stop befoer lunch', true), ('stop lunch', 'stop otter', false),
	('their lunch with us', 'thier whith', false), ('what a thing', 'wheat th*', false), ('please don''t stop', '"please don''t*', true),
	-- Stopwords
	('Lord of the Rings', 'lord of th*', true), ('Lord Byron', 'th*', false),
	('Lord of the Rings', '"lord of th*', true), ('Lord of War', '"lord of th*', false),
	('vitamin C', '"vitamin D"', false), ('vitamin D', '"vitamin D"', true), ('vitamin C', '"vitamin A"', false),
	('vitamin C', 'vitamin -"vitamin A"', true),  ('be to', '"to be"', false),
	('point time', '"point in time"', false), ('point in time', '"point time"', false), ('points in time', '"point in time"', true),
	('hunts the foxes', '"hunt a fox"', true), ('flights from Rome', '"flights to Rome"', false), ('free willing', '"free will"', false),
	-- Signs
	('error -110', 'error -110', true), ('error 110', 'error -110', false), ('at −0.5 V', '-0.5', true), ('x-110', '-110', false),
	('error 110', 'error -"110"', false), ('C', 'C++', false), ('C#', 'C++', false), ('in C++.', 'c++', true), ('C', 'C#', false),
	('C and Go', 'go -C++', true), ('Notepad++', 'notepad', true), ('Notepad', 'notepad++', false)
	) cases (body, typed, is_found);

-- Only version 3 indexes stopwords. An older index ignores them unless a token is required too.
SELECT is(ARRAY[finds(body, typed, 'v1'), finds(body, typed, 'v3')], found::boolean[], format('versions 1 and 3: %s in "%s"', typed, body))
FROM (VALUES ('Lord of the Rings', 'of th*', '{f,t}'), ('a theory', 'th*', '{t,t}'), ('she won', 'won', '{f,t}'), ('to be', '"to be"', '{f,t}'),
	('The Who', 'the who', '{f,t}'), ('willing', 'will', '{f,f}'), ('to be', 'fox OR "to be"', '{f,t}'), ('fox to be', 'fox "to be"', '{t,t}'),
	('be to fox', 'fox "to be"', '{f,f}'), ('to be a fox', '-dog -"to be"', '{t,f}'), ('the', '-dog', '{f,t}'), ('...', '-dog', '{f,f}'),
	('of an all', '"of the all"', '{f,t}'), ('é of the', '"of th*', '{f,t}'), ('pain', 'pine', '{t,f}'),
	('operating', 'open', '{t,f}'), ('locations', 'local', '{t,f}'), ('opens, oper', 'opre', '{t,t}'), ('python3', 'python', '{t,t}')) cases (body, typed, found);
CREATE INDEX lengths ON doc USING inverted (body text_bm25_ops (parameters =
	'{"language": "german", "tokenizer_version": 3, "ascii_folding": true, "min_token_len": 2, "max_token_len": 6}'));
SELECT is(finds(body, typed, 'lengths'), is_found, format('with limits of length: %s in "%s"', typed, body))
FROM (VALUES ('für', 'fü*', true), ('Tee für zwei', 'tee fur zwei', true), ('Tee fur zwei', '"tee für zwei"', true),
	('Tee für zwei', 'tee fu*', true), ('x', 'x', true), ('x y', '"y x"', false), ('Zugspitze', 'zugspitze', true), ('Matterhorn', 'zugspitze', false))
	cases (body, typed, is_found);
DROP INDEX lengths;

CREATE INDEX bare ON doc USING inverted (body text_bm25_ops (parameters = '{"tokenizer_version": 3}'));
SELECT is(finds(body, typed, 'bare'), is_found, format('without a language: %s in "%s"', typed, body))
FROM (VALUES ('C book', 'C++', false), ('C++ book', 'C', false), ('C++ café', 'C++', true), ('C# book', 'book -C++', true),
	('C# book', '"c# book"', true), ('ライブハウス', 'ライブラ*', false), ('ウェブブラウザ', 'ブラウザ', true),
	('メールクライアント', 'クライアント', true), ('サーバ', 'サーバー', true),
	('アルプス', 'ループ*', false), ('パスワード', 'パスワド', true), ('ユーザー名', '"ユーザ名"', true), ('ーー', '-dog', false),
	('スプリント x', 'x -プリント', true), ('インストール', '"ストール"', false), ('無線イーサネットリンク', '無線イー*', true)) cases (body, typed, is_found);
SELECT is(ARRAY(SELECT left(body, n) FROM generate_series(1, length(body)) n WHERE finds(body, left(body, n) || '*', 'bare') IS NOT TRUE),
	'{}', 'no keystroke loses ' || body)
FROM unnest('{ライブラリ, クライアント, ﾗｲﾌﾗｲﾝ, データベースサーバー, 共有ライブラリ, プラグイン, カーネルコード, มหาวิทยาลัย, ไม่รองรับ, ฮามาดาน, イントロスペクション, ページングプログラム}'::text[]) body;
SELECT is(textquery_headline('ウェブブラウザ', ask('ブラウザ', 'bare')), 'ウェブ<b>ブラウザ</b>', 'a headline marks a substring');
DROP INDEX bare;
CREATE INDEX folded ON doc USING inverted (body text_bm25_ops (parameters = '{"language": "spanish", "tokenizer_version": 3, "ascii_folding": true}'));
SELECT is(finds(body, typed, 'folded'), is_found, format('without accents: %s in "%s"', typed, body))
FROM (VALUES ('té verde', '"te verde"', true), ('té verde', 'te', true), ('té verde', '"te ve*', true), ('verde té', '"te verde"', false),
	('dónde está Ana', '"donde esta ana"', true), ('bebe té verde', '"bebe te verde"', true), ('bebe verde', '"bebe te verde"', false),
	('comer', 'como', false)) cases (body, typed, is_found);
DROP INDEX folded;
CREATE INDEX prefixes ON doc USING inverted (body text_bm25_ops (parameters = '{"language": "english", "tokenizer": "prefix"}'));
SELECT is(finds(body, typed, 'prefixes'), is_found, format('by prefixes: %s in "%s"', typed, body))
FROM (VALUES ('tools for apps', 'tools for apps', true), ('a theory', 'the', true), ('a fox', 'the', false)) cases (body, typed, is_found);
DROP INDEX prefixes;

CALL hold('Vitamin C', 'at -40°C', '40 cars');
SELECT is(hits(ask('-40°C', index, false)), '{at -40°C}', index || ': a unit belongs to its number') FROM unnest('{v1,v3}'::regclass[]) index;

SELECT is(ARRAY(SELECT jsonb_object_keys(plain_textquery(body, '{"language": "en", "tokenizer_version": 3}')::text::jsonb -> 'terms')
	ORDER BY 1), tokens::text[], 'version 3 cuts ' || body)
FROM (VALUES ('Darwin¹ ²Mendel 1859³ km² H₂O', '{1859,darwin,h2o,km2,mendel}'), ('C, C++11, F#, a+b, p#top', '{11,b,c,c++,f#,p,top}'),
	($$I'd say she won't, DON’T, Ann's$$, '{ann,say}'), ($$she won vitamin D, 'm' O'Neil$$, '{d,m,neil,o,vitamin,won}')) cases (body, tokens);
SELECT is(ARRAY(SELECT jsonb_object_keys(plain_textquery('Darwin¹ won C++', parameters)::text::jsonb -> 'terms') ORDER BY 1), tokens::text[],
	'older tokens stay with ' || parameters::text)
FROM (VALUES ('{"language": "en"}'::jsonb, '{c,darwin¹}'), ('{"language": "en", "tokenizer_version": 2}', '{c,darwin1}')) cases (parameters, tokens);

CREATE TABLE sentence AS SELECT unnest(ARRAY[$$The Lord of the Rings isn't a state-of-the-art C++ program, and/or we'll be happy$$,
	$$I won't mail ann@example.org: it's dying at -1.5 (I/O error 10.0.1.2)$$]) AS typed;
TRUNCATE doc;
INSERT INTO doc (body) TABLE sentence;
SELECT is_empty(format($$SELECT left(typed, n) FROM sentence, generate_series(%s, length(typed)) n
	WHERE typed <> ALL (hits(ask(%L || rtrim(left(typed, n)) || '*', %L, %L))) LIMIT 5$$,
		CASE index::text WHEN 'v1' THEN 12 ELSE 1 END, quote, index, all_words), -- version 1 needs a token
	format('%s: no keystroke loses a text, with all_words %s and the start <%s>', index, all_words, quote))
FROM unnest('{v1,v3}'::regclass[]) index, unnest('{t,f}'::boolean[]) all_words, unnest(ARRAY['', '"']) quote;

CALL hold('file', 'fix', 'failed', 'fine');
SELECT is(hits(ask('file')), '{file,fine}', 'a known word finds no stem by an invented ending');
SELECT is(ask('kernel OR to-do')::text, ask('kernel')::text, 'joined stopwords are no alternative');

-- Variants do not add up.
CALL hold('card care cast cars', 'cart wheel nut set', 'cart card care cast');
SELECT is(hits(ask('cart')), '{cart wheel nut set,cart card care cast,card care cast cars}', 'a word ranks above its corrections');
SELECT is('cart card care cast' <#> ask('cart'), 'cart wheel nut set' <#> ask('cart'), 'and gains nothing from them');
SELECT is((SELECT textquery_corpus(body, ask('cart'))::text FROM doc), ask('cart')::text, 'other statistics keep the discount');
SELECT throws_ok(format($$SELECT '{"terms": {"a": 1, "b": 1, "c": 1}, "variants": %s}'::textquery$$, json), '22023', NULL, 'variants cannot be ' || json)
FROM unnest(ARRAY['[]', '{"a": "b"}', '{"a": ["x"]}', '{"x": ["a"]}', '{"a": ["a"]}', '{"a": ["b"], "b": ["c"]}', '{"a": ["c"], "b": ["c"]}']) json;

-- Headlines
SELECT alike(textquery_headline(start || repeat(filler, times) || finish, ask(typed), 40), '%' || shown || '%', 'the headline shows ' || typed)
FROM (VALUES ('Wine red. ', 'Nothing here. ', 50, 'Red wine.', '"red wine"', '<b>Red</b> <b>wine</b>.'),
	('Point time. ', 'Nothing here. ', 50, 'A point in time.', '"point in time"', '<b>point</b> <b>in</b> <b>time</b>'),
	('A rare ', 'red ', 100001, 'wine.', '"red wine" rare', '<b>red</b> <b>wine</b>'),
	('10.2.0.1 ', 'Nothing here. ', 50, '10.0.1.2', '10.0.1.2', '<b>10</b>.<b>0</b>.<b>1</b>.<b>2</b>')) cases (start, filler, times, finish, typed, shown);

-- Long input
SELECT lives_ok(format('SELECT hits(ask(repeat(%L, %s)))', typed, times), format('%s times %s', times, typed))
FROM (VALUES ('1.2 ', 5000), ('"the" ', 5000), ('the ', 50000), ('cart ', 16000), ('-', 1000000), ('c++', 5000)) cases (typed, times);
SELECT throws_ok($$SELECT ask(repeat('1.', 500000))$$, '54000', 'a text query cannot have more than 16000 tokens', 'a huge compound is refused');
SELECT throws_ok(format($$SELECT '{"terms": {}, "match": {"all": [%s"a"]}}'::textquery$$, repeat('{"text": "a"}, ', 65)), '54000', NULL, 'so are many texts');

-- Many texts have a phrase's only token, and rank above its match.
TRUNCATE doc;
INSERT INTO doc (body) SELECT CASE WHEN i <= 200 THEN 'advanced' ELSE 'other' END FROM generate_series(1, 3000) i;
INSERT INTO doc (body) VALUES ('a more advanced kind of text');
CREATE FUNCTION plan_of(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || statement INTO plan;
	RETURN plan;
END $$;
SELECT matches(plan_of(format('SELECT FROM doc WHERE body @@ ask(%1$L, %2$L) ORDER BY body <#> ask(%1$L, %2$L) LIMIT 5', typed, index)),
	format('"Rows Checked": %s,', rows), format('%s tests %s texts for %s', index, rows, typed))
FROM (VALUES ('v1', '"more advanced"', 201), ('v3', '"more advanced"', 1), ('v1', 'to be or', 0), ('v3', 'to be or', 0), ('v3', '"of a"', 0),
	('v3', '"other than"', 0)) cases (index, typed, rows);

-- Stopwords neither make a count read texts, nor change a score.
CREATE TABLE line AS SELECT i, (ARRAY['the fox', 'a theory', 'to be', 'be to', 'red dog, red', NULL])[1 + i % 6] AS body FROM generate_series(1, 600) i;
CREATE INDEX line_1 ON line USING inverted (body text_bm25_ops (parameters = '{"language": "english"}'));
CREATE INDEX line_3 ON line USING inverted (body text_bm25_ops (parameters = '{"language": "english", "tokenizer_version": 3}'));
CREATE FUNCTION counts_of(index regclass) RETURNS bigint[] RETURN textquery_counts(to_textquery('red fox', index), index);
SELECT is(counts_of('line_3'), '{300,500,100,100}', 'texts of only stopwords are not among the statistics');
DELETE FROM line WHERE i <= 60;
INSERT INTO line VALUES (0, 'to be'), (0, 'a fox');
SELECT is(counts_of('line_3'), counts_of('line_1'), 'also if they are deleted or pending');
SELECT inverted_merge('line_1'), inverted_merge('line_3') \g /dev/null
VACUUM line;
SELECT is(counts_of('line_3'), counts_of('line_1'), 'or vacuumed');
SELECT is_empty($$SELECT inverted_check('line_3')$$, 'an index with stopwords is sound');
SELECT matches(plan_of(format('SELECT count(*) FROM line WHERE body @@ ask(%L, %L, false)', typed, index)),
	format('"Actual Rows": %s[,.].*"Heap Fetches": %s[,}]', matches, texts), format('%s counts %s with %s texts', index, typed, texts))
FROM (VALUES ('line_3', 'th*', 180, 0), ('line_3', 'be to', 181, 0), ('line_3', 'dog OR "to be"', 181, 91),
	('line_1', 'th*', 90, 0), ('line_1', 'be to', 0, 0), ('line_1', 'dog OR "to be"', 90, 0)) cases (index, typed, matches, texts);

-- A phrase reads only texts that have its words side by side, however short they are.
CREATE TABLE blurb AS SELECT 'The tool is in a box of an old package, to keep' AS body FROM generate_series(1, 500);
INSERT INTO blurb VALUES ('keep a package'), ('keep the package in it'), ('keep an package'), ('the the'), ('keep of the a package');
CREATE INDEX blurb_3 ON blurb USING inverted (body text_bm25_ops (parameters = '{"language": "english", "tokenizer_version": 3}'));
VACUUM ANALYZE blurb;
SELECT matches(plan_of(format('SELECT count(*) FROM blurb WHERE body @@ ask(%L, ''blurb_3'', false)', typed)),
	format('"Actual Rows": %1$s[,.].*("Heap Fetches": %1$s|"Rows Removed by Index Recheck": 0)[,}]', matches), format('%s reads only its %s matches', typed, matches))
FROM (VALUES ('"a package"', 2), ('"an package"', 1), ('"keep the"', 1), ('"keep an package"', 3), ('"package in"', 1), ('"to package"', 0),
	('"the the"', 1), ('"of the"', 1), ('"of a the package"', 1), ('"a tool"', 0)) cases (typed, matches);

DROP INDEX blurb_3;
CREATE INDEX blurb_3 ON blurb USING inverted (body text_bm25_ops (parameters = '{"language": "english", "tokenizer_version": 3, "ascii_folding": true}'));
SELECT matches(plan_of($$SELECT count(*) FROM blurb WHERE body @@ ask('"the tool package"', 'blurb_3', false)$$),
	'"(Heap Fetches|Rows Removed by Index Recheck)": 0[,}]', 'with folding, the pairs of its tokens narrow a phrase too');

-- A phrase lies within one string of a payload.
SELECT is(ARRAY[textquery_matches_strings(payload_strings(payload, 'a[].b'), query),
		textquery_matches_strings(payload_strings(payload, 'a[].b', 'a'), query), payload_text(payload, 'a[].b') @@ textquery_for_joined(query)],
	found::boolean[], typed || ' in strings, in objects, and as a candidate')
FROM to_jsonb('{"a": [{"b": ["dark red", 1, "wine\nglass"]}, 2, {}, {"b": "cork"}]}'::jsonb) AS payload, (VALUES ('"red wine"', '{f,f,t}'), ('"wine glass"', '{t,t,t}'),
	('glass -"red wine"', '{t,t,t}'), ('glass -"dark red"', '{f,f,t}'), ('red cork', '{t,f,t}'), ('glass -cork', '{f,t,f}')) cases (typed, found), ask(typed) query;

-- Fields of varchar
CREATE TABLE post AS SELECT ('title ' || i)::varchar(20) AS title, 'body ' || i % 7 AS body FROM generate_series(1, 100) i;
CREATE INDEX post_words ON post USING inverted ((ARRAY[title, body]) text_array_bm25_ops (weights = '[3, 1]'));
PREPARE by_fields AS SELECT title::text FROM post WHERE ARRAY[title, body] @@ to_textquery('5', 'post_words')
ORDER BY ARRAY[title, body] <#> to_textquery('5', 'post_words') LIMIT 1;
SELECT results_eq('by_fields', ARRAY['title 5'], 'an array of varchar is searched');
SELECT matches(plan_of('EXECUTE by_fields'), '"Index( Name)?": "post_words"', 'by its index');
SELECT throws_ok('CREATE INDEX ON post USING inverted ((ARRAY[length(body)]))', '42P17', NULL, 'other arrays are refused');
CREATE TABLE unfilled (numbers int[], names varchar[]) PARTITION BY LIST (numbers);
SELECT throws_ok('CREATE INDEX ON unfilled USING inverted (numbers)', '42P17', NULL, 'also without partitions');
SELECT lives_ok('CREATE INDEX ON unfilled USING inverted (names)', 'where texts are taken');

SELECT finish();
