/*
 * creation.cpp: see creation.h.
 */
#include "snapshot/creation.h"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <utility>

#include "collection/fixed_tables.h"
#include "collection/table_of_content.h"
#include "model/random_uuid.h"
#include "postgres/own_names.h"
#include "postgres/retry_on_lock.h"
#include "postgres/sql_text.h"
#include "snapshot/compatibility.h"
#include "snapshot/entry_queue.h"
#include "snapshot/json_entry.h"
#include "snapshot/manifest.h"
#include "snapshot/qdrant/update_log.h"
#include "snapshot/rows.h"
#include "snapshot/store/store.h"

namespace vecext::snapshot {

using collection::StoredCollection;
using postgres::Connection;

namespace {

/* A segment's ids and pointers are in memory while it is written or read. */
constexpr uint32_t kMaxSegmentPoints = 250'000;
constexpr uint64_t kLeastPointsOfReader = 10'000, kPointsBetweenReports = 256;

/* Qdrant refuses a collection whose format is newer than its own. 1.13 to 1.19 have this one. */
constexpr char kCollectionFormat[] = "0.4.2";
constexpr char kBeginSnapshot[] = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY";

struct ShardTable {
	model::ShardId id = 0;
	std::string name;
	uint64_t operation = 0, points = 0, pages = 0;
};

/* Pages of a table that one reader turns into segments. */
struct PageRange {
	const ShardTable *table;
	std::string condition;
};

/* Whether the peer's replica is being added or dropped, so that the shard does not rely on it. */
bool is_in_passage(const model::ShardPlacement &shard, model::PeerId peer)
{
	const auto transfer = shard.transfers.find(peer);
	return shard.leaving.contains(peer) ||
		   (transfer != shard.transfers.end() && transfer->second.adds_replica && !shard.is_readable(peer));
}

/* Qdrant has no other sign of a key that waits for its points than the state of its replicas. */
std::string replica_states_json(const model::ShardPlacement &shard, model::PeerId self, bool is_local)
{
	if (shard.is_filling)
		return fmt::format(R"({{"{}":"Partial"}})", is_local ? self : shard.leader);
	return is_local ? fmt::format(R"({{"{}":"Active"}})", self) : "{}";
}

model::Error no_active_replica(model::ShardId shard)
{
	return model::bad_request(fmt::format("Shard {} has no active replica on this peer", shard));
}

model::Error not_active_now(model::ShardId shard)
{
	return {model::ErrorKind::kUnavailable,
			fmt::format("this peer's replica of shard {} is not active. Try again when it is", shard)};
}

std::vector<PageRange> page_ranges(const std::vector<ShardTable> &tables, size_t readers)
{
	std::vector<PageRange> ranges;
	for (const ShardTable &table : tables) {
		const uint64_t count = std::max(std::clamp<uint64_t>(table.points / kLeastPointsOfReader, 1, readers),
										table.points / (kMaxSegmentPoints * 4 / 5));
		for (uint64_t i = 0; i < count; i++) {
			std::string condition = i == 0 ? "true" : fmt::format("ctid >= '({},0)'", table.pages * i / count);
			if (i + 1 < count)
				condition += fmt::format(" AND ctid < '({},0)'", table.pages * (i + 1) / count);
			ranges.push_back({&table, std::move(condition)});
		}
	}
	return ranges;
}

/* Neither a range of pages nor TOAST is read through a buffer ring. An older extension lacks the function. */
std::string sparing_condition(const ShardTable &table)
{
	constexpr char kReuse[] = "reuse_buffers(regclass)";
	return postgres::has_own(kReuse) ? " AND " + postgres::own_call(kReuse, {postgres::quote_literal(table.name)}) : "";
}

std::string fields_json(const StoredCollection &stored)
{
	std::vector<std::string> fields;
	fields.reserve(stored.payload_indexes.size());
	for (const auto &index : stored.payload_indexes)
		fields.push_back(json_string(index.first) + ":" + model::to_stored_json(index.second.schema));
	return fmt::format(R"({{"schema":{{{}}}}})", fmt::join(fields, ","));
}

/* The folders of an archive, and its files beside the segments. */
class ArchiveLayout {
public:
	ArchiveLayout(const Context &context, const StoredCollection &stored, std::optional<model::ShardId> only)
		: context_(context), stored_(stored), only_(only),
		  is_merged_(!only && stored.ring == model::RingVersion::kOriginal && stored.config.shard_number > 1 &&
					 !has_custom_sharding())
	{
	}

