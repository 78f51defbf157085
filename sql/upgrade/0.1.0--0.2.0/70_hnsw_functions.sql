-- The state of packed copies.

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

