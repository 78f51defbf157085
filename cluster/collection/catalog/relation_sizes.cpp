/*
 * relation_sizes.cpp: see relation_sizes.h.
 */
#include "collection/catalog/relation_sizes.h"

#include <fmt/core.h>

#include "postgres/own_names.h"

namespace vecext::collection {

namespace {

constexpr char kMemorySql[] = R"(
SELECT coalesce(sum(buffered_bytes), 0)::bigint, coalesce(sum(cached_bytes), 0)::bigint,
	coalesce(sum(bytes) FILTER (WHERE placement <> 'cold'), 0)::bigint
FROM pg_class c LEFT JOIN pg_index i ON i.indrelid = c.reltoastrelid AND i.indisvalid,
	unnest(ARRAY[c.oid, nullif(c.reltoastrelid, 0), i.indexrelid]) AS part, {}
WHERE c.oid = named AND c.relkind NOT IN ('v', 'p')
	AND (pg_has_role(c.relowner, 'USAGE') OR pg_has_role('pg_read_all_stats', 'USAGE')))";

constexpr char kRelationMemory[] = "relation_memory(regclass)";

} /* namespace */

RelationSizes::RelationSizes(postgres::Pool &pool) : pool_(pool)
{
	query_ = postgres::has_own(kRelationMemory) ? fmt::format(kMemorySql, postgres::own_call(kRelationMemory, {"part"}))
												: "SELECT 0::bigint, 0::bigint, 0::bigint";
}

model::StoredBytes RelationSizes::of(const std::string &size_function, const std::string &name) const
{
	postgres::Parameters parameters(pool_.types());
	const std::string sql =
		fmt::format("SELECT coalesce({}(named), 0), memory.* FROM to_regclass({}) AS named, LATERAL ({}) AS memory",
					size_function, parameters.add_text(name), query_);
	const postgres::Result row = pool_.execute(model::kNoDeadline, sql, parameters);
	const auto bytes = [&](int column) { return static_cast<uint64_t>(row.integer(0, column)); };
	return {bytes(0), bytes(1), bytes(2), bytes(3)};
}

} /* namespace vecext::collection */