	std::string folder_of_shard(model::ShardId shard) const
	{
		return only_ ? "" : std::to_string(is_merged_ ? 0 : shard) + "/";
	}

	void finish(const model::Placement &placement, const WrittenSegments &written, TarWriter *archive) const
	{
		for (const auto &shard : placement)
			if (only_.value_or(shard.first) == shard.first && (!is_merged_ || shard.first == 0))
				write_shard_files(shard.first, shard.second, written, archive);
		if (!only_)
			write_collection_files(placement, written, archive);
		archive->finish();
	}

private:
	bool has_custom_sharding() const { return stored_.config.sharding_method == model::ShardingMethod::kCustom; }

	void write_shard_files(model::ShardId shard, const model::ShardPlacement &placement, const WrittenSegments &written,
						   TarWriter *archive) const
	{
		const std::string folder = folder_of_shard(shard);
		const auto version = written.versions.find(folder);
		const bool is_local = version != written.versions.end();
		if (is_local)
			qdrant::write_empty_update_log(archive, folder + "wal", version->second + 1);
		const model::PeerId peer = context_.toc->peer_id();
		archive->add(folder + "replica_state.json",
					 fmt::format(R"({{"is_local":{},"this_peer_id":{},"peers":{}}})", is_local, peer,
								 replica_states_json(placement, peer, is_local)));
		archive->add(folder + "shard_config.json", R"({"type":"ReplicaSet"})");
	}

	void write_collection_files(const model::Placement &placement, const WrittenSegments &written,
								TarWriter *archive) const
	{
		Manifest manifest;
		model::CollectionConfig config = stored_.config;
		for (auto &vector : config.vectors) {
			if (const auto datatype = vector.second.datatype; datatype && model::is_turbo(*datatype))
				manifest.turbo[vector.first] = *datatype;
			vector.second = as_written(vector.second);
		}
		manifest.ef_construct_follows_effort = config.hnsw.follows_effort();
		if (is_merged_)
			manifest.original_ring = {std::exchange(config.shard_number, 1), written.shards};
		else if (has_custom_sharding() && stored_.ring == model::RingVersion::kOriginal)
			manifest.original_ring = {config.shard_number, {}};
		archive->add("version.info", kCollectionFormat);
		archive->add("config.json", context_.codec.encode_config(config));
		archive->add(kShardKeysFile, shard_keys_json(shard_keys_of(placement, config.replication_factor)));
		archive->add("payload_index.json", fields_json(stored_));
		archive->add(kManifestFile, manifest_json(manifest));
	}

	const Context &context_;
	const StoredCollection &stored_;
	const std::optional<model::ShardId> only_;
	const bool is_merged_; /* see Manifest::OriginalRing */
};

class Creation {
public:
	Creation(const Context &context, const StoredCollection &stored, std::optional<model::ShardId> only, Task &task)
		: context_(context), stored_(stored), schema_(collection::schema_of(stored)), only_(only), task_(task),
		  layout_(context, stored, only)
	{
	}

	void write(const model::Placement &placement, TarWriter *archive)
	{
		MvccSnapshot mvcc(context_, task_);
		mvcc.take();
		const std::vector<model::ShardId> shards = own_shards(placement);
		require_no_migration(context_, stored_.name); /* one that begins later is not in the MVCC snapshot */
		if (only_ && shards.empty())
			throw no_active_replica(only_.value_or(0));
		layout_.finish(placement, write_shards(shards, mvcc, archive), archive);
	}

	WrittenSegments write_shards(const std::vector<model::ShardId> &shards, const MvccSnapshot &mvcc,
								 TarWriter *archive)
	{
		uint64_t points = 0;
		for (const model::ShardId id : shards)
			points += tables_.emplace_back(lock_table(*mvcc.connection, id)).points;
		task_.begin_step("reading", points, "points");
		write_segments(*mvcc.connection, mvcc.name, archive);
		return written_;
	}

private:
	std::shared_ptr<Connection> connect() const
	{
		return context_.pool->connect_for_long_work(kApplicationName, task_.stop().get());
	}

	/* A backup must not lack a shard unnoticed. */
	std::vector<model::ShardId> own_shards(const model::Placement &placement) const
	{
		const model::PeerId self = context_.toc->peer_id();
		std::vector<model::ShardId> shards;
		for (const auto &shard : placement) {
			if (only_.value_or(shard.first) != shard.first || !shard.second.replicas.contains(self))
				continue;
			if (is_in_passage(shard.second, self))
				spdlog::warn("{}: shard {} is left out, since it is moving to or from this peer", task_.subject(),
							 shard.first);
			else if (shard.second.has(self, model::ReplicaState::kListener))
				throw no_active_replica(shard.first);
			else if (shard.second.is_readable(self) && has_table(shard.first))
				shards.push_back(shard.first);
			else
				throw not_active_now(shard.first);
		}
		return shards;
	}

