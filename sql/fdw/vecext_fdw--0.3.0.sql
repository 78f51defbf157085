-- vecext_fdw: the wrapper and the procedures of docs/cluster/sql.md. It names no object of vecext, which may be
-- installed in any schema and under the name vector.
\echo Use "CREATE EXTENSION vecext_fdw" to load this file. \quit

-- The schema is a member, so that a dump does not create it again.
CREATE SCHEMA qdrant_admin;
SET LOCAL search_path = qdrant_admin, pg_temp;

-- Each request checks USAGE on the server vecextd.
GRANT USAGE ON SCHEMA qdrant_admin TO PUBLIC;

CREATE FUNCTION fdw_handler() RETURNS fdw_handler AS 'MODULE_PATHNAME', 'vecext_fdw_handler' LANGUAGE C STRICT;
CREATE FUNCTION fdw_validator(text[], oid) RETURNS void AS 'MODULE_PATHNAME', 'vecext_fdw_validator' LANGUAGE C STRICT;
CREATE FOREIGN DATA WRAPPER vecext_fdw HANDLER fdw_handler VALIDATOR fdw_validator;

-- for the views of a peer: src/foreign/README.md

CREATE FUNCTION insert_remote() RETURNS trigger AS 'MODULE_PATHNAME', 'vecext_fdw_insert_remote' LANGUAGE C;
CREATE FUNCTION read_locally(remote regclass, obstacle text) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_fdw_read_locally' LANGUAGE C STABLE PARALLEL SAFE;
CREATE FUNCTION replan(remote regclass) RETURNS void AS 'MODULE_PATHNAME', 'vecext_fdw_replan' LANGUAGE C STRICT;

-- requests

CREATE FUNCTION get(path text) RETURNS jsonb AS 'MODULE_PATHNAME', 'vecext_fdw_get' LANGUAGE C STRICT COST 10000;
CREATE PROCEDURE request(method text, path text, body jsonb DEFAULT NULL, INOUT result jsonb DEFAULT NULL)
	AS 'MODULE_PATHNAME', 'vecext_fdw_request' LANGUAGE C;

CREATE FUNCTION path_segment(name text) RETURNS text LANGUAGE plpgsql STABLE AS $$
BEGIN
	IF coalesce(name, '') = '' THEN
		RAISE invalid_parameter_value USING MESSAGE = 'a name cannot be null or empty';
	END IF;
	RETURN '/' || regexp_replace(encode(convert_to(name, 'UTF8'), 'hex'), '..', E'%\\&', 'g');
END $$;

CREATE FUNCTION collection_path(collection text, rest text) RETURNS text LANGUAGE sql STABLE
	RETURN '/collections' || qdrant_admin.path_segment(collection) || rest;

CREATE FUNCTION collection_names() RETURNS SETOF text LANGUAGE sql ROWS 10
BEGIN ATOMIC
	SELECT jsonb_array_elements(qdrant_admin.get('/collections') -> 'collections') ->> 'name';
END;

-- NULL for a collection that has just been dropped, and for the description of one with a shard that is down.
CREATE FUNCTION get_of(collection text, rest text) RETURNS jsonb LANGUAGE plpgsql COST 10000 AS $$
BEGIN
	RETURN qdrant_admin.get(qdrant_admin.collection_path(collection, rest));
EXCEPTION WHEN undefined_object OR system_error THEN
	IF SQLSTATE = '58000' AND rest <> '' THEN
		RAISE;
	END IF;
	RETURN NULL;
END $$;

-- collections

CREATE PROCEDURE create_collection(collection text, config jsonb) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('PUT', qdrant_admin.collection_path(collection, '?timeout=60'), config, result);
END $$;

CREATE PROCEDURE alter_collection(collection text, changes jsonb) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('PATCH', qdrant_admin.collection_path(collection, '?timeout=60'), changes, result);
END $$;

