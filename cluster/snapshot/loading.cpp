/*
 * loading.cpp: see loading.h.
 */
#include "snapshot/loading.h"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include "collection/graph_room.h"
#include "collection/table_of_content.h"
#include "postgres/retry_on_lock.h"
#include "shard/sql/vector_sql.h"
#include "snapshot/replay.h"
#include "snapshot/rows.h"

namespace vecext::snapshot {

using collection::StagedShards;
using collection::StoredCollection;

namespace {

constexpr uint64_t kPointsBetweenChecks = 256;
constexpr uint64_t kLeastRowBytes = 64;

/* Searches wait while an exchange waits for a lock, so it leaves them most of the time. */
constexpr std::chrono::seconds kPauseBetweenExchanges{5};

struct SegmentLoad {
	model::ShardId shard;
	const qdrant::Segment *segment;
	uint64_t points;
};

shard::HashRing ring_of(const StoredCollection &definition, model::ShardId member)
{
	if (!definition.placement.empty())
		return {definition.ring, ring_members(definition.placement, member)};
	std::vector<model::ShardId> ids;
	ids.reserve(definition.shards.size());
	for (const shard::ShardState &shard : definition.shards)
		ids.push_back(shard.shard);
	return {definition.ring, std::move(ids)};
}

/* No request by id would find a point in another shard than its own. */
uint64_t count_own_points(const qdrant::Segment &segment, model::ShardId shard, const shard::HashRing &ring, Task &task)
{
	uint64_t points = 0;
	qdrant::for_each_point(segment.files, [&](const qdrant::SegmentPoint &point) {
		if (const model::ShardId own = ring.shard_of(point.id); own != shard)
			throw model::wrong_input(fmt::format(
				"Point {} belongs to shard {} of the collection's {}, but the snapshot has it in shard {}. A shard's "
				"snapshot fits only the shard of the same number, in a collection with as many shards",
				model::to_string(point.id), own, ring.shards().size(), shard));
		points++;
		task.require_wanted();
	});
	return points;
}

/* The largest come first, so that the threads end at about the same time. */
std::vector<SegmentLoad> plan_loads(const ShardsContents &shards, const StoredCollection &definition, Task &task)
{
	std::vector<SegmentLoad> loads;
	for (const auto &shard : shards) {
		const shard::HashRing ring = ring_of(definition, shard.first);
		for (const qdrant::Segment &segment : shard.second.segments)
			if (const uint64_t points = count_own_points(segment, shard.first, ring, task))
				loads.push_back({shard.first, &segment, points});
	}
	std::stable_sort(loads.begin(), loads.end(), [](const auto &a, const auto &b) { return a.points > b.points; });
	return loads;
}

/* A lower bound: without payloads and indexes, and only the vectors that all points are likely to have. */
uint64_t least_table_bytes(uint64_t points, const shard::ShardSchema &schema)
{
	uint64_t smallest = 0;
	for (const shard::VectorColumn &vector : schema.vectors)
		if (!vector.sparse && (smallest == 0 || shard::bytes_of(vector.params) < smallest))
			smallest = shard::bytes_of(vector.params);
	return points * (kLeastRowBytes + smallest);
}

uint64_t points_of(const std::vector<SegmentLoad> &loads)
{
	uint64_t points = 0;
	for (const SegmentLoad &load : loads)
		points += load.points;
	return points;
}

void require_room_for(const Context &context, uint64_t points, const StoredCollection &definition)
{
	require_room_for_tables(context, least_table_bytes(points, collection::schema_of(definition)),
							fmt::format("A table of the snapshot's {} points", points));
}

class Loader {
public:
	Loader(const Context &context, const StoredCollection &definition, Task &task)
		: context_(context), schema_(collection::schema_of(definition)), task_(task)
	{
	}

	void copy_all(const std::vector<SegmentLoad> &loads, const StagedShards &staged)
	{
		std::atomic<size_t> next = 0;
		task_.run_threads(std::min({loads.size(), size_t{context_.cores}, kMaxConnections}), [&](size_t) {
			const std::shared_ptr<void> aside = context_.pool->add_long_worker(gettid());
			const std::shared_ptr<postgres::Connection> connection = connect();
			for (size_t i = next++; i < loads.size(); i = next++)
				copy_segment(*connection, *loads[i].segment, staged.table(loads[i].shard));
		});
	}

	/* Payload indexes come before the log, whose filters use them. Each build has parallel workers. */
	void complete_all(const ShardsContents &shards, StagedShards &staged)
	{
		const std::shared_ptr<postgres::Connection> connection = connect();
		for (const auto &shard : shards) {
			const model::ShardId id = shard.first;
			task_.begin_step(fmt::format("indexing the ids and payloads of shard {}", id));
			staged.add_primary_key(*connection, id);
			staged.index_payloads(*connection, id);
			const std::string table = staged.table(id);
			const uint64_t operation =
				replay_updates(shard.second, context_.codec, {*context_.pool, *connection, table, schema_}, task_);
			task_.begin_step(fmt::format("indexing the vectors of shard {}", id));
			staged.index_vectors(*connection, id);
			staged.finish(*connection, id, operation);
		}
	}

private:
	std::shared_ptr<postgres::Connection> connect() const
	{
		return context_.pool->connect_for_long_work(kApplicationName, task_.stop().get());
	}

