/*
 * graph_room.h: which graphs of vectors on disk are too large for this node's memory.
 *
 * A walk reads hundreds of scattered pages, so a graph that is not in memory is several times as slow as lists.
 * The two are equally fast when the graph takes about half of PostgreSQL's cache.
 */
#pragma once

#include "collection/state.h"

namespace vecext::collection {

/* The graph of a vector that lists could serve too. */
struct DiskGraph {
	std::string collection, vector;
	uint64_t bytes = 0;               /* an estimate, as if each point had the vector */
	std::vector<std::string> indexes; /* with their schema; none while a bulk load puts them off, as with m = 0 */

	bool operator==(const DiskGraph &) const = default;
};

using DiskGraphs = std::vector<DiskGraph>;

DiskGraphs disk_graphs(const State &state);
/* Those that new tables with so many points would need. */
DiskGraphs planned_disk_graphs(const StoredCollection &definition, uint64_t points);

/* Asks PostgreSQL for the size of its cache, unless there is no graph. Before it names a graph, it also asks for the
 * sizes of the indexes. The smallest graphs get the room. */
DiskGraphs graphs_without_room(postgres::Pool &pool, DiskGraphs graphs);

} /* namespace vecext::collection */
