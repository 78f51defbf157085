/*
 * update_statement.h: an update of points as one INSERT, UPDATE or DELETE.
 *
 * The caller embeds the statement in one that also records the operation. No other update of
 * the shard may run in between. A point that an unguarded update would leave as it is keeps its row and its version.
 */
#pragma once

#include <optional>
#include <string>

#include "model/update.h"
#include "postgres/pool.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

struct UpdateTarget {
	postgres::Pool &pool;
	const std::string &table;
	const ShardSchema &schema;
	uint64_t version = 0; /* that the changed points are offered; see row_versions.h */

	/* Of the points that a filter selects: */
	std::optional<model::PointId> from{}; /* lower ids are done */
	bool in_parts = false;                /* take only the first 10,000, or fewer with large payloads */

	/* The table may have this operation's effect already. Only rows of lower versions change, and none is added. */
	bool is_repeated = false;

	uint64_t points = UINT64_MAX; /* about how many the table has, if that is known */

	/* An upsert writes unchanged points too. Under READ COMMITTED, a rival could otherwise change a skipped point before
	 * this commits. Under SERIALIZABLE, looking at them would make it a reader. */
	bool is_blind = false;
};

enum class ChangedRows : uint8_t { kAny, kAtMostOne };

struct UpdateStatement {
	enum class Effect : uint8_t { kRows, kPayloads, kVectors, kDeletion };

	postgres::Parameters parameters;
	/* On the table as t. It ends in "RETURNING ... AS added": how many points each row adds. */
	std::string sql{};
	Effect effect = Effect::kRows;
	ChangedRows rows = ChangedRows::kAny;
	Columns vectors{};                       /* that it writes */
	std::optional<model::PointId> missing{}; /* as in UpdateOutcome */
	std::optional<model::PointId> resume{};  /* `from` of the next part, if there is one */
};

/* For a caller that compares the guard itself, under the locks of its rows. */
UpdateStatement unguarded_statement(const UpdateTarget &target, const model::UpdateOperation &operation);

/* A guard is compared first, so nobody else may write the table.
 * Reads the table if points must exist, or to choose a part. */
UpdateStatement update_statement(const UpdateTarget &target, const model::UpdateOperation &operation);

/* The first statement of an update's transaction. Plans are cached, and one that was made for a short table would
 * go on reading all of a long one. */
inline constexpr char kPreferIndexes[] = "SELECT set_config('enable_seqscan', 'off', true)";

/* The lock_timeout of updates. They await locks only for a moment, as postgres::retry_on_lock() needs it. */
inline constexpr char kUpdateLockTimeout[] = "100ms";

/* One statement that sets both for its transaction. */
std::string update_settings_sql();

/* Begins a transaction with those settings. */
std::string begin_update_sql(bool is_serializable = false);

/* A change that deletes the notes of what SQL has written, and returns the points that they added. */
std::string take_sql_writes_sql(uint64_t collection, uint32_t shard);

inline constexpr char kOutdatedOperation[] = "VX003"; /* an SQLSTATE */

/* No row if the catalog lacks the shard. */
std::string last_operation_sql(uint64_t collection, uint32_t shard);

struct OperationRecord {
	uint64_t collection;
	uint32_t shard;
	uint64_t operation;
	uint64_t earlier; /* an operation that was recorded, or 0. A recent one makes the statement faster. */
};

/* On a single node: runs a change, records it as that operation, and returns the shard's number of points. It raises
 * kOutdatedOperation if a later operation is recorded already, and may do so if the earlier one has been lost. */
std::string recorded_change_sql(const std::string &change, const OperationRecord &record,
								postgres::Parameters *parameters, ChangedRows rows = ChangedRows::kAny);

} /* namespace vecext::shard */
