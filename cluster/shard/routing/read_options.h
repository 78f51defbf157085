/*
 * read_options.h: what a client says about all shard reads of its request.
 */
#pragma once

#include <string_view>

#include "model/query.h"
#include "postgres/connection.h"

namespace vecext::shard {

struct ReadOptions {
	model::Deadline deadline{};
	model::ReadConsistency consistency{};
	std::string_view affinity{}; /* as in model::ReadParams */

	bool trusts_one_replica() const
	{
		return consistency.kind == model::ReadConsistency::kFactor && consistency.factor <= 1;
	}
};

} /* namespace vecext::shard */
