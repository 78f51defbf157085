-- calls.sql: prints a statement for each function of the extension that takes an index, and each index.
-- The statement names nothing without a schema, and prints the function's name if it succeeds.
SET search_path = pg_catalog;
WITH sample (type, value) AS (VALUES
	('int4'::regtype, '3'), ('bool', 'true'), ('float8', '0.5::pg_catalog.float8'), ('text', $$'wrod wor*'$$),
	('anyarray', $$'{"[1,2,3,4]"}'::public.vector[]$$), ('public.sparsevec', $$'{1:1}/4'::public.sparsevec$$),
	('public.textquery', $$'{"terms": {"word": 1}}'::public.textquery$$))
SELECT format('SELECT %L, pg_catalog.count(*) FROM public.%I(%s);', f.oid::regprocedure, proname,
	(SELECT string_agg(coalesce(value, format('%L::%s', i.oid::regclass, 'pg_catalog.regclass')), ', ' ORDER BY place)
		FROM unnest(proargtypes::oid[]) WITH ORDINALITY AS a (type, place) LEFT JOIN sample USING (type)))
FROM pg_proc AS f, pg_class AS i
WHERE pronamespace = 'public'::regnamespace AND 'index' = ANY (proargnames[1:pronargs]) AND relkind = 'i'
	AND i.oid IN (SELECT indexrelid FROM pg_index WHERE indrelid::regclass::text LIKE '%.items')
	AND (NOT 'queries' = ANY (proargnames) OR relname LIKE '%\_vector');
