/*
 * point_rows.h: the points of an update as the rows of one statement.
 */
#pragma once

#include <map>

#include "model/update.h"
#include "postgres/binary.h"

namespace vecext::shard {

/* The points by ascending id, each once: which is what one statement can take.
 * Of equal ids the last counts. */
template <class T> std::vector<const T *> unique_by_id(const std::vector<T> &points)
{
	std::map<model::PointId, const T *> by_id;
	for (const T &point : points)
		by_id[point.id] = &point;
	std::vector<const T *> unique;
	unique.reserve(by_id.size());
	for (const auto &[id, point] : by_id)
		unique.push_back(point);
	return unique;
}

inline std::string payloads_sql(const std::vector<const model::Point *> &points, postgres::Parameters *parameters)
{
	std::vector<const std::string *> payloads;
	payloads.reserve(points.size());
	for (const model::Point *point : points)
		payloads.push_back(point->payload ? &*point->payload : nullptr);
	return parameters->add_jsonbs(payloads);
}

/* Gives the FROM item u the column `payload`, parsed row by row from its `payload_text`, which has payloads_sql(). */
inline std::string with_parsed_payload(const std::string &rows)
{
	return "(SELECT u.*, u.payload_text::jsonb AS payload FROM " + rows + " OFFSET 0) AS u";
}

/* Of a point that is named twice, the vectors of both count. */
inline std::vector<model::UpdateVectors::PointVectors> merged_vectors(const model::UpdateVectors &request, size_t count)
{
	std::vector<model::UpdateVectors::PointVectors> merged;
	std::map<model::PointId, size_t> places;
	for (size_t i = 0; i < count; i++) {
		const auto &point = request.points[i];
		const auto [place, is_new] = places.try_emplace(point.id, merged.size());
		if (is_new)
			merged.push_back({point.id, {}});
		model::NamedVectors &vectors = merged[place->second].vectors;
		vectors.insert(vectors.begin(), point.vectors.begin(), point.vectors.end());
	}
	return merged;
}

} /* namespace vecext::shard */
