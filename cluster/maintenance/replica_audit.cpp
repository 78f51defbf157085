/*
 * replica_audit.cpp: see replica_audit.h.
 */
#include "maintenance/replica_audit.h"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "collection/replica_reports.h"
#include "collection/replica_service.h"
#include "collection/shard_comparison.h"
#include "collection/table_of_content.h"

namespace vecext::maintenance {

namespace {

constexpr std::chrono::seconds kAuditTick{1}, kLongestPage{60}, kShortestReview{60};
constexpr std::chrono::seconds kFirstAudit{3600}; /* a peer that restarts daily must get to it too */
constexpr uint64_t kDefaultAuditSeconds = 3600, kMostAuditSeconds = 1'000'000;
constexpr int kRestPerWork = 9;

model::Placement shards_to_compare(const collection::Collection &collection, const model::ComparisonRequest &request)
{
	model::Placement shards = collection.state()->placement();
	if (!request.shard)
		return shards;
	const uint64_t id = *request.shard;
	std::erase_if(shards, [id](const auto &shard) { return shard.first != id; });
	if (shards.empty())
		throw model::not_found(fmt::format("Shard {} of collection `{}` does not exist", id, collection.name()));
	return shards;
}

} /* namespace */

ReplicaAudit::ReplicaAudit(std::shared_ptr<collection::TableOfContent> toc, std::shared_ptr<peer::Network> network,
						   std::chrono::seconds period)
	: toc_(std::move(toc)), network_(std::move(network)), period_(period),
	  next_audit_(Clock::now() + std::min(period, kFirstAudit))
{
	if (network_)
		task_.start({"replica audit", kAuditTick}, [this] { step(); });
}

std::vector<model::ShardComparison> ReplicaAudit::compare(const std::string &name,
														  const model::ComparisonRequest &request,
														  const model::ReadParams &params)
{
	const std::chrono::seconds timeout(
		std::min(params.timeout_seconds.value_or(kDefaultAuditSeconds), kMostAuditSeconds));
	const model::Deadline deadline(Clock::now() + timeout, params.patience.gone);
	const auto collection = toc_->get(name);
	std::vector<model::ShardComparison> results;
	uint64_t limit = request.limit;
	for (const auto &shard : shards_to_compare(*collection, request)) {
		results.push_back(compare_one(*collection, shard, limit, deadline, Pace::kFull));
		limit -= results.back().differences.size() + results.back().unsettled_ids.size();
		if (deadline.is_over())
			throw model::Error(model::ErrorKind::kTimeout,
							   fmt::format("the comparison has not ended within {} seconds", timeout.count()));
	}
	return results;
}

uint64_t ReplicaAudit::differing_points(const std::string &name) const
{
	const std::lock_guard lock(mutex_);
	uint64_t points = 0;
	for (const auto &entry : findings_)
		points += entry.second.collection == name ? entry.second.points : 0;
	return points;
}

model::ShardComparison ReplicaAudit::compare_one(collection::Collection &collection,
												 const model::Placement::value_type &shard, uint64_t limit,
												 model::Deadline deadline, Pace pace)
{
	const auto source = [&](const model::ShardPlacement &replicas, model::DigestRequest request) {
		const Clock::time_point asked = Clock::now();
		const model::Deadline until = deadline.not_after(asked + kLongestPage);
		const auto state = collection.state();
		request.columns = state->schema.columns();
		collection::ReplicaReports reports =
			collection::gather_reports(*state, network_.get(), collection::ReplicaService(collection).inspector(),
									   {{shard.first, replicas}}, std::move(request), until);
		if (pace == Pace::kGentle)
			task_.sleep(kRestPerWork * (Clock::now() - asked));
		return reports;
	};
	const Clock::time_point began = Clock::now();
	model::ShardComparison result = collection::compare_shard(shard.first, shard.second, limit, source);
	const auto pause = std::max<Clock::duration>(kShortestReview, kRestPerWork * (Clock::now() - began));
	remember({collection.number(), shard.first},
			 {collection.name(), result.differing, shard.second, Clock::now() + pause}, result);
	return result;
}

/* A damaged replica that does not answer is still damaged, so only a look at all replicas lowers the number. */
void ReplicaAudit::remember(Shard shard, Finding finding, const model::ShardComparison &result)
{
	const std::lock_guard lock(mutex_);
	const auto before = findings_.extract(shard);
	if (before &&
		std::ranges::any_of(result.replicas, [](const auto &replica) { return !replica.second.error.empty(); }))
		finding.points = std::max(finding.points, before.mapped().points);
	if (finding.points == 0)
		return;
	if (!before)
		spdlog::error("collection {0}: the replicas of shard {1} differ in {2} points; GET "
					  "/collections/{0}/inspect/replicas names them",
					  finding.collection, shard.second, finding.points);
	findings_.emplace(shard, std::move(finding));
}

/* ---- in the background ---- */

void ReplicaAudit::step()
{
	review_findings();
	if (period_.count() > 0 && Clock::now() >= next_audit_) {
		next_audit_ = Clock::now() + period_;
		compare_led_shards();
	}
}

void ReplicaAudit::compare_led_shards()
{
	for (const std::string &name : toc_->names()) {
		const auto collection = toc_->find(name);
		for (const auto &shard : collection ? collection->state()->placement() : model::Placement()) {
			if (task_.stopping() || shard.second.leader != toc_->peer_id() || shard.second.replicas.size() < 2)
				continue;
			compare_one(*collection, shard, 0, {Clock::time_point::max(), &task_.stopping()}, Pace::kGentle);
			review_findings();
		}
	}
}

void ReplicaAudit::review_findings()
{
	std::unique_lock lock(mutex_);
	const std::map<Shard, Finding> findings = findings_;
	lock.unlock();
	for (const auto &entry : findings) {
		const Finding &finding = entry.second;
		const auto collection = toc_->find(finding.collection);
		const model::Placement shards = collection && collection->number() == entry.first.first
											? collection->state()->placement()
											: model::Placement();
		const auto shard = shards.find(entry.first.second);
		if (shard == shards.end() || shard->second.replicas.size() < 2) {
			const std::lock_guard erasing(mutex_);
			findings_.erase(entry.first);
		} else if (!task_.stopping() && (shard->second != finding.placement || Clock::now() >= finding.look_again)) {
			compare_one(*collection, *shard, 0, {Clock::time_point::max(), &task_.stopping()}, Pace::kGentle);
		}
	}
}

} /* namespace vecext::maintenance */
