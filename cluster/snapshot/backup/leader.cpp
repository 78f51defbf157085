/*
 * leader.cpp: see leader.h.
 */
#include "snapshot/backup/leader.h"

#include "base/scheduling/parallel.h"
#include "collection/fixed_tables.h"
#include "collection/table_of_content.h"
#include "snapshot/creation.h"
#include "snapshot/peer_recovery.h"

namespace vecext::snapshot::backup {

namespace {

using Collections = std::vector<std::shared_ptr<collection::Collection>>;

constexpr std::chrono::seconds kWaitForTables{10}, kWaitForConfirmation{30};
constexpr size_t kConfirmationsAtOnce = 8;

std::shared_ptr<collection::Collection> adopted(const Context &context, const pb::Collection &wanted, const Task &task)
{
	for (const auto until = Task::Clock::now() + kWaitForTables;; task.pause(std::chrono::milliseconds(50))) {
		auto found = context.toc->find(wanted.name());
		if (found && found->number() == wanted.number() && found->metadata()->revision >= wanted.revision())
			return found;
		if (Task::Clock::now() >= until)
			throw model::internal("its tables of collection `" + wanted.name() + "` differ from the metadata");
	}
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
	task.begin_step("waiting for index builds and the other peers");
	Collections collections;
	for (const pb::Collection &wanted : request.collections()) {
		collections.push_back(adopted(context, wanted, task));
		/* Waits for a long build without keeping the other collections waiting. */
		const collection::FixedTables built(*collections.back(), *task.stop());
	}
	std::deque<collection::FixedTables> unsent;
	try {
		for (const auto &collection : collections)
			unsent.emplace_back(*collection, *task.stop());
		MvccSnapshot mvcc(context, task);
		confirm_leadership(collections, request, task);
		part.reach(pb::READY);
		part.cut([&] { mvcc.take(); });
		confirm_leadership(collections, request, task);
		part.reach(pb::CONFIRMED);
		for (const pb::Collection &wanted : request.collections()) {
			task.set_collection(wanted.name());
			const WrittenSegments written =
				write_segments(context, unsent.front().stored(), ids_of(wanted), mvcc, task, &part);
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
	adopted(context, wanted, task);
	replace_on_peer(context, {"", archive}, wanted.name(), ids_of(wanted), task);
}

} /* namespace vecext::snapshot::backup */
