/*
 * leader.cpp: see leader.h.
 */
#include "snapshot/backup/leader.h"

#include "base/scheduling/parallel.h"
#include "base/scheduling/retries.h"
#include "collection/fixed_tables.h"
#include "collection/table_of_content.h"
#include "snapshot/creation.h"
#include "snapshot/peer_recovery.h"

namespace vecext::snapshot::backup {

namespace {

using Collections = std::vector<std::shared_ptr<collection::Collection>>;

constexpr std::chrono::seconds kWaitForTables{10}, kWaitForConfirmation{30};
constexpr size_t kConfirmationsAtOnce = 8;

enum class Tables : uint8_t { kCurrent, kMayBeHeldBack };

std::shared_ptr<collection::Collection> adopted(const Context &context, const pb::Collection &wanted, Tables tables,
												const Task &task)
{
	std::shared_ptr<collection::Collection> found;
	const auto is_adopted = [&] {
		task.require_wanted();
		found = context.toc->find(wanted.name());
		if (!found || found->number() != wanted.number())
			return false;
		return found->metadata()->revision >= wanted.revision() ||
			   (tables == Tables::kMayBeHeldBack && found->is_held_back() &&
				context.cluster->state()->revision >= wanted.revision());
	};
	if (!scheduling::wait_until(Task::Clock::now() + kWaitForTables, is_adopted))
		throw model::internal("its tables of collection `" + wanted.name() + "` differ from the metadata");
	return found;
}

/* Tables that are held back are read as if they had followed. No point has a vector whose column its leader lacks.
 * The coordinator starts again if the vectors change before the cut, so they are those of its plan. */
collection::StoredCollection as_planned(const Context &context, const collection::StoredCollection &stored,
										const pb::Collection &wanted)
{
	if (stored.revision >= wanted.revision())
		return stored;
	const auto newest = collection::collection_named(*context.cluster->state(), wanted.name());
	collection::StoredCollection planned = stored;
	planned.config = newest->config;
	planned.vectors.clear();
	for (const model::VectorMetadata &vector : newest->vectors)
		planned.vectors.push_back({vector.name, find_column(stored, vector.column) ? vector.column : "NULL", ""});
	return planned;
}

/* Throws unless this peer still leads the planned epochs. The followers then have all that it has committed. */
void confirm_leadership(const Collections &collections, const pb::Request &request, const Task &task)
{
	for (int i = 0; i < request.collections_size(); i++) {
		const pb::Collection &wanted = request.collections(i);
		const auto &replicas = collections[i]->context().replicas;
		scheduling::run_parallel(replicas ? wanted.shards_size() : 0, kConfirmationsAtOnce, [&](size_t place) {
			const pb::Shard &shard = wanted.shards(static_cast<int>(place));
			replicas->read_confirmed({wanted.number(), wanted.name(), shard.id()},
									 {.epoch = shard.epoch(),
									  .deadline = {Task::Clock::now() + kWaitForConfirmation, task.stop().get()},
									  .routing = shard.routing(),
									  .is_pinned = true},
									 [] {});
		});
	}
}

std::vector<model::ShardId> ids_of(const pb::Collection &wanted)
{
	std::vector<model::ShardId> ids;
	for (const pb::Shard &shard : wanted.shards())
		ids.push_back(shard.id());
	return ids;
}

pb::Reply summary_of(const WrittenSegments &written)
{
	pb::Reply summary;
	summary.mutable_shards()->insert(written.shards.begin(), written.shards.end());
	summary.mutable_versions()->insert(written.versions.begin(), written.versions.end());
	return summary;
}

} /* namespace */

void save_shards(const Context &context, const pb::Request &request, Part &part)
{
	Task &task = *part.task();
	task.begin_step("waiting for other snapshots and the other peers");
	Collections collections;
	for (const pb::Collection &wanted : request.collections()) {
		collections.push_back(adopted(context, wanted, Tables::kMayBeHeldBack, task));
		/* Waits for a long snapshot without keeping the other collections waiting. */
		const collection::FixedTables awaited(*collections.back(), *task.stop());
	}
	std::deque<collection::FixedTables> unsent;
	try {
		std::map<std::string, collection::StoredCollection> planned;
		for (const pb::Collection &wanted : request.collections()) {
			const collection::FixedTables &tables = unsent.emplace_back(*collections[unsent.size()], *task.stop());
			planned[wanted.name()] = as_planned(context, tables.stored(), wanted);
		}
		MvccSnapshot mvcc(context, task);
		confirm_leadership(collections, request, task);
		part.reach(pb::READY);
		part.cut([&] { mvcc.take(); });
		confirm_leadership(collections, request, task);
		part.reach(pb::CONFIRMED);
		for (const pb::Collection &wanted : request.collections()) {
			task.set_collection(wanted.name());
			const WrittenSegments written =
				write_segments(context, planned.at(wanted.name()), ids_of(wanted), mvcc, task, &part);
			unsent.pop_front();
			part.end_collection(summary_of(written));
		}
	} catch (...) {
		for (collection::FixedTables &tables : unsent)
			tables.explain_stop();
		throw;
	}
}

void restore_shards(const Context &context, const pb::Collection &wanted, const files::BytesPtr &archive, Task &task)
{
	task.set_collection(wanted.name());
	adopted(context, wanted, Tables::kCurrent, task);
	replace_on_peer(context, {"", archive}, wanted.name(), ids_of(wanted), task);
}

} /* namespace vecext::snapshot::backup */
