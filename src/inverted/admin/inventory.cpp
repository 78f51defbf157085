/*
 * inventory.cpp: see inventory.h.
 */
#include <algorithm>
#include <cmath>

#include "inverted/admin/inventory.h"

extern "C" {
#include "access/xlog.h"
#include "common/hashfn.h"
}

#include "inverted/pages/options.h"
#include "inverted/pages/pending.h"
#include "inverted/pages/segment_reader.h"
#include "pages/locks.h"
#include "pg/arena.h"
#include "vecext/ivf/inspect.h"
#include "vecext/multivector/inspect.h"

namespace vecext::inverted {

namespace {

/* A row that is pending as floats has the hash of these. Segments keep nothing of an extreme row. */
uint64 hash_of_vector(const DenseContent &dense)
{
	if (dense.kind != ivf::RowKind::kCoded)
		return ivf::hash_of_row(dense.kind, {});
	if (!dense.code.empty())
		return ivf::hash_of_row(dense.kind, dense.code);
	return ivf::hash_of_row(dense.kind,
							{reinterpret_cast<const uint8 *>(dense.values.data()), dense.values.size_bytes()});
}

uint64 hash_of_value(ValueKind kind, const ValueContent &value)
{
	if (is_dense(kind))
		return hash_of_vector(value.dense);
	if (kind == ValueKind::kMultivector)
		return multivector::hash_of_codes(value.codes);
	const postings::VectorView &vector = value.vector;
	const int bytes = vector.count * sizeof(uint32);
	const uint64 seed = hash_bytes_extended(reinterpret_cast<const unsigned char *>(vector.keys), bytes, 0);
	return hash_bytes_extended(reinterpret_cast<const unsigned char *>(vector.values), bytes, seed);
}

bool has_spelled_keys(const PendingRow &row)
{
	for (std::string_view words = row.words; !words.empty();)
		if (const std::string_view spelling = postings::take_spelling(&words);
			!spelling.empty() && !std::binary_search(row.vector.keys, row.vector.keys + row.vector.count,
													 postings::key_of_spelling(spelling)))
			return false;
	return true;
}

bool is_well_formed(const PendingRow &row)
{
	const postings::VectorView &vector = row.vector;
	for (uint32 i = 0; i < vector.count; i++)
		if (!std::isfinite(vector.values[i]) || vector.values[i] == 0 ||
			(i > 0 && vector.keys[i - 1] >= vector.keys[i]))
			return false;
	return has_spelled_keys(row) && multivector::are_valid_codes(row.codes) &&
		   row.entry.is_null() + row.entry.is_empty() + (vector.count > 0 || row.codes.rows > 0 || row.is_dense()) == 1;
}

/* What verifying a segment leaves to compare its documents with the table. */
struct SegmentProof {
	const postings::Digest *digest; /* of sparse vectors and texts */
	const uint64_t *hashes;         /* of codes */

	uint64 identity(uint32 document) const { return digest != nullptr ? document : hashes[document]; }
};

Result<SegmentProof> verify_any_kind(Arena arena, SegmentReader &reader, const Segment &segment,
									 postings::Similarity similarity, const ivf::Coder *coder)
{
	if (!has_codes(reader.kind())) {
		const auto digest = postings::verify_segment(arena, reader, segment, similarity);
		return digest.is_ok() ? Result(SegmentProof{digest.value(), nullptr}) : digest.status();
	}
	const auto hashes = is_dense(reader.kind()) ? ivf::verify_segment(arena, reader, segment, coder)
												: multivector::verify_segment(arena, reader, segment);
	return hashes.is_ok() ? Result(SegmentProof{nullptr, hashes.value()}) : hashes.status();
}

/* One attempt, which allocates in the current memory context. */
struct IndexWalk {
	Relation index;
	InventoryScope scope;
	Inventory &found;
	bool was_overtaken = false;

	void run()
	{
		check_metapage();
		if (!check_centre())
			return;
		check_pending_rows();
		SegmentReader reader(index, found.meta, GetAccessStrategy(BAS_BULKREAD));
		/* The newest first, because merges replace them soonest. */
		for (uint64 i = found.meta.segments.count; i > 0 && !was_overtaken; i--)
			check_segment(reader, found.meta.segments.entries[i - 1]);
	}

	void check_metapage()
	{
		MetaPage &meta = found.meta;
		if (traits_of(meta) != opclass_traits(index))
			found.report(kMetaBlock, -1, "the index was made for another operator class");
		const BlockNumber blocks = RelationGetNumberOfBlocks(index);
		if (meta.blocks > blocks) {
			found.report(kMetaBlock, -1, "the file has %u blocks instead of " UINT64_FORMAT, blocks, meta.blocks);
			meta.blocks = blocks;
		}
		for (const Segment &segment : meta.segments.all())
			if (segment.number == 0 || segment.number >= meta.next_number ||
				meta.segments.find(segment.number) != &segment || meta.retired.find(segment.number) != nullptr)
				found.report(kMetaBlock, -1, "the segment number " UINT64_FORMAT " is not unique",
							 uint64{segment.number});
	}

	bool check_centre()
	{
		const Result<Coders> read = try_read_coders(index, found.meta);
		if (read.is_ok())
			found.coders = read.value();
		else
			fail(found.meta.centre.blocks[0], read.status(),
				 postings::is_missing_page(read.status()) && is_outdated(index, found.meta));
		return found.has_sound_centre = read.is_ok();
	}

