-- counts, pages and samples that read payload indexes directly: docs/sql/payload-indexes.md

CREATE FUNCTION payload_count(relation regclass, filter jsonb, exact boolean DEFAULT true, payload_column name DEFAULT 'payload') RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_payload_count' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 10000;

COMMENT ON FUNCTION payload_count(regclass, jsonb, boolean, name) IS 'the number of rows that pass a filter, or an estimate';

CREATE FUNCTION payload_count_missing(relation regclass, path text, type text, exact boolean DEFAULT true, payload_column name DEFAULT 'payload') RETURNS bigint
	AS 'MODULE_PATHNAME', 'vecext_payload_count_missing' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 10000;

COMMENT ON FUNCTION payload_count_missing(regclass, text, text, boolean, name) IS 'the number of payloads without a value of the type at the path';

CREATE FUNCTION payload_count_values(relation regclass, filter jsonb, max_values integer, path text, type text, total bigint DEFAULT -1, exact boolean DEFAULT true, payload_column name DEFAULT 'payload') RETURNS jsonb
	AS 'MODULE_PATHNAME', 'vecext_payload_count_values' LANGUAGE C STABLE STRICT PARALLEL RESTRICTED COST 10000;

COMMENT ON FUNCTION payload_count_values(regclass, jsonb, integer, text, text, bigint, boolean, name) IS 'the most frequent values of a field among the rows that pass a filter, with their counts';

CREATE FUNCTION payload_sample(relation regclass, filter jsonb, wanted bigint, payload_column name DEFAULT 'payload') RETURNS tid[]
	AS 'MODULE_PATHNAME', 'vecext_payload_sample' LANGUAGE C VOLATILE STRICT PARALLEL RESTRICTED COST 10000;

COMMENT ON FUNCTION payload_sample(regclass, jsonb, bigint, name) IS 'random rows that pass a filter';

CREATE FUNCTION payload_first_by_key(relation regclass, filter jsonb, wanted bigint, start anyelement, payload_column name DEFAULT 'payload') RETURNS tid[]
	AS 'MODULE_PATHNAME', 'vecext_payload_first_by_key' LANGUAGE C STABLE PARALLEL RESTRICTED COST 10000;

COMMENT ON FUNCTION payload_first_by_key(regclass, jsonb, bigint, anyelement, name) IS 'rows that pass a filter, including the first ones by the primary key';

-- Any role that can create objects in this schema could overload the polymorphic function. It cannot overload an exact match.
CREATE FUNCTION payload_first_by_point_id(relation regclass, filter jsonb, wanted bigint, start point_id, payload_column name DEFAULT 'payload') RETURNS tid[]
	AS 'MODULE_PATHNAME', 'vecext_payload_first_by_key' LANGUAGE C STABLE PARALLEL RESTRICTED COST 10000;

COMMENT ON FUNCTION payload_first_by_point_id(regclass, jsonb, bigint, point_id, name) IS 'payload_first_by_key for a key of type point_id';

CREATE FUNCTION payload_first_by_value(relation regclass, filter jsonb, wanted bigint, path text, type text, descending boolean DEFAULT false, start double precision DEFAULT NULL, payload_column name DEFAULT 'payload') RETURNS tid[]
	AS 'MODULE_PATHNAME', 'vecext_payload_first_by_value' LANGUAGE C STABLE PARALLEL RESTRICTED COST 10000;

COMMENT ON FUNCTION payload_first_by_value(regclass, jsonb, bigint, text, text, boolean, double precision, name) IS 'rows that pass a filter, including the first ones by the values of a field';

CREATE FUNCTION payload_json(payload jsonb) RETURNS text
	AS 'MODULE_PATHNAME', 'vecext_payload_json' LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE COST 2;

COMMENT ON FUNCTION payload_json(jsonb) IS 'the same as a cast to text, but faster';
