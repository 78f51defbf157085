/*
 * collection.h: one collection: its configuration, its shards, and how requests are
 * spread over these.
 *
 * Calls may come from any thread. Readers and writers work on a State that is
 * replaced as a whole when the configuration changes; changes follow one another.
 */
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>

#include "collection/catalog/catalog.h"
#include "collection/metadata/config_change.h"
#include "collection/index_builds.h"
#include "collection/index_worker.h"
#include "collection/issues.h"
#include "collection/metadata/metadata_change.h"
#include "collection/query/inputs.h"
#include "collection/limits/quota.h"
#include "collection/limits/rate_limiter.h"
#include "collection/limits/read_admission.h"
#include "collection/query/shard_reads.h"
#include "collection/catalog/staged_shards.h"
#include "collection/usage_meter.h"
#include "model/collection_info.h"
#include "model/inspection.h"
#include "model/query.h"
#include "model/update.h"
#include "shard/routing/shard_holder.h"
#include "shard/update_outcome.h"
#include "base/scheduling/changes_first_mutex.h"
#include "base/scheduling/table_turns.h"

namespace vecext::peer {
class Network;
}

namespace vecext::shard {
class LocalReplicas;
class ReplicaStorage;
struct InspectionCall;
struct ReadCall;
struct UpdateCall;
}

namespace vecext::collection {

struct NodeSettings {
	model::CollectionDefaults defaults;
	uint64_t search_timeout_seconds = 60;
	std::optional<uint64_t> max_collections;
	model::QuotaConfig quota; /* until the catalog has another */
	Quota::Measure measure;   /* unset: nothing is known, no quota holds */
	std::chrono::duration<double> slow_read{1.2};
	std::string id; /* of the process, by which it is known as the database's owner */
	model::PeerId peer_id = 0;
	model::TransferMethod transfer_method = model::TransferMethod::kSnapshot;
	bool resharding_enabled = false, drives_resharding = false;
	model::Memory most_memory = model::Memory::kPinned; /* that an index gets */
};

/* What collections share. */
struct CollectionContext {
	std::shared_ptr<postgres::Pool> pool;
	std::shared_ptr<Catalog> catalog;
	IndexWorker *worker = nullptr; /* of the TableOfContent, which ends it before the collections */
	std::shared_ptr<Quota> quota;
	std::shared_ptr<Issues> issues;
	std::shared_ptr<peer::Network> network;         /* null on a single node */
	std::shared_ptr<shard::LocalReplicas> replicas; /* null on a single node */
	NodeSettings settings;
};

class Collection : public std::enable_shared_from_this<Collection> {
public:
	struct State {
		std::shared_ptr<const model::CollectionMetadata> metadata;
		StoredCollection stored;
		shard::ShardSchema schema;
		shard::ShardHolder shards;
	};
	using StatePtr = std::shared_ptr<const State>;

	Collection(CollectionContext context, StoredCollection stored);

	StatePtr state() const;

	uint64_t number() const { return number_; }
	const std::string &name() const { return name_; }
	std::shared_ptr<const model::CollectionMetadata> metadata() const; /* that the tables follow */
	model::Placement placement() const;                                /* the newest that this node knows */
	uint64_t operation_id() const;                                     /* the highest of the local shards */

	/* On a single node: applies the edit, with its payload index. False if nothing had to change. */
	bool edit(const CollectionEdit &edit, const ChangeRules &rules);

	/* On a peer: makes the tables follow newer metadata. Large indexes are built in the background. */
	void adopt(const model::CollectionMetadata &wanted);

	/* Starts the builds that a restart interrupted or that failed. */
	void resume_index_builds();

	/* Gives the local indexes their placements. A failure is logged, and the next change tries again. */
	void place_indexes();

	/* Whether the field's index is still to be built here. Throws the error of a failed build. */
	bool lacks_field_index(const std::string &path) const;

	/* Drops its tables. From then on, and meanwhile, calls throw collection_not_found. If that
	 * fails, a single node serves it again, but a peer does not. `successor_script` runs in the
	 * same transaction. */
	void drop(const std::string &successor_script = "");
	bool is_dropped() const { return dropped_; }

	/* Calls `read` while no change alters the tables; updates go on. A change waits for the end, but
	 * a drop, or a change in a cluster, sets `stop`. Throws if that is set before `read` begins. */
	void with_fixed_tables(std::atomic<bool> &stop, const std::function<void(const StoredCollection &)> &read);

	/* On a single node: the staged tables take the place of their shards, in one transaction. Throws
	 * kLockNotAvailable after a short wait, and may then be called again. */
	void replace_shards(const StagedShards &staged, const Amendment &amendment, const ChangeRules &rules);

	/* On the peer that leads the shard: the staged table takes the place of its replica's, as one
	 * operation. The other replicas are then marked dead, and get a full copy. Throws shard::NotLeader,
	 * and kLockNotAvailable as replace_shards() does. Nothing has changed then. */
	void replace_replica(const StagedShards &staged, model::ShardId shard);

