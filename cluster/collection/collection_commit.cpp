/*
 * collection_commit.cpp: writes the rows of a COMMIT from SQL, whole or not at all.
 *
 * One shard's part is whole by itself. For more, a cluster reserves the points at their leaders (rows/reserving.h),
 * compares their versions, and then writes. A single node uses one transaction (rows/row_transaction.h).
 */
#include "collection/attached/refusals.h"
#include "collection/collection.h"
#include "collection/limits/strict_mode.h"
#include "collection/limits/update_checks.h"
#include "collection/rows/open_commits.h"
#include "collection/rows/reads.h"
#include "collection/rows/writes.h"
#include "postgres/disk_room.h"
#include "shard/local_shard.h"

namespace vecext::collection {

namespace {

using RowOperations = std::vector<model::UpdateOperation>;

const shard::Selector &key_of_rows(const model::UpdateOperation &operation)
{
	return std::visit([](const auto &request) -> const shard::Selector & { return request.shard_key; }, operation);
}

WantedPoints points_of_rows(const RowOperations &operations)
{
	WantedPoints wanted;
	for (const model::UpdateOperation &operation : operations)
		wanted.points.push_back({{model::named_ids(operation), std::nullopt, true}, key_of_rows(operation)});
	return wanted;
}

bool are_split(const State &state, const RowOperations &operations)
{
	return operations.size() > 1 || points_of_rows(operations).by_shard(state).size() > 1;
}

WantedPoints points_of_step(const model::CommitStep &step)
{
	std::map<rows::Field, std::vector<model::PointId>> by_key;
	for (const model::CommitStep::Point &point : step.points)
		by_key[point.key].push_back(postgres::read_point_id(point.id));
	WantedPoints wanted{step.commit, {}, (step.serial & rows::kTakesTurn) != 0, step.share != rows::Share::kFurther};
	for (auto &[key, ids] : by_key)
		wanted.points.push_back({{std::move(ids), std::nullopt, true}, written_key(key)});
	return wanted;
}

void require_unchanged_rows(Collection &target, const RowOperations &operations, rows::Write kind,
							model::Deadline until)
{
	for (const model::UpdateOperation &operation : operations) {
		const model::RowGuard *guard = model::guard_of(operation);
		const auto compare = [&](const State &now) {
			return first_changed(now, key_of_rows(operation), *guard, until);
		};
		if (const auto id = guard ? target.with_state(compare) : std::nullopt)
			throw model::changed_since_read(*id, kind);
	}
}

/* ---- on a single node ---- */

auto hold_columns_in_time(Collection &target, const model::UpdateParams &params)
{
	auto columns = target.hold_columns(params.begin_until());
	if (!columns)
		throw model::update_timed_out(params);
	return columns;
}

/* A RowTransaction takes no number of an operation, so by itself it would not refuse them. */
void shut_out_abandoned_updates(const State &state, const model::UpdateParams &params)
{
	for (const auto &table : state.shards.local())
		if (!table->shut_out_abandoned(params.begin_until()))
			throw model::update_timed_out(params);
}

/* SqlWatch would do it within a second, also after a failure here. */
void count_written_rows(Collection &target, model::ShardId shard)
{
	const auto soon = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);
	if (const auto columns = target.hold_columns(soon))
		if (const auto table = target.state()->shards.find_local(shard))
			table->fold_sql_writes(soon);
}

/* After a dry run, a session may write the rows itself (src/foreign/view_writer.h). Strict mode then needs the counts
 * of the sessions before it. The claim ends before the session writes, and the view's trigger takes over. */
void admit_callers_writes(Collection &target, const model::RowWrites &writes, const model::UpdateParams &params)
{
	constexpr uint64_t kMostBytes = uint64_t{1} << 50;
	const postgres::RoomClaim room(target.number(), {std::min(writes.bytes_to_come, kMostBytes)});
	const auto columns = hold_columns_in_time(target, params);
	const StatePtr now = target.live_state();
	shut_out_abandoned_updates(*now, params);
	if (StrictMode(now->stored.config, now->schema).limits())
		for (const auto &table : now->shards.local())
			table->fold_sql_writes(params.begin_until());
}

/* The operations were prepared for `known`. */
void write_in_transaction(Collection &target, const shard::Columns &known, const RowOperations &operations,
						  RowTransaction &transaction)
{
	const std::shared_ptr<Collection> owner(target.shared_from_this(), &target);
	const StatePtr now = target.live_state();
	for (const model::UpdateOperation &operation : operations) {
		check_prepared(now->schema, known, operation);
		for (const shard::UpdatePart &part : now->shards.layout().split(operation)) {
			if (const auto moved = first_rerouted(*now, part))
				throw model::changed_since_read(*moved, rows::Write::kUpdate);
			if (transaction.write(*now, part) != 0)
				transaction.sequels[{target.number(), part.shard}] = [owner, shard = part.shard] {
					count_written_rows(*owner, shard);
				};
		}
	}
}

void write_on_node(Collection &target, const State &state, const RowOperations &operations, uint64_t commit,
				   const model::UpdateParams &params, OpenCommits &commits)
{
	postgres::Growth growth;
	for (const model::UpdateOperation &operation : operations)
		growth += growth_of(operation);
	const auto write = [&](RowTransaction &transaction) {
		write_in_transaction(target, state.schema.columns(), operations, transaction);
	};
	const postgres::RoomClaim room(target.number(), growth);
	if (commit != 0)
		return commits.resume(commit, 0, params, write);
	auto columns = hold_columns_in_time(target, params);
	shut_out_abandoned_updates(*target.live_state(), params);
	const RowTransaction::Sequels sequels = commits.run_alone(params, write);
	columns.unlock();
	run_sequels(sequels);
}

model::Receipt step_on_node(Collection &target, const model::CommitStep &step, const model::UpdateParams &params,
							OpenCommits &commits)
{
	if (step.step == rows::Step::kAwaitTurn) /* a node's commits appear at once */
		return {};
	if (step.step == rows::Step::kReserve) {
		WantedPoints wanted = points_of_step(step);
		/* It only inserts. PostgreSQL would count the locking of its points as a read. */
		if ((step.serial & rows::kIsSerializable) && !(step.serial & rows::kHasRead))
			wanted.points.clear();
		const auto lock = [&](RowTransaction &transaction) {
			const StatePtr now = target.live_state();
			transaction.lock(*now, wanted);
			if (step.serial & rows::kHasRead)
				transaction.count_as_reader(*now);
		};
		if (step.receipt.transaction == 0) {
			const auto columns = hold_columns_in_time(target, params);
			shut_out_abandoned_updates(*target.live_state(), params);
			return {commits.begin_or_resume(step.commit, (step.serial & rows::kIsSerializable) != 0, params, lock), {}};
		}
		commits.resume(step.commit, step.receipt.transaction, params, lock);
		return step.receipt;
	}
	if (step.step == rows::Step::kRenew) {
		commits.resume(step.commit, step.receipt.transaction, params, [](RowTransaction &) {});
		return step.receipt;
	}
	RowTransaction::Sequels sequels;
	if (step.step == rows::Step::kCommit)
		commits.resume(step.commit, step.receipt.transaction, params,
					   [&](RowTransaction &transaction) { sequels = transaction.commit(); });
	commits.end(step.commit);
	run_sequels(sequels);
	return {};
}

/* ---- in a cluster ---- */

std::set<model::ShardId> reserve_at_leaders(Collection &target, const WantedPoints &wanted,
											const model::UpdateParams &params)
{
	return target.with_state([&](const State &now) { return reserve_points(now, wanted, params); });
}

/* The reservation lasts as long as the result. */
std::shared_ptr<void> reserve_for_request(Collection &target, RowOperations *operations,
										  const model::UpdateParams &params)
{
	WantedPoints wanted = points_of_rows(*operations);
	wanted.commit = model::random_commit_number();
	for (model::UpdateOperation &operation : *operations)
		model::set_commit(&operation, wanted.commit);
	return {nullptr, [&target, commit = wanted.commit, shards = reserve_at_leaders(target, wanted, params)](void *) {
				release_points(*target.state(), commit, shards);
			}};
}

/* The caller's number could release what another commit holds. */
void await_turn(Collection &target, const model::UpdateParams &params)
{
	const WantedPoints turn{.commit = model::random_commit_number(), .points = {}, .is_serial = true};
	const std::set<model::ShardId> shards = reserve_at_leaders(target, turn, params);
	release_points(*target.state(), turn.commit, shards);
}

model::Receipt step_in_cluster(Collection &target, const model::CommitStep &step, const model::UpdateParams &params)
{
	model::Receipt receipt = step.receipt;
	if (step.step == rows::Step::kReserve)
		receipt.shards.merge(reserve_at_leaders(target, points_of_step(step), params));
	else if (step.step == rows::Step::kAwaitTurn)
		await_turn(target, params);
	else if (step.step == rows::Step::kRelease)
		release_points(*target.state(), step.commit, std::exchange(receipt.shards, {}));
	else if (step.step == rows::Step::kCommit || !renew_points(*target.state(), step.commit, receipt.shards))
		throw model::reservation_expired();
	return receipt;
}

} /* namespace */

