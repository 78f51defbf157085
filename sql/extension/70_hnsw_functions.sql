-- 70_hnsw_functions.sql: looking into an hnsw index. All of them may be called by
-- the owner of the index and by members of pg_read_all_stats; of a VACUUM everybody
-- sees as much as in pg_stat_progress_vacuum.

CREATE FUNCTION hnsw_check(
	index regclass,
	exclusive boolean DEFAULT false,
	heap boolean DEFAULT true,
	OUT level text,
	OUT block bigint,
	OUT slot integer,
	OUT message text)
	RETURNS SETOF record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_check(regclass, boolean, boolean) IS
	'verify an hnsw index; no row means that it is clean';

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

CREATE FUNCTION hnsw_copy_stats(
	index regclass,
	OUT state text,
	OUT reason text,
	OUT bytes bigint,
	OUT huge_page_bytes bigint,
	OUT copy_searches bigint,
	OUT page_searches bigint)
	RETURNS record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_copy_stats(regclass) IS
	'state, size and use of the packed copy of an hnsw index';

CREATE FUNCTION hnsw_prewarm(index regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_prewarm(regclass) IS
	'read an hnsw index into shared buffers; returns its number of blocks';

CREATE FUNCTION hnsw_pending_rows(index regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_pending_rows(regclass) IS
	'rows that wait outside the graph of an hnsw index';

-- The numbers are those of src/hnsw/vacuum.cpp, plus one.
CREATE FUNCTION hnsw_vacuum_progress(
	OUT pid integer,
	OUT relid regclass,
	OUT index_relid regclass,
	OUT phase text,
	OUT blocks_total bigint,
	OUT blocks_done bigint)
	RETURNS SETOF record
	LANGUAGE sql STABLE PARALLEL RESTRICTED
BEGIN ATOMIC
	SELECT p.pid, p.relid::regclass, p.param18::oid::regclass,
		(ARRAY['removing rows', 'marking upper levels', 'repairing graph', 'connecting graph', 'freeing records',
			'merging pending rows'])[p.param19::integer],
		nullif(p.param16, 0), CASE WHEN p.param16 > 0 THEN p.param17 END
	FROM pg_stat_get_progress_info('VACUUM') p
	WHERE p.datid = (SELECT d.oid FROM pg_database d WHERE d.datname = current_database()) AND p.param18 <> 0;
END;
COMMENT ON FUNCTION hnsw_vacuum_progress() IS
	'how far the VACUUMs of hnsw indexes are that go on';
