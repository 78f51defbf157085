/*
 * graph_watch.h: gives lists to the vectors on disk whose graphs outgrow this node's memory (graph_room.h).
 *
 * That is a change of metadata, so all replicas follow it. Nothing takes it back but a client's request.
 * The watch asks PostgreSQL nothing while those collections get no update and no change.
 */
#pragma once

#include "base/scheduling/periodic_task.h"
#include "collection/graph_room.h"
#include "collection/metadata/metadata_change.h"

namespace vecext::collection {

class TableOfContent;

class GraphWatch {
public:
	/* Applies a change as a client's would be. The destructor waits for it, so it must keep to the timeout. */
	using Apply = std::function<ChangeOutcome(const MetadataChange &, std::chrono::seconds timeout)>;

	GraphWatch(const TableOfContent &toc, Apply apply);

private:
	void look();

	const TableOfContent &toc_;
	const Apply apply_;
	/* As of the last look that found room for all. The operations are those of the graphs' local shards. */
	DiskGraphs fitting_;
	uint64_t operations_ = 0;
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::collection */
