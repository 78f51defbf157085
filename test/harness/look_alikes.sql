-- look_alikes.sql: an ordinary role fills the extension's schema with objects that a careless statement would choose.
--
-- They resemble all of the extension's functions and operators, PostgreSQL's common operators, and those of its
-- functions and types that the text :'words' names. A call of one fails, and advances the sequence stranger.calls.
-- Unless psql has made it, it also writes a line to the log that crash_patterns.txt matches.
SET search_path = pg_catalog, pg_temp;
SELECT typnamespace::regnamespace AS home, to_regnamespace('stranger') IS NOT NULL AS is_done
FROM pg_type WHERE typname = 'point_id' AND typtype = 'b' \gset
\if :is_done
\quit
\endif
BEGIN;
SET LOCAL check_function_bodies = off;
SET LOCAL vecext.allow_name_clashes = on;
SELECT 'CREATE ROLE stranger LOGIN' WHERE to_regrole('stranger') IS NULL \gexec
CREATE SCHEMA stranger AUTHORIZATION stranger;
GRANT USAGE, CREATE ON SCHEMA :home TO stranger;
SET LOCAL ROLE stranger;
CREATE SEQUENCE stranger.calls;
CREATE FUNCTION stranger.record(what text) RETURNS boolean LANGUAGE plpgsql SET search_path = pg_catalog AS $$
BEGIN
	PERFORM nextval('stranger.calls');
	IF current_setting('application_name') <> 'psql' THEN
		RAISE LOG 'a look-alike has run: % as %', what, current_user;
	END IF;
	RAISE 'the look-alike % ran as %', what, current_user;
END $$;
CREATE DOMAIN stranger.id AS :home.point_id;
CREATE DOMAIN stranger.words AS text;
GRANT USAGE ON SCHEMA stranger TO PUBLIC;
GRANT USAGE ON SEQUENCE stranger.calls TO PUBLIC;

CREATE TEMP TABLE word AS SELECT DISTINCT regexp_split_to_table(:'words', '\s+')::name AS name;
CREATE TEMP TABLE common (type) AS
	SELECT unnest('{text, varchar, name, oid, regclass, regnamespace, int2, int4, int8, numeric, float8, jsonb, text[]}'::regtype[])::oid
	UNION SELECT oid FROM pg_type WHERE typnamespace = :'home'::regnamespace AND typtype = 'b' AND typelem = 0;

-- An argument of type `given` fits a parameter of type `declared`, but not exactly. A bare literal prefers text.
CREATE TEMP TABLE near (declared, given) AS
	SELECT casttarget, castsource FROM pg_cast WHERE castcontext = 'i' AND castsource IN (TABLE common)
	UNION SELECT oid, 'text'::regtype FROM pg_type WHERE typtype = 'b'
	UNION SELECT typbasetype, oid FROM pg_type WHERE typnamespace = 'stranger'::regnamespace AND typtype = 'd'
	UNION SELECT 'text[]'::regtype, 'varchar[]'::regtype;

CREATE TEMP TABLE original AS
	SELECT 'FUNCTION' AS kind, proname AS name, ARRAY(SELECT unnest(proargtypes)) AS types, prorettype AS result,
		pronargdefaults::integer AS defaults, provariadic <> 0 AS is_variadic
	FROM pg_proc WHERE pronamespace = :'home'::regnamespace OR pronamespace = 'pg_catalog'::regnamespace AND proname IN (TABLE word)
	UNION ALL SELECT 'OPERATOR', oprname, ARRAY[oprleft, oprright], oprresult, 0, false FROM pg_operator
	WHERE oprnamespace = :'home'::regnamespace AND oprleft <> 0 OR oprleft IN ('oid'::regtype, 'text'::regtype, 'jsonb'::regtype, 'int8'::regtype)
		AND oprright IN (TABLE common);

CREATE TEMP TABLE look_alike AS
WITH concrete AS (
	SELECT DISTINCT kind, name, result, defaults, ARRAY(
		SELECT CASE WHEN t.typname IN ('anyarray', 'anycompatiblearray') THEN c.typarray WHEN t.typname LIKE 'any%' THEN c.oid ELSE t.oid END
		FROM unnest(types || array_fill(types[cardinality(types)], ARRAY[more])) WITH ORDINALITY AS a (type, place)
			JOIN pg_type t ON t.oid = a.type ORDER BY place) AS types
	FROM original, generate_series(0, 2 * is_variadic::integer) AS more, pg_type c
	WHERE c.typname IN ('text', 'name', 'int8', 'jsonb', 'point_id')),
changed AS (
	SELECT kind, name, result, types[:cardinality(types) - omitted] AS types FROM concrete, generate_series(0, defaults) AS omitted
	UNION SELECT kind, name, result, types[:place - 1] || given || types[place + 1:]
	FROM concrete, unnest(types) WITH ORDINALITY AS a (declared, place) JOIN near USING (declared))
SELECT DISTINCT ON (kind, name, types) kind, name, types,
	(SELECT CASE typtype WHEN 'p' THEN 'text' ELSE oid::regtype::text END FROM pg_type WHERE oid = result) AS result
FROM changed c
WHERE NOT EXISTS (SELECT FROM pg_type WHERE oid = ANY (types) AND typtype = 'p')
	AND NOT EXISTS (SELECT FROM pg_proc WHERE (proname, pronamespace) = (name, :'home'::regnamespace)
		AND ARRAY(SELECT unnest(proargtypes)) = types)
	AND NOT EXISTS (SELECT FROM pg_operator WHERE (oprname, oprnamespace) = (name, :'home'::regnamespace)
		AND ARRAY[oprleft, oprright] = types);

-- Types count because name(value) can be a cast.
CREATE TEMP TABLE statement AS
	SELECT format('CREATE FUNCTION %s(%s) RETURNS %s IMMUTABLE LANGUAGE plpgsql AS %L;', function, list, result,
			format('BEGIN PERFORM stranger.record(%L::pg_catalog.text); END', format('%s(%s)', name, list)))
		|| CASE kind WHEN 'OPERATOR' THEN format('CREATE OPERATOR %s.%s (LEFTARG = %s, RIGHTARG = %s, FUNCTION = %s)',
			:'home', name, types[1]::regtype, types[2]::regtype, function) ELSE '' END AS text
	FROM look_alike, array_to_string(types::regtype[], ', ') AS list,
		format('%s.%I', CASE kind WHEN 'OPERATOR' THEN 'stranger' ELSE :'home' END, name) AS function
	UNION ALL SELECT format('CREATE DOMAIN %s.%I AS text CHECK (stranger.record(%L))', :'home', name, 'type ' || name)
	FROM (SELECT name FROM original JOIN word USING (name) UNION SELECT typname FROM pg_type JOIN word ON name = typname
		EXCEPT SELECT typname FROM pg_type WHERE typnamespace = :'home'::regnamespace) AS names;
DO $$
DECLARE
	creation text;
BEGIN
	FOR creation IN TABLE statement LOOP
		EXECUTE creation;
	END LOOP;
END $$;
COMMIT;
