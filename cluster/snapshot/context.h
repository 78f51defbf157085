/*
 * context.h: what creations and recoveries work with. It never changes.
 */
#pragma once

#include <atomic>
#include <functional>
#include <memory>

#include "collection/metadata/metadata_change.h"
#include "config/settings.h"
#include "model/cluster_state.h"
#include "model/deadline.h"
#include "snapshot/codec.h"
#include "base/http_client/client.h"

namespace vecext::collection {
class TableOfContent;
}

namespace vecext::peer {
class Network;
}

namespace vecext::postgres {
class Pool;
}

namespace vecext::snapshot {

/* The application_name of their sessions in PostgreSQL. */
inline constexpr char kApplicationName[] = "vecextd snapshots";

/* Of one task. Three tasks then fit the connections that the embedded server has beside its pools. */
inline constexpr size_t kMaxConnections = 4;

/* What dispatch::Cluster does, which this layer may not include. The changes return when this peer has them. */
struct ClusterCalls {
	std::function<std::shared_ptr<const model::ClusterState>()> state; /* the newest that this peer knows */
	std::function<void(const collection::MetadataChange &)> apply;
	std::function<void(const std::string &collection, const model::ShardOperation &)> change_shards;
	std::function<void(const std::string &collection, model::ShardId, const std::atomic<bool> &stop)> lead_shard;
	std::function<void(const std::string &collection)> await_known;
	std::function<void(const std::string &collection, std::optional<model::ShardId>)> confirm_tables;
	std::function<void(const std::string &collection)> confirm_name;
	std::function<void()> catch_up; /* state() then has all earlier changes; it needs a majority */
	std::function<std::shared_ptr<void>(model::Deadline::Time until)> hold_updates; /* replication/update_holds.h */
	std::function<collection::UnfitPeers()> unfit_peers;
	peer::Network *network;
};

struct Context {
	std::shared_ptr<collection::TableOfContent> toc;
	std::shared_ptr<postgres::Pool> pool;
	Codec codec;
	config::SnapshotSettings settings;
	std::string storage_path;
	bool has_own_postgres = false;               /* its data lies below storage_path */
	std::shared_ptr<const ClusterCalls> cluster; /* null on a single node */
	unsigned cores = 1;
	size_t most_waiting = 1;                /* callers that wait for a task */
	http_client::Certificates certificates; /* for downloads */
};

} /* namespace vecext::snapshot */
