/*
 * local_shard.h: a shard in this node's PostgreSQL: one table and its counters.
 * The folder sql writes its statements.
 *
 * Reads run side by side. Updates run one after the other, each as one statement
 * that also records the operation's number and the number of
 * points in qdrant_storage.shards: what is acknowledged is durable and numbered. An
 * update whose connection is lost is repeated under the same number.
 * In a cluster, journaled_shard.h writes the table instead. attached/update.h writes an attached table.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "model/collection_info.h"
#include "model/placement.h"
#include "model/update.h"
#include "postgres/pool.h"
#include "shard/attached/ordered_commits.h"
#include "shard/commit_queue.h"
#include "shard/read_request.h"
#include "shard/shard_schema.h"
#include "shard/update_outcome.h"

namespace vecext::shard {

struct OperationRecord;
struct ReadTarget;

struct ShardState {
	uint64_t collection = 0; /* its number */
	uint32_t shard = 0;
	uint64_t operation = 0; /* of the last one */
	uint64_t points = 0;
	model::Stamp stamp = 0; /* as in ShardPlacement::tables */
	bool is_bare = false;   /* it has only its primary key, until a transfer has filled it */
};

std::string shard_table(uint64_t collection, uint32_t shard); /* "c17_s0" */

class LocalShard {
public:
	using Time = std::chrono::steady_clock::time_point;

	LocalShard(std::shared_ptr<postgres::Pool> pool, const ShardState &state, const TableShape &shape = {});

	const std::string &table() const { return table_; } /* with its schema */
	uint64_t points() const { return points_; }
	uint64_t operations() const { return operation_; } /* the number of the last */
	model::ShardId id() const { return state_.shard; }
	model::Stamp stamp() const { return state_.stamp; }

	/* The result holds the request's Answer type. */
	ReadAnswer read(const ShardSchema &schema, const ReadRequest &request, model::Deadline deadline);

	/* On a single node. The operation gets a number and is committed, unless earlier ones or a lock last beyond
	 * `until`. If its outcome stays unknown, it cannot take effect after the next one. Vectors are as_stored().
	 * Once its client has gone, it is not repeated, because that client may have written through the view since. */
	UpdateOutcome update(const ShardSchema &schema, const model::UpdateOperation &operation, model::Deadline until);

	/* Before a write outside the shard's turn: no update whose outcome is unknown can take effect afterwards. False if
	 * such an update holds its locks beyond `until`. */
	[[nodiscard]] bool shut_out_abandoned(Time until);

	OrderedCommits &attached_commits() { return attached_commits_; }

	/* Adds what SQL has written to the counters, as one operation. Does nothing if the shard stays busy. */
	void fold_sql_writes(Time begin_until);

	/* Whether a search has read many of these vectors for lack of an index, since the last call. */
	bool take_scan(const VectorColumn &vector);

	/* The partial_indexes() of the reads since the last call. Each comes at most once a minute, built or not. */
	std::map<std::string, std::string> take_partial_indexes();

	/* Runs DDL while no update goes on. */
	void change_table(const std::string &sql, model::Deadline deadline);

	/* On a single node: takes the catalog's counters if they are ahead, as after a recovery. */
	void catch_up(const ShardState &stored);

	/* After journaled_shard.h has written the table. An attached table gets an estimate. */
	void set_counters(uint64_t operation, uint64_t points);

private:
	/* How many points had a value in each indexed field when they were last counted. */
	struct FieldCounts {
		std::string sql;
		std::vector<uint64_t> points;
		uint64_t operation = 0;
		Time keep_until;
	};

	ReadTarget target(const ShardSchema &schema) const; /* may ask PostgreSQL for the extension */
	ShardStatus table_status(const ShardSchema &schema, const StatusRead &read, model::Deadline deadline);
	std::vector<uint64_t> points_with_values(const ShardSchema &schema, const std::vector<IndexedField> &fields,
											 model::Deadline deadline);
	void note_partial_indexes(std::map<std::string, std::string> definitions);
	void note_scan(const VectorColumn &vector, const VectorSearch &search);

	/* With writing_ held. A positive `patience` is how long each lock is awaited. */
	void commit(const ShardSchema &schema, CommitQueue::Group group, std::chrono::milliseconds patience);
	void record(size_t operations, const std::function<postgres::Result(postgres::Connection &)> &write);
	void record_at_once(std::vector<postgres::Statement> &changes, postgres::Isolation isolation);
	void record_under_locks(const ShardSchema &schema, CommitQueue::Group group,
							std::span<const postgres::Statement> changes, std::chrono::milliseconds patience);
	void record_sql_writes();
	OperationRecord record_of(uint64_t operation) const;

	std::shared_ptr<postgres::Pool> pool_;
	ShardState state_;
	std::string table_;
	CommitQueue queue_;
	std::timed_mutex writing_;
	std::atomic<bool> is_in_doubt_ = false; /* the last transaction may still commit; set under writing_ */
	uint64_t recorded_ = 0;                 /* the last operation that this object has committed, under writing_ */
	OrderedCommits attached_commits_;
	std::atomic<uint64_t> operation_;
	std::atomic<uint64_t> points_;

	std::mutex counts_mutex_;
	FieldCounts counts_;

	std::mutex scanned_mutex_;
	std::set<std::string> scanned_; /* columns */
	std::map<std::string, std::string> wanted_indexes_;
	std::map<std::string, Time> not_wanted_until_; /* by suffix */
};

} /* namespace vecext::shard */
