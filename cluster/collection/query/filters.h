/*
 * filters.h: filters of queries put together.
 */
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "model/filter.h"

namespace vecext::collection::queries {

/* Those of a level of a query and of the levels above it, from the root down. */
using SharedFilters = std::vector<std::shared_ptr<const model::Filter>>;

/* With that of the next level below, if it has one. */
SharedFilters with_filter(SharedFilters above, std::optional<model::Filter> own);

/* A filter that a point passes only if it passes each of these. Null for none. */
std::shared_ptr<const model::Filter> merged(const SharedFilters &filters);

/* None of the ids; no ids: the filter as it is. */
std::optional<model::Filter> without_ids(std::optional<model::Filter> filter, std::vector<model::PointId> ids);

/* Only these ids. */
model::Filter only_ids(const SharedFilters &filters, std::vector<model::PointId> ids);

} /* namespace vecext::collection::queries */
