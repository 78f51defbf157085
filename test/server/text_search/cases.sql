-- cases.sql: random searches of texts, compared with BM25 as plain SQL computes it.
CREATE EXTENSION vecext;
SET check_function_bodies = off;

CREATE FUNCTION word() RETURNS text LANGUAGE sql RETURN 'w' || floor(power(300, random()));
-- Most texts are short. Some have no word, and some have a word more than 255 times.
CREATE FUNCTION sentence() RETURNS text LANGUAGE sql RETURN CASE WHEN random() > 0.02 THEN
	array_to_string(ARRAY(SELECT word() FROM generate_series(1, CASE WHEN random() < 0.005 THEN 3000 ELSE (random() * 20)::int END)), ' ') END;

CREATE TABLE docs (id serial PRIMARY KEY, tenant int, body text, parts text[]) WITH (autovacuum_enabled = off);
CREATE PROCEDURE add_docs(n int) LANGUAGE sql BEGIN ATOMIC
	INSERT INTO docs (tenant, body, parts)
	SELECT i % 50, sentence(), ARRAY(SELECT sentence() FROM generate_series(1, i % 4)) FROM generate_series(1, n) i;
END;

-- Counts the words of each document for expected(), without any function of the extension.
CREATE PROCEDURE count_words() LANGUAGE plpgsql AS $$ BEGIN
	DROP TABLE IF EXISTS counts, totals;
	CREATE TABLE counts AS
	SELECT field, id, tenant, part, word, count(*) AS n, (sum(count(*)) OVER (PARTITION BY field, id, part))::float8 AS length
	FROM docs, LATERAL (SELECT 'body', body, 0 UNION ALL SELECT 'parts', * FROM unnest(parts) WITH ORDINALITY) t (field, words, part),
		string_to_table(words, ' ') word
	GROUP BY field, id, tenant, part, word;
	CREATE INDEX ON counts (word);
	CREATE TABLE totals AS SELECT field, count(*)::float8 AS documents, avg(length) AS avg_len
		FROM (SELECT DISTINCT field, id, part, length FROM counts) d GROUP BY field;
	ANALYZE counts, totals, docs;
END $$;

CREATE FUNCTION expected(of_field text, words text[], k float8, b float8)
RETURNS TABLE (id int, tenant int, score float8) LANGUAGE sql AS $$
	SELECT id, tenant, max(score) FROM (
		SELECT id, tenant, sum(ln(1 + (documents - df + 0.5) / (df + 0.5)) * n * (k + 1) / (n + k * (1 - b + b * length / avg_len))) AS score
		FROM (SELECT *, count(*) OVER (PARTITION BY word) AS df FROM counts WHERE field = of_field AND word = ANY (words)) c
			JOIN totals USING (field)
		GROUP BY id, tenant, part) s
	GROUP BY id, tenant $$;

-- Raises an error unless the index gives the best rows, each with its score to five digits.
CREATE PROCEDURE compare(searches int) LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	field text; words text[]; k float8; b float8; tenants int; wanted int; scans bigint;
	ids int[]; scores float8[]; theirs float8[]; best float8[];
BEGIN
	FOR i IN 1..searches LOOP
		field := (ARRAY['body', 'parts'])[1 + i % 2];
		words := ARRAY(SELECT word() FROM generate_series(0, (power(random(), 2) * 12)::int));
		k := (ARRAY[1.2, 1.2, 0, random() * 5, 1e6])[1 + floor(random() * 5)];
		b := (ARRAY[0.75, 0, 1, random()])[1 + floor(random() * 4)];
		tenants := (ARRAY[50, 50, 10, 1])[1 + floor(random() * 4)];
		wanted := (ARRAY[1, 10, 100, 100000])[1 + floor(random() * 4)];
		PERFORM set_config('vecext.enable_filtered_scan', (random() < 0.8)::text, true),
			set_config('vecext.filter_strategy', (ARRAY['auto', 'lazy', 'steered', 'exact'])[1 + floor(random() * 4)], true);
		scans := pg_stat_get_xact_numscans(('docs_' || field)::regclass);
		EXECUTE format('SELECT array_agg(id), array_agg(-distance) FROM (SELECT id, %1$I <#> $1 AS distance FROM docs
				WHERE %1$I @@ $1 AND tenant < $2 ORDER BY distance LIMIT $3) s', field)
			INTO ids, scores USING to_textquery(array_to_string(words, ' '), ('docs_' || field)::regclass, k, b), tenants, wanted;
		INSERT INTO index_use VALUES (pg_stat_get_xact_numscans(('docs_' || field)::regclass) > scans);
		WITH e AS MATERIALIZED (SELECT * FROM expected(field, words, k, b) WHERE tenant < tenants)
		SELECT ARRAY(SELECT score FROM e ORDER BY score DESC LIMIT wanted),
			ARRAY(SELECT score FROM unnest(ids) WITH ORDINALITY u (id, place) LEFT JOIN e USING (id) ORDER BY place) INTO best, theirs;
		ASSERT NOT EXISTS (SELECT FROM unnest(scores, theirs, best) u (ours, of_row, of_place)
				WHERE (abs(ours / of_row - 1) < 1e-5 AND abs(ours / of_place - 1) < 1e-5) IS NOT TRUE)
			AND (SELECT count(DISTINCT id) = count(*) FROM unnest(ids) id),
			format('%s of %s, k = %s, b = %s, %s tenants: %s instead of %s', words, field, k, b, tenants, scores[:5], best[:5]);
	END LOOP;
END $$;
CREATE TABLE index_use (is_used boolean);
