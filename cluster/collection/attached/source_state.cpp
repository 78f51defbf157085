/*
 * source_state.cpp: see source_state.h.
 */
#include "collection/attached/source_state.h"

namespace vecext::collection {

namespace {

constexpr char kSourceState[] = R"sql(
CREATE TABLE IF NOT EXISTS qdrant_storage.source (
	is_only boolean PRIMARY KEY DEFAULT true CHECK (is_only),
	slot text NOT NULL DEFAULT 'vecext_' || left(md5(gen_random_uuid()::text), 16),
	description jsonb, -- of the publication, as it was last seen
	due text DEFAULT 'the tables have not been copied yet', -- why a resync is needed
	problem text,
	is_copying boolean NOT NULL DEFAULT false,
	has_left boolean NOT NULL DEFAULT false,
	level_at timestamptz NOT NULL DEFAULT now(), -- the tables have all that the source had then
	fresh_for interval NOT NULL, -- a younger level_at counts as no lag
	max_lag interval NOT NULL,
	retained_bytes bigint, -- of WAL, by the slot
	seen_position numeric NOT NULL DEFAULT 0, -- in the source's WAL, at the last poll
	seen_start text NOT NULL DEFAULT '', -- of the source's server, at that poll
	is_awaited boolean NOT NULL DEFAULT false, -- somebody wants a look before the next poll
	request text CHECK (request IN ('resync', 'leave')),
	asked bigint NOT NULL DEFAULT 0, -- the number of the last request
	served bigint NOT NULL DEFAULT 0
);
CREATE TABLE IF NOT EXISTS qdrant_storage.followed_tables (
	schema_name name,
	table_name name,
	origin oid NOT NULL, -- in the source
	columns jsonb NOT NULL DEFAULT '{}', -- their numbers in the source, by name; all others are local
	is_published boolean NOT NULL DEFAULT true,
	PRIMARY KEY (schema_name, table_name)
);

-- Before the first table exists, one row without a relation shows the problem.
CREATE OR REPLACE FUNCTION qdrant_storage.describe_source() RETURNS TABLE (relation text, state text, lag interval, problem text,
	slot_name text, retained_bytes bigint, is_stalled boolean, id oid)
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT shown, CASE WHEN has_left THEN 'left' WHEN NOT is_published THEN 'unpublished' WHEN is_copying THEN 'copying'
			WHEN age > max_lag THEN 'stalled' WHEN due IS NOT NULL THEN 'waiting' ELSE 'following' END,
		CASE WHEN has_left OR NOT is_published THEN NULL WHEN age < fresh_for AND due IS NULL THEN '0' ELSE date_trunc('second', age) END,
		CASE WHEN NOT has_left AND NOT is_published THEN format('the source no longer publishes %s. Publish it again, or drop it here.', shown)
			ELSE s.problem END,
		slot, s.retained_bytes, NOT has_left AND (age > max_lag OR is_published IS FALSE), id
	FROM qdrant_storage.source s CROSS JOIN LATERAL (SELECT clock_timestamp() - level_at) since (age)
		LEFT JOIN (SELECT format('%I.%I', schema_name, table_name), c.oid, is_published FROM qdrant_storage.followed_tables
			JOIN pg_namespace n ON nspname = schema_name JOIN pg_class c ON (relnamespace, relname) = (n.oid, table_name))
			t (shown, id, is_published) ON true
	ORDER BY 1
$$;

-- The text has no figure, because each change of it makes the collection read its mapping again.
CREATE OR REPLACE FUNCTION qdrant_storage.stall_of(wanted oid) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp SET jit = off AS $$
BEGIN
	IF NOT EXISTS (SELECT FROM qdrant_storage.source WHERE NOT has_left) THEN
		RETURN NULL;
	END IF;
	RETURN (WITH RECURSIVE used (id) AS (SELECT wanted UNION SELECT refobjid FROM used JOIN pg_rewrite r ON ev_class = used.id
			JOIN pg_depend ON (classid, objid, refclassid) = (r.tableoid, r.oid, 'pg_class'::regclass))
		SELECT min(format('%s is behind its source: %s', relation,
			coalesce(problem, CASE state WHEN 'copying' THEN 'a resync is running' ELSE 'the changes arrive too slowly' END)))
		FROM qdrant_storage.describe_source() JOIN used USING (id) WHERE is_stalled);
END $$;
REVOKE ALL ON FUNCTION qdrant_storage.describe_source FROM PUBLIC;
)sql";

} /* namespace */

std::string source_state_script()
{
	return kSourceState;
}

} /* namespace vecext::collection */
