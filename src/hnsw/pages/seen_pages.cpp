/*
 * seen_pages.cpp: see seen_pages.h.
 */
#include "hnsw/pages/seen_pages.h"

#include "pg/storage/recent_buffers.h"

namespace vecext::hnsw {

namespace {

struct SeenIndex {
	pg::SeenPage metapage, empty_tail;
	uint64 empty_from; /* the number that the first row of that tail will get */
	MetaPage meta;
};

/* Indexes may share a place. The size is prime, because the OIDs of partitions come in equal steps. */
SeenIndex &seen_of(Relation index)
{
	static SeenIndex indexes[127];
	return indexes[RelationGetRelid(index) % lengthof(indexes)];
}

} /* namespace */

void remember_meta(Relation index, Buffer buffer)
{
	SeenIndex &seen = seen_of(index);
	seen.metapage = pg::see_page(index, buffer);
	memcpy(&seen.meta, meta_page(BufferGetPage(buffer)), sizeof(MetaPage));
}

void remember_empty_tail(Relation index, Buffer buffer)
{
	SeenIndex &seen = seen_of(index);
	seen.empty_tail = pg::see_page(index, buffer);
	seen.empty_from = pending_header(BufferGetPage(buffer))->first_number;
}

/* A build changes the metapage without WAL, so the bytes are compared too. */
const MetaPage *unchanged_meta(Relation index)
{
	SeenIndex &seen = seen_of(index);
	if (!seen.metapage.is_unchanged(index))
		return nullptr;
	const void *remembered = &seen.meta, *present = meta_page(BufferGetPage(seen.metapage.buffer));
	return memcmp(remembered, present, sizeof(MetaPage)) == 0 ? &seen.meta : nullptr;
}

bool has_meta_lsn(Relation index, XLogRecPtr lsn)
{
	pg::SeenPage &page = seen_of(index).metapage;
	return page.lsn == lsn && page.is_unchanged(index);
}

/* Since `state` was read, its head may have left the chain and come back behind other pages. */
bool is_chain_still_empty(Relation index, const IndexState &state)
{
	SeenIndex &seen = seen_of(index);
	return seen.empty_tail.block == state.pending_head && seen.empty_from == state.pending_head_number &&
		   seen.empty_tail.is_unchanged(index);
}

} /* namespace vecext::hnsw */
