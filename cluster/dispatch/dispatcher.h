/*
 * dispatcher.h: the one door between the APIs and the collections.
 *
 * Every call blocks until its work is done and may be made from any thread. It
 * throws model::Error. Names may be aliases where Qdrant allows them. The APIs
 * have decoded the request and checked that the caller may make it; a caller who
 * sees some collections only says so by `visible` in listings.
 *
 * A single node applies a change of metadata at once. In a cluster it goes through
 * consensus first (cluster.h).
 */
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "model/cluster_telemetry.h"
#include "model/collection_config.h"
#include "model/collection_info.h"
#include "model/error.h"
#include "model/inspection.h"
#include "model/issue.h"
#include "model/query.h"
#include "model/quota.h"
#include "model/shard_operation.h"
#include "model/update.h"

namespace vecext::model {
struct CommitStep;
struct RowQuery;
struct RowWrites;
struct RowsDescription;
}

namespace vecext::collection {
class Collection;
class OpenCommits;
class TableOfContent;
}

namespace vecext::inference {
class Embedder;
}

namespace vecext::dispatch {

class Cluster;
class UpdateOrder;

/* Seconds that a change of metadata may wait for the cluster; 10 when unset. */
using Timeout = std::optional<uint64_t>;

class Dispatcher {
public:
	/* `cluster` is null on a single node. Without an `embedder`, no service embeds texts. */
	explicit Dispatcher(std::shared_ptr<collection::TableOfContent> toc, std::shared_ptr<Cluster> cluster = nullptr,
						std::shared_ptr<inference::Embedder> embedder = nullptr);

	/* Collections. The bool of each says whether something was changed. */
	bool create_collection(const std::string &name, const model::CreateCollection &request, Timeout timeout = {});
	bool update_collection(const std::string &name, const model::UpdateCollection &request, Timeout timeout = {});
	bool delete_collection(const std::string &name, Timeout timeout = {});
	std::vector<std::string> list_collections();
	bool collection_exists(const std::string &name);
	model::CollectionInfo collection_info(const std::string &name);
	/* Without payload_schema, whose counts read the table: asks PostgreSQL nothing. This and
	 * the next two tell of the local shards only. */
	model::CollectionInfo collection_summary(const std::string &name);
	model::Optimizations optimizations(const std::string &name);
	model::StorageSizes storage_sizes(const std::string &name);

	bool is_attached(const std::string &name); /* false for an unknown name */
	/* Whether it is an attached view, or a table with row-level security. Its sizes then tell of others' rows. */
	bool hides_rows(const std::string &name);

	/* Of a name or an alias, the collection; throws where there is neither. */
	std::string resolve(const std::string &name);

	bool update_aliases(const std::vector<model::AliasAction> &actions, Timeout timeout = {});
	std::vector<model::AliasDescription> list_aliases();
	std::vector<model::AliasDescription> collection_aliases(const std::string &name);

	/* Updates. */
	model::UpdateResult update(const std::string &name, model::UpdateOperation operation,
							   const model::UpdateParams &params);
	/* In order; stops at the first error, which is thrown. */
	std::vector<model::UpdateResult> update_batch(const std::string &name,
												  std::vector<model::UpdateOperation> operations,
												  const model::UpdateParams &params);
	model::UpdateResult create_field_index(const std::string &name, const std::string &field,
										   const model::PayloadFieldSchema &schema, const model::UpdateParams &params);
	model::UpdateResult delete_field_index(const std::string &name, const std::string &field,
										   const model::UpdateParams &params);
	model::UpdateResult create_vector_name(const std::string &name, const std::string &vector,
										   const model::VectorNameConfig &config, const model::UpdateParams &params);
	model::UpdateResult delete_vector_name(const std::string &name, const std::string &vector,
										   const model::UpdateParams &params);

	/* Reads. */
	std::vector<model::Record> retrieve(const std::string &name, const model::RetrieveRequest &request,
										const model::ReadParams &params);
	model::ScrollResult scroll(const std::string &name, const model::ScrollRequest &request,
							   const model::ReadParams &params);
	uint64_t count(const std::string &name, const model::CountRequest &request, const model::ReadParams &params);
	bool has_point(const std::string &name, const model::Filter &filter); /* strict mode or not */
	std::vector<model::FacetHit> facet(const std::string &name, const model::FacetRequest &request,
									   const model::ReadParams &params);
	std::vector<model::ScoredPoint> query(const std::string &name, const model::QueryRequest &request,
										  const model::ReadParams &params);
	/* The queries run side by side; results in the order of the requests. */
	std::vector<model::QueryOutcome> query_batch(const std::string &name, const model::QueryBatch &batch,
												 const model::ReadParams &params);
	std::vector<model::PointGroup> query_groups(const std::string &name, const model::QueryGroupsRequest &request,
												const model::ReadParams &params);
	std::vector<model::MatrixRow> search_matrix(const std::string &name, const model::MatrixRequest &request,
												const model::ReadParams &params);

