/*
 * journal.h: a replica's position, journal and backlog in the catalog, and their copy in memory.
 *
 * Every transaction advances the counter shards.writes, and raises kStaleState unless that had
 * the value in memory. So it commits at most once, however often it is sent. After an error,
 * status() advances the counter too. It thereby waits for a transaction that is still running,
 * and shuts out one that has not begun.
 *
 * For one thread at a time.
 */
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "shard/replica/storage.h"
#include "shard/local_shard.h"
#include "shard/journal/replica_sql.h"
#include "shard/journal/retention.h"

namespace vecext::shard {

/* The last operation of a request. */
struct RequestProgress {
	UpdateOutcome outcome{};                /* without a number if there is none */
	std::optional<model::PointId> resume{}; /* set if more must follow */
};

class Journal {
public:
	struct Transaction {
		Statements statements;
		std::optional<uint64_t> pruned; /* the new base */
	};

	Journal(std::shared_ptr<postgres::Pool> pool, std::shared_ptr<LocalShard> shard, ReplicaTables tables,
			const model::WalConfig &wal);

	const replica::Status &status();
	void doubt() { in_doubt_ = true; }
	void promise(replica::Epoch epoch);
	RequestProgress progress_of(const RequestId &request);
	uint64_t id_weight() const { return retention_.id_weight(); }

	/* Both are for the last status(), and may prune up to `acknowledged`. The leader's waits for
	 * locks without a limit. It is also stale if a request has got further than `known`. */
	Transaction begin(uint64_t acknowledged) const;
	Transaction begin_request(uint64_t acknowledged, std::span<const UpdateRequest> requests,
							  const RequestProgress &known) const;

	/* Returns results as execute_all() does. status() then reads the catalog, unless advance() is called. */
	postgres::Result commit(const Transaction &transaction, std::vector<postgres::Result> *earlier = nullptr);
	void advance(const Transaction &committed, std::span<const journal::Entry *const> entries, uint64_t points);

private:
	Transaction begin_with(std::chrono::seconds lock_timeout, postgres::Statement objection,
						   uint64_t acknowledged) const;
	postgres::Statement prune(replica::Position base) const;
	void settle();
	void load_history(replica::Position base, replica::Position last);
	void load_backlog(std::string_view copy_from);
	postgres::Result update_shard_row(postgres::Statement update);
	postgres::Result run(const Statements &statements, std::vector<postgres::Result> *earlier = nullptr);

	const std::shared_ptr<postgres::Pool> pool_;
	const std::shared_ptr<LocalShard> shard_;
	const ReplicaTables tables_;

	replica::Status status_;
	Retention retention_;
	uint64_t writes_ = 0; /* that these two stand for; 0 until they are loaded */
	bool in_doubt_ = true;
	uint64_t failovers_ = 0; /* of the pool, when they were loaded */
};

/* The first statement of a replica's transactions. A timeout of 0 is none. */
postgres::Statement transaction_settings(std::chrono::seconds lock_timeout);

postgres::Statement insert_entries(const ReplicaTables &tables, std::span<const journal::Entry *const> entries);

} /* namespace vecext::shard */
