-- overloads.sql: overloads in schema public for the operators and functions that the text :'words' names.
-- A call of one fails. It also advances the sequence calls, in case the caller catches the error.
CREATE SEQUENCE calls;
SET check_function_bodies = off;

CREATE TEMP TABLE word AS SELECT DISTINCT regexp_split_to_table(lower(:'words'), '\s+') AS name;
CREATE TEMP TABLE operand (type, is_common) AS VALUES
	('text', true), ('name', true), ('regclass', true), ('oid', false), ('regtype', false), ('regproc', false),
	('regprocedure', false), ('regoperator', false), ('regnamespace', false), ('"char"', false), ('smallint', false),
	('integer', false), ('bigint', false), ('text[]', false), ('jsonb', false);
CREATE TEMP VIEW signature (arity, types) AS
	SELECT 0, ''
	UNION ALL SELECT 1, type FROM operand
	UNION ALL SELECT 2, concat_ws(',', a.type, b.type) FROM operand a, operand b WHERE a.type = 'text'
	UNION ALL SELECT 3, concat_ws(',', a.type, b.type, c.type) FROM operand a, operand b, operand c
		WHERE a.type = 'text' AND b.is_common AND c.is_common;

CREATE PROCEDURE pg_temp.overload(name text, types text, result text) LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('CREATE FUNCTION public.%I(%s) RETURNS %s LANGUAGE plpgsql AS %L', name, types, result,
		format('BEGIN PERFORM pg_catalog.nextval(''public.calls''); RAISE ''%s(%s) ran as %%'', current_user; END', name, types));
END $$;

SET search_path = pg_catalog;
DO $$
DECLARE
	f record;
	operator text;
BEGIN
	FOR f IN SELECT a.type AS a, b.type AS b FROM operand a, operand b LOOP
		CALL pg_temp.overload('trap', f.a || ',' || f.b, 'boolean');
		FOR operator IN SELECT name FROM word WHERE name IN (SELECT oprname FROM pg_operator
			WHERE oprleft IN ('oid'::regtype, 'text'::regtype) AND oprright = oprleft)
		LOOP
			EXECUTE format('CREATE OPERATOR public.%s (LEFTARG = %s, RIGHTARG = %s, FUNCTION = public.trap)', operator, f.a, f.b);
		END LOOP;
	END LOOP;
	FOR f IN SELECT DISTINCT proname, types FROM word JOIN pg_proc ON name = proname || '('
		JOIN signature ON arity = pronargs OR (provariadic <> 0 AND arity > 0)
	LOOP
		CALL pg_temp.overload(f.proname, f.types, 'text');
	END LOOP;
END $$;
