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
#include <shared_mutex>
#include <span>
#include <string>

#include "base/scheduling/changes_first_mutex.h"
#include "base/scheduling/table_turns.h"
#include "collection/catalog/staged_shards.h"
#include "collection/index_builder.h"
#include "collection/limits/rate_limiter.h"
#include "collection/limits/read_admission.h"
#include "collection/metadata/config_change.h"
#include "collection/metadata/metadata_change.h"
#include "collection/query/inputs.h"
#include "collection/query/shard_reads.h"
#include "collection/usage_meter.h"
#include "model/query.h"
#include "model/update.h"
#include "postgres/sql_error.h"
#include "shard/local_replicas.h"
#include "shard/update_outcome.h"

namespace vecext::model {
struct CommitStep;
struct Receipt;
struct RowQuery;
struct RowWrites;
struct RowsDescription;
}

namespace vecext::collection {

class OpenCommits;

class Collection final : public IndexHost {
public:
	Collection(CollectionContext context, StoredCollection stored);

	StatePtr state() const override;
	StatePtr live_state() const; /* throws not_found after a drop, and for an attached table that is unusable */
	StatePtr settled_state();    /* the same, after settle_doubts() */
	void settle_doubts();        /* reads the catalog if a failed change may have been committed */

	/* Returns work(state). Calls it again if the tables changed meanwhile. */
	template <class Work> auto with_tables(const Work &work);
	/* The same, and again if a shard says that the read is misrouted. */
	template <class Work> auto with_state(const Work &work);
	/* The same for a client. Strict mode and rate limits see the read once, however often it runs. */
	template <class Work> auto admitted(ClientRead read, const model::ReadParams &params, const Work &work);

	/* No column is added or dropped while this is held. Not locked if the time ends first. */
	auto hold_columns(std::chrono::steady_clock::time_point until) { return std::shared_lock(columns_, until); }

	uint64_t number() const { return number_; }
	const std::string &name() const { return name_; }
	std::shared_ptr<const model::CollectionMetadata> metadata() const; /* that the tables follow */
	const CollectionContext &context() const { return context_; }
	IndexBuilder &indexes() { return indexes_; }
	UsageMeter &usage() { return usage_; }

	/* On a single node: applies the edit, with its payload index. False if nothing had to change.
	 * It is one attempt of a TimedChange. */
	bool edit(const CollectionEdit &edit, const ChangeRules &rules);

	/* On a peer: makes the tables follow newer metadata. Large indexes are built in the background. */
	void adopt(const model::CollectionMetadata &wanted);

	/* Whether an application's transaction keeps this peer's vectors or payload indexes behind the metadata. */
	bool is_held_back() const { return is_held_back_; }

	/* After a start beside a reader. `retired` are the shards whose old tables are still there. */
	void resume_renewal_of_views(const std::vector<model::ShardId> &retired);

	/* Drops its tables. From then on, and meanwhile, calls throw collection_not_found. If that
	 * fails, a single node serves it again, but a peer does not. `successor_script` runs in the
	 * same transaction. */
	void drop(const std::string &successor_script = "");
	bool is_dropped() const override { return dropped_; }
	bool is_being_saved();      /* a snapshot or backup has fixed its tables here */
	void require_alive() const; /* throws collection_not_found */

	/* On a single node: the staged tables take the place of their shards, in one transaction. Throws
	 * kLockNotAvailable after a short wait, and may then be called again. */
	void replace_shards(const StagedShards &staged, const Amendment &amendment, const ChangeRules &rules);

	/* On the peer that leads the shard: the staged table takes the place of its replica's, as one
	 * operation. The other replicas are then marked dead, and get a full copy. Throws shard::NotLeader,
	 * and kLockNotAvailable as replace_shards() does. Nothing has changed then. */
	void replace_replica(const StagedShards &staged, model::ShardId shard);

	/* Reads the mapping of an attached table again. A detached one counts as dropped from then on. */
	void remap();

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

	/* As a table of SQL (model/rows.h). A failed write has changed nothing, unless its error has kPartlyWritten. */
	model::RowsDescription describe_rows(bool with_points);
	std::string read_rows(const std::shared_ptr<const model::RowQuery> &query, const model::ReadParams &params);
	void write_rows(const model::RowWrites &writes, const model::UpdateParams &params, OpenCommits &commits);
	model::Receipt take_commit_step(const model::CommitStep &step, const model::UpdateParams &params,
									OpenCommits &commits);

private:
	StatePtr await_newer_state(const StatePtr &known, model::Deadline until) const; /* null at the deadline */
	void set_state(StoredCollection stored);
	void amend(const Amend &change) override;
	void renew_views_later();

	/* With changing_ held. */
	void adopt_catalog();
	void follow(const model::CollectionMetadata &wanted);
	void follow_placement(const model::CollectionMetadata &wanted);
	void store(StoredCollection next);
	void alter_catalog(const StoredCollection &before, StoredCollection *after);
	bool alter_beside_readers(const StoredCollection &before, StoredCollection *after);
	scheduling::TableTurns::Turn turn_for_change();

