-- For the check of overwritten points at REPEATABLE READ (src/foreign/shard_snapshots.cpp).

CREATE FUNCTION vecext_shard_snapshot() RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_shard_snapshot' LANGUAGE C STABLE;

CREATE FUNCTION vecext_row_writer(xmin xid) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_row_writer' LANGUAGE C STABLE STRICT;

COMMENT ON FUNCTION vecext_shard_snapshot() IS 'the snapshot of this statement, for vecext_fdw';
COMMENT ON FUNCTION vecext_row_writer(xid) IS 'the transaction that wrote a row, for vecext_fdw';
