-- embeddings.sql: stamps and chunks. The suite embedded_columns has what needs vecextd.
SELECT no_plan();

SELECT is(vecext_embedding_input('a', NULL, '', 'b'), E'a\nb', 'sources are joined, without NULLs and empty ones');
SELECT is(vecext_embedding_stamp('m', '[1,2]'::vector, 'a', 'b'), -6052971877985351468, 'a stamp never changes, because tables store it');
SELECT is(vecext_embedding_stamp('m', '[1,2]'::halfvec, 'a', 'b'), -205468531888978626, 'nor does that of a halfvec');
SELECT is(vecext_embedding_is_stale(vecext_embedding_stamp('m', '[1,2]'::vector, 'a'), model, v::vector, body), is_stale, what)
FROM (VALUES ('m', '[1,2]', 'a', false, 'the same row'), ('n', '[1,2]', 'a', true, 'another model'),
	('m', '[1,3]', 'a', true, 'another vector'), ('m', NULL, 'a', true, 'no vector'), ('m', '[1,2]', 'b', true, 'another text'),
	('m', NULL, '', true, 'a stamp that is left over')) AS c (model, v, body, is_stale, what);
SELECT is(vecext_embedding_is_stale(NULL, 'm', NULL::vector, '', NULL), false, 'an empty row needs no work');
SELECT is(vecext_embed('m', ''), NULL, 'an empty query needs no server');
SELECT throws_ok($$SET LOCAL ROLE pg_monitor; SELECT vecext_embed('m', 'a')$$, '42501');

SELECT is(ARRAY(SELECT vecext_text_chunks(input, size, overlap)), chunks, what) FROM (VALUES
	(E'One two. Three.\n\nFour five. Six seven', 30, 0, ARRAY['One two. Three.', 'Four five. Six seven'], 'a paragraph beats a sentence'),
	('One two three. Four five six', 22, 0, ARRAY['One two three.', 'Four five six'], 'a sentence beats a word'),
	('one two three four five', 14, 5, ARRAY['one two three', 'three four', 'four five'], 'whole words overlap'),
	('abcdefg', 3, 1, ARRAY['abc', 'def', 'g'], 'a long word is cut'),
	(E' \n ', 5, 0, '{}', 'spaces make no chunk')) AS c (input, size, overlap, chunks, what);
SELECT throws_ok($$SELECT vecext_text_chunks('a', 0)$$, '22023', 'size must be positive, not 0');
SELECT throws_ok($$SELECT vecext_text_chunks('a', 10, 6)$$, '22023');

SELECT setseed(0.5);
CREATE TABLE random_texts AS SELECT 1 + (random() * 40)::int AS size, (SELECT string_agg(
		(ARRAY['a', 'word', ' ', ' ', '. ', E'\n', E'\n\n', U&'\00E9', U&'\3002', '       '])[1 + floor(random() * 10)], '')
	FROM generate_series(1, 1 + n % 120)) AS input FROM generate_series(1, 2000) n;
SELECT is(count(*), 0::bigint, 'without overlap, the chunks have each character once') FROM random_texts
WHERE regexp_replace(input, '\s', '', 'g') <> regexp_replace(array_to_string(ARRAY(SELECT vecext_text_chunks(input, size)), ''), '\s', '', 'g');
SELECT is(count(*), 0::bigint, 'each chunk is a trimmed part of the text, within its size')
FROM random_texts, vecext_text_chunks(input, size, size / 2) chunk
WHERE length(chunk) NOT BETWEEN 1 AND size OR chunk ~ '^\s|\s$' OR strpos(input, chunk) = 0;
SELECT is(count(*), 0::bigint, 'with overlap, the last chunk ends the text, and all are at most thrice as long') FROM random_texts,
	LATERAL (SELECT array_agg(chunk) AS chunks, sum(length(chunk)) AS total FROM vecext_text_chunks(input, size, size / 2) chunk) c
WHERE right(rtrim(input, E' \n'), length(chunks[cardinality(chunks)])) <> chunks[cardinality(chunks)] OR total > 3 * length(input);

SELECT * FROM finish();
