-- Embedded columns (docs/reference/embedded-columns.md). A dump of such a table needs only these functions.

CREATE OR REPLACE FUNCTION vecext_embedding_input(VARIADIC sources text[]) RETURNS text
	AS 'MODULE_PATHNAME', 'vecext_embedding_input' LANGUAGE C IMMUTABLE PARALLEL SAFE;

CREATE OR REPLACE FUNCTION vecext_embedding_is_stale_support(internal) RETURNS internal
	AS 'MODULE_PATHNAME', 'vecext_embedding_is_stale_support' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;

CREATE OR REPLACE FUNCTION vecext_embedding_stamp(model text, embedding vector, VARIADIC sources text[]) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_embedding_stamp' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 100;

CREATE OR REPLACE FUNCTION vecext_embedding_is_stale(stamp bigint, model text, embedding vector, VARIADIC sources text[]) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_embedding_is_stale' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 100
	SUPPORT vecext_embedding_is_stale_support;

CREATE OR REPLACE FUNCTION vecext_embedding_stamp(model text, embedding halfvec, VARIADIC sources text[]) RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_embedding_stamp' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 100;

CREATE OR REPLACE FUNCTION vecext_embedding_is_stale(stamp bigint, model text, embedding halfvec, VARIADIC sources text[]) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_embedding_is_stale' LANGUAGE C IMMUTABLE PARALLEL SAFE COST 100
	SUPPORT vecext_embedding_is_stale_support;

CREATE OR REPLACE FUNCTION vecext_text_chunks(input text, size integer DEFAULT 1000, overlap integer DEFAULT 0) RETURNS SETOF text
	AS 'MODULE_PATHNAME', 'vecext_text_chunks' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 100 ROWS 10;

-- A second run must keep the grants.
DO $$
BEGIN
	IF EXISTS (SELECT FROM pg_catalog.pg_proc
		WHERE proname OPERATOR(pg_catalog.=) 'vecext_embed' AND probin OPERATOR(pg_catalog.=) 'MODULE_PATHNAME') THEN
		RETURN;
	END IF;

	CREATE FUNCTION vecext_embed(model text, input text) RETURNS vector
		AS 'MODULE_PATHNAME', 'vecext_embed' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED;
	REVOKE ALL ON FUNCTION vecext_embed(text, text) FROM PUBLIC;
END
$$;

COMMENT ON FUNCTION vecext_embedding_input(text[]) IS 'the text that an embedded column sends to its model';
COMMENT ON FUNCTION vecext_embedding_stamp(text, vector, text[]) IS 'hash of a model, a vector and its texts';
COMMENT ON FUNCTION vecext_embedding_is_stale(bigint, text, vector, text[]) IS 'whether a vector no longer matches its texts';
COMMENT ON FUNCTION vecext_embedding_stamp(text, halfvec, text[]) IS 'hash of a model, a vector and its texts';
COMMENT ON FUNCTION vecext_embedding_is_stale(bigint, text, halfvec, text[]) IS 'whether a vector no longer matches its texts';
COMMENT ON FUNCTION vecext_text_chunks(text, integer, integer) IS 'a text split at paragraphs, sentences or words';
COMMENT ON FUNCTION vecext_embed(text, text) IS 'embedding of a query by a model of vecextd';
