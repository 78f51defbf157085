/*
 * local_shard.cpp: the reads of a shard, and what it remembers of them.
 */
#include "shard/local_shard.h"

#include <algorithm>
#include <utility>

#include "shard/attached/table.h"
#include "shard/sql/read_statements.h"
#include "shard/sql/row_indexes.h"
#include "shard/sql/vector_sql.h"
#include "shard/table_reader.h"

namespace vecext::shard {

using model::Deadline;

namespace {

bool names_its_points(const model::Filter *filter)
{
	return filter && std::ranges::any_of(filter->must, [](const model::Condition &condition) {
			   const auto *inner = std::get_if<SharedFilter>(&condition);
			   return inner ? names_its_points(inner->get()) : std::holds_alternative<model::HasIdCondition>(condition);
		   });
}

const model::Filter *filter_in(const ReadRequest &request)
{
	const auto filter = [](const auto &read) -> const model::Filter * {
		if constexpr (requires { read.filter; })
			return read.filter.get();
		return nullptr;
	};
	return std::visit(filter, request);
}

} /* namespace */

std::string shard_table(uint64_t collection, uint32_t shard)
{
	return "c" + std::to_string(collection) + "_s" + std::to_string(shard);
}

LocalShard::LocalShard(std::shared_ptr<postgres::Pool> pool, const ShardState &state, const TableShape &shape)
	: pool_(std::move(pool)), state_(state),
	  table_(shape.attached ? shape.attached->relation
							: std::string(kStorageSchema) + "." + shard_table(state.collection, state.shard)),
	  operation_(state.operation), points_(state.points)
{
}

ReadAnswer LocalShard::read(const ShardSchema &schema, const ReadRequest &request, Deadline deadline)
{
	/* Updates wait for these two, and must not wait for searches. */
	const bool is_exempt = std::holds_alternative<StatusRead>(request) || std::holds_alternative<ChangesRead>(request);
	const scheduling::Permit permit = is_exempt ? nullptr : pool_->search_permit(deadline);
	if (schema.shape.attached)
		return read_table(*pool_, AttachedTarget(target(schema)), request, deadline);
	if (const auto *status = std::get_if<StatusRead>(&request))
		return table_status(schema, *status, deadline);
	const OwnTarget own(target(schema));
	if (own.extension.reads_indexes) {
		if (const model::Filter *filter = filter_in(request); filter && points() > kFewPoints)
			note_partial_indexes(partial_indexes(*filter, schema));
		if (const auto *rows = std::get_if<RowRead>(&request))
			note_partial_indexes(RowIndexes(own, *rows->query).partial_indexes());
		if (const auto *search = std::get_if<VectorSearch>(&request))
			note_scan(schema.vector(search->vector), *search);
	}
	return read_table(*pool_, own, request, deadline);
}

ReadTarget LocalShard::target(const ShardSchema &schema) const
{
	return {schema, table_, state_.collection, state_.shard, points(), pool_->extension()};
}

ShardStatus LocalShard::table_status(const ShardSchema &schema, const StatusRead &read, Deadline deadline)
{
	ShardStatus status;
	status.points = points_;
	if (read.with_bytes)
		status = std::get<ShardStatus>(read_table(*pool_, OwnTarget(target(schema)), read, deadline));
	if (!read.fields.empty())
		status.field_points = points_with_values(schema, read.fields, deadline);
	return status;
}

/* Counts are kept until the next operation. Slow ones are kept for at least twenty times as long as they took. */
std::vector<uint64_t> LocalShard::points_with_values(const ShardSchema &schema, const std::vector<IndexedField> &fields,
													 Deadline deadline)
{
	using Clock = std::chrono::steady_clock;
	constexpr int kKeep = 20;
	constexpr std::chrono::milliseconds kQuickPerField{20};
	const Time start = Clock::now();
	const postgres::Statement statement = field_counts_statement(OwnTarget(target(schema)), fields);
	FieldCounts counts{statement.sql, std::vector<uint64_t>(fields.size()), operation_, start};
	{
		const std::lock_guard lock(counts_mutex_);
		if (counts_.sql == counts.sql && (counts_.operation == counts.operation || start < counts_.keep_until))
			return counts_.points;
	}
	const postgres::Result result = pool_->execute(deadline, statement.sql, statement.parameters);
	for (int row = 0; row < result.rows(); row++)
		counts.points.at(row) = std::max<int64_t>(result.integer(row, 0), 0);
	if (const Clock::duration took = Clock::now() - start; took > kQuickPerField * std::ssize(fields))
		counts.keep_until = Clock::now() + kKeep * took;
	const std::lock_guard lock(counts_mutex_);
	counts_ = std::move(counts);
	return counts_.points;
}

void LocalShard::note_scan(const VectorColumn &vector, const VectorSearch &search)
{
	if (vector.has_index || points() * bytes_of(vector.params) / 1024 < kSmallShardKilobytes ||
		names_its_points(search.filter.get()) || !scan_index_sql(vector))
		return;
	const std::lock_guard lock(scanned_mutex_);
	scanned_.insert(vector.column);
}

bool LocalShard::take_scan(const VectorColumn &vector)
{
	const std::lock_guard lock(scanned_mutex_);
	return scanned_.erase(vector.column) > 0;
}

/* Asking again covers a failed build, and a table that a recovery has replaced. */
void LocalShard::note_partial_indexes(std::map<std::string, std::string> definitions)
{
	for (auto &[suffix, definition] : definitions) {
		const Time now = std::chrono::steady_clock::now();
		const std::lock_guard lock(scanned_mutex_);
		if (now < not_wanted_until_[suffix])
			continue;
		not_wanted_until_[suffix] = now + std::chrono::minutes(1);
		wanted_indexes_[suffix] = std::move(definition);
	}
}

std::map<std::string, std::string> LocalShard::take_partial_indexes()
{
	const std::lock_guard lock(scanned_mutex_);
	return std::exchange(wanted_indexes_, {});
}

} /* namespace vecext::shard */
