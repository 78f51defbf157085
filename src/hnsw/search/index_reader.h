/*
 * index_reader.h: the index as a scan holds it, from its first query to its last.
 */
#pragma once

#include "hnsw/pages/page_graph.h"

extern "C" {
#include "utils/memutils.h"
}

namespace vecext::hnsw {

struct IndexReader {
	Relation index;
	const IndexHandle *handle;
	MemoryContext handle_context;
	MemoryContext context; /* of one query */
	PageGraph graph;       /* its scratch memory lies in `context` */
	bool ignore_killed;    /* leave out rows known to be dead to everyone */
	bool by_examples;      /* queries are values of vecquery */
	bool by_cosine;        /* an inner-product index answers <=> (cosine_query.h) */
	bool is_exact;         /* see GraphQuery */
};

/* Makes sure that reader.handle is the index's. */
inline void hold_handle(IndexReader &reader, const MetaPage &meta)
{
	if (reader.handle != nullptr && reader.handle->centre_version == meta.state.centre_version)
		return;
	MemoryContextReset(reader.handle_context);
	reader.handle = copy_handle(cached_handle(reader.index, meta), reader.handle_context);
}

} /* namespace vecext::hnsw */
