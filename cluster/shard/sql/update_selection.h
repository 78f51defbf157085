/*
 * update_selection.h: the filter of an update as a condition on the shard's table, named t.
 *
 * A generic plan cannot know which condition keeps few rows, and may read the whole index of another. So updates find
 * their points as scrolls do, by the functions that read payload indexes (src/payload/read). The statement then gets
 * each row by its place, and may miss one that another transaction changes. shard/held_points.h prevents that.
 */
#pragma once

#include <span>

#include "shard/sql/update_statement.h"

namespace vecext::shard {

/* The most points in one part of an update. */
inline constexpr int kPartPoints = 10'000;

/* The points of a filter, and those of `also`. */
struct FilteredPoints {
	const model::Filter &filter;
	std::span<const model::PointId> also{};
};

/* Holds for those of the points that pass `further`, which may be empty. That is evaluated on no other row. For a
 * target in parts, it may leave out all but the first kPartPoints + 1 points from `target.from` on.
 *
 * It may ask PostgreSQL for an estimate, and throws what the pool throws. The estimate affects only the cost. */
std::string selection_sql(const UpdateTarget &target, const FilteredPoints &points, const std::string &further,
						  postgres::Parameters *parameters);

/* For rows that the statement finds by their ids. The planner uses no index for it. */
std::string row_test_sql(const model::Filter &filter, const ShardSchema &schema, postgres::Parameters *parameters);

/* `ids` is an expression of type point_id[]. */
std::string has_id_in(const std::string &ids);

} /* namespace vecext::shard */