	bool has_table(model::ShardId id) const
	{
		return std::any_of(stored_.shards.begin(), stored_.shards.end(),
						   [&](const shard::ShardState &shard) { return shard.shard == id; });
	}

	/* The lock keeps VACUUM FULL from moving rows between two ranges. */
	ShardTable lock_table(Connection &connection, model::ShardId id) const
	{
		const std::string name = "qdrant_storage." + shard::shard_table(stored_.number, id);
		const postgres::Result row = connection.command(fmt::format(
			"LOCK TABLE {0} IN ACCESS SHARE MODE; SELECT operation, greatest(points, 0), pg_relation_size('{0}') / "
			"current_setting('block_size')::int FROM qdrant_storage.shards WHERE {1} AND copy_from IS "
			"NULL AND NOT EXISTS (SELECT FROM qdrant_storage.backlog WHERE {1})",
			name, fmt::format("collection = {} AND shard = {}", stored_.number, id)));
		if (row.rows() != 1)
			throw not_active_now(id);
		return {id, name, std::stoull(row.text(0, 0)), std::stoull(row.text(0, 1)), std::stoull(row.text(0, 2))};
	}

	/* A reader that waited behind another's lock, which waits for ours, would never go on. Null then, and the
	 * first reader does the work. */
	std::shared_ptr<Connection> join_snapshot(const std::string &snapshot) const
	{
		std::shared_ptr<Connection> connection = connect();
		std::string sql =
			fmt::format("{}; SET TRANSACTION SNAPSHOT {}", kBeginSnapshot, postgres::quote_literal(snapshot));
		for (const ShardTable &table : tables_)
			sql += "; LOCK TABLE " + table.name + " IN ACCESS SHARE MODE NOWAIT";
		const bool has_joined =
			postgres::retry_on_lock(model::kNoDeadline, [&] { connection->command(sql); }, {.most = 0});
		return has_joined ? connection : nullptr;
	}

	void write_segments(Connection &first, const std::string &snapshot, TarWriter *archive)
	{
		/* A pooler may have no second session for us until we give up the first. */
		const size_t most_readers = first.is_pooled() ? 1 : std::clamp<size_t>(context_.cores / 2, 1, kMaxConnections);
		const std::vector<PageRange> ranges = page_ranges(tables_, most_readers);
		const size_t readers = std::min(most_readers, ranges.size());
		EntryQueue queue(task_, context_.settings.temp_path, readers);
		std::atomic<size_t> next = 0;
		task_.run_threads(readers + 1, [&](size_t thread) {
			const std::shared_ptr<void> aside = context_.pool->add_long_worker(gettid());
			if (thread == readers)
				return queue.write_all(archive);
			const std::shared_ptr<Connection> own = thread == 0 ? nullptr : join_snapshot(snapshot);
			if (thread == 0 || own)
				for (size_t i = next++; i < ranges.size(); i = next++)
					read_range(own ? *own : first, ranges[i], &queue);
			queue.end_producer();
		});
	}

	/* An empty range gives an empty segment, since Qdrant takes a shard without any for absent. */
	void read_range(Connection &connection, const PageRange &range, EntryQueue *queue)
	{
		const ShardTable &table = *range.table;
		std::unique_ptr<RowWriter> segment = begin_segment(table.id, queue);
		const auto add = [&](const postgres::CopiedRow &row) {
			if (segment->points() == kMaxSegmentPoints || segment->is_full()) {
				end_segment(table, *segment);
				segment = begin_segment(table.id, queue);
			}
			segment->add(row);
			if (segment->points() % kPointsBetweenReports == 0)
				task_.advance(kPointsBetweenReports);
		};
		postgres::copy_out(connection,
						   fmt::format("SELECT {} FROM {} WHERE {}{}", row_columns(schema_), table.name,
									   range.condition, sparing_condition(table)),
						   add);
		end_segment(table, *segment);
	}

	std::unique_ptr<RowWriter> begin_segment(model::ShardId shard, EntryQueue *queue)
	{
		const std::string name = model::random_uuid();
		const std::lock_guard lock(mutex_);
		written_.shards[name] = shard;
		return std::make_unique<RowWriter>(queue, layout_.folder_of_shard(shard) + "segments/" + name + "/files",
										   schema_);
	}

