/*
 * buffer_reuse.cpp: see buffer_reuse.h. The SQL function reuse_buffers() is here too.
 */
#include <algorithm>

#include "pages/buffer_reuse.h"

extern "C" {
#include "access/relation.h"
#include "catalog/objectaddress.h"
#include "executor/instrument.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

#include "pages/placement.h"
#include "pg/storage/buffer_pool.h"
#include "pg/storage/toast.h"

namespace vecext::pages {

struct BufferReuse {
	MemoryContext context;
	Oid files[4]; /* numbers of the index, the table, TOAST and its index */
	int file_count;
	bool has_begun;
	int64 next_look; /* in blocks that this process has read */
	uint32 *marks;   /* of the page that each buffer held at first; null until the pass reads in earnest */
};

namespace {

constexpr int kReusedShare = 16, kReadsBeforeMarking = 16;

void add_file(BufferReuse *reuse, Oid relation)
{
	HeapTuple row = SearchSysCache1(RELOID, ObjectIdGetDatum(relation));
	if (!HeapTupleIsValid(row))
		return;
	reuse->files[reuse->file_count++] = reinterpret_cast<Form_pg_class>(GETSTRUCT(row))->relfilenode;
	ReleaseSysCache(row);
}

Oid toast_of(Oid table)
{
	HeapTuple row = SearchSysCache1(RELOID, ObjectIdGetDatum(table));
	if (!HeapTupleIsValid(row))
		return InvalidOid;
	const Oid toast = reinterpret_cast<Form_pg_class>(GETSTRUCT(row))->reltoastrelid;
	ReleaseSysCache(row);
	return toast;
}

/* Two pages with one mark only make a new page pass for an old one. */
uint32 mark_of(const pg::FilePage &page)
{
	constexpr uint32 kSpread = 0x9e3779b1;
	return page.file.number * kSpread + page.block;
}

void mark_buffers(BufferReuse *reuse)
{
	reuse->marks = static_cast<uint32 *>(MemoryContextAllocHuge(reuse->context, sizeof(uint32) * NBuffers));
	for (Buffer buffer = 1; buffer <= NBuffers; buffer++)
		reuse->marks[buffer - 1] = mark_of(pg::page_in_buffer(buffer));
}

void offer_new_pages(const BufferReuse &reuse)
{
	for (Buffer buffer = 1; buffer <= NBuffers; buffer++) {
		const pg::FilePage page = pg::page_in_buffer(buffer);
		if (mark_of(page) != reuse.marks[buffer - 1] && page.file.database == MyDatabaseId &&
			std::count(reuse.files, reuse.files + reuse.file_count, page.file.number) > 0)
			pg::evict_first(buffer, page);
	}
}

} /* namespace */

BufferReuse *begin_buffer_reuse(Relation relation)
{
	auto *reuse = static_cast<BufferReuse *>(palloc0(sizeof(BufferReuse)));
	reuse->context = CurrentMemoryContext;
	reuse->next_look = pgBufferUsage.shared_blks_read + kReadsBeforeMarking;
	const bool is_index = relation->rd_index != nullptr;
	if (is_index && placement_of(relation) != Placement::kPinned)
		add_file(reuse, RelationGetRelid(relation));
	const Oid table = is_index ? relation->rd_index->indrelid : RelationGetRelid(relation);
	add_file(reuse, table);
	if (const Oid toast = toast_of(table); toast != InvalidOid) {
		add_file(reuse, toast);
		add_file(reuse, pg::lock_toast_index(toast));
	}
	return reuse;
}

void reuse_buffers(BufferReuse *reuse)
{
	if (pgBufferUsage.shared_blks_read < reuse->next_look)
		return;
	if (reuse->marks == nullptr) {
		mark_buffers(reuse);
	} else {
		/* Once it has begun, it must not wait for an empty free list: the clock would turn a little each time. */
		reuse->has_begun = reuse->has_begun || !pg::has_free_buffers();
		if (!reuse->has_begun)
			return;
		offer_new_pages(*reuse);
	}
	reuse->next_look = pgBufferUsage.shared_blks_read + NBuffers / kReusedShare;
}

} /* namespace vecext::pages */

/* reuse_buffers(regclass) returns true: a condition for a statement that reads a whole table. */
VECEXT_FUNCTION(reuse_buffers)
{
	using namespace vecext::pages;
	if (fcinfo->flinfo->fn_extra == nullptr) {
		const Oid table = PG_GETARG_OID(0);
		if (pg_class_aclcheck(table, GetUserId(), ACL_SELECT) != ACLCHECK_OK)
			aclcheck_error(ACLCHECK_NO_PRIV, get_relkind_objtype(get_rel_relkind(table)), get_rel_name(table));
		Relation relation = relation_open(table, AccessShareLock);
		MemoryContext caller = MemoryContextSwitchTo(fcinfo->flinfo->fn_mcxt);
		fcinfo->flinfo->fn_extra = begin_buffer_reuse(relation);
		MemoryContextSwitchTo(caller);
		relation_close(relation, NoLock);
	}
	vecext::pages::reuse_buffers(static_cast<BufferReuse *>(fcinfo->flinfo->fn_extra));
	PG_RETURN_BOOL(true);
}
