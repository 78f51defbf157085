-- 78_memory.sql: the room that deleted rows have left.

CREATE OR REPLACE FUNCTION relation_free_bytes(relation regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION relation_free_bytes(regclass) IS
	'the room for new rows within the file of a table or an index, as of its last vacuum';
