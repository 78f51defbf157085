-- write.sql: a user's tables and indexes, to be written by a released version, and the
-- functions with which released_storage.test.sh examines them later.
CREATE EXTENSION vecext;

CREATE TABLE samples (n serial, payload jsonb);
INSERT INTO samples (payload) VALUES
	('{"n": 5, "u": "0a1b2c3d-0000-4000-8000-00000000abcd", "d": "2024-05-17T12:00:00Z", "m": "see example.com", "s": "été", "w": "red fox"}'),
	('{"n": 5.0, "u": "0A1B2C3D-0000-4000-8000-00000000ABCD", "d": "2024-05-17T12:00:00.0000005Z", "m": "Le Café", "s": "un bel été", "z": 9007199254740992}'),
	('{"n": 5.5, "u": "{0a1b2c3d-0000-4000-8000-00000000abcd}", "d": "2024-05-17T12:30Z", "m": "an example", "s": "des maisons", "z": 9007199254740993}'),
	('{"n": 1e30, "u": "ffffffff-0000-4000-8000-000000000000", "d": "1960-01-01", "w": "fox"}'),
	('{}');

CREATE TABLE docs (id serial, payload jsonb);
CREATE TABLE layouts (name text, options text);
INSERT INTO layouts VALUES ('inline', 'm = 16'), ('compact', 'layout = compact, exact = float16'),
	('scalar', 'quantization = scalar, exact = heap'), ('plain', 'layout = plain');
SELECT format('CREATE TABLE %I (id serial, v vector(64))', name) FROM layouts \gexec

-- Adds 200 rows to each table, and deletes some vectors.
CREATE PROCEDURE write_more() LANGUAGE plpgsql AS $$
DECLARE
	layout text;
BEGIN
	INSERT INTO docs (payload) SELECT payload FROM samples, generate_series(1, 40);
	PERFORM setseed(1.0 / count(*)) FROM docs;
	FOR layout IN SELECT name FROM layouts LOOP
		EXECUTE format('INSERT INTO %I (v) SELECT array_agg(random()) FROM generate_series(1, 200 * 64) AS i GROUP BY i %% 200', layout);
		EXECUTE format('DELETE FROM %I WHERE id %% 30 = 1', layout);
	END LOOP;
END $$;

CREATE TABLE fields (path text, schema jsonb);
INSERT INTO fields VALUES ('n', '{"type": "integer"}'), ('u', '{"type": "uuid"}'), ('d', '{"type": "datetime"}'),
	('m', '{"type": "text", "tokenizer": "multilingual"}'), ('w', '{"type": "text"}'),
	('s', '{"type": "text", "stopwords": "french", "ascii_folding": true}');

-- Some rows come before the indexes; the others stay in their pending lists.
-- The released version compared integers as doubles, so it took both z for low.
CREATE FUNCTION has_low_z(p jsonb) RETURNS bool LANGUAGE sql IMMUTABLE RETURN p ~@ '{"must": {"key": "z", "range": {"lte": 9007199254740992}}}';
CREATE FUNCTION lacks_low_z(p jsonb) RETURNS bool LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN NOT public.has_low_z(p); END';
CREATE INDEX docs_wrapped ON docs (id) WHERE lacks_low_z(payload);
CALL write_more();
SELECT format('CREATE INDEX ON %I USING hnsw (v vector_l2_ops) WITH (%s)', name, options) FROM layouts \gexec
SELECT format('CREATE INDEX docs_%s ON docs USING gin (payload payload_%s_ops (path = %L%s))', path, schema ->> 'type', path,
	CASE WHEN schema ->> 'type' = 'text' THEN format(', parameters = %L', schema) END) FROM fields \gexec
CREATE INDEX docs_partial ON docs (id) WHERE payload ~@ '{"must": {"key": "z", "range": {"lte": 9007199254740992}}}';
CALL write_more();

-- Tests with their field's schema or without, and how many samples pass.
CREATE TABLE tests (path text, test text, value jsonb, typed boolean, samples int);
INSERT INTO tests VALUES
	('n', 'match_integer', '5', false, 1), ('n', 'match_integer', '5', true, 2),
	('n', 'range', '{"gt": 1}', false, 4), ('n', 'range', '{"gt": 1}', true, 2),
	('u', 'match_uuid', '"0a1b2c3d-0000-4000-8000-00000000abcd"', false, 1),
	('u', 'match_uuid', '"0A1B2C3D-0000-4000-8000-00000000ABCD"', false, 1),
	('u', 'match_uuid', '"0a1b2c3d-0000-4000-8000-00000000abcd"', true, 3),
	('u', 'any_uuid', '["FFFFFFFF000040008000000000000000"]', true, 1),
	('d', 'datetime_range', '{"gt": "2024-05-17T12:00"}', false, 2),
	('d', 'datetime_range', '{"gt": "2024-05-17T12:00"}', true, 1),
	('d', 'datetime_range', '{"lte": "2024-05-17T12:00"}', true, 3),
	('m', 'text', '"example"', true, 2), ('m', 'text', '"le cafe"', true, 1), ('m', 'text_any', '"com cafe"', true, 2),
	('s', 'text', '"été"', true, 2), ('s', 'text', '"les maisons"', true, 1), ('w', 'text', '"fox"', true, 2);

CREATE FUNCTION samples_found(condition text, OUT samples numeric, OUT plan text) LANGUAGE plpgsql SET enable_seqscan = off AS $$
BEGIN
	EXECUTE 'SELECT count(*) FROM docs WHERE ' || condition INTO samples;
	EXECUTE 'EXPLAIN (FORMAT JSON) SELECT count(*) FROM docs WHERE ' || condition INTO plan;
	samples := trim_scale(samples * (SELECT count(*) FROM samples) / (SELECT count(*) FROM docs));
END $$;

-- Tests that find a wrong number of rows, or do not read their index.
CREATE VIEW failed_tests AS
SELECT tests.*, found.samples AS found
FROM tests JOIN fields USING (path), unnest('{~@,@~@}'::text[]) AS operator,
	samples_found(format('payload %s %L', operator,
		jsonb_build_array(path, test, value, CASE WHEN typed THEN jsonb_build_object(path, schema) END))) AS found
WHERE found.samples <> tests.samples OR plan !~ CASE operator WHEN '~@' THEN 'docs_' || path ELSE 'Bitmap Index Scan' END;

-- Faults in an hnsw index, plus the sampled vectors that do not find themselves.
CREATE FUNCTION graph_faults(layout text, OUT faults bigint) LANGUAGE plpgsql SET enable_seqscan = off SET hnsw.ef_search = 200 AS $$
BEGIN
	EXECUTE format('SELECT count(*) + (SELECT count(*) FROM hnsw_check(%L)) FROM %2$I AS a WHERE id %% 20 = 0
		AND id IS DISTINCT FROM (SELECT id FROM %2$I ORDER BY v <-> a.v LIMIT 1)', layout || '_v_idx', layout) INTO faults;
END $$;
