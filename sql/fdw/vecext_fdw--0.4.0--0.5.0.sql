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
