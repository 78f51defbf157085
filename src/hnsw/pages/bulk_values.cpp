/* bulk_values.cpp: see bulk_values.h. */
#include "hnsw/pages/bulk_values.h"

#include "hnsw/pages/value_pages.h"

namespace vecext::hnsw {

ValueRef BulkValues::add(const RowId &row, const void *data, uint32 bytes)
{
	const auto *from = static_cast<const uint8 *>(data);
	const LaterChunks later =
		write_later_chunks(row, from, bytes, [&](const ValueChunk &head, const uint8 *part, uint32 size) {
			return add_chunk(head, part, size);
		});
	return add_chunk({later.next.block, later.next.item, row, bytes}, from, later.first_bytes);
}

ValueRef BulkValues::add_chunk(const ValueChunk &head, const uint8 *data, uint32 bytes)
{
	const uint32 page = page_with(room_for_chunk(bytes));
	return put_chunk(index_, pages_->page(0, page), pages_->next() + page, head, data, bytes);
}

/* The ends of values that take a little more than whole pages share some. */
uint32 BulkValues::page_with(Size room)
{
	if (begun_ > 0 && room_on(begun_ - 1) >= room)
		return begun_ - 1;
	if (begun_ > 0 && room_on(roomy_) >= room)
		return roomy_;
	if (begun_ == pages::BulkPages::kPagesAtOnce)
		finish();
	else if (begun_ > 0 && room_on(begun_ - 1) > room_on(roomy_))
		roomy_ = begun_ - 1;
	init_page(pages_->page(0, begun_), PageKind::kValue);
	return begun_++;
}

void BulkValues::finish()
{
	pages_->append(0, begun_);
	begun_ = roomy_ = 0;
}

} /* namespace vecext::hnsw */
