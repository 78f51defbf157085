-- A lookup finds rows with keys of an older version, and rows that had no keys then. Text
-- indexes with another type's keys stand in for old ones; the suite released_storage has real ones.
SELECT format('CREATE OPERATOR CLASS %I FOR TYPE jsonb USING gin AS OPERATOR 1 @~@ (jsonb, jsonb),
	FUNCTION 2 (jsonb) %I(jsonb, internal, internal),
	FUNCTION 3 (jsonb) payload_text_query(jsonb, internal, smallint, internal, internal, internal, internal),
	FUNCTION 5 (jsonb) payload_compare_bytes(bytea, bytea, smallint, internal),
	FUNCTION 6 (jsonb) payload_consistent(internal, smallint, jsonb, integer, internal, internal, internal),
	FUNCTION 7 (jsonb) payload_text_options(internal), STORAGE bytea', name, keys)
FROM (VALUES ('old_keys_ops', 'payload_keyword_value'), ('no_keys_ops', 'payload_uuid_value')) AS v (name, keys) \gexec

-- of 200 rows, half of them in the pending list, 20 match
CREATE FUNCTION look_up(class text, OUT matches numeric, OUT from_index numeric) LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE plan json;
BEGIN
	CREATE TABLE notes AS SELECT jsonb_build_object('t', CASE i % 10 WHEN 0 THEN 'red fox' WHEN 1 THEN NULL ELSE 'red' END) AS payload
		FROM generate_series(1, 100) AS i;
	EXECUTE format('CREATE INDEX ON notes USING gin (payload %I (path = t, parameters = %L))', class, '{"stopwords": "english"}');
	INSERT INTO notes TABLE notes;
	EXECUTE format('EXPLAIN (ANALYZE, FORMAT JSON) SELECT * FROM notes WHERE payload @~@ %L',
		'["t", "text", "fox red", {"t": {"type": "text", "stopwords": "english"}}]') INTO plan;
	matches := round((plan #>> '{0,Plan,Actual Rows}')::numeric);
	from_index := round((plan #>> '{0,Plan,Plans,0,Actual Rows}')::numeric);
	DROP TABLE notes;
END $$;
SELECT * FROM unnest('{old_keys_ops,no_keys_ops,payload_text_ops}'::text[]) AS class, look_up(class);

DROP FUNCTION look_up;
DROP OPERATOR FAMILY old_keys_ops USING gin;
DROP OPERATOR FAMILY no_keys_ops USING gin;