	/* A collection as a table of SQL (model/rows.h). */
	bool is_strict(const std::string &name);
	model::RowsDescription describe_rows(const std::string &name, bool with_points);
	std::string read_rows(const std::string &name, const std::shared_ptr<const model::RowQuery> &query,
						  const model::ReadParams &params);
	void write_rows(const std::string &name, const model::RowWrites &writes, const model::UpdateParams &params);
	std::string take_commit_step(const std::string &name, const model::CommitStep &step,
								 const model::UpdateParams &params);

	/* The indexes of all replicas. */
	std::vector<model::ReplicaReport> inspect_indexes(const std::string &name, const model::IndexesRequest &request,
													  const model::ReadParams &params);
	model::RecallReport measure_recall(const std::string &name, const model::RecallRequest &request,
									   const model::ReadParams &params);

	/* The node: what may be stored on it, and what slowed it down. */
	model::QuotaConfig quota_config();
	void set_quota_config(const model::QuotaConfig &config); /* durable when it returns */
	std::optional<model::WriteLock> write_lock();
	/* Returns the lock that it replaces. Throws kTimeout if a running peer has not heard of it in time. */
	std::optional<model::WriteLock> set_write_lock(std::optional<model::WriteLock> lock, Timeout timeout);
	model::QuotaUsage quota_usage();
	model::QuotaExceeded quota_exceeded();
	std::vector<model::UnindexedField> issues();
	void clear_issues();

	/* The cluster. On a single node the status is unset, and no peer has a usage. */
	std::optional<model::ClusterStatus> cluster_status();
	model::CollectionClusterInfo collection_cluster_info(const std::string &name);     /* never calls a peer */
	model::CollectionClusterInfo collection_cluster_progress(const std::string &name); /* also has comments */
	std::optional<std::vector<model::ShardKey>> shard_keys(const std::string &name); /* unset without custom sharding */
	std::optional<model::Rebalance> rebalance_status();                   /* of the last one, if there was any */
	std::map<model::PeerId, model::PeerQuotaUsage> quota_usage_by_peer(); /* of those that answer */
	/* Deletes the points that resharding has moved elsewhere. A single node has none. */
	model::UpdateResult clean_shard(const std::string &name, model::ShardId shard, const model::UpdateParams &params);

	/* On a single node these throw kStandalone. */
	void change_shards(const std::string &name, const model::ShardOperation &operation, Timeout timeout);
	model::Rebalance rebalance(const model::RebalanceRequest &request, Timeout timeout);
	bool stop_rebalance(Timeout timeout); /* false if none was running */
	void remove_peer(model::PeerId peer, bool force, Timeout timeout);
	void recover_peer();
	/* Leaves out the peers that do not answer in time, and the collections that are gone. */
	model::ClusterTelemetry cluster_telemetry(const std::vector<std::string> &collections, Timeout timeout);
	std::vector<std::string> metadata_keys();
	std::optional<model::JsonText> metadata_value(const std::string &key);
	void set_metadata_value(const std::string &key, std::optional<model::JsonText> value); /* unset deletes */

	/* Whether PostgreSQL answers, and no other sidecar has taken over the database. */
	bool has_database();
	/* /readyz: the same, and a peer has caught up with what it missed before its start. */
	bool is_ready();

	/* For good: what runs gets no more of PostgreSQL, and fails soon. */
	void end_calls();

private:
	bool has_level(uint32_t level) const; /* of the peer protocol; only for the levels that 0.4.0 added */
	uint64_t rows_version() const;        /* of vecext/row_format.h */
	std::function<std::shared_ptr<collection::Collection>(const std::string &)> finder(
		const model::ReadParams &params) const;
	std::shared_ptr<collection::Collection> find_for_read(const std::string &name,
														  const model::ReadParams &params) const;
	void require_websearch() const;
	std::vector<model::QueryOutcome> query_texts(const std::string &name, model::QueryBatch batch,
												 model::ReadParams params);
	void prepare_scope(const std::string &name, const model::ReadParams &params);

	std::shared_ptr<collection::TableOfContent> toc_;
	std::shared_ptr<Cluster> cluster_;
	std::shared_ptr<inference::Embedder> embedder_;
	std::shared_ptr<UpdateOrder> order_;
	std::shared_ptr<collection::OpenCommits> commits_;
};

} /* namespace vecext::dispatch */
