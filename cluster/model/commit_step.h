/*
 * commit_step.h: a step of a COMMIT from SQL. vecext/commit_format.h describes its message.
 */
#pragma once

#include <set>

#include "model/error.h"
#include "model/rows.h"
#include "vecext/commit_format.h"

namespace vecext::model {

/* What a commit holds in one collection. */
struct Receipt {
	uint64_t transaction = 0;  /* on a single node */
	std::set<uint32_t> shards; /* in a cluster */

	std::string bytes() const;
};

/* The points point into the message. */
struct CommitStep {
	struct Point {
		std::string_view id;
		rows::Field key;
	};

	explicit CommitStep(std::string_view message); /* throws kMalformed */

	rows::Step step = rows::Step::kReserve;
	uint64_t commit = 0;
	Receipt receipt;
	rows::Share share = rows::Share::kAll;
	uint8_t serial = 0; /* rows::SerialFlags */
	std::vector<Point> points;
};

/* For a commit or a transaction. Never 0. */
uint64_t random_commit_number();

/* Both have kConcurrentChange. */
Error reservation_expired();
Error changed_since_read(const PointId &id, rows::Write kind);

} /* namespace vecext::model */
