/*
 * agreement.h: reads that several replicas must answer alike.
 *
 * In-sync replicas differ only while an update is on its way. Leaving out the points that differ
 * would make them vanish for a moment, and would end a scroll early. So an answer counts only as
 * a whole.
 */
#pragma once

#include "shard/routing/read_race.h"

namespace vecext::shard {

/* How many of `in_sync` must agree, for any consistency but `all`. A number is cut down to
 * `replicas`, which includes the dead ones, so it may exceed those that can be asked. */
ReadRace::Field field_for(const model::ReadConsistency &consistency, std::vector<model::PeerId> in_sync,
						  size_t replicas);

/* The answer that `field.needed` replicas gave, or nothing if they differ. Throws as ReadRace::next(). */
std::optional<ReadAnswer> agreed_answer(const Replicas &replicas, const ShardSchema &schema, const ReadRequest &request,
										const ReadOptions &options, ReadRace::Field field);

} /* namespace vecext::shard */
