/*
 * index_handle.cpp: caching an index's format.
 */
#include "hnsw/pages/index_handle.h"

extern "C" {
#include "utils/memutils.h"
}

#include "hnsw/pages/value_pages.h"

namespace vecext::hnsw {

namespace {

/* Hands out pieces of one chunk, or only counts when there is none yet. */
struct ChunkArena {
	char *base;
	Size used;

	static void *allocate(void *context, size_t bytes)
	{
		auto *self = static_cast<ChunkArena *>(context);
		const Size offset = MAXALIGN(self->used);
		self->used = offset + bytes;
		return self->base + offset;
	}
};

Size handle_bytes(const IndexFormat &format)
{
	const Size padded = padded_dims(format.dims);
	const Size code_space = padded * (Rotation::kRounds + 1) * sizeof(float) + 8 * MAXIMUM_ALIGNOF;
	return MAXALIGN(sizeof(IndexHandle)) + (format.pending_bits ? code_space : 0);
}

const float *read_centre(Relation index, const MetaPage &meta)
{
	const uint32 size = meta.format.dims * sizeof(float);
	float *centre = static_cast<float *>(palloc0(size));
	uint32 bytes = size;
	if (meta.state.centre_version > 0 &&
		(!copy_value(index, meta.state.centre, nullptr, centre, size, &bytes) || bytes != size))
		ereport(ERROR, (errcode(ERRCODE_INDEX_CORRUPTED),
						errmsg("the centre of hnsw index \"%s\" is missing at block %u item %u",
							   RelationGetRelationName(index), meta.state.centre.block, meta.state.centre.item),
						errhint("Please REINDEX it.")));
	return centre;
}

void check_layouts(Relation index, const IndexHandle &handle)
{
	for (int i = 0; i < 2; i++)
		if (handle.layouts[i].record_bytes != handle.format.record_bytes[i] ||
			handle.layouts[i].slots != handle.format.slots[i])
			ereport(ERROR,
					(errcode(ERRCODE_INDEX_CORRUPTED),
					 errmsg("hnsw index \"%s\" was written with another record layout", RelationGetRelationName(index)),
					 errhint("Please REINDEX it.")));
}

} /* namespace */

const IndexHandle *cached_handle(Relation index, const MetaPage &meta)
{
	auto *cached = static_cast<IndexHandle *>(index->rd_amcache);
	if (cached != nullptr && cached->centre_version == meta.state.centre_version)
		return cached;
	const float *centre = meta.format.pending_bits ? read_centre(index, meta) : nullptr;
	const Size bytes = handle_bytes(meta.format);
	/* Reading the centre may have taken an invalidation: look again. */
	if (index->rd_amcache != nullptr)
		pfree(index->rd_amcache);
	index->rd_amcache = nullptr;
	auto *handle = static_cast<IndexHandle *>(MemoryContextAllocZero(index->rd_indexcxt, bytes));
	handle->chunk_bytes = bytes;
	handle->format = meta.format;
	handle->centre_version = meta.state.centre_version;
	layouts_of(meta.format, handle->layouts);
	check_layouts(index, *handle);
	if (meta.format.pending_bits) {
		ChunkArena chunk = {reinterpret_cast<char *>(handle), sizeof(IndexHandle)};
		handle->space.init({ChunkArena::allocate, &chunk}, handle->metric(), handle->element(), meta.format.dims,
						   meta.format.pending_bits, meta.format.rotation_seed, centre);
		if (chunk.used > bytes)
			elog(ERROR, "hnsw index handle needs %zu bytes instead of %zu", chunk.used, bytes);
		pfree(const_cast<float *>(centre));
	}
	index->rd_amcache = handle;
	return handle;
}

const IndexHandle *copy_handle(const IndexHandle *handle, MemoryContext context)
{
	auto *copy = static_cast<IndexHandle *>(MemoryContextAlloc(context, handle->chunk_bytes));
	memcpy(static_cast<void *>(copy), handle, handle->chunk_bytes);
	const ptrdiff_t moved = reinterpret_cast<const char *>(copy) - reinterpret_cast<const char *>(handle);
	if (copy->has_space()) {
		copy->space.rotation.relocate(moved);
		copy->space.centre =
			reinterpret_cast<const float *>(reinterpret_cast<const char *>(copy->space.centre) + moved);
	}
	return copy;
}

} /* namespace vecext::hnsw */
