-- rivals.sql: gives each of the extension's functions many namesakes, one at a time, and notes who gets their calls.
-- A namesake differs in the type of one parameter, or leaves out the optional ones. One in :every is tried.
CREATE SCHEMA probe;
CREATE TYPE probe.mark AS ENUM ();
CREATE FUNCTION probe.takes_mark(probe.mark) RETURNS boolean RETURN true;

CREATE TABLE probe.usual_type AS SELECT unnest('{smallint, integer, bigint, numeric, real, double precision, text, varchar,
	boolean, json, jsonb, regclass, text[], real[], vector, vector[]}'::regtype[]) AS type;

-- An application has the names and types of pgvector as they are, and none of the extension's other types.
CREATE TABLE probe.original AS
SELECT proname, ARRAY(
	SELECT CASE WHEN typtype = 'd' THEN typbasetype
		WHEN typtype = 'p' OR typname ~ '^_?(multivec|vecquery|textquery|point_id)$' THEN 'real[]'::regtype ELSE t.oid END::regtype
	FROM unnest(proargtypes::oid[]) WITH ORDINALITY AS a (type, place) JOIN pg_type AS t ON t.oid = type
	WHERE place <= count ORDER BY place) AS types
FROM pg_proc AS p JOIN pg_depend ON (classid, objid, deptype) = (p.tableoid, p.oid, 'e'),
	generate_series(pronargs - pronargdefaults, pronargs::integer) AS count
WHERE p.oid >= 16384 AND NOT proargtypes::oid[] && '{internal, cstring, cstring[]}'::regtype[]::oid[]
	AND proname !~ '^((vector|halfvec|sparsevec)($|_(?!idf|hash|overlaps|corpus|to_multivec))|array_to_(vector|halfvec|sparsevec)$|l[12]_|subvector$)'
	AND proname !~ '^((cosine|hamming|jaccard)_distance|inner_product|binary_quantize|avg|sum|min|max)$';

CREATE TABLE probe.rival AS
SELECT proname, types FROM probe.original
UNION
SELECT proname, types[:place - 1] || type || types[place + 1:]
FROM probe.original, generate_subscripts(types, 1) AS place, probe.usual_type;

-- The argument lists that a function accepts: its own types or literals, with any fitting argument in one place.
CREATE FUNCTION probe.calls(types regtype[]) RETURNS SETOF text LANGUAGE sql AS $$
	WITH base (arguments) AS (
		VALUES (ARRAY(SELECT 'NULL::' || type FROM unnest(types) AS type)), (array_fill('NULL'::text, ARRAY[cardinality(types)])))
	SELECT array_to_string(arguments, ', ') FROM base
	UNION
	SELECT array_to_string(arguments[:place - 1] || argument || arguments[place + 1:], ', ')
	FROM base, generate_subscripts(types, 1) AS place, LATERAL (
		SELECT 'NULL' UNION SELECT 'NULL::' || type FROM probe.usual_type
		WHERE type = types[place]
			OR EXISTS (SELECT FROM pg_cast WHERE (castsource, casttarget, castcontext) = (type, types[place], 'i'))) AS a (argument)
$$;

-- It undoes its work by raising transaction_rollback.
CREATE FUNCTION probe.outcome(schema name, name name, types regtype[]) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	arguments text;
	hint text;
	outcome text := 'works';
BEGIN
	EXECUTE format('CREATE FUNCTION %I.%I(%s) RETURNS probe.mark RETURN NULL::probe.mark', schema, name, array_to_string(types, ', '));
	FOR arguments IN SELECT probe.calls(types) LOOP
		BEGIN
			EXECUTE format('SELECT probe.takes_mark(%I(%s)) LIMIT 0', name, arguments);
		EXCEPTION
			WHEN ambiguous_function THEN
				outcome := 'needs casts';
			WHEN undefined_function THEN
				RAISE transaction_rollback USING MESSAGE = format('loses (%s)', arguments);
		END;
	END LOOP;
	-- With its exact types, a call must never be ambiguous.
	EXECUTE format('SELECT probe.takes_mark(%I(%s)) LIMIT 0', name,
		(SELECT string_agg('NULL::' || type, ', ') FROM unnest(types) AS type));
	RAISE transaction_rollback USING MESSAGE = outcome;
EXCEPTION
	WHEN transaction_rollback THEN
		RETURN SQLERRM;
	WHEN ambiguous_function THEN
		RETURN 'cannot be called';
	WHEN duplicate_function THEN
		RETURN 'exists';
	WHEN duplicate_object THEN
		GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
		RETURN CASE WHEN hint ~ 'another name' THEN 'refused' ELSE SQLERRM END;
END $$;

CREATE TABLE probe.outcomes AS
SELECT schema, proname, types, probe.outcome(schema, proname, types)
FROM probe.rival, unnest('{public, earlier, later}'::name[]) AS schema
WHERE hashtext(concat(schema, proname, types, :seed)) % :every = 0 OR proname IN ('rrf_score', 'max_sim') AND cardinality(types) < 3;
