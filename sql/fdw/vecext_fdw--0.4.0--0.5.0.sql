-- complain if script is sourced in psql, rather than via ALTER EXTENSION
\echo Use "ALTER EXTENSION vecext_fdw UPDATE" to load this file. \quit

-- Superusers call these routines, and other roles may create objects in the caller's search_path.
SET LOCAL search_path = qdrant_admin, pg_temp;

ALTER FUNCTION path_segment SET search_path = pg_catalog, pg_temp;
ALTER FUNCTION get_of SET search_path = pg_catalog, pg_temp;
ALTER FUNCTION require_storage SET search_path = pg_catalog, pg_temp;
ALTER FUNCTION attach_table SET search_path = pg_catalog, pg_temp;
ALTER FUNCTION detach_table SET search_path = pg_catalog, pg_temp;
ALTER FUNCTION attached_tables SET search_path = pg_catalog, pg_temp;

-- A procedure with a setting of its own cannot commit. So these qualify every function and operator.

CREATE OR REPLACE PROCEDURE drop_collection(collection text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('DELETE', qdrant_admin.collection_path(collection, '?timeout=60'), NULL, result);
	IF result OPERATOR(pg_catalog.=) 'false' THEN
		RAISE undefined_object USING MESSAGE = pg_catalog.format('collection "%s" does not exist', collection);
	END IF;
END $$;

CREATE OR REPLACE PROCEDURE create_index(collection text, field text, type text, parameters jsonb DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('PUT', qdrant_admin.collection_path(collection, '/index?wait=true&timeout=1000000'),
		pg_catalog.jsonb_build_object('field_name', field, 'field_schema', coalesce(
			parameters OPERATOR(pg_catalog.||) pg_catalog.jsonb_build_object('type', type), pg_catalog.to_jsonb(type))), result);
END $$;

CREATE OR REPLACE PROCEDURE drop_index(collection text, field text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('DELETE', qdrant_admin.collection_path(collection,
		pg_catalog.concat('/index', qdrant_admin.path_segment(field), '?wait=true')), NULL, result);
END $$;

CREATE OR REPLACE PROCEDURE set_alias(alias text, collection text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('POST', '/collections/aliases?timeout=60', pg_catalog.jsonb_set('{"actions": [{}]}',
		'{actions,0,create_alias}', pg_catalog.jsonb_build_object('alias_name', alias, 'collection_name', collection)), result);
END $$;

CREATE OR REPLACE PROCEDURE drop_alias(alias text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('POST', '/collections/aliases?timeout=60', pg_catalog.jsonb_set('{"actions": [{}]}',
		'{actions,0,delete_alias}', pg_catalog.jsonb_build_object('alias_name', alias)), result);
END $$;

CREATE OR REPLACE PROCEDURE create_snapshot(collection text, INOUT name text DEFAULT NULL) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('POST', qdrant_admin.collection_path(collection, '/snapshots?wait=true'), NULL, result);
	name := result OPERATOR(pg_catalog.->>) 'name';
END $$;

CREATE OR REPLACE PROCEDURE create_backup(INOUT name text DEFAULT NULL) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('POST', '/cluster/snapshots?wait=true', NULL, result);
	name := result OPERATOR(pg_catalog.->>) 'name';
END $$;

CREATE OR REPLACE PROCEDURE restore_backup(location text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('PUT', '/cluster/snapshots/recover?wait=true',
		pg_catalog.jsonb_build_object('location', location), result);
END $$;

-- Whether a collection's layout shows the move as finished. It raises an error if the move has failed.
CREATE FUNCTION has_moved(layout jsonb, shard_id integer, from_peer numeric, to_peer numeric) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	replicas jsonb;
BEGIN
	IF layout -> 'shard_transfers' @> jsonb_build_array(jsonb_build_object('shard_id', shard_id, 'to', to_peer)) THEN
		RETURN false;
	END IF;
	SELECT jsonb_object_agg(coalesce(replica ->> 'peer_id', layout ->> 'peer_id'), replica -> 'state') INTO replicas
	FROM jsonb_array_elements((layout -> 'local_shards') || (layout -> 'remote_shards')) AS replica
	WHERE replica -> 'shard_id' = to_jsonb(shard_id);
	IF replicas ? to_peer::text AND NOT replicas ? from_peer::text THEN
		RETURN true;
	ELSIF replicas ->> to_peer::text IS DISTINCT FROM 'Active' THEN
		RAISE system_error USING MESSAGE = format('the move of shard %s to peer %s has failed or was aborted', shard_id, to_peer);
	END IF;
	RETURN false;
END $$;

-- Default privileges may withhold this, but everyone who could call move_shard() still can.
GRANT EXECUTE ON FUNCTION has_moved TO PUBLIC;

CREATE OR REPLACE PROCEDURE move_shard(collection text, shard_id integer, from_peer numeric, to_peer numeric)
LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('POST', qdrant_admin.collection_path(collection, '/cluster?timeout=60'),
		pg_catalog.jsonb_build_object('move_shard',
			pg_catalog.jsonb_build_object('shard_id', shard_id, 'from_peer_id', from_peer, 'to_peer_id', to_peer)), result);
	LOOP
		PERFORM pg_catalog.pg_sleep(0.2);
		CALL qdrant_admin.request('GET', qdrant_admin.collection_path(collection, '/cluster'), NULL, result);
		EXIT WHEN qdrant_admin.has_moved(result, shard_id, from_peer, to_peer);
	END LOOP;
END $$;

CREATE OR REPLACE PROCEDURE rebalance(options jsonb DEFAULT NULL, INOUT result jsonb DEFAULT NULL) LANGUAGE plpgsql AS $$
DECLARE
	status text;
BEGIN
	CALL qdrant_admin.request('POST', '/cluster/rebalance?timeout=60', options, result);
	LOOP
		status := result OPERATOR(pg_catalog.->>) 'status';
		EXIT WHEN (status OPERATOR(pg_catalog.=) 'running') IS NOT TRUE;
		PERFORM pg_catalog.pg_sleep(0.2);
		CALL qdrant_admin.request('GET', '/cluster/rebalance', NULL, result);
	END LOOP;
	IF status OPERATOR(pg_catalog.=) ANY ('{failed, stopped}') THEN
		RAISE system_error USING MESSAGE =
			pg_catalog.concat_ws(': ', pg_catalog.concat('the rebalancing has ', status), result OPERATOR(pg_catalog.->>) 'error');
	END IF;
END $$;

-- embedded columns: docs/reference/embedded-columns.md. As with attached tables, vecextd installs the functions in
-- qdrant_storage, and the caller needs the privilege to execute those.

CREATE FUNCTION require_embeddings() RETURNS void LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	IF to_regclass('qdrant_storage.embedded_columns') IS NULL THEN
		RAISE object_not_in_prerequisite_state USING MESSAGE = 'vecextd 0.5.0 or later has not run on this database yet',
			HINT = 'Start it with --postgres-url.';
	END IF;
END $$;

CREATE FUNCTION steps_to_embed(relation regclass, column_name name, model text, source name[], keep_existing boolean,
	is_concurrent boolean) RETURNS SETOF text LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	PERFORM qdrant_admin.require_embeddings();
	RETURN QUERY SELECT qdrant_storage.embed_column(relation, column_name, model, source, keep_existing, is_concurrent);
END $$;

CREATE PROCEDURE embed_column(relation regclass, column_name name, model text, source name[], keep_existing boolean DEFAULT false)
	AS 'MODULE_PATHNAME', 'vecext_fdw_embed_column' LANGUAGE C;

CREATE PROCEDURE end_embedding(relation regclass, given text, column_name name) LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	step text;
BEGIN
	PERFORM qdrant_admin.require_embeddings();
	FOR step IN SELECT qdrant_storage.stop_embedding(relation, given, column_name) LOOP
		EXECUTE step;
	END LOOP;
END $$;

-- The table may be gone, so it is named by a text. That is looked up in the caller's search_path.
CREATE PROCEDURE stop_embedding(relation text, column_name name) LANGUAGE plpgsql AS $$
BEGIN
	CALL qdrant_admin.end_embedding(pg_catalog.to_regclass(relation), relation, column_name);
END $$;

-- Keys are compared as texts, so they need the settings of vecextd's sessions. The planner takes stale rows for few.
CREATE FUNCTION query_table(relation regclass, query text, argument jsonb) RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_fdw_query_table' LANGUAGE C STABLE STRICT
	SET search_path = pg_catalog, pg_temp SET row_security = off SET jit = off SET enable_nestloop = off SET timezone = 'UTC'
	SET datestyle = 'ISO, MDY' SET intervalstyle = iso_8601 SET extra_float_digits = 1 SET bytea_output = hex;

-- `query` reads the column's refusals as g.
CREATE FUNCTION query_embedding(relation text, number bigint, query text) RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	RETURN qdrant_admin.query_table(relation::regclass, 'WITH g AS MATERIALIZED (SELECT * FROM jsonb_to_recordset($1)'
		' AS (key text[], input bigint, reason text, retry_at timestamptz)) ' || query,
		(SELECT coalesce(jsonb_agg(r), '[]') FROM qdrant_storage.refusals_of(number) r));
END $$;

-- A statement on another role's table can run that role's code with the caller's rights. So the views leave those out.
CREATE FUNCTION has_owner_of(relation text) RETURNS boolean LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
	SELECT pg_has_role(relowner, 'USAGE') FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
	WHERE (nspname, relname) = ((parse_ident(relation))[1]::name, (parse_ident(relation))[2]::name)
$$;

-- A table that cannot be counted hides no other one. Its error is raised only if it was asked for.
CREATE FUNCTION embedded_columns(wanted regclass DEFAULT NULL) RETURNS TABLE (relation text, column_name name, model text,
	source name[], waiting bigint, refused bigint, problem text, is_broken boolean)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	e record;
	counts jsonb;
BEGIN
	PERFORM qdrant_admin.require_embeddings();
	FOR e IN SELECT * FROM qdrant_storage.describe_embeddings() d WHERE wanted IS NULL OR d.relation = wanted::text LOOP
		counts := NULL;
		BEGIN
			IF e.fault IS NULL AND (wanted IS NOT NULL OR qdrant_admin.has_owner_of(e.relation)) THEN
				counts := qdrant_admin.query_embedding(e.relation, e.number, format('SELECT to_jsonb(c.*) FROM (%s) c', e.sql ->> 'count'));
			END IF;
		EXCEPTION WHEN OTHERS THEN
			IF wanted IS NOT NULL THEN
				RAISE;
			ELSIF SQLSTATE <> '42501' THEN
				RAISE WARNING 'the rows of % cannot be counted: %', e.relation, SQLERRM;
			END IF;
		END;
		RETURN QUERY SELECT e.relation, e.column_name, e.model, e.source, (counts ->> 'waiting')::bigint,
			(counts ->> 'refused')::bigint, coalesce(e.fault, e.problem), e.fault IS NOT NULL;
	END LOOP;
END $$;

CREATE FUNCTION refused_embeddings() RETURNS TABLE (relation text, column_name name, key text[], reason text, retry_at timestamptz)
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	e record;
BEGIN
	PERFORM qdrant_admin.require_embeddings();
	FOR e IN SELECT * FROM qdrant_storage.describe_embeddings() d WHERE fault IS NULL AND qdrant_admin.has_owner_of(d.relation) LOOP
		BEGIN
			RETURN QUERY SELECT e.relation, e.column_name, r.* FROM jsonb_to_recordset(qdrant_admin.query_embedding(e.relation,
				e.number, 'SELECT jsonb_agg(to_jsonb(g.*)) ' || (e.sql ->> 'refused'))) AS r (key text[], reason text, retry_at timestamptz);
		EXCEPTION WHEN OTHERS THEN
			RAISE WARNING 'the refused rows of % are left out: %', e.relation, SQLERRM;
		END;
	END LOOP;
END $$;

CREATE VIEW embedded_columns AS
SELECT relation, column_name, model, source, waiting, refused, problem FROM embedded_columns(NULL::pg_catalog.regclass);
CREATE VIEW refused_embeddings AS SELECT * FROM refused_embeddings();
GRANT SELECT ON embedded_columns, refused_embeddings TO PUBLIC;

-- One look of wait_for_embeddings(). `pause` is NULL when nothing waits. Counting takes at most a tenth of the time.
CREATE PROCEDURE look_at_embeddings(relation regclass, patience interval, INOUT waiting numeric, INOUT problem text,
	INOUT since timestamptz, INOUT pause interval) LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	began timestamptz := clock_timestamp();
	seen record;
BEGIN
	SELECT count(*) AS columns, sum(e.waiting) AS waiting, min(e.problem) AS problem,
		min(e.problem) FILTER (WHERE e.is_broken) AS fault INTO seen
	FROM qdrant_admin.embedded_columns(look_at_embeddings.relation) e WHERE look_at_embeddings.relation IS NOT NULL;
	IF seen.columns = 0 THEN
		RAISE undefined_object USING MESSAGE = format('%s has no embedded column', coalesce(relation::text, 'NULL'));
	ELSIF seen.fault IS NOT NULL THEN
		RAISE object_not_in_prerequisite_state USING MESSAGE = seen.fault;
	ELSIF seen.waiting IS DISTINCT FROM waiting THEN
		since := began;
	ELSIF began - since > patience THEN
		RAISE system_error USING MESSAGE = format('%s rows of %s still wait for their vectors: %s', waiting, relation,
			coalesce(seen.problem, 'vecextd is not running, or the rows are locked'));
	END IF;
	IF seen.waiting > 0 AND seen.problem IS DISTINCT FROM problem AND seen.problem IS NOT NULL THEN
		RAISE NOTICE '%', seen.problem;
	END IF;
	waiting := seen.waiting;
	problem := seen.problem;
	pause := CASE WHEN waiting > 0 THEN greatest('0.1 s', 10 * (clock_timestamp() - began)) END;
END $$;

-- It commits first, because vecextd sees only committed texts.
CREATE PROCEDURE wait_for_embeddings(relation regclass, patience interval DEFAULT '2 minutes') LANGUAGE plpgsql AS $$
DECLARE
	waiting numeric;
	problem pg_catalog.text;
	since pg_catalog.timestamptz;
	pause interval;
BEGIN
	COMMIT;
	LOOP
		CALL qdrant_admin.look_at_embeddings(relation, patience, waiting, problem, since, pause);
		EXIT WHEN pause IS NULL;
		COMMIT;
		PERFORM pg_catalog.pg_sleep_for(pause);
	END LOOP;
END $$;

-- a search replica: docs/reference/search-replica.md. vecextd does the work, and these leave it a request.

CREATE FUNCTION source_tables() RETURNS TABLE (relation text, state text, lag interval, problem text, slot_name text,
	retained_bytes bigint) LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	IF to_regclass('qdrant_storage.source') IS NOT NULL THEN
		RETURN QUERY SELECT d.relation, d.state, d.lag, d.problem, d.slot_name, d.retained_bytes FROM qdrant_storage.describe_source() d;
	END IF;
END $$;

CREATE VIEW source_tables AS SELECT * FROM source_tables();
GRANT SELECT ON source_tables TO PUBLIC;

-- `wish` is NULL for a look at the source. It returns the request's number.
CREATE FUNCTION ask_follower(wish text) RETURNS bigint LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	number bigint;
BEGIN
	IF to_regclass('qdrant_storage.source') IS NOT NULL THEN
		UPDATE qdrant_storage.source SET is_awaited = true, request = coalesce(wish, request), asked = asked + num_nonnulls(wish)
		RETURNING asked INTO number;
	END IF;
	IF number IS NULL THEN
		RAISE object_not_in_prerequisite_state USING MESSAGE = 'this node has no source',
			HINT = 'Start vecextd with source.url and source.publication.';
	END IF;
	RETURN number;
END $$;

-- One look of await_follower(). A copy takes as long as the tables are large, so its time does not count. It must not
-- renew the patience, because a failing one is repeated for ever.
CREATE PROCEDURE look_at_follower(wish text, number bigint, began timestamptz, INOUT patience interval,
	INOUT looked timestamptz, INOUT told text, INOUT is_done boolean) LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	s record;
BEGIN
	SELECT * INTO STRICT s FROM qdrant_storage.source;
	is_done := CASE WHEN wish IS NULL THEN s.level_at >= began ELSE s.served >= number END;
	IF NOT s.is_copying THEN
		patience := patience - (clock_timestamp() - looked);
	END IF;
	looked := clock_timestamp();
	IF s.has_left AND (wish IS NULL AND s.request IS NULL OR wish = 'resync' AND is_done) THEN
		RAISE object_not_in_prerequisite_state USING MESSAGE = 'this node has left its source',
			HINT = 'CALL qdrant_admin.resync() follows it again.';
	ELSIF is_done AND wish = 'resync' AND s.due IS NOT NULL THEN
		RAISE system_error USING MESSAGE = concat_ws(': ', 'the resync has failed', s.problem);
	ELSIF is_done AND wish = 'leave' AND NOT s.has_left THEN
		RAISE system_error USING MESSAGE = concat_ws(': ', 'this node still follows its source', s.problem);
	ELSIF is_done AND wish = 'leave' AND s.problem IS NOT NULL THEN
		RAISE WARNING '%', s.problem;
	ELSIF NOT is_done AND patience < interval '0' THEN
		RAISE system_error USING MESSAGE = CASE WHEN wish IS NOT NULL THEN 'vecextd has not taken the request yet'
			ELSE concat_ws(': ', 'the tables are still behind their source', s.problem) END;
	ELSIF NOT is_done AND (wish IS NULL OR s.is_copying) AND s.problem IS DISTINCT FROM told AND s.problem IS NOT NULL THEN
		RAISE NOTICE '%', s.problem;
		told := s.problem;
	END IF;
END $$;

-- It commits first, because vecextd may wait for the caller's locks.
CREATE PROCEDURE await_follower(wish text, patience interval) LANGUAGE plpgsql AS $$
DECLARE
	began pg_catalog.timestamptz := pg_catalog.clock_timestamp();
	number bigint;
	looked pg_catalog.timestamptz := began;
	told pg_catalog.text;
	is_done boolean;
BEGIN
	COMMIT;
	number := qdrant_admin.ask_follower(wish);
	LOOP
		COMMIT;
		CALL qdrant_admin.look_at_follower(wish, number, began, patience, looked, told, is_done);
		EXIT WHEN is_done;
		PERFORM pg_catalog.pg_sleep(0.05);
	END LOOP;
END $$;

CREATE PROCEDURE wait_for_source(patience interval DEFAULT '2 minutes') LANGUAGE plpgsql AS $$
BEGIN
	CALL qdrant_admin.await_follower(NULL, patience);
END $$;

CREATE PROCEDURE resync() LANGUAGE plpgsql AS $$
BEGIN
	CALL qdrant_admin.await_follower('resync', '2 minutes');
END $$;

CREATE PROCEDURE leave_source() LANGUAGE plpgsql AS $$
BEGIN
	CALL qdrant_admin.await_follower('leave', '2 minutes');
END $$;
