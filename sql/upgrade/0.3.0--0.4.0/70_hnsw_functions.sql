-- A new column needs a new function. If a view depends on the old one, that stays and still works.
DO $$
BEGIN
	IF pg_catalog.pg_get_function_arguments('hnsw_stats(regclass)'::regprocedure) OPERATOR(pg_catalog.~) 'OUT expected_recall ' THEN
		RETURN;
	END IF;
	DROP FUNCTION IF EXISTS hnsw_stats(regclass);
	CREATE FUNCTION hnsw_stats(
		index regclass,
		OUT format_version integer,
		OUT element_type text,
		OUT metric text,
		OUT dims integer,
		OUT m integer,
		OUT ef_construction integer,
		OUT code_bits integer,
		OUT values_in text,
		OUT node_bytes integer,
		OUT nodes bigint,
		OUT rows bigint,
		OUT deleted_nodes bigint,
		OUT upper_records bigint,
		OUT average_degree double precision,
		OUT levels integer,
		OUT pending_rows bigint,
		OUT centre_version integer,
		OUT index_bytes bigint,
		OUT node_pages bigint,
		OUT upper_pages bigint,
		OUT value_pages bigint,
		OUT pending_pages bigint,
		OUT free_pages bigint,
		OUT layout text,
		OUT quantization text,
		OUT exact text,
		OUT trained_rows integer,
		OUT estimate_error double precision,
		OUT error_ratio double precision,
		OUT saturated double precision,
		OUT displacement double precision,
		OUT placement text,
		OUT placement_state text,
		OUT buffered_bytes bigint,
		OUT cached_bytes bigint,
		OUT node_pages_buffered bigint,
		OUT node_pages_cached bigint,
		OUT upper_pages_buffered bigint,
		OUT upper_pages_cached bigint,
		OUT value_pages_buffered bigint,
		OUT value_pages_cached bigint,
		OUT pending_pages_buffered bigint,
		OUT pending_pages_cached bigint,
		OUT expected_recall double precision)
		RETURNS record
		AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
	COMMENT ON FUNCTION hnsw_stats(regclass) IS
		'format, graph and pages of an hnsw index';
EXCEPTION WHEN dependent_objects_still_exist THEN
	RAISE WARNING 'hnsw_stats() gets no column expected_recall, because other objects depend on it'
		USING HINT = 'hnsw_recall_stats() has that column.';
END $$;
