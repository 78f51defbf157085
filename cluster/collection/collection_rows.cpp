/*
 * collection_rows.cpp: reads a collection as a table of SQL (rows/).
 */
#include "collection/attached/refusals.h"
#include "collection/collection.h"
#include "collection/limits/strict_mode.h"
#include "collection/rows/reads.h"
#include "shard/sql/row_columns.h"

namespace vecext::collection {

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

} /* namespace vecext::collection */
