/*
 * update.cpp: see update.h.
 */
#include "model/update.h"

namespace vecext::model {

const RowGuard *guard_of(const UpdateOperation &operation)
{
	if (const auto *upsert = std::get_if<UpsertPoints>(&operation))
		return upsert->guard.get();
	const auto *deletion = std::get_if<DeletePoints>(&operation);
	return deletion ? deletion->guard.get() : nullptr;
}

std::vector<PointId> named_ids(const UpdateOperation &operation)
{
	std::vector<PointId> ids;
	const auto collect = [&ids](const auto &request) {
		if constexpr (requires { request.selection; })
			ids = request.selection.ids;
		else
			for (const auto &point : request.points)
				ids.push_back(point.id);
	};
	std::visit(collect, operation);
	return ids;
}

} /* namespace vecext::model */
