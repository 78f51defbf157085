/*
 * replay.cpp: see replay.h.
 */
#include "snapshot/replay.h"

#include <spdlog/spdlog.h>

#include <set>
#include <utility>

#include "shard/update_statement.h"
#include "shard/vector_sql.h"
#include "snapshot/qdrant/update_log.h"
#include "snapshot/refusals.h"

namespace vecext::snapshot {

namespace {

bool fits_column(const shard::VectorColumn &column, const model::Vector &vector)
{
	const auto *dense = std::get_if<model::DenseVector>(&vector);
	return column.sparse ? std::holds_alternative<model::SparseVector>(vector)
						 : dense && dense->size() == column.params.size;
}

/* False for an operation that does nothing. The log also has operations that Qdrant then refused, and
 * vectors that were deleted later. */
template <class Request> bool prepare_logged(const shard::ShardSchema &schema, Request &request)
{
	if constexpr (requires { request.points; }) {
		for (auto &point : request.points) {
			std::erase_if(point.vectors, [&](const auto &named) { return !schema.find(named.first); });
			for (auto &named : point.vectors) {
				if (!fits_column(schema.vector(named.first), named.second))
					return false;
				named.second = shard::as_stored(schema.vector(named.first), std::move(named.second));
			}
		}
		return !request.points.empty();
	} else {
		if constexpr (requires { request.names; })
			std::erase_if(request.names, [&](const std::string &name) { return !schema.find(name); });
		return !request.selection.ids.empty() || request.selection.filter;
	}
}

void apply_logged(uint64_t number, bool is_repeated, model::UpdateOperation operation, const ReplayTarget &target)
{
	if (!std::visit([&](auto &request) { return prepare_logged(target.schema, request); }, operation)) {
		spdlog::debug("operation {} of the snapshot's log is empty or was refused", number);
		return;
	}
	shard::UpdateTarget table{target.pool, target.table, target.schema, number};
	table.is_repeated = is_repeated;
	const shard::UpdateStatement statement = shard::update_statement(table, operation);
	target.connection.execute("WITH changed AS (" + statement.sql + ") SELECT", statement.parameters,
							  postgres::kNoDeadline);
}

} /* namespace */

/* Together the segments have every point as of the newest one's version. But a segment that Qdrant was
 * optimizing is frozen at an earlier version, and still has the points that were deleted since. So the
 * operations in between are repeated, on the rows that are older than they are. */
uint64_t replay_updates(const ShardContents &shard, const Codec &codec, const ReplayTarget &target, Task &task)
{
	std::set<uint64_t> versions;
	for (const qdrant::Segment &segment : shard.segments)
		if (segment.version)
			versions.insert(*segment.version);
	const uint64_t first = versions.empty() ? 0 : *versions.begin() + 1;
	const uint64_t first_new = versions.empty() ? 0 : *versions.rbegin() + 1;
	uint64_t last = versions.empty() ? 0 : first_new - 1;
	bool has_begun = false;
	qdrant::for_each_update(shard.wal, first, [&](uint64_t number, const std::string &json) {
		if (!std::exchange(has_begun, true))
			task.begin_step("applying the log " + printable(shard.wal.path()), 0, "operations");
		try {
			if (std::optional<model::UpdateOperation> operation = codec.decode_update(json))
				apply_logged(number, number < first_new, *std::move(operation), target);
		} catch (const model::Error &error) {
			throw with_context(error, fmt::format("operation {} in {}", number, printable(shard.wal.path())));
		}
		last = std::max(last, number);
		task.advance(1);
	});
	return last;
}

} /* namespace vecext::snapshot */