CREATE PROCEDURE drop_collection(collection text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('DELETE', qdrant_admin.collection_path(collection, '?timeout=60'), NULL, result);
	IF result = 'false' THEN
		RAISE undefined_object USING MESSAGE = format('collection "%s" does not exist', collection);
	END IF;
END $$;

CREATE PROCEDURE create_index(collection text, field text, type text, parameters jsonb DEFAULT NULL) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('PUT', qdrant_admin.collection_path(collection, '/index?wait=true&timeout=1000000'),
		jsonb_build_object('field_name', field,
			'field_schema', coalesce(parameters || jsonb_build_object('type', type), to_jsonb(type))), result);
END $$;

CREATE PROCEDURE drop_index(collection text, field text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('DELETE',
		qdrant_admin.collection_path(collection, '/index' || qdrant_admin.path_segment(field) || '?wait=true'), NULL, result);
END $$;

CREATE PROCEDURE set_alias(alias text, collection text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('POST', '/collections/aliases?timeout=60', jsonb_set('{"actions": [{}]}',
		'{actions,0,create_alias}', jsonb_build_object('alias_name', alias, 'collection_name', collection)), result);
END $$;

CREATE PROCEDURE drop_alias(alias text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('POST', '/collections/aliases?timeout=60',
		jsonb_set('{"actions": [{}]}', '{actions,0,delete_alias}', jsonb_build_object('alias_name', alias)), result);
END $$;

CREATE PROCEDURE create_snapshot(collection text, INOUT name text DEFAULT NULL) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('POST', qdrant_admin.collection_path(collection, '/snapshots?wait=true'), NULL, result);
	name := result ->> 'name';
END $$;

CREATE PROCEDURE create_backup(INOUT name text DEFAULT NULL) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('POST', '/cluster/snapshots?wait=true', NULL, result);
	name := result ->> 'name';
END $$;

CREATE PROCEDURE restore_backup(location text) LANGUAGE plpgsql AS $$
DECLARE
	result jsonb;
BEGIN
	CALL qdrant_admin.request('PUT', '/cluster/snapshots/recover?wait=true', jsonb_build_object('location', location), result);
END $$;

-- attached tables: docs/server/attached-tables.md. vecextd installs the functions in qdrant_storage, and the caller
-- needs the privilege to execute those. They belong to vecextd's role, which can therefore grant it.

CREATE FUNCTION require_storage() RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN
	IF to_regclass('qdrant_storage.attachments') IS NULL THEN
		RAISE object_not_in_prerequisite_state USING MESSAGE = 'vecextd has not run on this database yet',
			HINT = 'Start it with --postgres-url.';
	END IF;
END $$;

CREATE FUNCTION attach_table(relation regclass, collection text DEFAULT NULL, id_column name DEFAULT NULL,
	payload_column name DEFAULT NULL, distances jsonb DEFAULT NULL) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
	PERFORM qdrant_admin.require_storage();
	RETURN qdrant_storage.attach_table(relation, collection, id_column, payload_column, distances);
END $$;

CREATE FUNCTION detach_table(collection text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	PERFORM qdrant_admin.require_storage();
	PERFORM qdrant_storage.detach_table(collection);
END $$;

CREATE FUNCTION attached_tables() RETURNS TABLE (collection text, relation text, id_column name, payload_column name,
	distances jsonb, problem text) LANGUAGE plpgsql STABLE AS $$
BEGIN
	PERFORM qdrant_admin.require_storage();
	RETURN QUERY SELECT * FROM qdrant_storage.attached_tables();
END $$;

CREATE VIEW attached_tables AS SELECT * FROM attached_tables();
GRANT SELECT ON attached_tables TO PUBLIC;

-- shards. Each look at the progress commits, so that no index build waits for the caller's snapshot.

CREATE PROCEDURE move_shard(collection text, shard_id integer, from_peer numeric, to_peer numeric) LANGUAGE plpgsql AS $$
DECLARE
	route text := qdrant_admin.collection_path(collection, '/cluster');
	result jsonb;
	replicas jsonb;
BEGIN
	CALL qdrant_admin.request('POST', route || '?timeout=60', jsonb_build_object('move_shard',
		jsonb_build_object('shard_id', shard_id, 'from_peer_id', from_peer, 'to_peer_id', to_peer)), result);
	LOOP
		PERFORM pg_sleep(0.2);
		CALL qdrant_admin.request('GET', route, NULL, result);
		CONTINUE WHEN result -> 'shard_transfers' @> jsonb_build_array(jsonb_build_object('shard_id', shard_id, 'to', to_peer));
		SELECT jsonb_object_agg(coalesce(replica ->> 'peer_id', result ->> 'peer_id'), replica -> 'state') INTO replicas
		FROM jsonb_array_elements((result -> 'local_shards') || (result -> 'remote_shards')) AS replica
		WHERE replica -> 'shard_id' = to_jsonb(shard_id);
		EXIT WHEN replicas ? to_peer::text AND NOT replicas ? from_peer::text;
		IF replicas ->> to_peer::text IS DISTINCT FROM 'Active' THEN
			RAISE system_error USING MESSAGE = format('the move of shard %s to peer %s has failed or was aborted', shard_id, to_peer);
		END IF;
	END LOOP;
END $$;

CREATE PROCEDURE rebalance(options jsonb DEFAULT NULL, INOUT result jsonb DEFAULT NULL) LANGUAGE plpgsql AS $$
BEGIN
	CALL qdrant_admin.request('POST', '/cluster/rebalance?timeout=60', options, result);
	WHILE result ->> 'status' = 'running' LOOP
		PERFORM pg_sleep(0.2);
		CALL qdrant_admin.request('GET', '/cluster/rebalance', NULL, result);
	END LOOP;
	IF result ->> 'status' IN ('failed', 'stopped') THEN
		RAISE system_error USING MESSAGE = concat_ws(': ', 'the rebalancing has ' || (result ->> 'status'), result ->> 'error');
	END IF;
END $$;

-- Default privileges may withhold this, but every reader of a view calls read_locally().
GRANT EXECUTE ON FUNCTION read_locally, insert_remote, replan TO PUBLIC;