model::Receipt Collection::take_commit_step(const model::CommitStep &step, const model::UpdateParams &params,
											OpenCommits &commits)
{
	refuse_rows_of_table(settled_state()->stored);
	context_.pool->expect_update();
	return context_.network ? step_in_cluster(*this, step, params) : step_on_node(*this, step, params, commits);
}

/* A commit that holds points takes no permit, because the permits' holders may be waiting for those points. */
void Collection::write_rows(const model::RowWrites &writes, const model::UpdateParams &params, OpenCommits &commits)
{
	const scheduling::Permit permit = writes.commit == 0 ? update_permit(params) : nullptr;
	const auto start = std::chrono::steady_clock::now();
	const model::Deadline until = params.begin_until();
	const StatePtr now = settled_state();
	if (writes.only_checks && !context_.network)
		admit_callers_writes(*this, writes, params);
	RowOperations operations = checked_rows(*now, writes, until);
	if (!writes.was_checked)
		take_writes(*now, operations, until);
	if (writes.only_checks)
		return require_unchanged_rows(*this, operations, writes.kind, until);

	context_.pool->expect_update();
	const Traffic written = traffic_of(operations);
	const bool is_split = are_split(*now, operations);
	if (!context_.network && (is_split || writes.commit != 0 || writes.kind != rows::Write::kInsert)) {
		write_on_node(*this, *now, operations, writes.commit, params, commits);
	} else {
		const auto held = is_split && writes.commit == 0 ? reserve_for_request(*this, &operations, params) : nullptr;
		if (is_split && (writes.commit == 0 || !writes.was_checked))
			require_unchanged_rows(*this, operations, writes.kind, until);
		write_by_shards(*now, std::move(operations), writes, params);
	}
	usage_.add_write(written, start);
}

