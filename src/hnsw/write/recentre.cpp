/*
 * recentre.cpp: see recentre.h.
 */
#include <algorithm>
#include <cmath>
#include <numeric>

#include "hnsw/write/recentre.h"

extern "C" {
#include "utils/memutils.h"
#include "utils/timestamp.h"
}

#include "hnsw/copy/build.h"
#include "hnsw/pages/node_codes.h"
#include "hnsw/pages/node_records.h"
#include "hnsw/pages/value_pages.h"
#include "pages/merge_room.h"
#include "pg/error.h"
#include "vecext/ivf/middle.h"

namespace vecext::hnsw {

namespace {

/* Estimates err so many times as much as they need to. The cost of a search rises faster than that, because one whose
 * codes cannot order its beam is repeated. A centre that was learned from one usual row has 2. */
constexpr double kMostMisfit = 1.2;

constexpr uint32 kRowsToJudge = 96, kRowsToLearn = 2048;
constexpr uint64 kFewestNodes = 256; /* a search of fewer reads them all, whatever their codes are */

/* Values of live nodes, drawn with replacement. */
struct ValueSample {
	std::span<float> rows; /* for cosine, their directions */
	double misfit;         /* of the centre */
};

/* Whether the rows lie on one side of the centre. Otherwise a misfit only tells of a crowd of near copies, and a centre
 * among those would spoil the codes of all other rows. Far rows are drawn in, so that a few cannot outweigh the rest. */
bool lie_on_one_side(std::span<const float> rows, std::span<const float> centre)
{
	constexpr double kMostOfMedian = 3 * 3, kLeastDisplacement = 0.8 * (1 - 1 / kMostMisfit);
	const size_t dims = centre.size(), count = rows.size() / dims;
	if (count == 0)
		return false;
	auto *squares = static_cast<double *>(palloc0(sizeof(double) * 2 * count)), *ordered = squares + count;
	for (size_t i = 0; i < count; i++)
		for (size_t d = 0; d < dims; d++)
			squares[i] += std::pow(double{rows[i * dims + d]} - centre[d], 2);
	std::copy_n(squares, count, ordered);
	std::nth_element(ordered, ordered + count / 2, ordered + count);
	auto *sum = static_cast<double *>(palloc0(sizeof(double) * dims));
	double all_squares = 0;
	for (size_t i = 0; i < count; i++) {
		const double square = std::min(squares[i], kMostOfMedian * ordered[count / 2]);
		const double scale = square > 0 ? std::sqrt(square / squares[i]) : 0;
		all_squares += square;
		for (size_t d = 0; d < dims; d++)
			sum[d] += scale * (double{rows[i * dims + d]} - centre[d]);
	}
	return std::inner_product(sum, sum + dims, sum, 0.0) >
		   kLeastDisplacement * all_squares * static_cast<double>(count);
}

double misfit_of(std::span<const float> rows, std::span<const float> centre)
{
	return lie_on_one_side(rows, centre) ? pg::value_or_raise(ivf::misfit_of_centre(rows, centre)) : 1;
}

/* Leaves out few rows, unless most of the file is empty. The same state of an index gives the same sample. */
ValueSample sample_values(Relation index, const MetaPage &meta, uint32 wanted)
{
	constexpr uint32 kTriesPerRow = 64;
	const IndexFormat &format = meta.format;
	const IndexHandle *handle = copy_handle(cached_handle(index, meta), CurrentMemoryContext);
	PageGraph graph;
	graph.init(index, handle, CurrentMemoryContext);
	const Size dims = format.dims;
	auto *rows = static_cast<float *>(palloc(sizeof(float) * dims * wanted));
	uint32 count = 0;
	const BlockNumber blocks = RelationGetNumberOfBlocks(index);
	pg_prng_state random;
	pg_prng_seed(&random, meta.state.node_count);
	for (uint32 i = 0; i < wanted * kTriesPerRow && count < wanted; i++) {
		CHECK_FOR_INTERRUPTS();
		NodeHeader header = {};
		graph.visit(random_node(format, blocks, &random), [&](ConstNodeRecord record) { header = record.header(); });
		const bool has_rows = header.state == NodeState::kLive && header.level == 0;
		const void *value = has_rows ? graph.read_value({header.value_block, header.value_item}, nullptr) : nullptr;
		if (value == nullptr)
			continue;
		float *row = rows + dims * count++;
		const float scale = handle->metric() == Metric::kCosine ? 1 / header.norm : 1;
		kernels().scale_f32(widened(format, value, row), scale, row, dims);
	}
	const std::span<float> drawn(rows, dims * count);
	return {drawn, misfit_of(drawn, {handle->space.centre, dims})};
}

const float *mean_of_rows(const float *rows, size_t count, size_t dims)
{
	auto *sum = static_cast<double *>(palloc0(sizeof(double) * dims));
	for (size_t i = 0; i < count; i++)
		for (size_t d = 0; d < dims; d++)
			sum[d] += rows[i * dims + d];
	auto *mean = static_cast<float *>(palloc(sizeof(float) * dims));
	for (size_t d = 0; d < dims; d++)
		mean[d] = static_cast<float>(sum[d] / static_cast<double>(count));
	return mean;
}

/* Other codes need many rows for their training, and an index without vectors cannot encode them again. */
bool can_change_centre(Relation index, const MetaPage &meta)
{
	return meta.format.compact != 0 && meta.format.pending_bits != 0 && !meta.format.exact_in_heap() &&
		   static_cast<QuantizerKind>(meta.codes.kind) == QuantizerKind::kRabitq && meta.state.centre_version > 0 &&
		   estimated_nodes(index, meta) >= kFewestNodes;
}

/* The curves describe walks by the old codes, and the copy is made of offsets from the old centre. */
void publish_centre(Relation index, const MetaPage &before, const ValueSample &sample)
{
	const uint32 dims = before.format.dims;
	const float *rows = sample.rows.data();
	const auto count = static_cast<uint32>(pg::value_or_raise(ivf::keep_usual_rows(sample.rows, dims)));
	const ValueRef centre = write_centre(index, false, mean_of_rows(rows, count, dims), dims);
	NodeCodeState codes = before.codes;
	codes.model = write_model(index, false, before.format, codes, rows, count, 1, &codes.model_bytes);
	drop_copy(find_entry(index));
	change_meta(index, false, [&](MetaPage &meta) {
		meta.format.feature_flags |= kFeatureRecentred;
		meta.recentre = {kMetaBlock + 1, meta.state.centre, meta.codes.model};
		meta.state.centre = centre;
		meta.state.centre_version++;
		meta.codes = codes;
		for (MeasuredCurve &curve : meta.recall.curves)
			curve = {};
	});
	if (before.state.centre_version > 1) {
		free_value(index, before.recentre.former_centre);
		free_value(index, before.recentre.former_model);
	}
	ereport(DEBUG1, (errmsg_internal("hnsw index \"%s\" gets a new centre for a misfit of %.2f",
									 RelationGetRelationName(index), sample.misfit)));
}

/* Only the holder of kGraphLock changes records, so those that were listed are still there for the change. */
void recode_page(PageGraph &graph, BlockNumber block, BufferAccessStrategy strategy)
{
	const IndexFormat &format = graph.handle().format;
	uint32 ids[kMostSlotsOfPage], count = 0;
	const Buffer buffer = ReadBufferExtended(graph.index(), MAIN_FORKNUM, block, RBM_NORMAL, strategy);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	for (uint32 slot = 0; slot < Max(format.slots_per_page[0], format.slots_per_page[1]); slot++) {
		const ConstNodeRecord record = graph.locate(BufferGetPage(buffer), node_id(format, block, slot));
		if (record.bytes != nullptr && graph.has_other_code(record.header()))
			ids[count++] = node_id(format, block, slot);
	}
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);

