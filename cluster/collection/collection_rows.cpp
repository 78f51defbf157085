/*
 * collection_rows.cpp: a collection as a table of SQL (rows/).
 */
#include "collection/attached/refusals.h"
#include "collection/collection.h"
#include "collection/limits/strict_mode.h"
#include "collection/rows/reads.h"
#include "collection/rows/writes.h"
#include "shard/sql/row_columns.h"

namespace vecext::collection {

namespace {

model::Error changed_since_read(const model::PointId &id, rows::Write kind)
{
	const char *cause = kind == rows::Write::kInsertNew ? " was inserted by another transaction too"
														: " was changed, moved or deleted after it was read";
	return model::bad_request("Point " + model::to_string(id) + cause).with_sqlstate(model::kConcurrentChange);
}

} /* namespace */

/* A planner waits for the count, and can do without it. */
model::RowsDescription Collection::describe_rows(bool with_points)
{
	const StatePtr now = settled_state();
	refuse_rows_of_table(now->stored);
	model::RowsDescription description;
	for (const shard::TableColumn &column : shard::table_columns(now->schema, has_shard_keys(*now)))
		description.columns.push_back({column.foreign_name, column.type});
	try {
		const model::Deadline soon = std::chrono::steady_clock::now() + std::chrono::seconds(1);
		if (with_points && now->shards.all().size() >= now->stored.placement.size())
			description.points = now->reads({soon}).status({}).points;
	} catch (const model::Error &) {
		require_alive();
	}
	return description;
}

std::string Collection::read_rows(const model::SharedRowQuery &query, const model::ReadParams &params)
{
	const auto start = std::chrono::steady_clock::now();
	const StatePtr now = settled_state();
	refuse_rows_of_table(now->stored);
	if (const model::StrictModeConfig *limits = StrictMode(now->stored.config, now->schema).limits())
		reads_.take("Read", limits->read_rate_limit, 1);
	const shard::ReadOptions options = read_options(params);
	std::string answer;
	try {
		answer = with_state([&](const State &state) { return collection::read_rows(state, query, options); });
	} catch (const model::Error &error) {
		/* These are the words of 0.2.0. */
		if (std::string_view(error.what()).find("Malformed message from a peer: unknown read") != std::string::npos)
			throw model::bad_request("A shard is on a peer that is too old to answer SQL. Upgrade all peers");
		throw;
	}
	usage_.add_read({}, start);
	return answer;
}

/* The leaders compare the versions again. Comparing them here lets most conflicts end with nothing written. */
std::vector<model::UpdateOperation> Collection::checked_rows(const State &state, const model::RowWrites &writes,
															 model::Deadline until)
{
	const model::StrictModeConfig *limits = StrictMode(state.stored.config, state.schema).limits();
	auto operations =
		row_operations(state.schema, writes, limits ? limits->upsert_max_batchsize.value_or(UINT64_MAX) : UINT64_MAX);
	for (model::UpdateOperation &operation : operations) {
		check(state, operation, until);
		state.shards.layout().check_keys(operation);
		prepare(state, &operation);
		const model::RowGuard *guard = model::guard_of(operation);
		if (!guard || (context_.network && writes.rows.size() == 1 && !writes.only_checks))
			continue;
		const shard::Selector key = std::visit([](const auto &request) { return request.shard_key; }, operation);
		if (const auto id = with_state([&](const State &now) { return first_changed(now, key, *guard, until); }))
			throw changed_since_read(*id, writes.kind);
	}
	return operations;
}

void Collection::write_rows(const model::RowWrites &writes, const model::UpdateParams &params)
{
	const scheduling::Permit permit = update_permit(params);
	const auto start = std::chrono::steady_clock::now();
	const model::Deadline until = context_.deadline({});
	const StatePtr now = settled_state();
	refuse_rows_of_table(now->stored);
	if (writes.kind != rows::Write::kDelete && !now->shards.local().empty())
		context_.quota->check_growth();
	std::vector<model::UpdateOperation> operations = checked_rows(*now, writes, until);
	if (!writes.was_checked)
		take_writes(*now, operations, until);
	if (writes.only_checks)
		return;
	const Traffic written = traffic_of(operations);
	std::optional<model::PointId> refused;
	bool has_written = false;
	try {
		for (size_t i = 0; i < operations.size() && !refused; i++)
			for (const shard::UpdateOutcome &outcome : update_shards(*now, std::move(operations[i]), params)) {
				refused = refused ? refused : outcome.missing;
				has_written = has_written || !outcome.missing;
			}
	} catch (const model::Error &error) {
		throw error.with_sqlstate(model::kPartlyWritten);
	}
	if (refused)
		throw changed_since_read(*refused, writes.kind)
			.with_sqlstate(has_written ? model::kPartlyWritten : model::kConcurrentChange);
	usage_.add_write(written, start);
}

} /* namespace vecext::collection */
