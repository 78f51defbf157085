/*
 * changed_ids.cpp: see changed_ids.h.
 */
#include "shard/journal/changed_ids.h"

#include <algorithm>

#include "shard/journal/replica_sql.h"

namespace vecext::shard {

namespace {

constexpr int kMostOperations = 2000, kEnoughIds = 20'000;

/* Entries before the journal's base stay for two minutes, which lets a slow reader go on. But such an
 * entry may have been stored without its ids. */
constexpr char kChangesSql[] = R"(SELECT s.operation, c.last_column::bigint, j.operation,
	j.operation > s.base_operation OR cardinality(j.ids) > 0, j.ids
FROM qdrant_storage.shards s JOIN qdrant_storage.collections c ON c.number = s.collection LEFT JOIN (
	SELECT operation, ids, sum(cardinality(ids)) OVER (ORDER BY operation) - cardinality(ids) AS ids_before
	FROM (SELECT * FROM qdrant_storage.journal WHERE {own} AND operation > {after} ORDER BY operation LIMIT {most}) AS next
) AS j ON ids_before < {enough} WHERE {row} ORDER BY j.operation)";

enum ChangesColumn : uint8_t { kNewest, kColumns, kEntry, kHasIds, kEntryIds };

} /* namespace */

ChangedIds read_changed_ids(postgres::Pool &pool, uint64_t collection, model::ShardId shard, const ChangesRead &read,
							model::Deadline deadline)
{
	postgres::Parameters parameters(pool.types());
	const uint64_t after = std::min<uint64_t>(read.after.value_or(UINT64_MAX), INT64_MAX);
	const std::string own = fmt::format("collection = {} AND shard = {}", collection, shard);
	const std::string sql =
		fmt::format(fmt::runtime(kChangesSql), fmt::arg("own", own), fmt::arg("row", in_last_lap(own)),
					fmt::arg("after", add_unsigned(&parameters, after)), fmt::arg("most", kMostOperations),
					fmt::arg("enough", kEnoughIds));
	const postgres::Result rows = pool.execute(deadline, sql, parameters);
	if (rows.rows() == 0)
		throw replica_busy("the shard has left this peer");
	const uint64_t newest = unsigned_at(rows, 0, kNewest);
	ChangedIds changes{.operation = after, .last_column = static_cast<uint32_t>(rows.integer(0, kColumns))};
	for (int row = 0; row < rows.rows() && !rows.is_null(row, kEntry); row++) {
		if (unsigned_at(rows, row, kEntry) != changes.operation + 1 || !rows.boolean(row, kHasIds))
			break;
		changes.operation++;
		for (const std::string_view id : values_of(list_of(rows.bytes(row, kEntryIds))))
			changes.ids.push_back(postgres::read_point_id(id));
	}
	changes.is_lost = changes.operation == after && after != newest;
	if (changes.is_lost)
		changes.operation = newest;
	changes.has_more = changes.operation < newest;
	std::ranges::sort(changes.ids);
	changes.ids.erase(std::unique(changes.ids.begin(), changes.ids.end()), changes.ids.end());
	return changes;
}

} /* namespace vecext::shard */
