/*
 * optimizer_options.cpp: see optimizer_options.h.
 */
#include "collection/catalog/optimizer_options.h"

#include <fmt/format.h>

#include <algorithm>

#include "collection/metadata/optimizers.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

namespace {

/* PostgreSQL keeps an option's text, so a plus sign tells our values from an operator's. A running autovacuum gives
 * way after a second. The next start repeats a change that a crash has lost. */
constexpr char kOptionsScript[] = R"(DO $$
DECLARE
	wanted record;
BEGIN
	SET LOCAL lock_timeout = '1500ms';
	SET LOCAL synchronous_commit = off;
	FOR wanted IN SELECT relation, setting, value
		FROM unnest('{{{}}}'::text[]) shard, (VALUES {}) AS w (suffix, setting, value),
			to_regclass('qdrant_storage.' || shard || suffix) relation
		WHERE relation IS NOT NULL AND value <> coalesce(
			(SELECT substring(reloptions::text, setting || '=[+]([0-9.]+)') FROM pg_class WHERE oid = relation), '')
	LOOP
		EXECUTE format(CASE wanted.value WHEN '' THEN 'ALTER TABLE %s RESET (%s)' ELSE 'ALTER TABLE %s SET (%s = %L)' END,
			wanted.relation, wanted.setting, '+' || wanted.value);
	END LOOP;
END $$;
)";

/* Makes inserts wait once indexing_threshold is pending. "" if the index's default is as strict. */
std::string pending_limit_of(const model::CollectionConfig &config, const model::VectorParams &params)
{
	constexpr double kLimitsBeforeWaiting = 32, kSmallestMerge = 32;
	const double usual =
		shard::leaves_vectors_on_disk(params) && !params.has_lists ? 256 : 4096; /* see docs/sql/hnsw.md */
	const double bytes = 1024 * static_cast<double>(indexing_threshold(config).value_or(0));
	const double limit = bytes / static_cast<double>(shard::bytes_of(params)) / kLimitsBeforeWaiting;
	if (!config.optimizers.prevent_unoptimized.value_or(false) || bytes == 0 || limit >= usual)
		return "";
	return std::to_string(static_cast<uint64_t>(std::max(limit, kSmallestMerge)));
}

/* Each row has what follows the table's name, an option, and its value or "". */
std::string option_rows(const StoredCollection &stored)
{
	const std::optional<VacuumThreshold> vacuum = vacuum_threshold(stored.config);
	std::string rows = fmt::format(
		"('', 'autovacuum_vacuum_scale_factor', '{}'), ('', 'autovacuum_vacuum_threshold', '{}')",
		vacuum ? fmt::format("{:f}", std::max(0.0, vacuum->share)) : "", vacuum ? std::to_string(vacuum->rows) : "");
	for (const StoredVector &vector : stored.vectors)
		if (const shard::VectorColumn column = vector_column(stored.config, vector); !column.varies_in_size())
			rows += fmt::format(", ('_{}', 'pending_limit', '{}')", vector.column,
								column.has_graph() ? pending_limit_of(stored.config, column.params) : "");
	return rows;
}

} /* namespace */

bool have_same_options(const StoredCollection &a, const StoredCollection &b)
{
	return option_rows(a) == option_rows(b);
}

std::string optimizer_options_script(const StoredCollection &stored)
{
	if (stored.attached || stored.shards.empty())
		return "";
	std::vector<std::string> tables;
	tables.reserve(stored.shards.size());
	for (const shard::ShardState &shard : stored.shards)
		tables.push_back(shard::shard_table(stored.number, shard.shard));
	return fmt::format(kOptionsScript, fmt::join(tables, ","), option_rows(stored));
}

} /* namespace vecext::collection */