	/* collection_update.cpp */
	void check(const State &state, const model::UpdateOperation &operation, model::Deadline until);
	void take_writes(const State &state, const std::vector<model::UpdateOperation> &operations, model::Deadline until);
	scheduling::Permit update_permit(const model::UpdateParams &params);
	void prepare(const State &state, model::UpdateOperation *operation) const;
	model::UpdateResult apply(const State &state, model::UpdateOperation operation, const model::UpdateParams &params);
	std::vector<shard::UpdateOutcome> update_shards(const State &state, model::UpdateOperation operation,
													const model::UpdateParams &params);
	std::vector<shard::UpdateOutcome> update_tables(const State &state, model::UpdateOperation operation,
													const model::UpdateParams &params);

	/* collection_attached.cpp */
	void load_mapping(); /* with changing_ held */
	void remap_or_throw(const StatePtr &used, const postgres::SqlError &error);
	bool edit_attachment(const CollectionEdit &edit);
	shard::UpdateOutcome update_attached(const model::UpdateOperation &operation, model::Deadline until);

	/* collection_forward.cpp */
	std::vector<shard::UpdateOutcome> update_replicas(const shard::ShardSchema &schema,
													  model::UpdateOperation operation, model::WriteOrdering ordering,
													  model::Deadline until);

	/* collection_commit.cpp */
	void write_by_shards(const State &state, std::vector<model::UpdateOperation> operations,
						 const model::RowWrites &writes, model::UpdateParams params);
	std::vector<model::UpdateOperation> checked_rows(const State &state, const model::RowWrites &writes,
													 model::Deadline until);

	/* collection_snapshot.cpp */
	friend class FixedTables;
	std::atomic<bool> *exchange_snapshot_stop(std::atomic<bool> *stop);
	void interrupt_snapshot();

	/* collection_query.cpp */
	void admit_queries(ClientRead read, std::span<const model::QueryRequest> requests, const CollectionFinder &find,
					   const model::ReadParams &params);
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
	/* Vectors of points by their ids. Throws point_not_found and unknown_vector. */
	queries::PointVectors stored_vectors(const std::string &vector, const std::vector<model::PointId> &ids,
										 const queries::LookupKeys &keys, const shard::ReadOptions &options);
	queries::PointLookup lookup(const CollectionFinder &find, const shard::ReadOptions &options);

	const CollectionContext context_;
	const uint64_t number_;
	const std::string name_;

	mutable std::mutex state_mutex_;
	mutable std::condition_variable has_new_state_;
	StatePtr state_;
	std::atomic<bool> dropped_ = false;
	std::atomic<bool> in_doubt_ = false; /* whether state_ is what the catalog says */

	std::map<model::ShardId, std::string> retired_; /* the definitions of retired tables, or ""; under changing_ */
	postgres::LockHolders obstacles_;               /* of the last adoption that failed; under changing_ */
	std::atomic<bool> is_held_back_ = false;

	scheduling::TableTurns turns_;
	std::atomic<bool> are_views_due_ = false; /* their renewal is queued */
	std::timed_mutex changing_;               /* held while the configuration changes */
	scheduling::ChangesFirstMutex columns_; /* shared by local statements of updates, exclusive to changes of columns */

	IndexBuilder indexes_{*this, context_, turns_};

	std::mutex snapshot_mutex_;
	std::atomic<bool> *snapshot_stop_ = nullptr; /* of the snapshot that has the turn, until it is interrupted */

	RateLimiter reads_, writes_;
	scheduling::Permits updates_{context_.settings.updates ? context_.settings.updates->count() : SIZE_MAX};
	UsageMeter usage_{context_.settings.reports_usage};
};

template <class Work> auto Collection::with_tables(const Work &work)
{
	for (;;) {
		const StatePtr before = settled_state();
		indexes_.follow_scans(*before);
		try {
			return work(*before);
		} catch (const postgres::SqlError &error) {
			require_alive();
			if (before->stored.attached) {
				remap_or_throw(before, error);
				continue;
			}
			if (error.sqlstate() != postgres::kUndefinedTable && error.sqlstate() != postgres::kUndefinedColumn)
				throw;
			/* A change is committed a moment before its state is set. */
			const std::shared_lock settled(columns_, context_.deadline({}).time);
			if (state() == before)
				throw;
		}
	}
}

template <class Work> auto Collection::with_state(const Work &work)
{
	constexpr std::chrono::seconds kWaitForRoute{10};
	for (std::optional<model::Deadline> until;;) {
		const StatePtr before = context_.network ? state() : nullptr;
		try {
			return with_tables(work);
		} catch (const shard::Rerouted &) {
			const model::Deadline end = until.value_or(std::chrono::steady_clock::now() + kWaitForRoute);
			until = end;
			if (!await_newer_state(before, end))
				throw;
		}
	}
}

template <class Work> auto Collection::admitted(ClientRead read, const model::ReadParams &params, const Work &work)
{
	const StatePtr now = settled_state();
	admit_read(read, params, StrictMode(now->stored.config, now->schema), &reads_);
	return with_state(work);
}

} /* namespace vecext::collection */
