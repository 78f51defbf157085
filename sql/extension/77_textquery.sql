-- 77_textquery.sql: BM25 over texts: the type textquery, its operators, and their classes for inverted.

CREATE TYPE textquery;

CREATE FUNCTION textquery_in(cstring) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_textquery_in' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;
CREATE FUNCTION textquery_out(textquery) RETURNS cstring
	AS 'MODULE_PATHNAME', 'vecext_textquery_out' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;
CREATE FUNCTION textquery_recv(internal) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_textquery_recv' LANGUAGE C STABLE STRICT PARALLEL SAFE;
CREATE FUNCTION textquery_send(textquery) RETURNS bytea
	AS 'MODULE_PATHNAME', 'vecext_textquery_send' LANGUAGE C STABLE STRICT PARALLEL SAFE;

CREATE TYPE textquery (
	INPUT = textquery_in,
	OUTPUT = textquery_out,
	RECEIVE = textquery_recv,
	SEND = textquery_send,
	STORAGE = extended
);
COMMENT ON TYPE textquery IS 'the tokens of a BM25 query, with the statistics of a corpus';

-- A parallel worker could read other counts than its leader.
CREATE FUNCTION to_textquery(query text, index regclass, k double precision DEFAULT 1.2, b double precision DEFAULT 0.75)
	RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_to_textquery' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 200;
COMMENT ON FUNCTION to_textquery(text, regclass, double precision, double precision)
	IS 'a BM25 query with the tokenizer and the statistics of an inverted index';

CREATE FUNCTION plain_textquery(query text, parameters jsonb DEFAULT '{}', k double precision DEFAULT 1.2,
		b double precision DEFAULT 0.75) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_plain_textquery' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
COMMENT ON FUNCTION plain_textquery(text, jsonb, double precision, double precision) IS 'a BM25 query without statistics';

CREATE FUNCTION textquery_negative_score(text, textquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_text_negative_bm25' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_negative_score(text[], textquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_text_array_negative_bm25' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_overlaps(text, textquery) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_text_overlaps' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_overlaps(text[], textquery) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_text_array_overlaps' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;

CREATE OPERATOR <#> (LEFTARG = text, RIGHTARG = textquery, FUNCTION = textquery_negative_score);
CREATE OPERATOR <#> (LEFTARG = text[], RIGHTARG = textquery, FUNCTION = textquery_negative_score);
-- Not &&, which would capture tags && '{a,b}' from PostgreSQL's own operator for arrays.
CREATE OPERATOR @@ (LEFTARG = text, RIGHTARG = textquery, FUNCTION = textquery_overlaps);
CREATE OPERATOR @@ (LEFTARG = text[], RIGHTARG = textquery, FUNCTION = textquery_overlaps);
COMMENT ON OPERATOR <#> (text, textquery) IS 'negative BM25 score';
COMMENT ON OPERATOR <#> (text[], textquery) IS 'negative BM25 score of the best element';
COMMENT ON OPERATOR @@ (text, textquery) IS 'matches the query';
COMMENT ON OPERATOR @@ (text[], textquery) IS 'some element matches the query';

CREATE FUNCTION textquery_corpus_accum(internal, text, textquery) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_text_corpus_accum' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_corpus_accum(internal, text[], textquery) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_text_array_corpus_accum' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_corpus_final(internal) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_text_corpus_final' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;

CREATE AGGREGATE textquery_corpus(value text, query textquery)
	(SFUNC = textquery_corpus_accum, STYPE = internal, FINALFUNC = textquery_corpus_final, PARALLEL = SAFE);
CREATE AGGREGATE textquery_corpus(value text[], query textquery)
	(SFUNC = textquery_corpus_accum, STYPE = internal, FINALFUNC = textquery_corpus_final, PARALLEL = SAFE);
COMMENT ON AGGREGATE textquery_corpus(text, textquery) IS 'the query, with the statistics of the given rows';
COMMENT ON AGGREGATE textquery_corpus(text[], textquery) IS 'the query, with the statistics of the given elements';

CREATE FUNCTION inverted_text_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_text_array_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_text_options(internal) RETURNS void
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;

CREATE OPERATOR CLASS text_bm25_ops DEFAULT FOR TYPE text USING inverted AS
	OPERATOR 1 <#> (text, textquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_text_traits(internal),
	FUNCTION 2 inverted_text_options(internal);

-- A class for text[] would refuse varchar[]. A build refuses all other arrays.
CREATE OPERATOR CLASS text_array_bm25_ops DEFAULT FOR TYPE anyarray USING inverted AS
	OPERATOR 1 <#> (text[], textquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_text_array_traits(internal),
	FUNCTION 2 inverted_text_options(internal);

-- The texts of a payload

CREATE FUNCTION payload_text(payload jsonb) RETURNS text
	AS 'MODULE_PATHNAME', 'vecext_payload_whole_text' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_text(jsonb) IS 'all strings of a payload, one on each line';

CREATE FUNCTION payload_text(payload jsonb, path text) RETURNS text
	AS 'MODULE_PATHNAME', 'vecext_payload_text' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_text(jsonb, text) IS 'the strings at a path, one on each line';

CREATE FUNCTION payload_texts(payload jsonb, path text, nested text) RETURNS text[]
	AS 'MODULE_PATHNAME', 'vecext_payload_texts' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_texts(jsonb, text, text) IS 'the strings at a path, as one text for each object of an array';
