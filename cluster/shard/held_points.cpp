/*
 * held_points.cpp: see held_points.h.
 */
#include "shard/held_points.h"

#include "postgres/own_names.h"
#include "shard/sql/update_selection.h"

namespace vecext::shard {

namespace {

/* Ids go before the filter, except in a deletion of vectors. */
const model::Filter *selecting_filter(const model::UpdateOperation &operation)
{
	const bool takes_both = std::holds_alternative<model::DeleteVectors>(operation);
	const auto filter = [&](const auto &request) -> const model::Filter * {
		if constexpr (requires { request.selection; })
			if (request.selection.filter && (takes_both || !request.selection.has_ids))
				return &*request.selection.filter;
		return nullptr;
	};
	return std::visit(filter, operation);
}

} /* namespace */

bool may_miss_points(const model::UpdateOperation &operation)
{
	const auto *upsert = std::get_if<model::UpsertPoints>(&operation);
	return upsert == nullptr || upsert->mode == model::UpdateMode::kUpdateOnly ||
		   (upsert->mode == model::UpdateMode::kUpsert && upsert->points.size() > 1);
}

HeldPoints::HeldPoints(const UpdateTarget &target, const model::UpdateOperation &operation)
	: select_("SELECT t.id FROM " + target.table + " AS t WHERE "),
	  is_gone_("NOT EXISTS (SELECT FROM " + target.table + " AS held WHERE held.id" + postgres::own_operator("=") +
			   "t.id FOR NO KEY UPDATE)"),
	  first_{postgres::Parameters(target.pool.types())}
{
	const std::vector<model::PointId> ids = model::named_ids(operation);
	if (const model::Filter *filter = selecting_filter(operation))
		first_.sql = select_ + selection_sql(target, {*filter, ids}, is_gone_, &first_.parameters);
	else
		first_.sql = select_ + has_id_in(first_.parameters.add_point_ids(ids)) + " AND " + is_gone_;
}

/* Each statement has a new snapshot, and looks only for the points that were deleted under the last one. */
void HeldPoints::lock(postgres::Connection &connection) const
{
	postgres::Result gone = connection.execute(first_.sql, first_.parameters, model::kNoDeadline);
	while (gone.rows() > 0) {
		std::vector<model::PointId> ids;
		ids.reserve(static_cast<size_t>(gone.rows()));
		for (int row = 0; row < gone.rows(); row++)
			ids.push_back(postgres::read_point_id(gone.bytes(row, 0)));
		postgres::Parameters parameters(connection.types());
		const std::string sql = select_ + has_id_in(parameters.add_point_ids(ids)) + " AND " + is_gone_;
		gone = connection.execute(sql, parameters, model::kNoDeadline);
	}
}

} /* namespace vecext::shard */
