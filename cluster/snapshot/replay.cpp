/*
 * replay.cpp: see replay.h.
 */
#include "snapshot/replay.h"

#include <spdlog/spdlog.h>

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

void apply_logged(uint64_t number, model::UpdateOperation operation, const ReplayTarget &target)
{
	if (!std::visit([&](auto &request) { return prepare_logged(target.schema, request); }, operation)) {
		spdlog::debug("operation {} of the snapshot's log is empty or was refused", number);
		return;
	}
	const shard::UpdateStatement statement =
		shard::update_statement({target.pool, target.table, target.schema, number}, operation);
	target.connection.execute("WITH changed AS (" + statement.sql + ") SELECT", statement.parameters,
							  postgres::kNoDeadline);
}

} /* namespace */

/* Qdrant flushes all segments at one moment, so together they have every operation up to the newest. */
uint64_t replay_updates(const ShardContents &shard, const Codec &codec, const ReplayTarget &target, Task &task)
{
	std::optional<uint64_t> last;
	for (const qdrant::Segment &segment : shard.segments)
		last = std::max(last, segment.version);
	bool has_begun = false;
	qdrant::for_each_update(shard.wal, last ? *last + 1 : 0, [&](uint64_t number, const std::string &json) {
		if (!std::exchange(has_begun, true))
			task.begin_step("applying the log " + printable(shard.wal.path()), 0, "operations");
		try {
			if (std::optional<model::UpdateOperation> operation = codec.decode_update(json))
				apply_logged(number, *std::move(operation), target);
		} catch (const model::Error &error) {
			throw with_context(error, fmt::format("operation {} in {}", number, printable(shard.wal.path())));
		}
		last = number;
		task.advance(1);
	});
	return last.value_or(0);
}

} /* namespace vecext::snapshot */
