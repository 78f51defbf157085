-- points.sql: the demo's data as bodies of upserts, 500 points each: what PostgreSQL's catalog
-- says about its built-in functions, with an embedding of name and description.
SELECT json_build_object('points', json_agg(json_build_object(
	'id', id,
	'vector', hash_embed(name || ' ' || description, 384)::real[],
	'payload', json_build_object('name', name, 'description', description))))
FROM (
	SELECT oid::bigint AS id, proname AS name, description, row_number() OVER (ORDER BY oid) / 500 AS batch
	FROM pg_proc JOIN pg_description ON (classoid, objoid) = ('pg_proc'::regclass, oid)
	WHERE pronamespace = 'pg_catalog'::regnamespace AND description !~ '^(implementation of|I/O)'
) AS function
GROUP BY batch;
