/*
 * bulk_writer.cpp: see bulk_writer.h.
 *
 * Pages go to the file in the order of their blocks. The few that are still unwritten by then go
 * there blank, and are replaced later.
 */
#include "inverted/write/bulk_writer.h"

#include "pg/injection.h"

namespace vecext::inverted {

BulkWriter::BulkWriter(Relation index, uint64 number) : number_(number)
{
	pages_.init(index, RelationNeedsWAL(index));
}

postings::Block BulkWriter::allocate()
{
	if (waiting_ == pages::BulkPages::kPagesAtOnce) {
		pages_.append(0, waiting_);
		waiting_ = 0;
	}
	init_page(pages_.page(0, waiting_), kBlankPage, number_);
	return pages_.next() + waiting_++;
}

void BulkWriter::write(postings::Block block, PageKind kind, const uint8_t *content, size_t size)
{
	const bool late = block < pages_.next();
	Page page = late ? pages_.page(1, 0) : pages_.page(0, block - pages_.next());
	init_page(page, kind, number_);
	append_content(page, content, size);
	if (late)
		pages_.replace(block, page);
	PAUSE_POINT("inverted_build");
	check_interrupts();
}

void BulkWriter::check_interrupts()
{
	CHECK_FOR_INTERRUPTS();
}

void BulkWriter::finish()
{
	if (waiting_ > 0)
		pages_.append(0, waiting_);
	pages_.finish();
}

} /* namespace vecext::inverted */
