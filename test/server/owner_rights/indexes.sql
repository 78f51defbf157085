-- indexes.sql: the current role creates :schema.items, with an index for each access method and type. Their
-- functions name others without a schema. From PostgreSQL 17 on, a build finds only built-in names that way.
-- :kinds is "all" or one operator class. Indexes whose names match :measured ask for the worker that measures recall.
SELECT CASE WHEN current_setting('server_version_num')::int >= 170000 THEN :'schema' || '.' ELSE '' END AS own,
	CASE WHEN current_setting('server_version_num')::int >= 170000 OR :'schema' <> 'public' THEN 'public.' ELSE '' END AS ours
\gset
SET search_path = :schema, public;

CREATE FUNCTION helper(n int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT abs(n - 1)';
SELECT format($$CREATE FUNCTION same(value anyelement) RETURNS anyelement IMMUTABLE LANGUAGE plpgsql AS $body$
	DECLARE n int4 := %shelper(2); v %svector := '[1,2]';
	BEGIN v := %2$ssubvector(v, 1, abs(n)); RETURN value; END $body$ $$, :'own', :'ours')
\gexec
CREATE DOMAIN counted AS int CHECK (helper(VALUE) IS NOT NULL);

CREATE TABLE items (id int, vector vector(4), halfvec halfvec(4), "bit" bit(16), sparsevec sparsevec(4),
	multivec multivec(4), text text, anyarray text[], jsonb jsonb);
CREATE PROCEDURE add_items(first int, last int) LANGUAGE sql BEGIN ATOMIC
	INSERT INTO items SELECT id, v, v, id::bit(16), v, ARRAY[v], 'word ' || id, ARRAY['word'], '{"k": "word"}'
	FROM generate_series(first, last) id, CAST(ARRAY[sin(id), cos(id), sin(id * 7), 1] AS vector) v;
END;
CALL add_items(1, 1100);

SELECT DISTINCT ON (amname, typname) format(
	'CREATE INDEX %s_%s ON items USING %1$s ((same(%2$I)::%s) %s) WITH (pending_limit = 10, placement = cached%s)
	WHERE helper(id::counted) > -1', amname, typname, format_type(atttypid, atttypmod), opcname,
	CASE WHEN amname || '_' || typname ~ :'measured' THEN ', target_recall = 0.9' END)
FROM pg_opclass
	JOIN pg_am ON pg_am.oid = opcmethod
	JOIN pg_type ON pg_type.oid = opcintype
	LEFT JOIN pg_attribute ON (attrelid, attname) = ('items'::regclass, typname)
WHERE amname IN ('hnsw', 'ivfflat', 'inverted') AND (:'kinds' = 'all' OR opcname = :'kinds')
\gexec
CREATE INDEX gin_jsonb ON items USING gin (jsonb payload_keyword_ops (path = 'k'));
