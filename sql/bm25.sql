-- bm25_document and bm25_query.
\pset format unaligned
\pset tuples_only on

SELECT bm25_document('foo the foo hello foo', '{"k": 2, "b": 0.5, "avg_len": 2}'), bm25_query('Hello, foo foo');
SELECT bm25_document(''), bm25_query('the'), bm25_document(NULL) IS NULL, bm25_query('foo', NULL) IS NULL;

-- Options can change from row to row.
SELECT l, bm25_query('the die', jsonb_build_object('language', l)) FROM unnest('{en,de,de,none,NULL}'::text[]) l;

CREATE TEMP TABLE notes (body text, words sparsevec GENERATED ALWAYS AS (bm25_document(body, '{"avg_len": 3}')) STORED);
CREATE UNIQUE INDEX ON notes (bm25_document(body));
INSERT INTO notes VALUES ('A red fox'), ('Foxes hunt foxes'), ('Red wine, dry and old'), ('Red roses'), ('Blue sky'), (NULL);
INSERT INTO notes VALUES ('The foxes are RED') ON CONFLICT DO NOTHING;
SELECT body, round(inner_product(words, (SELECT sparsevec_corpus_idf(words, bm25_query('red foxes')) FROM notes))::numeric, 3) AS score
	FROM notes WHERE words && bm25_query('red foxes') ORDER BY score DESC;

SELECT bm25_query('', '[]');
SELECT bm25_query('', '{"k1": 1}');
SELECT bm25_query('', '{"k": -1}');
SELECT bm25_query('', '{"k": "1"}');
SELECT bm25_query('', '{"k": 1e400}');
SELECT bm25_query('', '{"b": 1.5}');
SELECT bm25_query('', '{"avg_len": 0}');
SELECT bm25_query('', '{"language": "English"}');
SELECT bm25_query('', '{"language": ""}');
SELECT bm25_query('', '{"tokenizer": "words"}');
SELECT bm25_query('', '{"lowercase": 1}');
SELECT bm25_query('', '{"min_token_len": -1}');
SELECT bm25_query('', '{"stemmer": "english"}');
SELECT bm25_query('', '{"stopwords": ["the"]}');
\echo :LAST_ERROR_SQLSTATE
SELECT bm25_document('foo', '{"avg_len": 1e-300}');
SELECT bm25_document('foo foo', '{"k": 1e308}');
\echo :LAST_ERROR_SQLSTATE
SELECT bm25_document(string_agg('w' || i, ' ')) FROM generate_series(1, 16001) i;
SELECT bm25_document(repeat('x', 2000), '{"tokenizer": "prefix"}');
\echo :LAST_ERROR_SQLSTATE