	void check_pending_rows()
	{
		PendingReader reader(index, found.meta);
		uint64 rows = found.meta.merged_rows;
		for (PendingRow row; reader.next(&row); rows++) {
			const bool is_former = !row.dense.code.empty() && row.dense.centre != found.meta.centre.number;
			const ivf::Coder *coder = is_former ? found.coders.former : found.coders.current;
			if (!is_well_formed(row) ||
				(coder != nullptr && !row.dense.code.empty() && !coder->is_valid_code(row.dense.code.data())))
				found.report(row.place.block, row.place.offset, "a pending row is no valid vector");
			list({row.entry, nullptr, hash_of_value(found.meta.kind(), row), row.place.block,
				  static_cast<uint16>(row.place.offset), is_former});
		}
		const PendingPlace &end = reader.position();
		if (!reader.status().is_ok())
			fail(end.block, reader.status(), end.number < read_meta(index).head.number);
		else if (rows != reader.rows_appended())
			found.report(end.block, -1, "the count of pending rows is wrong");
	}

	void check_segment(SegmentReader &reader, const Segment &segment)
	{
		const Result<SegmentProof> proof = verify_any_kind(pg::context_arena(found.context), reader, segment,
														   found.meta.similarity, found.coders.of(found.meta, segment));
		uint32 removed = 0;
		const auto list_page = [&](const RowMapPage &page) {
			for (uint32 slot = 0; slot < page.count; slot++) {
				const postings::RowEntry entry = postings::read_row(page.content, slot);
				removed += entry.is_removed();
				list({entry, proof.value().digest, proof.value().identity(page.first_document + slot), page.block,
					  static_cast<uint16>(slot), found.meta.has_former_codes(segment)});
			}
		};
		const Status status = proof.is_ok() ? visit_row_map(reader, segment, list_page) : proof.status();
		/* VACUUM may have removed more rows meanwhile. */
		const MetaPage now = read_meta(index);
		const Segment *current = now.segments.find(segment.number);
		if (!status.is_ok())
			fail(postings::is_missing_page(status) ? reader.last_block() : InvalidBlockNumber, status,
				 current == nullptr);
		else if (removed < segment.dead || (current != nullptr && removed > current->dead))
			found.report(kMetaBlock, -1, "segment " UINT64_FORMAT " has %u dead rows instead of %u",
						 uint64{segment.number}, removed, segment.dead);
	}

	void list(const ListedRow &row)
	{
		if (scope == InventoryScope::kFaultsAndRows && !row.entry.is_removed())
			found.rows.push_back(row);
	}

	void fail(BlockNumber block, const Status &status, bool is_replaced)
	{
		was_overtaken = is_replaced;
		found.is_complete = false;
		found.report(block, -1, "%s", status.message());
	}
};

/* Null if a merge took pages away. */
Inventory *try_inventory(Relation index, InventoryScope scope)
{
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "inverted check", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	auto *found = new (palloc(sizeof(Inventory))) Inventory{context, read_meta(index), {}, {}, true};
	found->rows.init(pg::context_arena(context), 0);
	found->faults.init(pg::context_arena(context), 0);
	IndexWalk walk = {index, scope, *found};
	walk.run();
	MemoryContextSwitchTo(caller);
	if (!walk.was_overtaken)
		return found;
	MemoryContextDelete(context);
	return nullptr;
}

} /* namespace */

void Inventory::report(BlockNumber block, int slot, const char *format, ...)
{
	constexpr uint32 kMostFaults = 10000;
	if (faults.size() == kMostFaults)
		return;
	char message[256];
	va_list arguments;
	va_start(arguments, format);
	vsnprintf(message, sizeof message, format, arguments);
	va_end(arguments);
	faults.push_back({block, slot, MemoryContextStrdup(context, message)});
}

bool Inventory::has_value(const ListedRow &row, const IndexedValue &value) const
{
	if (row.entry.is_null() != value.is_null() || dimensions_with(meta.dimensions, value) != meta.dimensions)
		return false;
	if (is_dense(meta.kind())) {
		const std::span code = code_of(value.dense, row.has_former_code ? coders.former : coders.current);
		return value.is_null() || row.identity == hash_of_vector({value.dense.values, code, value.dense.kind}) ||
			   row.identity == hash_of_vector(value.dense);
	}
	return row.digest != nullptr ? row.digest->matches(row.identity, meta.similarity, value.vector)
								 : row.identity == hash_of_value(meta.kind(), value);
}

Inventory *take_inventory(Relation index, InventoryScope scope)
{
	constexpr uint64 kAttemptsWithoutLock = 3;
	for (uint64 attempt = 0; attempt < kAttemptsWithoutLock || RecoveryInProgress(); attempt++)
		if (Inventory *found = try_inventory(index, scope))
			return found;
	pages::lock_writer_after_vacuum(index, ShareLock);
	Inventory *found = try_inventory(index, scope);
	UnlockPage(index, pages::kWriterLock, ShareLock);
	if (found == nullptr)
		elog(ERROR, "index \"%s\" was merged in spite of its lock", RelationGetRelationName(index));
	return found;
}

} /* namespace vecext::inverted */