RowOperations Collection::checked_rows(const State &state, const model::RowWrites &writes, model::Deadline until)
{
	refuse_rows_of_table(state.stored);
	if (writes.kind != rows::Write::kDelete && !state.shards.local().empty())
		context_.quota->check_growth();
	const model::StrictModeConfig *limits = StrictMode(state.stored.config, state.schema).limits();
	auto operations =
		row_operations(state.schema, writes, limits ? limits->upsert_max_batchsize.value_or(UINT64_MAX) : UINT64_MAX);
	for (model::UpdateOperation &operation : operations) {
		check(state, operation, until);
		state.shards.layout().check_keys(operation);
		prepare(state, &operation);
		model::set_commit(&operation, writes.commit);
	}
	return operations;
}

/* The timeout begins again, so that a long wait for reservations cannot end between two shards. */
void Collection::write_by_shards(const State &state, RowOperations operations, const model::RowWrites &writes,
								 model::UpdateParams params)
{
	const bool is_one_part = !are_split(state, operations);
	if (!is_one_part)
		params.arrival.reset();
	std::optional<model::PointId> refused;
	bool has_written = false, is_late = false;
	try {
		for (size_t i = 0; i < operations.size() && !refused && !is_late; i++)
			for (const shard::UpdateOutcome &outcome : update_shards(state, std::move(operations[i]), params)) {
				is_late = is_late || !outcome.operation;
				refused = refused ? refused : outcome.missing;
				has_written = has_written || !outcome.missing;
			}
	} catch (const model::Error &error) {
		throw error.with_sqlstate(model::kPartlyWritten);
	}
	if (is_late)
		throw model::update_timed_out(params).with_sqlstate(is_one_part ? "" : model::kPartlyWritten);
	if (refused)
		throw model::changed_since_read(*refused, writes.kind)
			.with_sqlstate(has_written ? model::kPartlyWritten : model::kConcurrentChange);
}

} /* namespace vecext::collection */
