
-- objects_end.sql: runs the statements of a new installation over pgvector's objects, which keep
-- their OIDs. Functions are replaced. Types, operators, casts and btree classes stay if the
-- extension owns them. A user's object of the same name raises the usual error.
$statements$;

DO $$
DECLARE
	statements pg_catalog.text := pg_catalog.current_setting('vecext_script.statements');
	extension oid := (SELECT oid FROM pg_catalog.pg_extension WHERE extname = 'vecext');
	members text[] := ARRAY(SELECT pg_catalog.pg_describe_object(classid, objid, 0) FROM pg_catalog.pg_depend
		WHERE refobjid = extension AND deptype = 'e');
	statement text;
	part text[];
	object text;
BEGIN
	FOREACH statement IN ARRAY pg_catalog.string_to_array(
		pg_catalog.regexp_replace(statements, '\n(CREATE|COMMENT|ALTER) ', E'\f\\1 ', 'g'), E'\f')
	LOOP
		object := NULL;
		IF statement ^@ 'CREATE FUNCTION ' OR statement ^@ 'CREATE AGGREGATE ' THEN
			statement := 'CREATE OR REPLACE' || pg_catalog.substr(statement, 7);
		ELSIF statement ^@ 'CREATE TYPE ' THEN
			object := 'type ' || substring(statement FROM 'TYPE (\w+)');
		ELSIF statement ^@ 'CREATE CAST ' THEN
			part := pg_catalog.regexp_match(statement, '\(([^)]+) AS ([^)]+)\)');
			object := pg_catalog.format('cast from %s to %s', part[1]::regtype, part[2]::regtype);
		ELSIF statement ^@ 'CREATE OPERATOR CLASS ' THEN
			object := pg_catalog.format('operator class %s for access method %s',
				substring(statement FROM 'CLASS (\w+)'), substring(statement FROM 'USING (\w+)'));
		ELSIF statement ^@ 'CREATE OPERATOR ' THEN
			part := pg_catalog.regexp_match(statement, '(\S+) \(\s*LEFTARG = (\w+), RIGHTARG = (\w+),');
			object := pg_catalog.format('operator %s(%s,%s)', part[1], part[2], part[3]);
		END IF;

		IF pg_catalog.array_position(members, object) IS NULL THEN
			EXECUTE statement;
		ELSIF statement ~ '^CREATE OPERATOR \W' THEN
			-- ALTER OPERATOR can change only some of this.
			UPDATE pg_catalog.pg_operator
			SET oprcanhash = statement ~ '\mHASHES\M', oprcanmerge = statement ~ '\mMERGES\M',
				oprcom = CASE WHEN statement ~ '\mCOMMUTATOR\M' THEN oprcom ELSE 0::oid END,
				oprrest = coalesce(substring(statement FROM 'RESTRICT = (\w+)'), '-')::regproc,
				oprjoin = coalesce(substring(statement FROM 'JOIN = (\w+)'), '-')::regproc
			WHERE oid = pg_catalog.substr(object, 10)::regoperator::oid;
		END IF;
	END LOOP;
END
$$;
