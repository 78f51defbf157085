-- lookalikes.sql: the current role fills the schema :schema with look-alikes of the extension's functions,
-- operators and types, and of those built-in ones that the tests' indexes use. Each fails if another role runs it.
SET search_path = pg_catalog;
SET check_function_bodies = off;

SELECT format($$CREATE FUNCTION %I.%I(%s) RETURNS %s IMMUTABLE LANGUAGE plpgsql
	AS 'BEGIN RAISE ''a look-alike of %2$s ran as %%'', current_user; END'$$,
	:'schema', proname, oidvectortypes(proargtypes), prorettype::regtype)
FROM pg_proc
WHERE (pronamespace = 'public'::regnamespace
		OR pronamespace = 'pg_catalog'::regnamespace AND proname IN ('abs', 'int4mi', 'int4gt', 'nameeq', 'texteq'))
	AND prokind = 'f' AND NOT (proargtypes::oid[] || prorettype) && '{internal,cstring,index_am_handler}'::regtype[]::oid[]
\gexec

SELECT format('CREATE OPERATOR %1$I.%2$s (LEFTARG = %3$s, RIGHTARG = %4$s, FUNCTION = %1$I.%5$I)',
	:'schema', oprname, oprleft::regtype, oprright::regtype, ours.proname)
FROM pg_operator
	JOIN pg_proc AS theirs ON theirs.oid = oprcode
	JOIN pg_proc AS ours ON (ours.proname, ours.proargtypes) = (theirs.proname, theirs.proargtypes)
WHERE ours.pronamespace = :'schema'::regnamespace AND oprleft <> 0 AND oprnamespace::regnamespace::text IN ('pg_catalog', 'public')
\gexec

SELECT format($$CREATE FUNCTION %I.trap() RETURNS boolean IMMUTABLE LANGUAGE plpgsql
	AS 'BEGIN RAISE ''a look-alike of a type ran as %%'', current_user; END'$$, :'schema')
\gexec

SELECT format('CREATE DOMAIN %1$I.%2$I AS %3$s CHECK (%1$I.trap())', :'schema', typname, oid::regtype)
FROM pg_type
WHERE typtype = 'b' AND typelem = 0 AND (typnamespace = 'public'::regnamespace OR typname IN ('int4', 'text', 'jsonb'))
\gexec
