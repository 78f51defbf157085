-- 78_memory.sql: what is in memory, and reads that leave it there.

CREATE FUNCTION relation_memory(
	relation regclass,
	OUT bytes bigint,
	OUT placement text,
	OUT placement_state text,
	OUT buffered_bytes bigint,
	OUT cached_bytes bigint)
	RETURNS record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION relation_memory(regclass) IS
	'how much of a table or an index is in memory; reads none of its pages';

CREATE FUNCTION relation_free_bytes(relation regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION relation_free_bytes(regclass) IS
	'the room for new rows within the file of a table or an index, as of its last vacuum';

CREATE FUNCTION reuse_buffers(relation regclass) RETURNS boolean
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION reuse_buffers(regclass) IS
	'a true condition that keeps the scan of a table from evicting other pages';
