-- 79_text_matches.sql: what people type, headlines, and @@ and && as conditions of an inverted index.

-- Like to_textquery, it must not run in a parallel worker.
CREATE FUNCTION websearch_to_textquery(query text, index regclass, all_words boolean DEFAULT false,
		typos boolean DEFAULT false, k double precision DEFAULT 1.2, b double precision DEFAULT 0.75) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_websearch_to_textquery' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 200;
COMMENT ON FUNCTION websearch_to_textquery(text, regclass, boolean, boolean, double precision, double precision)
	IS 'a BM25 query with "phrases", -exclusions, OR and prefixes*';

CREATE FUNCTION textquery_headline(document text, query textquery, max_length integer DEFAULT 200,
		start_mark text DEFAULT '<b>', stop_mark text DEFAULT '</b>', ellipsis text DEFAULT '...',
		escape_html boolean DEFAULT true) RETURNS text
	AS 'MODULE_PATHNAME', 'vecext_textquery_headline' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 400;
COMMENT ON FUNCTION textquery_headline(text, textquery, integer, text, text, text, boolean)
	IS 'the part of a text that fits a query best, with its matches marked';

CREATE FUNCTION inverted_overlap_sel(internal, oid, internal, integer) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_overlap_selectivity' LANGUAGE C STABLE STRICT PARALLEL SAFE;
CREATE FUNCTION inverted_overlap_joinsel(internal, oid, internal, smallint, internal) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_overlap_selectivity' LANGUAGE C STABLE STRICT PARALLEL SAFE;

ALTER OPERATOR && (sparsevec, sparsevec) SET (RESTRICT = inverted_overlap_sel, JOIN = inverted_overlap_joinsel);
ALTER OPERATOR @@ (text, textquery) SET (RESTRICT = inverted_overlap_sel, JOIN = inverted_overlap_joinsel);
ALTER OPERATOR @@ (text[], textquery) SET (RESTRICT = inverted_overlap_sel, JOIN = inverted_overlap_joinsel);

ALTER OPERATOR FAMILY sparsevec_ip_ops USING inverted ADD OPERATOR 2 && (sparsevec, sparsevec);
ALTER OPERATOR FAMILY sparsevec_cosine_ops USING inverted ADD OPERATOR 2 && (sparsevec, sparsevec);
ALTER OPERATOR FAMILY text_bm25_ops USING inverted ADD OPERATOR 2 @@ (text, textquery);
ALTER OPERATOR FAMILY text_array_bm25_ops USING inverted ADD OPERATOR 2 @@ (text[], textquery);

-- ARRAY[title, body] has this type if title is a varchar. A cast to text[] would hide the index.
CREATE FUNCTION textquery_negative_score(varchar[], textquery) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_text_array_negative_bm25' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
CREATE FUNCTION textquery_overlaps(varchar[], textquery) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_text_array_overlaps' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;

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

CREATE FUNCTION payload_strings(payload jsonb, path text) RETURNS text[]
	AS 'MODULE_PATHNAME', 'vecext_payload_strings' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_strings(jsonb, text) IS 'the strings at a path';

-- An index on payload_text or payload_texts has joined the strings, but a phrase must lie within one. So vecextd asks
-- such an index for textquery_for_joined(query), and tests its rows with textquery_matches_strings.
CREATE FUNCTION payload_strings(payload jsonb, path text, nested text) RETURNS text[]
	AS 'MODULE_PATHNAME', 'vecext_payload_strings' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 20;
COMMENT ON FUNCTION payload_strings(jsonb, text, text) IS 'the strings at a path, with a NULL after those of each object of an array';
CREATE FUNCTION textquery_for_joined(textquery) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_textquery_for_joined' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE;
CREATE FUNCTION textquery_matches_strings(text[], textquery) RETURNS boolean
	AS 'MODULE_PATHNAME', 'vecext_text_strings_overlap' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 200;
