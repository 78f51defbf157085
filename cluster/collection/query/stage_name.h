/*
 * stage_name.h: what a trace calls a stage of a query.
 */
#pragma once

#include <string>

#include "collection/query/plan.h"

namespace vecext::collection::queries {

/* `stage 0: nearest "image" limit 100`, or `stage 2: rrf`. */
std::string stage_name(size_t place, const Stage &stage);

} /* namespace vecext::collection::queries */
