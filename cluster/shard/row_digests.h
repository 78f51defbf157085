/*
 * row_digests.h: the digests of a replica's rows, together with its place in the shard's history.
 */
#pragma once

#include "model/inspection.h"
#include "shard/local_shard.h"

namespace vecext::shard {

/* Reads one snapshot. Throws kUnavailable if the replica is under repair or lacks a column of the request. */
model::RowDigests read_row_digests(postgres::Pool &pool, uint64_t collection, const LocalShard &shard,
								   const ShardSchema &schema, const model::DigestRequest &request,
								   model::Deadline deadline);

} /* namespace vecext::shard */
