/*
 * replica_audit.h: compares replicas, on request and in the background, and remembers which differ.
 *
 * In the background a peer compares the shards that it leads. It also looks again at each shard in which
 * it has found a difference, so that a repair ends the alert. All calls may come from any thread.
 */
#pragma once

#include <memory>
#include <mutex>

#include "base/scheduling/periodic_task.h"
#include "model/query.h"
#include "model/replica_comparison.h"
#include "postgres/connection.h"

namespace vecext::collection {
class Collection;
class TableOfContent;
}

namespace vecext::peer {
class Network;
}

namespace vecext::maintenance {

class ReplicaAudit {
public:
	/* `network` is null on a single node. With a `period` of 0, only requests find new differences. */
	ReplicaAudit(std::shared_ptr<collection::TableOfContent> toc, std::shared_ptr<peer::Network> network,
				 std::chrono::seconds period);

	/* Throws kNotFound for an unknown collection or shard, and kTimeout. Other failures are in the result. */
	std::vector<model::ShardComparison> compare(const std::string &name, const model::ComparisonRequest &request,
												const model::ReadParams &params);

	/* As this peer last found them. Never waits. */
	uint64_t differing_points(const std::string &name) const;

private:
	using Clock = std::chrono::steady_clock;
	using Shard = std::pair<uint64_t, model::ShardId>; /* with its collection's number */
	enum class Pace : uint8_t { kFull, kGentle };

	struct Finding {
		std::string collection;
		uint64_t points = 0;
		model::ShardPlacement placement; /* a repair changes it */
		Clock::time_point look_again;
	};

	model::ShardComparison compare_one(collection::Collection &collection, const model::Placement::value_type &shard,
									   uint64_t limit, model::Deadline deadline, Pace pace);
	void remember(Shard shard, Finding finding, const model::ShardComparison &result);

	void step();
	void compare_led_shards();
	void review_findings();

	const std::shared_ptr<collection::TableOfContent> toc_;
	const std::shared_ptr<peer::Network> network_;
	const std::chrono::seconds period_;
	Clock::time_point next_audit_; /* only the thread uses it */

	mutable std::mutex mutex_;
	std::map<Shard, Finding> findings_;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::maintenance */
