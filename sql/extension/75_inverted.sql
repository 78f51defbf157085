-- 75_inverted.sql: the access method inverted, its operator classes, and the functions that
-- look after its indexes. These need the same privileges as those of hnsw.

CREATE FUNCTION invertedhandler(internal) RETURNS index_am_handler
	AS 'MODULE_PATHNAME' LANGUAGE C;
CREATE FUNCTION inverted_sparsevec_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_sparsevec_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_multivec_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_multivec_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_vector_l2_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_vector_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_vector_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_halfvec_l2_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_halfvec_ip_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;
CREATE FUNCTION inverted_halfvec_cosine_traits(internal) RETURNS internal
	AS 'MODULE_PATHNAME' LANGUAGE C IMMUTABLE PARALLEL SAFE;

CREATE ACCESS METHOD inverted TYPE INDEX HANDLER invertedhandler;
COMMENT ON ACCESS METHOD inverted IS 'inverted index access method for dense and sparse vectors, multivectors and texts';

CREATE OPERATOR CLASS sparsevec_ip_ops DEFAULT FOR TYPE sparsevec USING inverted AS
	OPERATOR 1 <#> (sparsevec, sparsevec) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_sparsevec_ip_traits(internal);

CREATE OPERATOR CLASS sparsevec_cosine_ops FOR TYPE sparsevec USING inverted AS
	OPERATOR 1 <=> (sparsevec, sparsevec) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_sparsevec_cosine_traits(internal);

CREATE OPERATOR CLASS multivec_ip_ops DEFAULT FOR TYPE multivec USING inverted AS
	OPERATOR 1 <#> (multivec, multivec) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_multivec_ip_traits(internal);

CREATE OPERATOR CLASS multivec_cosine_ops FOR TYPE multivec USING inverted AS
	OPERATOR 1 <=> (multivec, multivec) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_multivec_cosine_traits(internal);

CREATE OPERATOR CLASS vector_l2_ops FOR TYPE vector USING inverted AS
	OPERATOR 1 <-> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <-> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_vector_l2_traits(internal);

CREATE OPERATOR CLASS vector_ip_ops FOR TYPE vector USING inverted AS
	OPERATOR 1 <#> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <#> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_vector_ip_traits(internal);

CREATE OPERATOR CLASS vector_cosine_ops FOR TYPE vector USING inverted AS
	OPERATOR 1 <=> (vector, vector) FOR ORDER BY float_ops,
	OPERATOR 2 <=> (vector, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_vector_cosine_traits(internal);

CREATE OPERATOR CLASS halfvec_l2_ops FOR TYPE halfvec USING inverted AS
	OPERATOR 1 <-> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <-> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_halfvec_l2_traits(internal);

CREATE OPERATOR CLASS halfvec_ip_ops FOR TYPE halfvec USING inverted AS
	OPERATOR 1 <#> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <#> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_halfvec_ip_traits(internal);

CREATE OPERATOR CLASS halfvec_cosine_ops FOR TYPE halfvec USING inverted AS
	OPERATOR 1 <=> (halfvec, halfvec) FOR ORDER BY float_ops,
	OPERATOR 2 <=> (halfvec, vecquery) FOR ORDER BY float_ops,
	FUNCTION 1 inverted_halfvec_cosine_traits(internal);

CREATE FUNCTION inverted_merge(index regclass, all_segments boolean DEFAULT false) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_merge(regclass, boolean) IS
	'moves all pending rows of an inverted index into segments and returns how many';

CREATE FUNCTION inverted_check(
	index regclass,
	heap boolean DEFAULT true,
	OUT level text,
	OUT block bigint,
	OUT slot integer,
	OUT message text)
	RETURNS SETOF record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_check(regclass, boolean) IS
	'verify an inverted index; no row means that it is clean';

CREATE FUNCTION inverted_stats(
	index regclass,
	OUT format_version integer,
	OUT metric text,
	OUT segments integer,
	OUT rows bigint,
	OUT dead_rows bigint,
	OUT pending_rows bigint,
	OUT terms bigint,
	OUT postings bigint,
	OUT columns bigint,
	OUT index_bytes bigint,
	OUT segment_pages bigint,
	OUT pending_pages bigint,
	OUT retired_pages bigint,
	OUT free_pages bigint,
	OUT unlisted_pages bigint,
	OUT centroid_cosine double precision,
	OUT placement text,
	OUT placement_state text,
	OUT buffered_bytes bigint,
	OUT cached_bytes bigint)
	RETURNS record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_stats(regclass) IS
	'format, rows and pages of an inverted index';

CREATE FUNCTION inverted_segments(
	index regclass,
	OUT segment bigint,
	OUT rows bigint,
	OUT dead_rows bigint,
	OUT terms bigint,
	OUT postings bigint,
	OUT bytes bigint)
	RETURNS SETOF record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT ROWS 5;
COMMENT ON FUNCTION inverted_segments(regclass) IS
	'the segments of an inverted index';

CREATE FUNCTION inverted_pending_rows(index regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_pending_rows(regclass) IS
	'rows that wait outside the segments of an inverted index';

CREATE FUNCTION inverted_prewarm(index regclass) RETURNS bigint
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION inverted_prewarm(regclass) IS
	'read an inverted index into shared buffers; returns the number of blocks read';

CREATE FUNCTION inverted_recall(
	index regclass,
	sample integer DEFAULT 20,
	k integer DEFAULT 10,
	candidates integer DEFAULT NULL)
	RETURNS double precision
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE;
COMMENT ON FUNCTION inverted_recall(regclass, integer, integer, integer) IS
	'recall of an inverted index against exact search, with sampled rows as queries';
