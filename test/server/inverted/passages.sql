-- passages.sql: 20,000 multivectors like those of texts, for multivec_recall.test.sh.
CREATE EXTENSION vecext;
SELECT setseed(0.25);

CREATE FUNCTION noise(size float8) RETURNS vector VOLATILE LANGUAGE sql
	RETURN ARRAY(SELECT (random() - 0.5) * size FROM generate_series(1, 32))::vector;
CREATE TABLE words AS SELECT word, noise(1) AS meaning FROM generate_series(0, 3999) word;
CREATE TABLE contexts AS SELECT context, noise(0.5) AS shift FROM generate_series(0, 996) context;

-- Half of a text's words belong to its topic. Low numbers are frequent among the others.
CREATE TABLE texts AS SELECT id, id % 20 AS topic, (random() * 99.99 - 0.495)::int AS share, array_agg(meaning + shift)::multivec AS v
FROM (SELECT id, CASE WHEN random() < 0.5 THEN id % 20 * 200 + random() * 199 ELSE random() ^ 3 * 3999 END::int AS word,
		(random() * 996)::int AS context
	FROM generate_series(1, 20020) id, generate_series(1, 16)) tokens JOIN words USING (word) JOIN contexts USING (context)
GROUP BY id;
CREATE TABLE queries AS SELECT (v::vector[])[1:8]::multivec AS q FROM texts WHERE id > 20000;
CREATE TABLE passages (id int, topic int, share int, v multivec(32));
ALTER TABLE passages ALTER v SET STORAGE plain;
INSERT INTO passages SELECT * FROM texts WHERE id <= 20000 ORDER BY id;
CREATE INDEX ON passages (share);

-- The share of the ten best rows that a search by the index finds. OFFSET 0 keeps the index out.
CREATE FUNCTION recall(operator text, condition text) RETURNS float8 LANGUAGE plpgsql AS $$
DECLARE
	search text := format('SELECT id FROM passages WHERE %s ORDER BY v %s q LIMIT 10', condition, operator);
	plan text;
	hits bigint;
BEGIN
	EXECUTE format('EXPLAIN (FORMAT json) SELECT id FROM queries, LATERAL (%s) found', search) INTO plan;
	ASSERT plan LIKE '%Vector Search%', 'the index is not used';
	EXECUTE format('SELECT count(*) FROM queries, LATERAL ((%s) INTERSECT (
		SELECT id FROM (SELECT id, v %s q AS distance FROM passages WHERE %s OFFSET 0) every ORDER BY distance LIMIT 10)) hits',
		search, operator, condition) INTO hits;
	RETURN hits / 200.0;
END $$;
