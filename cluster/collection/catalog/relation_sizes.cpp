/*
 * relation_sizes.cpp: see relation_sizes.h.
 */
#include "collection/catalog/relation_sizes.h"

#include <fmt/core.h>

namespace vecext::collection {

namespace {

constexpr char kMemorySql[] = R"(
SELECT coalesce(sum(buffered_bytes), 0)::bigint, coalesce(sum(cached_bytes), 0)::bigint,
	coalesce(sum(bytes) FILTER (WHERE placement <> 'cold'), 0)::bigint
FROM pg_class c LEFT JOIN pg_index i ON i.indrelid = c.reltoastrelid AND i.indisvalid,
	unnest(ARRAY[c.oid, nullif(c.reltoastrelid, 0), i.indexrelid]) AS part, relation_memory(part)
WHERE c.oid = named AND c.relkind NOT IN ('v', 'p')
	AND (pg_has_role(c.relowner, 'USAGE') OR pg_has_role('pg_read_all_stats', 'USAGE')))";

postgres::Result ask_sizes(postgres::Pool &pool, const std::string &sql, const std::string &name)
{
	postgres::Parameters parameters(pool.types());
	const std::string placeholder = parameters.add_text(name);
	return pool.execute(model::kNoDeadline, fmt::format(fmt::runtime(sql), placeholder), parameters);
}

} /* namespace */

RelationSizes::RelationSizes(postgres::Pool &pool) : pool_(pool)
{
	const bool knows_memory =
		ask_sizes(pool, "SELECT WHERE to_regprocedure({}) IS NOT NULL", "relation_memory(regclass)").rows() > 0;
	query_ = knows_memory ? kMemorySql : "SELECT 0::bigint, 0::bigint, 0::bigint";
}

model::StoredBytes RelationSizes::of(const std::string &size_function, const std::string &name) const
{
	const postgres::Result row =
		ask_sizes(pool_,
				  "SELECT coalesce(" + size_function +
					  "(named), 0), memory.* FROM to_regclass({}) AS named, LATERAL (" + query_ + ") AS memory",
				  name);
	const auto bytes = [&](int column) { return static_cast<uint64_t>(row.integer(0, column)); };
	return {bytes(0), bytes(1), bytes(2), bytes(3)};
}

} /* namespace vecext::collection */
