-- 90_text_index_versions.sql: the libraries that made the tokens of text indexes.

CREATE FUNCTION text_index_versions(OUT index regclass, OUT library text, OUT built_with text, OUT installed text)
	RETURNS SETOF record
	AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE STRICT;
COMMENT ON FUNCTION text_index_versions() IS 'the versions of Snowball and ICU that each text index was built with';
