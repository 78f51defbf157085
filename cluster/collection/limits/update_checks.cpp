/*
 * update_checks.cpp: see update_checks.h.
 */
#include "collection/limits/update_checks.h"

#include <algorithm>

#include "collection/usage_meter.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

namespace {

template <class Points> void check_prepared_points(const shard::ShardSchema &schema, const Points &points)
{
	for (const auto &point : points)
		for (const auto &[name, vector] : point.vectors)
			shard::check_fits(schema.vector(name), vector);
}

} /* namespace */

bool adds_data(const model::UpdateOperation &operation)
{
	return std::holds_alternative<model::UpsertPoints>(operation) ||
		   std::holds_alternative<model::UpdateVectors>(operation) ||
		   std::holds_alternative<model::SetPayload>(operation) ||
		   std::holds_alternative<model::OverwritePayload>(operation);
}

postgres::Growth growth_of(const model::UpdateOperation &operation)
{
	constexpr uint64_t kRowBytes = 64;
	if (!adds_data(operation))
		return {0, !std::holds_alternative<model::DeletePoints>(operation)};
	const uint64_t bytes = std::visit(
		[](const auto &request) -> uint64_t {
			const Traffic traffic = traffic_of(request);
			if constexpr (requires { request.points; })
				return traffic.payload_bytes + traffic.vector_bytes + request.points.size() * kRowBytes;
			else
				return (traffic.payload_bytes + kRowBytes) * std::max<uint64_t>(request.selection.ids.size(), 1);
		},
		operation);
	return {bytes, true};
}

void check_prepared(const shard::ShardSchema &schema, const shard::Columns &known,
					const model::UpdateOperation &operation)
{
	const shard::ShardSchema common = schema.restricted_to(known);
	if (const auto *upsert = std::get_if<model::UpsertPoints>(&operation))
		check_prepared_points(common, upsert->points);
	else if (const auto *vectors = std::get_if<model::UpdateVectors>(&operation))
		check_prepared_points(common, vectors->points);
	else if (const auto *deleted = std::get_if<model::DeleteVectors>(&operation))
		for (const std::string &name : deleted->names)
			common.vector(name);
}

} /* namespace vecext::collection */