	void end_segment(const ShardTable &table, RowWriter &segment)
	{
		const uint64_t version = segment.finish(table.operation);
		task_.advance(segment.points() % kPointsBetweenReports);
		const std::lock_guard lock(mutex_);
		uint64_t &highest = written_.versions[layout_.folder_of_shard(table.id)];
		highest = std::max(highest, version);
	}

	const Context &context_;
	const StoredCollection &stored_;
	const shard::ShardSchema schema_;
	const std::optional<model::ShardId> only_;
	Task &task_;
	const ArchiveLayout layout_;
	std::vector<ShardTable> tables_;

	std::mutex mutex_;
	WrittenSegments written_;
};

} /* namespace */

void require_no_migration(const Context &context, const std::string &name)
{
	if (!context.cluster)
		return;
	const std::shared_ptr<const model::ClusterState> state = context.cluster->state();
	if (const auto found = state->collections.find(name); found != state->collections.end())
		require_no_migration(*found->second);
}

void require_active_replica(const Context &context, const collection::Collection &collection, model::ShardId shard)
{
	const model::Placement placement = collection.state()->placement();
	const auto found = placement.find(shard);
	if (found == placement.end() || !found->second.is_readable(context.toc->peer_id()))
		throw no_active_replica(shard);
}

void write_snapshot(const Context &context, collection::Collection &collection, std::optional<model::ShardId> shard,
					Task &task, files::Sink *sink)
{
	TarWriter archive(sink);
	collection::FixedTables tables(collection, *task.stop());
	try {
		Creation(context, tables.stored(), shard, task).write(collection.state()->placement(), &archive);
	} catch (...) {
		tables.explain_stop();
		throw;
	}
}

void write_storage_snapshot(const Context &context, const std::string &stamp, Task &task, NewArchive *sink)
{
	StorageWriter archive(context, stamp, sink);
	for (const std::string &name : context.toc->names()) {
		const std::shared_ptr<collection::Collection> collection = context.toc->find(name);
		if (!collection || collection->name() != name)
			continue;
		if (collection->state()->stored.attached) {
			spdlog::warn("the snapshot leaves out collection {}, which is an attached table", name);
			continue;
		}
		task.set_collection(name);
		archive.add(name, [&](files::Sink *inner) { write_snapshot(context, *collection, std::nullopt, task, inner); });
	}
	task.set_collection("");
	archive.finish(context.toc->state().aliases);
}

MvccSnapshot::MvccSnapshot(const Context &context, const Task &task)
	: connection(context.pool->connect_for_long_work(kApplicationName, task.stop().get()))
{
}

void MvccSnapshot::take()
{
	name = connection->command(std::string(kBeginSnapshot) + "; SELECT pg_export_snapshot()").text(0, 0);
}

WrittenSegments write_segments(const Context &context, const StoredCollection &stored,
							   const std::vector<model::ShardId> &shards, const MvccSnapshot &mvcc, Task &task,
							   files::Sink *sink)
{
	TarWriter archive(sink);
	mvcc.connection->command("SAVEPOINT unlocked");
	WrittenSegments written = Creation(context, stored, std::nullopt, task).write_shards(shards, mvcc, &archive);
	mvcc.connection->command("ROLLBACK TO unlocked; RELEASE unlocked");
	return written;
}

void finish_snapshot(const Context &context, const StoredCollection &stored, const model::Placement &placement,
					 const WrittenSegments &written, files::Sink *sink)
{
	TarWriter archive(sink);
	ArchiveLayout(context, stored, std::nullopt).finish(placement, written, &archive);
}

void StorageWriter::add(const std::string &collection, const std::function<void(files::Sink *)> &write)
{
	files_[collection] = snapshot_name({collection}, context_.toc->peer_id(), stamp_);
	archive_->add_entry(files_[collection], write);
}

void StorageWriter::finish(const std::map<std::string, std::string> &aliases)
{
	std::vector<std::string> mapping, kept;
	mapping.reserve(files_.size());
	for (const auto &[collection, file] : files_)
		mapping.push_back(json_string(collection) + ":" + json_string(file));
	for (const auto &[alias, collection] : aliases)
		if (files_.contains(collection))
			kept.push_back(json_string(alias) + ":" + json_string(collection));
	TarWriter writer(archive_);
	writer.add("config.json", fmt::format(R"({{"collections_mapping":{{{}}},"collections_aliases":{{{}}}}})",
										  fmt::join(mapping, ","), fmt::join(kept, ",")));
	writer.finish();
}

} /* namespace vecext::snapshot */
