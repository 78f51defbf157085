/*
 * bulk_writer.h: writes the segment of an index under construction, past shared buffers.
 */
#pragma once

#include "inverted/pages/pages.h"
#include "pages/bulk_pages.h"

namespace vecext::inverted {

class BulkWriter final : public postings::PageWriter {
public:
	BulkWriter(Relation index, uint64 number);

	postings::Block allocate() override;
	void write(postings::Block block, PageKind kind, const uint8_t *content, size_t size) override;
	void check_interrupts() override;

	void finish();

private:
	pages::BulkPages pages_ = {};
	uint64 number_;
	uint32 waiting_ = 0; /* allocated, and not in the file yet */
};

} /* namespace vecext::inverted */
