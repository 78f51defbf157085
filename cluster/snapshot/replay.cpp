/*
 * replay.cpp: see replay.h.
 *
 * Together the segments have every point as of the newest one's version. But a segment that Qdrant was
 * optimizing is frozen at an earlier version, and still has the points that were deleted since. So the
 * operations in between are repeated, on the rows that are older than they are.
 *
 * In a storage folder, a segment may also lag because it was not flushed. There, repeated upserts add the
 * points that are missing, and later operations bring those up to date.
 *
 * The last flushed operation stays in the log. Its filter is not evaluated again, because any difference from
 * Qdrant's evaluation would change a shard that is complete.
 */
#include "snapshot/replay.h"

#include <spdlog/spdlog.h>

#include <set>
#include <utility>

#include "shard/sql/update_statement.h"
#include "shard/sql/vector_sql.h"
#include "snapshot/logged_filter.h"
#include "snapshot/qdrant/update_log.h"
#include "snapshot/refusals.h"

namespace vecext::snapshot {

namespace {

bool fits_column(const shard::VectorColumn &column, const model::Vector &vector)
{
	if (const auto *multi = std::get_if<model::MultiVector>(&vector))
		return column.params.multivector && multi->dimension == column.params.size;
	const auto *dense = std::get_if<model::DenseVector>(&vector);
	return column.sparse ? std::holds_alternative<model::SparseVector>(vector)
						 : dense && dense->size() == column.params.size;
}

/* A text condition means something else with another index. */
shard::ShardSchema schema_of_log(const ShardContents &shard, shard::ShardSchema schema)
{
	if (shard.fields) {
		schema.payload_indexes.clear();
		for (const auto &field : *shard.fields)
			schema.payload_indexes[field.first].schema = field.second;
	}
	return schema;
}

template <class Request> std::optional<model::Filter> *filter_in(Request &request)
{
	if constexpr (requires { request.update_filter; })
		return &request.update_filter;
	else
		return &request.selection.filter;
}

class Replay {
public:
	Replay(const ShardContents &shard, const Codec &codec, const ReplayTarget &target)
		: wal_(shard.wal), codec_(codec), target_(target), schema_(schema_of_log(shard, target.schema)),
		  may_lack_points_(shard.may_be_half_flushed), last_flushed_(qdrant::last_flushed_update(shard.wal))
	{
		std::set<uint64_t> versions;
		for (const qdrant::Segment &segment : shard.segments)
			if (segment.version)
				versions.insert(*segment.version);
		if (!versions.empty()) {
			first_ = may_lack_points_ ? 0 : *versions.begin() + 1;
			first_new_ = *versions.rbegin() + 1;
		}
	}

	uint64_t run(Task &task)
	{
		uint64_t last = std::max<uint64_t>(first_new_, 1) - 1;
		bool has_begun = false;
		qdrant::for_each_update(wal_, first_, [&](uint64_t number, const std::string &json) {
			if (!std::exchange(has_begun, true))
				task.begin_step("applying the log " + printable(wal_.path()), 0, "operations");
			try {
				apply(number, json);
			} catch (const model::Error &error) {
				/* The last operation of a replica may stay that of its transfer for ever. */
				if (error.kind() != model::ErrorKind::kUnsupported || number >= first_new_)
					throw with_context(error, fmt::format("operation {} in {}", number, printable(wal_.path())));
				spdlog::warn("{}: operation {} is in the segments, and cannot be repeated", task.subject(), number);
			}
			last = std::max(last, number);
			task.advance(1);
		});
		return last;
	}

private:
	void apply(uint64_t number, const std::string &json)
	{
		std::optional<model::UpdateOperation> operation = codec_.decode_update(json);
		if (!operation || !std::visit([&](auto &request) { return prepare(number, request); }, *operation))
			return;
		shard::UpdateTarget table{target_.pool, target_.table, schema_, number};
		table.is_repeated = number < first_new_;
		std::optional<model::Filter> &filter =
			*std::visit([](auto &request) { return filter_in(request); }, *operation);
		if (filter)
			filter = with_logged_meaning(*std::move(filter), schema_);
		const bool is_flushed = last_flushed_ > 0 && number == last_flushed_;
		if (!filter || !is_flushed)
			execute(table, *operation);
		auto *upsert = std::get_if<model::UpsertPoints>(&*operation);
		if (may_lack_points_ && table.is_repeated && upsert && upsert->mode != model::UpdateMode::kUpdateOnly) {
			upsert->mode = model::UpdateMode::kInsertOnly;
			table.is_repeated = false;
			execute(table, *operation);
		}
	}

	void execute(const shard::UpdateTarget &table, const model::UpdateOperation &operation)
	{
		shard::UpdateStatement update = shard::update_statement(table, operation);
		const postgres::Statement statements[] = {
			{.sql = shard::kPreferIndexes},
			{std::move(update.parameters), "WITH changed AS (" + update.sql + ") SELECT"}};
		target_.connection.execute_all(statements, model::kNoDeadline);
	}

	/* False for an operation that did nothing. Qdrant logs an operation before it checks it. */
	template <class Request> bool prepare(uint64_t number, Request &request)
	{
		if constexpr (requires { request.points; }) {
			for (auto &point : request.points)
				if (!prepare_vectors(number, point.vectors))
					return false;
			return !request.points.empty();
		} else {
			if constexpr (requires { request.names; })
				if (std::erase_if(request.names, [&](const std::string &name) { return !schema_.find(name); }) > 0 &&
					request.names.empty())
					return false;
			return !request.selection.ids.empty() || request.selection.filter;
		}
	}

	bool prepare_vectors(uint64_t number, model::NamedVectors &vectors)
	{
		const auto fits = [&](const auto &named) {
			const shard::VectorColumn *column = schema_.find(named.first);
			return column && fits_column(*column, named.second);
		};
		std::erase_if(vectors,
					  [&](const auto &named) { return !fits(named) && is_deleted_after(number, named.first); });
		if (!std::all_of(vectors.begin(), vectors.end(), fits))
			return false;
		for (auto &named : vectors)
			named.second = shard::as_stored(schema_.vector(named.first), std::move(named.second));
		return true;
	}

	/* Then the vector was valid in its time, though the collection now has none like it. */
	bool is_deleted_after(uint64_t number, const std::string &vector)
	{
		if (!std::exchange(knows_deletions_, true))
			qdrant::for_each_update(wal_, number, [&](uint64_t later, const std::string &json) {
				const auto operation =
					json.find("\"delete_vector_name\"") == json.npos ? std::nullopt : codec_.decode_update(json);
				if (const auto *deletion = operation ? std::get_if<model::DeleteVectors>(&*operation) : nullptr)
					for (const std::string &name : deletion->names)
						deletions_[name] = later;
			});
		return deletions_.contains(vector) && deletions_.at(vector) > number;
	}

	const Folder &wal_;
	const Codec &codec_;
	const ReplayTarget &target_;
	const shard::ShardSchema schema_;
	const bool may_lack_points_;
	const uint64_t last_flushed_;
	uint64_t first_ = 0, first_new_ = 0;
	bool knows_deletions_ = false;
	std::map<std::string, uint64_t> deletions_; /* of vector names: the last operation of each */
};

} /* namespace */

uint64_t replay_updates(const ShardContents &shard, const Codec &codec, const ReplayTarget &target, Task &task)
{
	return Replay(shard, codec, target).run(task);
}

} /* namespace vecext::snapshot */
