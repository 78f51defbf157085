/*
 * dispatcher_commits.cpp: the requests of a COMMIT from SQL.
 *
 * Updates may wait for a commit's reservations while they keep their places in the order and in their lane. So a commit
 * that holds points of a collection takes no further place, and has a lane of its own.
 */
#include "base/scheduling/lanes.h"
#include "collection/rows/open_commits.h"
#include "collection/table_of_content.h"
#include "dispatch/cluster.h"
#include "dispatch/dispatcher.h"
#include "dispatch/update_order.h"

namespace vecext::dispatch {

namespace {

/* Returns the parameters with the request's arrival. */
model::UpdateParams enter_commit_lane(const char *kind, const std::string &name, model::UpdateParams params)
{
	params.arrival = scheduling::Worker::arrival();
	scheduling::Worker::enter_lane(kind + (" of collection `" + name + "`"), params.begin_until());
	return params;
}

template <class Row> std::vector<model::PointId> ids_of_rows(const std::vector<Row> &rows)
{
	std::vector<model::PointId> ids;
	ids.reserve(rows.size());
	for (const Row &row : rows)
		ids.push_back(postgres::read_point_id(row.id));
	return ids;
}

/* An earlier update may wait for an application's transaction, and that for this commit's rows. PostgreSQL cannot see
 * such a deadlock. */
void await_turn_with_locks(const UpdateOrder::Place &place)
{
	model::UpdateParams briefly;
	briefly.timeout_seconds = 1;
	try {
		place.await_turn(briefly);
	} catch (const model::Error &) {
		throw model::bad_request("The COMMIT has waited too long for earlier updates of its points")
			.with_sqlstate(model::kConcurrentChange);
	}
}

/* A client that has gone gets no receipt, so others would wait until its reservation expires. */
void release_if_abandoned(collection::Collection &target, const model::CommitStep &step, const model::Receipt &receipt,
						  collection::OpenCommits &commits)
{
	if (const std::atomic<bool> *gone = scheduling::Worker::watch_client(); !gone || !*gone)
		return;
	model::CommitStep release = step;
	release.step = rows::Step::kRelease;
	release.receipt = receipt;
	target.take_commit_step(release, {}, commits);
	throw model::reservation_expired();
}

} /* namespace */

void Dispatcher::write_rows(const std::string &name, const model::RowWrites &writes, const model::UpdateParams &params)
{
	const model::UpdateParams timed = enter_commit_lane(writes.commit != 0 ? "commits" : "updates", name, params);
	const auto found = cluster_ ? cluster_->find_current(name, std::nullopt, params.timeout_seconds) : toc_->get(name);
	std::optional<UpdateOrder::Place> place;
	if (writes.commit == 0)
		place.emplace(*order_, WriteSet{found->number(), ids_of_rows(writes.rows)}).await_turn(timed);
	if (writes.kind != rows::Write::kDelete)
		toc_->write_gate().require_open();
	found->write_rows(writes, timed, *commits_);
}

std::string Dispatcher::take_commit_step(const std::string &name, const model::CommitStep &step,
										 const model::UpdateParams &params)
{
	const bool is_first = step.step == rows::Step::kReserve && step.share != rows::Share::kFurther;
	const bool has_locks = commits_->is_open(step.commit);
	const bool may_wait = (is_first && !has_locks) || step.step == rows::Step::kAwaitTurn;
	const model::UpdateParams timed = enter_commit_lane(may_wait ? "reservations" : "commits", name, params);
	const auto found =
		cluster_ && is_first ? cluster_->find_current(name, std::nullopt, params.timeout_seconds) : toc_->get(name);
	std::optional<UpdateOrder::Place> place;
	if (is_first) {
		WriteSet points{found->number()};
		if (step.share == rows::Share::kAll)
			points.ids = ids_of_rows(step.points);
		place.emplace(*order_, std::move(points));
		if (has_locks)
			await_turn_with_locks(*place);
		else
			place->await_turn(timed);
	}
	const model::Receipt receipt = found->take_commit_step(step, timed, *commits_);
	if (step.step == rows::Step::kReserve)
		release_if_abandoned(*found, step, receipt, *commits_);
	return receipt.bytes();
}

} /* namespace vecext::dispatch */
