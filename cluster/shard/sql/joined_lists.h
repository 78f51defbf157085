/*
 * joined_lists.h: a list that a client wrote as one condition for each value becomes one condition.
 *
 * A row is then looked up in the list, and not tested for each value. The statement also stays short enough to be
 * prepared.
 */
#pragma once

#include <optional>

#include "model/filter.h"

namespace vecext::shard {

/* A filter that the same points pass, whatever indexes there are. None for a short filter: the planner estimates a few
 * single values better than a list of unknown length. */
std::optional<model::Filter> with_joined_lists(const model::Filter &filter);

/* Alternatives that together stand for a very long list of values; none for any other condition. GIN looks at all keys
 * of a lookup for each row that it finds, so several lookups are faster than one. */
std::vector<model::Condition> pieces_of_long_list(const model::Condition &condition);

} /* namespace vecext::shard */
