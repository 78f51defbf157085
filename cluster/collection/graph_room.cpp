/*
 * graph_room.cpp: see graph_room.h.
 */
#include "collection/graph_room.h"

#include <fmt/format.h>

#include <algorithm>

#include "shard/sql/vector_sql.h"

namespace vecext::collection {

namespace {

uint64_t select_bytes(postgres::Pool &pool, const std::string &sql)
{
	const model::Deadline deadline = std::chrono::steady_clock::now() + std::chrono::seconds(2);
	const auto select = [&](postgres::Connection &connection) { return connection.command(sql, deadline); };
	return std::stoull(pool.run(deadline, select).text(0, 0));
}

/* Few points may have a named vector. The files alone would not do, because they keep the room of deleted points. */
void limit_to_files(postgres::Pool &pool, DiskGraph *graph)
{
	static constexpr char kSizes[] = "SELECT least({0}, sum(coalesce(pg_relation_size(to_regclass(name)), {0})))"
									 " FROM unnest('{{{1}}}'::text[]) name";
	graph->bytes = select_bytes(pool, fmt::format(kSizes, graph->bytes, fmt::join(graph->indexes, ",")));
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
	const uint64_t room = graphs.empty() ? 0 : select_bytes(pool, kCache) / 2;
	if (left_over(graphs, room).empty())
		return {};
	for (DiskGraph &graph : graphs)
		if (!graph.indexes.empty())
			limit_to_files(pool, &graph);
	return left_over(std::move(graphs), room);
}

} /* namespace vecext::collection */
