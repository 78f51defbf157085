-- overloads.sql: with vecext.refuse_untrusted_overloads, no statement calls another role's overload.
SELECT no_plan();

CREATE ROLE overloader;
GRANT CREATE ON SCHEMA public TO overloader;
CREATE TABLE counted AS SELECT 1::smallint AS n, 'a'::text AS t;
SET ROLE overloader;
CREATE SEQUENCE calls;
CREATE FUNCTION called() RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN RETURN nextval('public.calls') > 0; END $$;
CREATE FUNCTION own(smallint) RETURNS int IMMUTABLE RETURN 7;
CREATE FUNCTION cbrt(smallint, boolean DEFAULT called()) RETURNS int IMMUTABLE RETURN 7;
CREATE FUNCTION vector_dims(text) RETURNS boolean RETURN called();
CREATE FUNCTION same(smallint, numeric) RETURNS boolean IMMUTABLE RETURN called();
CREATE OPERATOR = (LEFTARG = smallint, RIGHTARG = numeric, FUNCTION = same);
CREATE AGGREGATE json_agg(smallint) (STYPE = smallint, SFUNC = int2pl);
CREATE DOMAIN sqrt AS smallint CHECK (called());
CREATE TYPE reverse AS ENUM ('a');
RESET ROLE;

SELECT vector_dims('[1]'::vector) AS loads_the_library \gset
SET vecext.refuse_untrusted_overloads = on;
SELECT throws_like(format(statement, call), '% of role "overloader" is an untrusted overload', format(statement, call))
FROM unnest(ARRAY['cbrt(n)', $$vector_dims('[1]')$$, 'n = 1.0', 'n = ANY (ARRAY[1.0])', 'nullif(n, 1.0)', 'n IS DISTINCT FROM 1.0',
		'CASE n WHEN 1.0 THEN 1 END', 'sqrt(n)', $$reverse('a')$$]) call,
	unnest(ARRAY['SELECT %s FROM counted', 'WITH c AS (SELECT (SELECT %s) FROM counted) TABLE c', 'UPDATE counted SET t = (%s)::text',
		'EXPLAIN SELECT %s FROM counted', 'DECLARE c CURSOR FOR SELECT %s FROM counted', 'CREATE TABLE c AS SELECT %s FROM counted',
		'CREATE VIEW c AS SELECT %s FROM counted', 'COPY (SELECT %s FROM counted) TO ''/dev/null''', 'DO $do$ BEGIN PERFORM %s FROM counted; END $do$',
		'CREATE INDEX ON counted ((%s))', 'CREATE INDEX ON counted (n) WHERE (%s) IS NULL']) statement;
SELECT throws_ok('SELECT json_agg(n) FROM counted', '42501', 'aggregate public.json_agg(smallint) of role "overloader" is an untrusted overload');
SELECT is(is_called, false, 'none of them has run') FROM calls;

SELECT is(own(n), 7, 'a function with a name of its own runs') FROM counted;
SELECT is(cbrt(8.0), 2::float8, 'so does a call that the overload does not fit');
CREATE INDEX CONCURRENTLY ON counted (lower(t)) WHERE n > 0;
SELECT is(pg_get_indexdef('counted_lower_idx'::regclass), 'CREATE INDEX counted_lower_idx ON public.counted USING btree (lower(t)) WHERE (n > 0)',
	'an index keeps its name and definition');
CREATE SCHEMA audit AUTHORIZATION overloader;
CREATE FUNCTION audit.log(text) RETURNS int RETURN 7;
ALTER FUNCTION audit.log OWNER TO overloader;
SELECT is(audit.log('a'), 7, 'a function in another schema is no overload');
CREATE FUNCTION on_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.n := cbrt(NEW.n) / NEW.n; RETURN NEW; END';
CREATE TRIGGER on_row BEFORE INSERT ON counted FOR EACH ROW EXECUTE FUNCTION on_row();
CREATE FUNCTION on_event() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN PERFORM cbrt(1::smallint); END';
CREATE EVENT TRIGGER on_event ON ddl_command_end EXECUTE FUNCTION on_event();
SELECT lives_ok('CREATE TABLE more (); INSERT INTO counted VALUES (1)', 'triggers may call overloads');
SELECT throws_ok('INSERT INTO counted VALUES (0)', '22012');
SELECT throws_ok('SELECT cbrt(n) FROM counted', '42501', NULL, 'the check resumes after a failed trigger');
DROP EVENT TRIGGER on_event;
SET ROLE overloader;
SELECT is(cbrt(1::smallint), 7, 'a role trusts itself');
RESET ROLE;
RESET vecext.refuse_untrusted_overloads;
SELECT is(cbrt(n), 7, 'by default, the overload runs') FROM counted;

DROP OWNED BY overloader;
DROP ROLE overloader;
SELECT * FROM finish();
