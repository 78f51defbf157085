-- A text index finds the rows that the condition finds without it.
CREATE TABLE titles (id int, payload jsonb);
INSERT INTO titles VALUES (1, '{"t": "the night train"}'), (2, '{"t": ["night", "train"]}'), (3, '{"t": "a strained theory"}');
CREATE VIEW found_titles AS SELECT
	-- undeclared: both words in one string
	ARRAY(SELECT id FROM titles WHERE payload_match(payload, '{"must": {"key": "t", "match": {"text": "Train night"}}}') ORDER BY id) AS undeclared,
	ARRAY(SELECT id FROM titles WHERE payload_match(payload, '{"must": {"key": "t", "match": {"text": "Train night"}}}', '{"t": "text"}') ORDER BY id) AS declared,
	ARRAY(SELECT id FROM titles WHERE payload_match(payload, '{"must": {"key": "t", "match": {"phrase": "night train"}}}', '{"t": "text"}') ORDER BY id) AS phrase,
	-- a stopword is dropped from documents, not from what is typed
	ARRAY(SELECT id FROM titles WHERE payload_match(payload, '{"must": {"key": "t", "match": {"text": "the"}}}',
		'{"t": {"type": "text", "tokenizer": "prefix", "stopwords": "en"}}') ORDER BY id) AS typed;
TABLE found_titles;
CREATE INDEX titles_words ON titles USING gin (payload payload_text_ops (path = 't'));
CREATE INDEX titles_prefixes ON titles USING gin (payload payload_text_ops (path = 't', parameters = '{"tokenizer": "prefix", "stopwords": "en"}'));
BEGIN;
SET LOCAL enable_seqscan = off;
TABLE found_titles;
SELECT pg_stat_get_xact_numscans('titles_words'::regclass) AS word_scans, pg_stat_get_xact_numscans('titles_prefixes'::regclass) AS prefix_scans;
COMMIT;
DROP VIEW found_titles;
DROP TABLE titles;