	uint8 codes[BLCKSZ];
	uint32 coded = 0;
	for (const uint32 id : std::span(ids, count))
		graph.visit(id, [&](ConstNodeRecord record) {
			memcpy(codes + Size{coded} * format.value_bytes, record.value(), format.value_bytes);
			ids[coded++] = id;
		});
	if (coded > 0) {
		const Buffer locked = lock_for_change(graph.index(), block);
		PageChange change(graph.index(), false);
		Page image = change.edit(locked);
		for (uint32 i = 0; i < coded; i++) {
			const NodeRecord record = record_in(image, locked, graph.locate(BufferGetPage(locked), ids[i]));
			memcpy(record.value(), codes + Size{i} * format.value_bytes, format.value_bytes);
			record.header().spare = graph.model_tag();
		}
		change.finish();
		UnlockReleaseBuffer(locked);
	}
	ReleaseBuffer(buffer);
}

/* Records that are written meanwhile have the new model, so pages beyond the present end need no look. */
bool recode_pages(Relation index, TimestampTz until)
{
	constexpr BlockNumber kBlocksPerStep = 64;
	const MetaPage meta = read_meta(index);
	PageGraph graph;
	graph.init(index, copy_handle(cached_handle(index, meta), CurrentMemoryContext), CurrentMemoryContext);
	graph.use_model(meta);
	BufferAccessStrategy strategy = GetAccessStrategy(BAS_BULKWRITE);
	const BlockNumber end = RelationGetNumberOfBlocks(index);
	for (BlockNumber block = meta.recentre.next_block; block < end;) {
		if (!pages::has_room_to_merge())
			return false;
		for (const BlockNumber step_end = Min(block + kBlocksPerStep, end); block < step_end; block++) {
			pg::vacuum_delay();
			recode_page(graph, block, strategy);
		}
		change_meta(index, false, [&](MetaPage &changed) { changed.recentre.next_block = block < end ? block : 0; });
		PAUSE_POINT("recoded");
		if (block < end && GetCurrentTimestamp() >= until)
			return true;
	}
	return false;
}

template <class Work> bool in_own_memory(Work work)
{
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw centre", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	const bool result = work();
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	return result;
}

} /* namespace */