	void copy_segment(postgres::Connection &connection, const qdrant::Segment &segment, const std::string &table)
	{
		RowReader reader(segment, schema_, context_.codec, connection.types());
		postgres::CopyIn rows(connection, table + " (" + row_columns(schema_) + ")");
		uint64_t points = 0;
		qdrant::for_each_point(segment.files, [&](const qdrant::SegmentPoint &point) {
			reader.copy(point, &rows);
			if (++points % kPointsBetweenChecks == 0) {
				task_.advance(kPointsBetweenChecks);
				context_.toc->quota()->check_growth();
			}
		});
		rows.finish();
		task_.advance(points % kPointsBetweenChecks);
	}

	const Context &context_;
	const shard::ShardSchema schema_;
	Task &task_;
};

} /* namespace */

void check_ids(const ShardsContents &shards, const StoredCollection &definition, Task &task)
{
	plan_loads(shards, definition, task);
}

void check_loadable(const Context &context, const ShardsContents &shards, const StoredCollection &definition,
					Task &task)
{
	require_room_for(context, points_of(plan_loads(shards, definition, task)), definition);
}

std::vector<std::string> vectors_for_lists(const Context &context, const ShardsContents &shards,
										   const StoredCollection &definition, Task &task)
{
	std::vector<std::string> vectors;
	if (collection::planned_disk_graphs(definition, 1).empty()) /* counting reads all ids */
		return vectors;
	const auto graphs = collection::planned_disk_graphs(definition, points_of(plan_loads(shards, definition, task)));
	for (const collection::DiskGraph &graph : collection::graphs_without_room(*context.pool, graphs)) {
		spdlog::info("{}: the graph of vector \"{}\" could take {} MB, so it needs lists", task.subject(), graph.vector,
					 graph.bytes >> 20);
		vectors.push_back(graph.vector);
	}
	return vectors;
}

std::map<model::ShardId, uint64_t> least_shard_bytes(const ShardsContents &shards, const StoredCollection &definition,
													 Task &task)
{
	const shard::ShardSchema schema = collection::schema_of(definition);
	std::map<model::ShardId, uint64_t> bytes;
	for (const SegmentLoad &load : plan_loads(shards, definition, task))
		bytes[load.shard] += least_table_bytes(load.points, schema);
	return bytes;
}

void require_room_for_tables(const Context &context, uint64_t bytes, const std::string &what)
{
	context.toc->quota()->check_growth();
	if (context.has_own_postgres)
		files::require_room(context.storage_path, bytes, what);
}

std::unique_ptr<StagedShards> load_shards(const Context &context, const ShardsContents &shards,
										  const StoredCollection &definition, Task &task)
{
	Loader loader(context, definition, task);
	const std::vector<SegmentLoad> loads = plan_loads(shards, definition, task);
	const uint64_t points = points_of(loads);
	require_room_for(context, points, definition);
	std::vector<model::ShardId> ids;
	for (const auto &shard : shards)
		ids.push_back(shard.first);
	auto staged = std::make_unique<StagedShards>(context.pool, definition, ids);
	task.begin_step("loading", points, "points");
	loader.copy_all(loads, *staged);
	loader.complete_all(shards, *staged);
	return staged;
}

std::unique_ptr<StagedShards> load_new_rows(const Context &context, const ShardsContents &shards,
											const StoredCollection &definition, Task &task)
{
	for (const std::string &vector : vectors_for_lists(context, shards, definition, task)) {
		const collection::EditCollection change{definition.name, collection::ChooseLists{vector}};
		if (context.cluster)
			context.cluster->apply(change);
		else
			context.toc->apply(change);
	}
	const auto now = context.toc->get(definition.name)->metadata();
	return load_shards(context, shards, collection::with_lists_of(definition, *now), task);
}

void retry_with_lists(const Context &context, const std::string &name, StagedShards &staged, Task &task,
					  const std::function<void()> &exchange)
{
	for (;;) {
		try {
			return exchange();
		} catch (const model::Error &error) {
			const std::shared_ptr<collection::Collection> now = context.toc->find(name);
			if (error.kind() != model::ErrorKind::kBadRequest || !now ||
				!staged.follow_lists(*context.pool->connect_for_long_work(kApplicationName, task.stop().get()),
									 *now->metadata()))
				throw;
		}
	}
}

void retry_while_locked(const Task &task, const std::function<void()> &exchange)
{
	const auto attempt = [&] {
		try {
			exchange();
		} catch (const postgres::SqlError &error) {
			if (postgres::is_lock_failure(error))
				spdlog::warn("{}: waiting for a transaction that has the collection's tables locked", task.subject());
			throw;
		}
	};
	const model::Deadline until_stop(model::Deadline::Time::max(), task.stop().get());
	if (!postgres::retry_on_lock(until_stop, attempt, scheduling::every(kPauseBetweenExchanges)))
		task.require_wanted();
}

} /* namespace vecext::snapshot */
