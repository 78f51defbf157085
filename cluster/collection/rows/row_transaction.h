/*
 * row_transaction.h: on a single node, the PostgreSQL transaction that carries out a COMMIT of the wrapper.
 *
 * Applications write the same tables through views, and only PostgreSQL's row locks keep them away. So this
 * transaction writes as a view does (catalog/view_writes.h): outside the shards' turns, with its counts in sql_writes.
 * One thread at a time uses it. Its caller holds a collection's columns during the first call for that collection.
 */
#pragma once

#include "collection/rows/reserving.h"
#include "postgres/transaction.h"

namespace vecext::collection {

class RowTransaction {
public:
	/* What to do after the commit, without the connection and the columns. By collection and shard. */
	using Sequels = std::map<std::pair<uint64_t, model::ShardId>, std::function<void()>>;

	/* Begins it. Locks are awaited only for a moment, as postgres::retry_on_lock() needs it. A serial one runs as
	 * SERIALIZABLE, so that PostgreSQL finds write skew between it and the writers of views. */
	RowTransaction(postgres::Pool &pool, postgres::Connection &connection, bool is_serial);

	RowTransaction(const RowTransaction &) = delete;
	RowTransaction &operator=(const RowTransaction &) = delete;

	/* For a transaction that cannot be repeated any more. A deadlock then ends it or its rival. */
	void await_locks_until(model::Deadline::Time until);

	/* From then on, the columns cannot change. The caller must not wait for them again, since a change may be
	 * waiting for this transaction. */
	void lock(const State &state, const WantedPoints &wanted);

	/* Of the whole collection, for PostgreSQL's check. An extension before 0.5.0 cannot do that. */
	void count_as_reader(const State &state);

	/* Compares a guard under the rows' locks, and throws model::changed_since_read(). Returns how many points the
	 * shard has gained. */
	int64_t write(const State &state, const shard::UpdatePart &part);

	/* Whether a statement waits for one of its tables, and another one waits behind that. True after a failure. */
	bool holds_up_table() noexcept;

	/* Its error has kPartlyWritten if the outcome is unknown. */
	[[nodiscard]] Sequels commit();

	Sequels sequels;

private:
	postgres::Result lock_rows(const std::string &table, std::span<const model::PointId> ids);

	postgres::Pool &pool_;
	postgres::Connection &connection_;
	postgres::RollbackGuard rollback_{connection_};
	uint64_t version_ = 0; /* that its rows are offered */
};

/* The commit has succeeded, so their failures are only logged. */
void run_sequels(const RowTransaction::Sequels &sequels);

} /* namespace vecext::collection */
