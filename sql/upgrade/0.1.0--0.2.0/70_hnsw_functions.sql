-- The state of packed copies, and what is in memory.

CREATE OR REPLACE FUNCTION hnsw_copy_stats(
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

-- Only the catalog can add result columns to a function. Creating it again would lose its grants.
-- If a view depends on the function, it keeps its columns and still works.
DO $$
DECLARE
	script_path pg_catalog.text := pg_catalog.current_setting('search_path');
	stats pg_catalog.oid := 'hnsw_stats(regclass)'::pg_catalog.regprocedure;
	added record;
BEGIN
	SET LOCAL search_path = pg_catalog, pg_temp;
	FOR added IN
		SELECT name, type FROM pg_proc, unnest(
			'{placement, placement_state, buffered_bytes, cached_bytes, node_pages_buffered, node_pages_cached,
				upper_pages_buffered, upper_pages_cached, value_pages_buffered, value_pages_cached,
				pending_pages_buffered, pending_pages_cached}'::text[],
			'{text, text, int8, int8, int8, int8, int8, int8, int8, int8, int8, int8}'::regtype[]) AS a (name, type)
		WHERE oid = stats AND probin = 'MODULE_PATHNAME' AND name <> ALL (proargnames)
	LOOP
		IF EXISTS (SELECT FROM pg_depend WHERE (refclassid, refobjid, deptype) = ('pg_proc'::regclass, stats, 'n')) THEN
			RAISE WARNING 'hnsw_stats() gets no columns about memory, because other objects depend on it'
				USING HINT = 'relation_memory() has the totals.';
			EXIT;
		END IF;
		UPDATE pg_proc SET proargnames = proargnames || added.name, proallargtypes = proallargtypes || added.type::oid,
			proargmodes = proargmodes || 'o'::"char"
		WHERE oid = stats;
	END LOOP;
	PERFORM set_config('search_path', script_path, true);
END $$;