	model::CollectionInfo info(); /* of all shards, wherever they are */

	/* Of the shards on this node. These never call a peer. */
	model::CollectionInfo summary(); /* without payload_schema; asks PostgreSQL nothing */
	model::Optimizations optimizations();
	model::StorageSizes storage_sizes();
	std::vector<model::LocalShardInfo> local_shards();
	UsageMeter &usage() { return usage_; }

	/* Updates: all are checked before the first is carried out. */
	std::vector<model::UpdateResult> update(std::vector<model::UpdateOperation> operations,
											const model::UpdateParams &params);

	/* Reads. */
	std::vector<model::Record> retrieve(const model::RetrieveRequest &request, const model::ReadParams &params);
	model::ScrollResult scroll(const model::ScrollRequest &request, const model::ReadParams &params);
	uint64_t count(const model::CountRequest &request, const model::ReadParams &params);
	std::vector<model::FacetHit> facet(const model::FacetRequest &request, const model::ReadParams &params);

	/* Whether a point matches. For our own questions: strict mode and rate limits say
	 * nothing about it. */
	bool has_point(const model::Filter &filter);

	/* Vectors of points by their ids. Throws point_not_found and unknown_vector. */
	queries::PointVectors stored_vectors(const std::string &vector, const std::vector<model::PointId> &ids,
										 const queries::LookupKeys &keys, const shard::ReadOptions &options);

	/* After a read: where it was slow, unindexed fields of its filters become issues. */
	void report_if_slow(std::chrono::duration<double> took, const std::vector<const model::Filter *> &filters);

	/* The collection that a request's lookup_from names; throws not_found. */
	using CollectionFinder = std::function<std::shared_ptr<Collection>(const std::string &name)>;

	/* The queries run side by side; results in the order of the requests. */
	std::vector<model::QueryOutcome> query(const model::QueryBatch &batch, const CollectionFinder &find,
										   const model::ReadParams &params);

	/* with_lookup finds only points under the request's shard keys. */
	std::vector<model::PointGroup> query_groups(const model::QueryGroupsRequest &request, const CollectionFinder &find,
												const model::ReadParams &params);

	/* By ascending id. */
	std::vector<model::MatrixRow> search_matrix(const model::MatrixRequest &request, const model::ReadParams &params);

	/* Both ask all peers that have a replica, and report those that fail. The first throws only if no
	 * replica answers, the second if no replica of some shard does. */
	std::vector<model::ReplicaReport> inspect_indexes(const model::IndexesRequest &request,
													  const model::ReadParams &params);
	model::RecallReport measure_recall(const model::RecallRequest &request, const model::ReadParams &params);

	/* This node's part of either: a report for each shard of the call. */
	std::vector<model::ReplicaReport> serve_inspection(const shard::InspectionCall &call, postgres::Deadline deadline);

	/* Calls of another peer to a shard on this node. That peer has applied strict mode and rate
	 * limits, and has prepared the request for the columns that it names. A vector deleted
	 * since then is unknown_vector, even if its name is in use again. Only a leader calls peers. */
	enum class ServedAs : uint8_t { kAnyReplica, kLeader };
	template <class Result> struct Served {
		Result result;
		uint64_t points = 0; /* of the shard, afterwards */
	};
	Served<shard::ReadAnswer> serve_read(const shard::ReadCall &call, ServedAs role, postgres::Deadline deadline);
	Served<shard::UpdateOutcome> serve_update(const shard::UpdateCall &call, postgres::Deadline begin_until);

	/* On a peer, once for each local shard. Asks PostgreSQL nothing. Null if it has no such table here. */
	std::shared_ptr<shard::ReplicaStorage> replica_storage(model::ShardId id, model::Stamp stamp);

private:
	StatePtr make_state(StoredCollection stored, const State *before) const;           /* `before` may be null */
	StatePtr await_newer_state(const StatePtr &known, postgres::Deadline until) const; /* null at the deadline */
	void set_state(StoredCollection stored);
	void require_alive() const;
	model::CollectionInfo summary(const State &state);
	void describe_builds(model::CollectionInfo *info) const { builds_.describe(info); }
	void settle_doubts();

	/* With changing_ held. */
	void adopt_catalog();
	void follow(const model::CollectionMetadata &wanted);
	void store(StoredCollection next);
	scheduling::TableTurns::Turn turn_for_change();

	/* collection_update.cpp */
	void check(const State &state, const model::UpdateOperation &operation, postgres::Deadline until);
	void take_writes(const State &state, const std::vector<model::UpdateOperation> &operations,
					 postgres::Deadline until);
	void prepare(const State &state, model::UpdateOperation *operation) const;
	model::UpdateResult apply(const State &state, model::UpdateOperation operation, const model::UpdateParams &params);
	std::vector<shard::UpdateOutcome> update_tables(const State &state, model::UpdateOperation operation,
													const model::UpdateParams &params);

