/*
 * context.h: the settings and services that all collections of a node share.
 */
#pragma once

#include "base/scheduling/request_memory.h"
#include "collection/catalog/catalog.h"
#include "collection/index_worker.h"
#include "collection/issues.h"
#include "collection/limits/quota.h"
#include "model/error.h"
#include "model/query.h"

namespace vecext::peer {
class Network;
}

namespace vecext::shard {
class LocalReplicas;
}

namespace vecext::collection {

struct NodeSettings {
	model::CollectionDefaults defaults;
	uint64_t search_timeout_seconds = 60;
	std::optional<uint64_t> max_collections;
	std::shared_ptr<scheduling::Permits> updates; /* of clients; null: no limit */
	bool reports_usage = false;
	model::QuotaConfig quota; /* until the catalog has another */
	Quota::Measure measure;   /* unset: nothing is known, no quota holds */
	std::chrono::duration<double> slow_read{1.2};
	std::string id; /* of the process, by which it is known as the database's owner */
	model::PeerId peer_id = 0;
	model::TransferMethod transfer_method = model::TransferMethod::kSnapshot;
	bool resharding_enabled = false, drives_resharding = false;
	model::UpkeepSettings upkeep;
	model::Memory most_memory = model::Memory::kPinned; /* that an index gets */
	uint64_t memory_limit = uint64_t{16} << 30;         /* of the machine or container, in bytes */
	std::shared_ptr<scheduling::ByteBudget> replica_memory = std::make_shared<scheduling::ByteBudget>(memory_limit / 8);
	SqlAccess sql;
	std::shared_ptr<postgres::Pool> api_pool; /* of postgres/api_role.h; null: no table is attached */
};

struct CollectionContext {
	std::shared_ptr<postgres::Pool> pool; /* for an attached table, settings.api_pool */
	std::shared_ptr<Catalog> catalog;
	IndexWorker *worker = nullptr;          /* of the TableOfContent, which ends it before the collections */
	IndexWorker *transfer_worker = nullptr; /* the same for bare tables, which must not wait for other builds */
	std::shared_ptr<Quota> quota;
	std::shared_ptr<Issues> issues;
	std::shared_ptr<peer::Network> network;         /* null on a single node */
	std::shared_ptr<shard::LocalReplicas> replicas; /* null on a single node */
	NodeSettings settings;

	/* How many reads run at a time for a batch of so many queries. */
	size_t read_width(size_t queries) const;

	uint64_t timeout_seconds(const model::ReadParams &params) const;
	model::Deadline deadline(const model::ReadParams &params) const;
	model::Error timed_out(const std::string &operation, const model::ReadParams &params) const;
};

} /* namespace vecext::collection */
