/*
 * graph_room.cpp: see graph_room.h.
 */
#include "collection/graph_room.h"

#include <fmt/format.h>

#include <algorithm>

#include "shard/sql/vector_sql.h"

namespace vecext::collection {

namespace {

postgres::Result select_rows(postgres::Pool &pool, const std::string &sql)
{
	const model::Deadline deadline = std::chrono::steady_clock::now() + std::chrono::seconds(2);
	return pool.run(deadline, [&](postgres::Connection &connection) { return connection.command(sql, deadline); });
}

/* Few points may have a named vector. The files alone would not do, because they keep the room of deleted points. */
void limit_to_files(postgres::Pool &pool, DiskGraphs *graphs)
{
	static constexpr char kSizes[] =
		"SELECT (SELECT least(bytes, sum(coalesce(pg_relation_size(to_regclass(name)), bytes)))"
		" FROM unnest(names::text[]) name) FROM (VALUES {}) graph (place, bytes, names) ORDER BY place";
	std::vector<std::string> rows;
	rows.reserve(graphs->size());
	for (const DiskGraph &graph : *graphs)
		rows.push_back(fmt::format("({}, {}, '{{{}}}')", rows.size(), graph.bytes, fmt::join(graph.indexes, ",")));
	const postgres::Result sizes = select_rows(pool, fmt::format(kSizes, fmt::join(rows, ", ")));
	for (int row = 0; DiskGraph & graph : *graphs)
		graph.bytes = std::stoull(sizes.text(row++, 0));
}

DiskGraphs left_over(DiskGraphs graphs, uint64_t room)
{
	DiskGraphs rest;
	std::ranges::stable_sort(graphs, {}, &DiskGraph::bytes);
	for (DiskGraph &graph : graphs) {
		if (graph.bytes > room)
			rest.push_back(std::move(graph));
		else if (!graph.indexes.empty())
			room -= graph.bytes;
	}
	return rest;
}

DiskGraphs graphs_of(const StoredCollection &stored, uint64_t points, const shard::ShardHolder::LocalShards &tables)
{
	DiskGraphs graphs;
	if (stored.attached || points == 0)
		return graphs;
	for (const StoredVector &vector : stored.vectors) {
		const shard::VectorColumn column = vector_column(stored.config, vector);
		if (column.params.has_lists || !shard::allows_lists(column.params, column.hnsw))
			continue;
		graphs.push_back(
			{stored.name, vector.name, points * shard::on_disk_node_bytes(column, stored.config.quantization), {}});
		for (const auto &table : tables)
			if (column.has_graph())
				graphs.back().indexes.push_back(vector_index_name(table->table(), vector));
	}
	return graphs;
}

} /* namespace */

DiskGraphs disk_graphs(const State &state)
{
	return graphs_of(state.stored, state.local_points(), state.shards.local());
}

DiskGraphs planned_disk_graphs(const StoredCollection &definition, uint64_t points)
{
	return graphs_of(definition, points, {});
}

DiskGraphs graphs_without_room(postgres::Pool &pool, DiskGraphs graphs)
{
	static constexpr char kCache[] = "SELECT greatest(pg_size_bytes(current_setting('effective_cache_size')),"
									 " pg_size_bytes(current_setting('shared_buffers')))";
	const uint64_t room = graphs.empty() ? 0 : std::stoull(select_rows(pool, kCache).text(0, 0)) / 2;
	if (left_over(graphs, room).empty())
		return {};
	limit_to_files(pool, &graphs);
	return left_over(std::move(graphs), room);
}

} /* namespace vecext::collection */