	/* collection_forward.cpp */
	std::vector<shard::UpdateOutcome> update_replicas(const shard::ShardSchema &schema,
													  model::UpdateOperation operation, model::WriteOrdering ordering,
													  postgres::Deadline until);

	/* collection_index.cpp */
	using Build = std::function<void(Collection &, postgres::Connection &)>;
	void build_at_once(const std::string &path, shard::PayloadIndex *index); /* with changing_ held */
	void update_builds(const StoredCollection &before);
	void submit_build(const std::string &suffix, const MissingIndex &index);
	void submit_build(const std::string &key, const std::string &task, const std::string &subject, Build build);
	void run_build(postgres::Connection &connection, uint64_t number, const std::string &subject, const Build &build);
	void build_index(postgres::Connection &connection, const std::string &suffix);
	bool is_bare(const shard::LocalShard &table) const;
	void submit_table_build(const std::shared_ptr<shard::LocalShard> &table);
	void index_table(postgres::Connection &connection, const shard::LocalShard &table);
	bool build_on(postgres::Connection &connection, const shard::LocalShard &table, const std::string &suffix,
				  const std::string &definition);
	/* With a turn for builds held. */
	void replace_index(postgres::Connection &connection, const shard::LocalShard &shard, const std::string &name,
					   const std::string &definition);
	void drop_unfinished_index(postgres::Connection &connection, const std::string &index);
	bool is_ending() const;
	uint64_t points_indexed_so_far();

	/* collection_inspect.cpp */
	std::vector<model::ReplicaReport> inspect_replicas(const State &state, const model::Placement &replicas,
													   const model::Inspection &request,
													   const model::ReadParams &params);
	model::ReplicaReport inspect_table(const State &state, model::ShardId id, const model::Inspection &request,
									   postgres::Deadline deadline);

	/* collection_snapshot.cpp */
	std::atomic<bool> *exchange_snapshot_stop(std::atomic<bool> *stop);
	void interrupt_snapshot();

	/* collection_query.cpp */
	template <class Work> auto admitted(ClientRead read, const model::ReadParams &params, const Work &work);
	shard::ReadOptions read_options(const model::ReadParams &params) const;
	ShardReads client_reads(const State &state, const shard::Selector &selector, const model::ReadParams &params) const;
	std::vector<model::QueryOutcome> query_together(const State &state,
													const std::vector<model::QueryRequest> &requests,
													const CollectionFinder &find, const model::ReadParams &params);
	std::vector<model::QueryOutcome> query_apart(const State &state, const std::vector<model::QueryRequest> &requests,
												 const CollectionFinder &find, const model::ReadParams &params);
	std::vector<std::vector<model::ScoredPoint>> query_shards(const ShardReads &reads,
															  const std::vector<model::QueryRequest> &requests,
															  const CollectionFinder &find, size_t width);
	queries::PointLookup lookup(const CollectionFinder &find, const shard::ReadOptions &options);

	static ShardReads reads(const State &state, const shard::ReadOptions &options, const shard::Selector &selector = {})
	{
		return {state.shards, state.schema, options, state.shards.layout().for_read(selector)};
	}

	uint64_t points() const; /* on this node */
	uint64_t timeout_seconds(const model::ReadParams &params) const;
	postgres::Deadline deadline(const model::ReadParams &params) const;
	model::Error timed_out(const std::string &operation, const model::ReadParams &params) const;

	/* Calls work(shard) for every local shard, side by side. */
	template <class Work> void on_local_shards(const Work &work);

	/* With the state as it is; again when the tables changed meanwhile. */
	template <class Work> auto with_tables(const Work &work);
	/* The same, and again when a shard says that the read is misrouted. */
	template <class Work> auto with_state(const Work &work);

	const CollectionContext context_;
	const uint64_t number_;
	const std::string name_;

	mutable std::mutex state_mutex_;
	mutable std::condition_variable has_new_state_;
	StatePtr state_;
	std::atomic<bool> dropped_ = false;
	std::atomic<bool> in_doubt_ = false; /* whether state_ is what the catalog says */

	scheduling::TableTurns turns_;
	std::mutex changing_;                   /* held while the configuration changes */
	scheduling::ChangesFirstMutex columns_; /* shared by local statements of updates, exclusive to changes of columns */

	IndexBuilds builds_;
	std::atomic<bool> build_interrupted_ = false; /* by a change, so the build begins again */

	std::mutex placing_;
	std::atomic<bool> is_placed_ = false;

	std::mutex snapshot_mutex_;
	std::atomic<bool> *snapshot_stop_ = nullptr; /* of the snapshot that has the turn, until it is interrupted */

	RateLimiter reads_, writes_;
	UsageMeter usage_;
};

} /* namespace vecext::collection */
