-- Arrays of varchar in an index of texts, and phrases within the strings of a payload.

CREATE OR REPLACE FUNCTION textquery_negative_score(varchar[], textquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_text_array_negative_bm25' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
CREATE OR REPLACE FUNCTION textquery_overlaps(varchar[], textquery) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_text_array_overlaps' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;

-- No statement changes the type of a class, and existing indexes depend on this one.
DO $$
DECLARE
	traits pg_catalog.oid := 'inverted_text_array_traits(internal)'::pg_catalog.regprocedure;
	path pg_catalog.text := pg_catalog.current_setting('search_path');
	family pg_catalog.oid;
BEGIN
	SET LOCAL search_path = pg_catalog, pg_temp;
	UPDATE pg_opclass c SET opcintype = 'anyarray'::regtype FROM pg_proc p, pg_amproc m
	WHERE p.oid = traits AND (opcname, opcnamespace, opcintype) = ('text_array_bm25_ops', pronamespace, 'text[]'::regtype)
		AND (amprocfamily, amproc) = (opcfamily, traits)
	RETURNING opcfamily INTO family;
	UPDATE pg_amproc SET amproclefttype = 'anyarray'::regtype, amprocrighttype = 'anyarray'::regtype
	WHERE amprocfamily = family AND amproclefttype = 'text[]'::regtype;
	PERFORM set_config('search_path', path, true);
	IF family IS NULL THEN
		RETURN;
	END IF;

	CREATE OPERATOR <#> (LEFTARG = varchar[], RIGHTARG = textquery, FUNCTION = textquery_negative_score);
	CREATE OPERATOR @@ (LEFTARG = varchar[], RIGHTARG = textquery, FUNCTION = textquery_overlaps,
		RESTRICT = inverted_overlap_sel, JOIN = inverted_overlap_joinsel);
	COMMENT ON OPERATOR <#> (varchar[], textquery) IS 'negative BM25 score of the best element';
	COMMENT ON OPERATOR @@ (varchar[], textquery) IS 'some element matches the query';

	-- A session that began before the update from 0.3.0 still looks for the functions of text[].
	ALTER OPERATOR FAMILY text_array_bm25_ops USING inverted ADD
		OPERATOR 1 <#> (varchar[], textquery) FOR ORDER BY float_ops,
		OPERATOR 2 @@ (varchar[], textquery),
		FUNCTION 1 (text[], text[]) inverted_text_array_traits(internal),
		FUNCTION 2 (text[], text[]) inverted_text_options(internal);
END $$;

CREATE OR REPLACE FUNCTION payload_strings(payload jsonb, path text) RETURNS text[]
	AS 'MODULE_PATHNAME', 'vecext_payload_strings' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_strings(jsonb, text) IS 'the strings at a path';

CREATE OR REPLACE FUNCTION payload_strings(payload jsonb, path text, nested text) RETURNS text[]
	AS 'MODULE_PATHNAME', 'vecext_payload_strings' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_strings(jsonb, text, text) IS 'the strings at a path, with a NULL after those of each object of an array';
CREATE OR REPLACE FUNCTION textquery_for_joined(textquery) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_textquery_for_joined' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;
CREATE OR REPLACE FUNCTION textquery_matches_strings(text[], textquery) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_text_strings_overlap' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
