/*
 * residency.cpp: see residency.h. The SQL functions relation_memory() and relation_free_bytes() are here too.
 */
#include "pages/residency.h"

extern "C" {
#include "access/relation.h"
#include "access/xlog.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_authid_d.h"
#include "funcapi.h"
#include "utils/builtins.h"
}

#include "pages/free_space.h"
#include "pages/kernel_cache.h"
#include "pages/placed_files.h"
#include "pg/storage/buffer_pool.h"

namespace vecext::pages {

namespace {

/* A look into the table of buffers costs about as much as one at so many descriptors. */
constexpr BlockNumber kDescriptorsPerLookup = 16;

void find_buffered_blocks(const Residency &residency)
{
	if (residency.blocks < NBuffers / kDescriptorsPerLookup) {
		for (BlockNumber block = 0; block < residency.blocks; block++)
			residency.buffered[block] = pg::is_buffered({residency.file, MAIN_FORKNUM, block});
		return;
	}
	for (Buffer buffer = 1; buffer <= NBuffers; buffer++) {
		const pg::FilePage page = pg::page_in_buffer(buffer);
		if (pg::is_same_file(page.file, residency.file) && page.fork == MAIN_FORKNUM && page.block < residency.blocks)
			residency.buffered[page.block] = true;
	}
}

/* A standby has no files of unlogged relations. */
bool has_readable_file(Relation relation)
{
	return RELKIND_HAS_STORAGE(relation->rd_rel->relkind) && !RELATION_IS_OTHER_TEMP(relation) &&
		   (RelationIsPermanent(relation) || !RecoveryInProgress());
}

bool awaits_loader(Relation relation)
{
	PlacedFile placed = {};
	return find_placed_file(RelationGetRelid(relation), &placed) &&
		   (placed.state == LoadState::kDue || placed.state == LoadState::kLoading);
}

void require_owner_or_monitor(Relation relation)
{
	if (!pg::object_ownercheck_relation(RelationGetRelid(relation)) &&
		!has_privs_of_role(GetUserId(), ROLE_PG_READ_ALL_STATS))
		aclcheck_error(ACLCHECK_NOT_OWNER, get_relkind_objtype(relation->rd_rel->relkind),
					   RelationGetRelationName(relation));
}

Datum memory_of(Relation relation, TupleDesc descriptor)
{
	require_owner_or_monitor(relation);
	const Residency residency = find_residency(relation);
	Datum values[1 + kMemoryColumns] = {Int64GetDatum(int64{residency.blocks} * BLCKSZ)};
	bool nulls[1 + kMemoryColumns] = {};
	fill_memory_columns(relation, residency, values + 1, nulls + 1);
	return HeapTupleGetDatum(heap_form_tuple(BlessTupleDesc(descriptor), values, nulls));
}

} /* namespace */

ResidentBlocks Residency::total() const
{
	ResidentBlocks sum = {};
	for (BlockNumber block = 0; block < blocks; block++)
		count(block, &sum);
	return sum;
}

void Residency::restore_kernel_cache(BlockNumber first, BlockNumber end) const
{
	while (!is_temporary && !is_being_loaded && first < end) {
		BlockNumber next = first + 1;
		while (next < end && cached[next] == cached[first])
			next++;
		if (!cached[first])
			drop_from_kernel_cache(file, first, next);
		first = next;
	}
}

Residency find_residency(Relation relation)
{
	const BlockNumber blocks = has_readable_file(relation) ? RelationGetNumberOfBlocks(relation) : 0;
	auto *flags = static_cast<bool *>(palloc_extended(2 * Size{blocks} + 1, MCXT_ALLOC_HUGE | MCXT_ALLOC_ZERO));
	const Residency residency = {
		pg::relation_file(relation), blocks, flags, flags + blocks, RelationUsesLocalBuffers(relation),
		awaits_loader(relation)};
	if (!residency.is_temporary) {
		find_buffered_blocks(residency);
		find_in_kernel_cache(residency.file, blocks, residency.cached);
	}
	return residency;
}

void fill_memory_columns(Relation relation, const Residency &residency, Datum *values, bool *nulls)
{
	const char *state = placement_state(relation);
	const ResidentBlocks total = residency.total();
	values[0] = CStringGetTextDatum(placement_name(placement_of(relation)));
	values[1] = state != nullptr ? CStringGetTextDatum(state) : 0;
	nulls[1] = state == nullptr;
	values[2] = Int64GetDatum(static_cast<int64>(total.buffered * BLCKSZ));
	values[3] = Int64GetDatum(static_cast<int64>(total.cached * BLCKSZ));
}

} /* namespace vecext::pages */

/* NULL for a relation that is gone, so that a query over pg_class does not fail beside a DROP. */
VECEXT_FUNCTION(relation_memory)
{
	TupleDesc descriptor = nullptr;
	if (get_call_result_type(fcinfo, nullptr, &descriptor) != TYPEFUNC_COMPOSITE)
		elog(ERROR, "return type must be a row type");
	Relation relation = try_relation_open(PG_GETARG_OID(0), AccessShareLock);
	if (relation == nullptr)
		PG_RETURN_NULL();
	const Datum result = vecext::pages::memory_of(relation, descriptor);
	relation_close(relation, AccessShareLock);
	PG_RETURN_DATUM(result);
}

VECEXT_FUNCTION(relation_free_bytes)
{
	Relation relation = try_relation_open(PG_GETARG_OID(0), AccessShareLock);
	if (relation == nullptr)
		PG_RETURN_NULL();
	vecext::pages::require_owner_or_monitor(relation);
	const int64 bytes = vecext::pages::has_readable_file(relation) ? vecext::pages::reusable_bytes(relation) : 0;
	relation_close(relation, AccessShareLock);
	PG_RETURN_INT64(bytes);
}
