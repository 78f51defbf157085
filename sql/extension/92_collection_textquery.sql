-- BM25 over the shards of a collection: docs/cluster/sql.md

CREATE FUNCTION textquery_counts(query textquery, index regclass) RETURNS bigint[]
	AS 'MODULE_PATHNAME', 'vecext_textquery_counts' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 200;

COMMENT ON FUNCTION textquery_counts(textquery, regclass) IS 'the texts and tokens of an inverted index, and the texts with each term';

CREATE FUNCTION collection_textquery(query text, collection regclass, field text, k double precision DEFAULT 1.2,
		b double precision DEFAULT 0.75) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_collection_textquery' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 200;

COMMENT ON FUNCTION collection_textquery(text, regclass, text, double precision, double precision)
	IS 'a BM25 query with the tokenizer and the statistics of all shards of a collection';
