/*
 * row_versions.cpp: see row_versions.h.
 */
#include "shard/sql/row_versions.h"

#include <fmt/format.h>

#include "postgres/own_names.h"

namespace vecext::shard {

std::string raise_version_sql(const std::string &offer)
{
	return "version = greatest(t.version + 1, " + offer + ")";
}

std::string versions_sql(const std::string &table, std::span<const model::PointId> ids, RowLock lock,
						 postgres::Parameters *parameters)
{
	return fmt::format("SELECT (SELECT t.version FROM {} AS t WHERE t.id{}u.id{})"
					   " FROM unnest({}) WITH ORDINALITY AS u (id, row) ORDER BY u.row",
					   table, postgres::own_operator("="), lock == RowLock::kNone ? "" : " FOR NO KEY UPDATE",
					   parameters->add_point_ids(ids));
}

std::optional<model::PointId> first_outdated(std::span<const model::PointId> ids, const postgres::Result &versions,
											 const model::RowGuard &guard)
{
	for (int row = 0; row < versions.rows(); row++)
		if (versions.is_null(row, 0) != guard.are_new ||
			(!guard.are_new && static_cast<uint64_t>(versions.integer(row, 0)) != guard.read.at(ids[row]).version))
			return ids[row];
	return std::nullopt;
}

} /* namespace vecext::shard */
