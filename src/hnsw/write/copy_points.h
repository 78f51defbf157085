/*
 * copy_points.h: lets the writer of a compact index choose edges by the int8 vectors of its packed copy.
 *
 * Reading such a vector needs no page. The values that it returns are packed::Points in the given arena. It keeps
 * no pointer into the copy, which may be dropped at any time. The caller holds kGraphLock, or helps its holder.
 */
#pragma once

#include "hnsw/copy/shared_copy.h"
#include "hnsw/pages/index_handle.h"
#include "vecext/packed/point.h"
#include "vecext/packed/walk.h"

namespace vecext::hnsw {

class CopyPoints {
public:
	/* `handle` must outlive it. */
	void init(Relation index, const IndexHandle *handle, Arena arena);

	/* Whether the index has a full copy now. The other functions need that to have been true. */
	bool open();

	const GraphDistance &distance() const { return distance_; }
	Value round(Arena arena, const Value &value);

	/* Sets the state, the level and the row count in *header. False if the copy has no current record. */
	bool read(Arena arena, uint32 node, Value *point, NodeHeader *header) const;
	void prefetch(std::span<const uint32> nodes) const;

	/* About the `count` live nodes of level 0 that are nearest to an exact value, and some others, in no order.
	 * Empty if the copy cannot tell. */
	std::span<packed::Measured> search(Arena arena, const Value &value, uint32 count);

private:
	packed::Point *allocate(Arena arena) const;

	Relation index_ = nullptr;
	const IndexHandle *handle_ = nullptr;
	EntryRef source_ = {};
	GraphDistance distance_;
	float centre_squared_ = 0;
	float *projection_ = nullptr;
};

} /* namespace vecext::hnsw */
