/*
 * index_builder.h: builds a collection's indexes on the local shards, and gives them their placements.
 *
 * A new payload index is built at once, while the shard's updates wait, on a single node and on a
 * peer with few points. All other builds run in the background, beside updates, while searches use
 * what was there before. A table that a transfer has filled takes no updates until it has its indexes.
 * Calls may come from any thread.
 */
#pragma once

#include "base/scheduling/table_turns.h"
#include "collection/index_builds.h"
#include "collection/state.h"

namespace vecext::collection {

/* What a builder needs from the collection that owns it. A running build keeps that alive. */
class IndexHost : public std::enable_shared_from_this<IndexHost> {
public:
	using Amend = std::function<std::optional<StoredCollection>(const State &)>;

	virtual ~IndexHost() = default;
	virtual StatePtr state() const = 0;
	virtual bool is_dropped() const = 0;

	/* Calls `change` while no other change runs, and stores what it returns. The caller must hold no turn. */
	virtual void amend(const Amend &change) = 0;
};

class IndexBuilder {
public:
	IndexBuilder(IndexHost &host, const CollectionContext &context, scheduling::TableTurns &turns)
		: host_(host), context_(context), turns_(turns)
	{
	}

	const IndexBuilds &builds() const { return builds_; }

	/* Whether the field's index is still to be built here. Throws the error of a failed build. */
	bool lacks_field_index(const std::string &path) const;
	bool await_field_index(const std::string &path, model::Deadline deadline) const; /* false if it still lacks it */

	/* Within a change, before the catalog has the index. A build that meets a lock, or outlasts the TimedChange, is
	 * left to the background. On a peer, so is any that fails. */
	void build_at_once(const scheduling::TableTurns::Turn &held, const std::string &path, shard::PayloadIndex *index);

	/* After a change: starts a build for each index that is wanted in a new way, and sets the new placements. */
	void follow_change(const StoredCollection &before);
	/* Starts a build for each vector that an earlier search has scanned for lack of an index, and for each
	 * partial index that an earlier filter could have used. */
	void follow_scans(const State &state);
	/* Starts the builds that a restart interrupted or that failed. */
	void resume();
	/* Starts to build all indexes of a bare table. Throws the error of an earlier attempt. */
	void submit_table_build(const std::shared_ptr<shard::LocalShard> &table);

	/* Both cancel the running builds' statements. After interrupt(), the builds begin again. */
	void cancel();
	void interrupt();

	/* Whether the running build has waited for other transactions for longer than it has worked. To begin it again then
	 * costs less than the wait has. False behind a pooler, which hides the session. For one change at a time. */
	bool is_stalled();

	/* Sets the indexes' placements and the tables' options. A failure is logged, and the next change tries again. */
	void place();
	void forget_placements() { is_placed_ = false; } /* after tables were exchanged */

private:
	void submit_build(const std::string &suffix, const MissingIndex &index);
	void submit_build(IndexWorker &worker, const std::string &key, const std::string &task, const std::string &subject,
					  IndexWorker::Job build);
	void run_build(postgres::Connection &connection, uint64_t number, const std::string &subject,
				   const IndexWorker::Job &build);
	void want_scan_index(const std::string &column);
	void submit_partial_build(const std::shared_ptr<shard::LocalShard> &table, const std::string &suffix,
							  const std::string &definition);
	bool build_partial_index(postgres::Connection &connection, const shard::LocalShard &table,
							 const std::string &suffix, const std::string &definition);
	void retry_with_more_room(const std::exception &failure);
	bool is_ending() const;
	void build_index(postgres::Connection &connection, const std::string &suffix);
	void index_table(postgres::Connection &connection, const shard::LocalShard &table);
	void build_on_bare(postgres::Connection &connection, const shard::LocalShard &table, const std::string &suffix,
					   const std::string &definition);
	bool build_on(postgres::Connection &connection, const shard::LocalShard &table, const std::string &suffix,
				  const std::string &definition);
	/* With a turn for builds held. */
	void replace_index(postgres::Connection &connection, const shard::LocalShard &shard, const std::string &name,
					   const std::string &definition);
	void drop_unfinished_index(postgres::Connection &connection, const std::string &index);

	IndexHost &host_;
	const CollectionContext &context_;
	scheduling::TableTurns &turns_;
	IndexBuilds builds_;
	std::atomic<uint64_t> interruptions_ = 0;
	std::atomic<int> building_backend_ = 0; /* during replace_index() */
	std::atomic<std::chrono::steady_clock::time_point> building_since_;
	std::chrono::steady_clock::time_point next_look_; /* of is_stalled() */
	std::mutex partial_mutex_;
	std::map<std::string, std::chrono::steady_clock::time_point> partial_known_until_; /* those built or queued */
	std::mutex placing_;
	std::atomic<bool> is_placed_ = false;
};

} /* namespace vecext::collection */
