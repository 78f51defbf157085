/*
 * use.h: whether a search may use a copy, and how searches cause one to be built. Nothing here waits for a lock.
 */
#pragma once

#include "hnsw/copy/shared_copy.h"
#include "hnsw/pages/index_handle.h"

namespace vecext::hnsw {

/* Which way a search went: through the copy, or through pages and why. */
enum class GraphWay : uint8 {
	kCopy,
	kLeanCopy, /* it steered, and each step read a page */
	kOff,
	kOtherIndex,  /* this kind of index has no copy */
	kOtherSearch, /* the copy does not serve this kind of search */
	kNotBuilt,
	kRefused,
	kTooCoarse, /* packed::WalkEnd */
	kChanged,   /* it was dropped or changed under the search */
	kBehind,    /* on a standby: it lacks changes that were replayed */
};

/* For EXPLAIN: "copy", "pages (not built)". */
const char *graph_way_text(GraphWay way);

struct OpenCopy {
	GraphWay way;
	const SharedCopy *copy; /* for kCopy and kLeanCopy; valid as find_copy() says */
};

/* Call it after reading the pending rows: every row that has left them is then in the copy. What was read
 * from the copy counts only if its entry is still current afterwards. No buffer may be locked. */
OpenCopy open_copy(Relation index, const IndexHandle &handle, bool serves_search);

/* The same, whatever the settings of searches say. */
OpenCopy open_ready_copy(Relation index, const IndexHandle &handle);

/* Counts a search that read so many records on pages and so many pending rows. Asks for a worker when a
 * copy is due or behind, or when pending rows slow a search of the copy down. */
void count_search(Relation index, const MetaPage &meta, GraphWay way, uint64 records, uint64 pending);

/* Whether it has lately had over ten searches a second. Only an index that has or wants a copy counts them. */
bool is_being_searched(Relation index);

/* Whether the worker should merge so many pending rows, though they are below the index's limit. */
bool merges_early(Relation index, uint64 pending);

/* In _PG_init: defines vecext.copy_memory and lets copies follow the pages. */
void define_copies();

} /* namespace vecext::hnsw */
