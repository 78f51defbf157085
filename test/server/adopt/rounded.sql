-- rounded.sql: a database of clerk that stores pgvector's rounding, and has obstacles to concurrent commands.
CREATE EXTENSION vector;
CREATE EXTENSION amcheck;
SET ROLE clerk;
CREATE DOMAIN emb AS vector(384);
CREATE TABLE pairs AS
SELECT a::emb, b::emb, a <=> b AS d FROM generate_series(1, 40) AS i,
	LATERAL (SELECT array_agg(sin(i * j))::vector, array_agg(sin(i * j) + cos(j))::vector FROM generate_series(1, 384) AS j) AS v (a, b);
ALTER TABLE pairs ADD x real[], ADD y real[];
UPDATE pairs SET x = a::vector, y = b::vector;

CREATE FUNCTION of_domains(a emb, b emb) RETURNS float8 IMMUTABLE LANGUAGE sql AS 'SELECT public.cosine_distance(a, b)';
CREATE FUNCTION of_arrays(a real[], b real[]) RETURNS float8 IMMUTABLE LANGUAGE plpgsql AS $$
BEGIN
	ASSERT current_setting('application_name') <> 'vecext-adopt' OR NOT (SELECT rolsuper FROM pg_roles WHERE rolname = current_user),
		'ran as a superuser';
	RETURN public.cosine_distance(a::public.vector, b::public.vector);
END $$;
CREATE FUNCTION wrapped(a real[], b real[]) RETURNS float8 IMMUTABLE RETURN of_arrays(a, b);
CREATE OPERATOR <<>> (LEFTARG = real[], RIGHTARG = real[], FUNCTION = wrapped);
CREATE FUNCTION resets() RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RESET ROLE; RETURN true; END';

CREATE INDEX by_domain ON pairs (of_domains(a, b));
CREATE INDEX by_array ON pairs (of_arrays(x, y));
CREATE INDEX by_operator ON pairs (d) WHERE x <<>> y <> d;
CREATE INDEX ON pairs USING hnsw ((a::vector(384)) vector_l2_ops);
ALTER TABLE pairs ADD CONSTRAINT excluding EXCLUDE ((a <=> b) WITH =), ADD CONSTRAINT tolerant CHECK (abs(of_arrays(x, y) - d) < 0.001);

CREATE TABLE forced AS TABLE pairs;
ALTER TABLE forced ADD CONSTRAINT same CHECK (a <=> b = d), ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE TABLE generated AS TABLE pairs;
ALTER TABLE generated ADD g float8 GENERATED ALWAYS AS (of_domains(a, b)) STORED CONSTRAINT same CHECK (g = d);
CREATE DOMAIN exact AS pairs CHECK ((VALUE).a <=> (VALUE).b = (VALUE).d);
CREATE TABLE nested AS SELECT ARRAY[pairs::exact] AS list FROM pairs;
CREATE TABLE parted (LIKE pairs) PARTITION BY LIST ((a <=> b = d));
CREATE TABLE equal PARTITION OF parted FOR VALUES IN (true);
INSERT INTO parted TABLE pairs;

RESET ROLE;
CREATE TABLE checked AS TABLE pairs;
ALTER TABLE checked ADD CONSTRAINT same CHECK (x <<>> y = d), ADD CONSTRAINT resetting CHECK (resets());
CREATE TABLE own AS TABLE pairs;
CREATE FUNCTION unqualified(a emb, b emb) RETURNS float8 IMMUTABLE LANGUAGE sql SET search_path = public AS 'SELECT a <=> b';
CREATE INDEX unqualified ON own (unqualified(a, b));
ALTER FUNCTION unqualified RESET search_path;

-- What the tool reads of TimescaleDB.
CREATE SCHEMA _timescaledb_catalog;
CREATE TABLE _timescaledb_catalog.hypertable AS SELECT name 'public' AS schema_name, name 'hyper' AS table_name;
CREATE TABLE hyper (a vector(2));
CREATE INDEX hyper_a ON hyper USING hnsw (a vector_l2_ops);

CREATE TABLE commands (tag text);
CREATE FUNCTION log_command() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN
	ASSERT tg_tag IS DISTINCT FROM current_setting('test.refuse', true), 'not today';
	INSERT INTO public.commands VALUES (tg_tag);
END $$;
CREATE EVENT TRIGGER logging ON ddl_command_start EXECUTE FUNCTION log_command();
