/*
 * index_handle.h: what a backend knows of an index: its format, the layouts of
 * its records, the space that its codes are taken in.
 *
 * Cached in the relcache entry (rd_amcache: one chunk that goes with the entry)
 * and remade when the centre of the codes has changed.
 */
#pragma once

#include "hnsw/pages/options.h"
#include "hnsw/pages/pages.h"
#include "pg/arena.h"

#include "vecext/hnsw/distance.h"

namespace vecext::hnsw {

struct IndexHandle {
	Size chunk_bytes; /* of the whole cache chunk */
	IndexFormat format;
	NodeLayout layouts[2]; /* level 0, above */
	uint32 centre_version;
	CodeSpace space; /* if has_space(); points into the chunk */

	bool coded() const { return format.code_bits != 0; }        /* edges have codes */
	bool has_space() const { return format.pending_bits != 0; } /* they or pending rows have */
	bool compact() const { return format.compact != 0; }        /* nodes have codes of their own */
	Metric metric() const { return static_cast<Metric>(format.metric); }
	ElementType element() const { return static_cast<ElementType>(format.element); }
	GraphDistance distance() const
	{
		GraphDistance distance;
		distance.init(metric(), element(), format.dims, kernels());
		return distance;
	}
	uint32 value_bytes(const void *data) const { return value_size(element(), format.dims, data); }
	/* Where the value of a node that fills a page begins there. */
	Size lone_value_offset() const { return kPageContent + layouts[0].value_offset; }
};

/* The handle of an index whose metapage reads `meta`. Lives in the relcache: it
 * is gone after anything that may take invalidation messages (locking or opening
 * a relation, catalog access). */
const IndexHandle *cached_handle(Relation index, const MetaPage &meta);

/* A handle of one's own, in `context`. */
const IndexHandle *copy_handle(const IndexHandle *handle, MemoryContext context);

} /* namespace vecext::hnsw */
