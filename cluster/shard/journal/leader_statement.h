/*
 * leader_statement.h: one statement that carries out an update, enters it in the journal, and
 * returns its effect.
 */
#pragma once

#include "shard/journal/replica_sql.h"
#include "shard/sql/update_statement.h"

namespace vecext::shard {

class LeaderStatement {
public:
	struct Operation {
		RequestId request;
		replica::Position position;
		bool has_followers = false; /* if not, no rows are returned */
		uint64_t id_weight = 0;     /* of retention.h */
	};

	/* Appends the statement. Only others of its kind may follow it. */
	LeaderStatement(const ReplicaTables &tables, const ShardSchema &schema, const Operation &operation,
					UpdateStatement update, Statements *out);

	/* Call it once. It gives the entry, the rows and the number of points. */
	journal::Change change(const postgres::Result &result);

	/* Whether the ids were too many for the journal, which now begins after this operation. That
	 * happens only without followers. */
	bool overflowed(const postgres::Result &result) const;

private:
	journal::Change change_;
	int row_columns_ = 0; /* of the result, before the totals */
};

} /* namespace vecext::shard */
