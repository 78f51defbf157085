-- 76_sparsevec_idf.sql: inverse document frequencies from an inverted index.

-- A parallel worker could read other counts than its leader.
CREATE FUNCTION sparsevec_idf(query sparsevec, index regclass) RETURNS sparsevec
	AS 'MODULE_PATHNAME', 'vecext_sparsevec_idf' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 10;

COMMENT ON FUNCTION sparsevec_idf(sparsevec, regclass) IS 'weights a query by the inverse document frequencies of an inverted index';

