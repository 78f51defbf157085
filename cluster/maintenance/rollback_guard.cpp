/*
 * rollback_guard.cpp: see rollback_guard.h.
 */
#include "maintenance/rollback_guard.h"

#include <spdlog/spdlog.h>

#include "collection/table_of_content.h"
#include "consensus/succession.h"
#include "replication/replication.h"
#include "shard/local_shard.h"

namespace vecext::maintenance {

namespace {

/* Every peer stores each change of the state. So this is the interval for the whole cluster, not for one peer. */
constexpr std::chrono::milliseconds kMarkInterval{5000}, kMarkRetryPause{500};
constexpr std::chrono::seconds kMarkTimeout{3}, kDistrustTimeout{10};

RollbackGuard::Operations local_operations(const collection::TableOfContent &toc)
{
	RollbackGuard::Operations operations;
	for (const std::string &name : toc.names())
		if (const auto found = toc.find(name))
			for (const auto state = found->state(); const auto &shard : state->shards.local())
				operations.emplace_back(found->number(), shard->operations());
	return operations;
}

} /* namespace */

void distrust_own_replicas(consensus::Store &store, model::PeerId self)
{
	std::string from, next;
	const auto edit = [&](model::ClusterState *state) {
		next = consensus::distrust_some_replicas(state, self, from).value_or("");
	};
	do {
		from = next;
		store.change(edit, kDistrustTimeout);
	} while (!next.empty());
}

RollbackGuard::RollbackGuard(collection::TableOfContent &toc, consensus::Store &store,
							 replication::Replication &replication)
	: toc_(toc), store_(store), replication_(replication), own_(toc.catalog().load_mark())
{
}

void RollbackGuard::start()
{
	task_.start({"rollback guard", kMarkRetryPause, logging::Failures::kExpected}, [this] { step(); });
}

void RollbackGuard::hear(uint64_t mark)
{
	const std::lock_guard lock(mutex_);
	if (mark <= std::max(own_, heard_))
		return;
	spdlog::warn("this database is an older copy: it has mark {}, but the cluster knows mark {}; its replicas are "
				 "repaired before they serve again, wherever another one is active",
				 own_, mark);
	heard_ = mark;
	replication_.suspend(true);
}

void RollbackGuard::step()
{
	const Operations operations = local_operations(toc_);
	if (operations != marked_operations_ || replication_.is_suspended()) {
		if (!store_.status().leader)
			return;
		const uint64_t mark = compare_with_cluster();
		toc_.catalog().save_mark(mark);
		store_.change([&](model::ClusterState *state) { state->peers.at(toc_.peer_id()).mark = mark; }, kMarkTimeout);
		marked_operations_ = operations;
	}
	task_.set_next_pause(kMarkInterval * std::ssize(store_.state()->peers));
}

/* Returns the next mark. If it rose without a comparison, an older copy could catch up unnoticed. */
uint64_t RollbackGuard::compare_with_cluster()
{
	store_.change([this](model::ClusterState *state) { hear(state->peers.at(toc_.peer_id()).mark); }, kMarkTimeout);
	if (replication_.is_suspended())
		distrust_own_replicas(store_, toc_.peer_id());
	const std::lock_guard lock(mutex_);
	replication_.suspend(false);
	own_ = std::max(own_, heard_) + 1;
	return own_;
}

} /* namespace vecext::maintenance */
