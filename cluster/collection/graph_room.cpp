/*
 * graph_room.cpp: see graph_room.h.
 */
#include "collection/graph_room.h"

#include <algorithm>

#include "shard/sql/vector_sql.h"

namespace vecext::collection {

namespace {

uint64_t cache_bytes(postgres::Pool &pool)
{
	constexpr std::chrono::seconds kPatience{2};
	static constexpr char kCache[] = "SELECT greatest(pg_size_bytes(current_setting('effective_cache_size')),"
									 " pg_size_bytes(current_setting('shared_buffers')))";
	const postgres::Result found = pool.run(std::chrono::steady_clock::now() + kPatience,
											[](postgres::Connection &connection) { return connection.command(kCache); });
	return std::stoull(found.text(0, 0));
}

} /* namespace */

DiskGraphs disk_graphs(const StoredCollection &stored, uint64_t points)
{
	DiskGraphs graphs;
	if (stored.attached || points == 0)
		return graphs;
	for (const StoredVector &vector : stored.vectors)
		if (const shard::VectorColumn column = vector_column(stored.config, vector);
			!column.params.has_lists && shard::allows_lists(column.params, column.hnsw))
			graphs.push_back({stored.name, vector.name,
							  points * shard::on_disk_node_bytes(column, stored.config.quantization),
							  column.has_graph()});
	return graphs;
}

DiskGraphs graphs_without_room(postgres::Pool &pool, DiskGraphs graphs)
{
	DiskGraphs left_over;
	uint64_t room = graphs.empty() ? 0 : cache_bytes(pool) / 2;
	std::ranges::stable_sort(graphs, {}, &DiskGraph::bytes);
	for (DiskGraph &graph : graphs) {
		if (graph.bytes > room)
			left_over.push_back(std::move(graph));
		else if (graph.is_built)
			room -= graph.bytes;
	}
	return left_over;
}

} /* namespace vecext::collection */
