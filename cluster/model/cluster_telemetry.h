/*
 * cluster_telemetry.h: GET /cluster/telemetry. It joins one peer's view of the cluster with what
 * each peer says about itself.
 */
#pragma once

#include "model/cluster_status.h"
#include "model/collection_info.h"

namespace vecext::model {

/* One peer's replicas of a collection. */
struct HeldReplicas {
	CollectionStatus status = CollectionStatus::kGreen;
	std::map<ShardId, uint64_t> points{};
};

struct CollectionTelemetry {
	std::shared_ptr<const CollectionMetadata> metadata;
	CollectionClusterInfo cluster;
	std::map<PeerId, HeldReplicas> held{}; /* by the peers that have reported */
};

struct ClusterTelemetry {
	ClusterStatus status;
	std::set<PeerId> responsive{};
	/* Only their part in consensus is filled in. An older peer responds, but reports nothing. */
	std::map<PeerId, ClusterStatus> reported{};
	std::vector<CollectionTelemetry> collections{};
};

} /* namespace vecext::model */
