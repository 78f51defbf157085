-- hidden_words.sql: the work of a text search tells nothing about the words of rows that a policy hides.
SELECT no_plan();

CREATE TABLE notes AS SELECT i AS id, i <= 2000 AS is_public, CASE WHEN i <= 2000 THEN 'hello w' || i % 50 ELSE 'zebra42' END AS body
FROM generate_series(1, 3000) i;
CREATE INDEX closed ON notes USING inverted (body);
ANALYZE notes;
CREATE ROLE word_reader;
GRANT SELECT ON notes TO word_reader;
ALTER TABLE notes ENABLE ROW LEVEL SECURITY;
CREATE POLICY public_only ON notes USING (is_public);
SET enable_seqscan = off;

CREATE FUNCTION plan_of(condition text) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) SELECT id FROM notes WHERE ' || condition INTO plan;
	RETURN plan -> 0 -> 'Plan';
END $$;
CREATE FUNCTION readers_plan(condition text) RETURNS jsonb SET role = word_reader RETURN plan_of(condition);
CREATE FUNCTION prefix_plan(prefix text) RETURNS jsonb
RETURN readers_plan(format($$body @@ '{"terms": {}, "match": {"prefix": "%s"}}'::textquery
	ORDER BY body <#> plain_textquery('hello') LIMIT 5$$, prefix));

SELECT matches(prefix_plan('z')::text, 'closed', 'a reader searches the index');
SELECT is(prefix_plan('zebra4') -> 'Shared Hit Blocks', prefix_plan('zebra5') -> 'Shared Hit Blocks',
	'the prefix of a hidden word costs as much as any other');

CREATE INDEX shared ON notes USING inverted (body text_bm25_ops (parameters = '{"language": "en"}'))
	WITH (share_statistics = on) WHERE is_public;
SELECT doesnt_match(readers_plan($$is_public AND body @@ plain_textquery('zebra42')$$)::text, 'Index Cond',
	'a shared index does not open another one');

DROP INDEX closed, shared;
CREATE INDEX ON notes USING inverted (body) WHERE body @@ plain_textquery('w1');
SELECT is(plan_of($$body @@ plain_textquery('w1')$$) ->> 'Plan Rows', '40', 'an index of the matches is no sample of the table');

SELECT * FROM finish();
