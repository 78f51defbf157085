-- What people type, headlines, and @@ and && as conditions of an inverted index.

-- Like to_textquery, it must not run in a parallel worker.
CREATE OR REPLACE FUNCTION websearch_to_textquery(query text, index regclass, all_words boolean DEFAULT false,
		typos boolean DEFAULT false, k double precision DEFAULT 1.2, b double precision DEFAULT 0.75) RETURNS textquery
	AS 'MODULE_PATHNAME', 'vecext_websearch_to_textquery' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 200;
COMMENT ON FUNCTION websearch_to_textquery(text, regclass, boolean, boolean, double precision, double precision)
	IS 'a BM25 query with "phrases", -exclusions, OR and prefixes*';

CREATE OR REPLACE FUNCTION textquery_headline(document text, query textquery, max_length integer DEFAULT 200,
		start_mark text DEFAULT '<b>', stop_mark text DEFAULT '</b>', ellipsis text DEFAULT '...',
		escape_html boolean DEFAULT true) RETURNS text
	AS 'MODULE_PATHNAME', 'vecext_textquery_headline' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 400;
COMMENT ON FUNCTION textquery_headline(text, textquery, integer, text, text, text, boolean)
	IS 'the part of a text that fits a query best, with its matches marked';

CREATE OR REPLACE FUNCTION inverted_overlap_sel(internal, oid, internal, integer) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_overlap_selectivity' LANGUAGE C STABLE STRICT PARALLEL SAFE;
CREATE OR REPLACE FUNCTION inverted_overlap_joinsel(internal, oid, internal, smallint, internal) RETURNS double precision
	AS 'MODULE_PATHNAME', 'vecext_overlap_selectivity' LANGUAGE C STABLE STRICT PARALLEL SAFE;

ALTER OPERATOR @@ (text, textquery) SET (RESTRICT = inverted_overlap_sel, JOIN = inverted_overlap_joinsel);
ALTER OPERATOR @@ (text[], textquery) SET (RESTRICT = inverted_overlap_sel, JOIN = inverted_overlap_joinsel);

COMMENT ON OPERATOR @@ (text, textquery) IS 'matches the query';
COMMENT ON OPERATOR @@ (text[], textquery) IS 'some element matches the query';

DO $$
BEGIN
	ALTER OPERATOR FAMILY text_bm25_ops USING inverted ADD OPERATOR 2 @@ (text, textquery);
	ALTER OPERATOR FAMILY text_array_bm25_ops USING inverted ADD OPERATOR 2 @@ (text[], textquery);
	-- The update to 0.2.0 keeps a user's own &&. That one has another function, or another owner.
	IF EXISTS (SELECT FROM pg_catalog.pg_operator AS o, pg_catalog.pg_proc AS p
		WHERE (o.oid, p.oid, o.oprcode, o.oprowner) OPERATOR(pg_catalog.=) ('&&(sparsevec, sparsevec)'::regoperator,
			'sparsevec_overlaps(sparsevec, sparsevec)'::regprocedure, p.oid, p.proowner))
	THEN
		ALTER OPERATOR && (sparsevec, sparsevec) SET (RESTRICT = inverted_overlap_sel, JOIN = inverted_overlap_joinsel);
		ALTER OPERATOR FAMILY sparsevec_ip_ops USING inverted ADD OPERATOR 2 && (sparsevec, sparsevec);
		ALTER OPERATOR FAMILY sparsevec_cosine_ops USING inverted ADD OPERATOR 2 && (sparsevec, sparsevec);
	END IF;
EXCEPTION WHEN duplicate_object THEN
	NULL; -- the alias runs this part again
END $$;
