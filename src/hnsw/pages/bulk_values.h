/*
 * bulk_values.h: values stored apart (value_pages.h) that a build appends to its index
 * past shared buffers, one after the other.
 */
#pragma once

#include "pages/bulk_pages.h"
#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

class BulkValues {
public:
	/* Until finish() nobody else may append to `pages`. */
	BulkValues(Relation index, pages::BulkPages *pages) : index_(index), pages_(pages) {}
	ValueRef add(const RowId &row, const void *data, uint32 bytes);
	void finish();

private:
	ValueRef add_chunk(const ValueChunk &head, const uint8 *data, uint32 bytes);
	uint32 page_with(Size room);
	Size room_on(uint32 page) const { return PageGetExactFreeSpace(pages_->page(0, page)); }

	Relation index_;
	pages::BulkPages *pages_;
	uint32 begun_ = 0; /* pages of the first half */
	uint32 roomy_ = 0; /* the one of these with the most room, but for the last */
};

} /* namespace vecext::hnsw */
