/*
 * graph_room.h: which graphs of vectors on disk are too large for this node's memory.
 *
 * A walk reads hundreds of scattered pages, so a graph that is not in memory is several times as slow as lists.
 * The two are equally fast when the graph takes about half of PostgreSQL's cache.
 */
#pragma once

#include "collection/catalog/stored_collection.h"
#include "postgres/pool.h"

namespace vecext::collection {

/* The graph of a vector that lists could serve too. */
struct DiskGraph {
	std::string collection, vector;
	uint64_t bytes = 0;    /* an estimate, as if each point had the vector */
	bool is_built = false; /* a bulk load may put that off, as with m = 0 */

	bool operator==(const DiskGraph &) const = default;
};

using DiskGraphs = std::vector<DiskGraph>;

/* With so many points on this node. */
DiskGraphs disk_graphs(const StoredCollection &stored, uint64_t points);

/* Asks PostgreSQL for the size of its cache, unless there is no graph. The smallest graphs get the room. */
DiskGraphs graphs_without_room(postgres::Pool &pool, DiskGraphs graphs);

} /* namespace vecext::collection */
