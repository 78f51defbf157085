-- For the transaction in which a single node's vecextd writes a SERIALIZABLE commit (src/foreign/serial_commits.cpp).

CREATE FUNCTION vecext_serial_read(relation regclass) RETURNS void
	AS 'MODULE_PATHNAME', 'vecext_serial_read' LANGUAGE C STRICT;

COMMENT ON FUNCTION vecext_serial_read(regclass) IS 'lets a SERIALIZABLE transaction conflict with all writers of a table';
