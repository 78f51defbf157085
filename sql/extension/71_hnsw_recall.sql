-- 71_hnsw_recall.sql: how many of the nearest rows an hnsw index finds.

CREATE FUNCTION hnsw_recall(
	index regclass,
	sample integer DEFAULT 1000,
	k integer DEFAULT 10,
	ef_search integer DEFAULT NULL)
	RETURNS double precision
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE;
COMMENT ON FUNCTION hnsw_recall(regclass, integer, integer, integer) IS
	'recall of an hnsw index against exact search, with sampled rows as queries';

-- With defaults, a call of the function above that has untyped arguments would be ambiguous.
CREATE FUNCTION hnsw_recall(index regclass, sample integer, k integer, ef_search integer, queries anyarray)
	RETURNS double precision
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE;
COMMENT ON FUNCTION hnsw_recall(regclass, integer, integer, integer, anyarray) IS
	'recall of an hnsw index against exact search, for the given queries';

CREATE FUNCTION hnsw_measure(index regclass) RETURNS void
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_measure(regclass) IS
	'measure and store the recall curves of an hnsw index';

CREATE FUNCTION hnsw_recall_curve(
	index regclass,
	OUT graph text,
	OUT k integer,
	OUT ef_search integer,
	OUT recall double precision)
	RETURNS SETOF record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT ROWS 40;
COMMENT ON FUNCTION hnsw_recall_curve(regclass) IS
	'the stored recall curves of an hnsw index';

CREATE FUNCTION hnsw_recall_stats(
	index regclass,
	k integer DEFAULT 10,
	OUT graph text,
	OUT target_recall double precision,
	OUT ef_search integer,
	OUT expected_recall double precision,
	OUT measured_at timestamp with time zone,
	OUT stale boolean)
	RETURNS record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION hnsw_recall_stats(regclass, integer) IS
	'effort and expected recall of a search with the current settings';
