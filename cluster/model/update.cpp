/*
 * update.cpp: see update.h.
 */
#include "model/update.h"

namespace vecext::model {

std::chrono::seconds UpdateParams::timeout() const
{
	return std::chrono::seconds(std::min<uint64_t>(timeout_seconds.value_or(kDefaultUpdateTimeout), 1'000'000));
}

Deadline::Time UpdateParams::begin_until() const
{
	return arrival.value_or(std::chrono::steady_clock::now()) + timeout();
}

Error update_timed_out(const UpdateParams &params)
{
	return {ErrorKind::kTimeout, "Timeout error: Operation 'update' timed out after " +
									 std::to_string(params.timeout().count()) +
									 "s, waiting for others or for a change of the collection"};
}

bool selects_by_filter(const UpdateOperation &operation)
{
	const auto has_filter = [](const auto &request) {
		if constexpr (requires { request.selection; })
			return request.selection.filter.has_value();
		return false;
	};
	return std::visit(has_filter, operation);
}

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

uint64_t commit_of(const UpdateOperation &operation)
{
	if (const auto *upsert = std::get_if<UpsertPoints>(&operation))
		return upsert->commit;
	const auto *deletion = std::get_if<DeletePoints>(&operation);
	return deletion ? deletion->commit : 0;
}

void set_commit(UpdateOperation *operation, uint64_t commit)
{
	if (auto *upsert = std::get_if<UpsertPoints>(operation))
		upsert->commit = commit;
	else
		std::get<DeletePoints>(*operation).commit = commit;
}

} /* namespace vecext::model */
