/*
 * table_shape.h: the SQL for the parts of a point in the row t.
 *
 * A collection's own table has the columns id, version, payload, v1, v2, ... Reads see an attached table through a
 * subquery with id, version, v1, v2, ... and c1, c2, ... in place of the payload. The planner dissolves that
 * subquery, so the table's indexes serve. The id keeps its type, whose order is that of point_id.
 */
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "model/point_id.h"

namespace vecext::postgres {
class Parameters;
}

namespace vecext::shard {

struct AttachedColumn;
struct AttachedTable;

/* The storage of points: their tables and the catalog's. */
inline constexpr char kStorageSchema[] = "qdrant_storage";

struct TableShape {
	std::shared_ptr<const AttachedTable> attached; /* null for a collection's own table */
	bool takes_sql_writes = false;                 /* so the counter in memory may lag */
	bool is_target = false;                        /* t is the attached table itself, as in an UPDATE */

	std::string id() const; /* in the column's type */
	std::string point_id() const;
	std::string compare_id(std::string_view relation) const; /* id() and an operator, for an element of id_array() */
	std::string vector(const std::string &column) const;

	/* An array to compare id() with. It lacks the ids that the column cannot hold. */
	std::string id_array(std::span<const model::PointId> ids, postgres::Parameters *parameters) const;
	std::string has_id(std::span<const model::PointId> ids, postgres::Parameters *parameters) const;

	/* Objects that are never NULL: the whole payload, and a cheaper one that has all that the path finds. */
	std::string payload() const;
	std::string payload_for(const std::string &path) const;

	/* The rest is only for attached tables. */
	std::string subquery() const;
	std::string is_point() const;
	std::string has_id_from(const model::PointId &first, postgres::Parameters *parameters) const;
	std::string value(const AttachedColumn &column) const;
	std::string members() const; /* the object in the payload column, or an empty one */
};

} /* namespace vecext::shard */