const float *fitting_centre(std::span<float> rows, std::span<const float> centre)
{
	if (!(misfit_of(rows, centre) > kMostMisfit))
		return centre.data();
	return mean_of_rows(rows.data(), pg::value_or_raise(ivf::keep_usual_rows(rows, centre.size())), centre.size());
}

bool needs_new_centre(Relation index)
{
	const MetaPage meta = read_meta(index);
	if (meta.recentre.next_block != 0)
		return true;
	return can_change_centre(index, meta) &&
		   in_own_memory([&] { return sample_values(index, meta, kRowsToJudge).misfit > kMostMisfit; });
}

/* The larger sample has the last word, so a small one that misleads costs no pass. */
bool recentre_locked(Relation index, TimestampTz until)
{
	return in_own_memory([&] {
		if (const MetaPage meta = read_meta(index); meta.recentre.next_block == 0) {
			if (!can_change_centre(index, meta) || !pages::has_room_to_merge())
				return false;
			const uint32 rows = Min(kRowsToLearn, quantizer_training_rows(quantizer_options(meta.format, meta.codes)));
			const ValueSample sample = sample_values(index, meta, rows);
			if (!(sample.misfit > kMostMisfit))
				return false;
			publish_centre(index, meta, sample);
		}
		return recode_pages(index, until);
	});
}

void recentre_if_needed(Relation index)
{
	if (!needs_new_centre(index))
		return;
	pages::lock_writer_after_vacuum(index, ExclusiveLock);
	recentre_locked(index, DT_NOEND);
	UnlockPage(index, kGraphLock, ExclusiveLock);
}

} /* namespace vecext::hnsw */
