/*
 * query_error.h: which failures belong to one query of a batch, and how they are reported.
 */
#pragma once

#include <functional>
#include <vector>

#include "model/error.h"
#include "model/query.h"

namespace vecext::collection::queries {

/* A query names a point that does not exist. */
class MissingPoint : public model::Error {
public:
	explicit MissingPoint(const model::PointId &id) : Error(model::point_not_found(model::to_string(id))), id_(id) {}

	const model::PointId &id() const { return id_; }

private:
	model::PointId id_;
};

/* The points of a query, or the error that it has caused. Timeouts and failures of shards concern the whole batch, so they are thrown. */
model::QueryOutcome outcome_of(const std::function<std::vector<model::ScoredPoint>()> &query);

} /* namespace vecext::collection::queries */
