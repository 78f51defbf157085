/*
 * recall_run.cpp: see recall_run.h.
 */
#include <algorithm>
#include <cmath>
#include <numeric>

#include "hnsw/admin/recall_run.h"

#include "hnsw/pages/indexed_value.h"
#include "hnsw/scan.h"
#include "pg/read_ahead.h"
#include "vecext/quantizer.h"

namespace vecext::hnsw {

GraphRecallRun::GraphRecallRun(const pages::InspectedIndex &inspected, void (*give_way)())
	: RecallRun(inspected), give_way_(give_way), arena_(pg::context_arena(CurrentMemoryContext)),
	  meta_(read_meta(index_)), table_format_(meta_.format)
{
	graph_.init(index_, copy_handle(cached_handle(index_, meta_), CurrentMemoryContext), CurrentMemoryContext);
	if (table_format_.narrowed()) {
		table_format_.feature_flags = 0;
		table_format_.element = static_cast<uint8>(ElementType::kFloat32);
	}
}

void GraphRecallRun::poll()
{
	CHECK_FOR_INTERRUPTS();
	if (give_way_ != nullptr)
		give_way_();
}

bool GraphRecallRun::is_indexed(Datum value)
{
	return unindexed_kind(meta_.format, value_from_datum(meta_.format, value)) == 0;
}

/* ---- hiding ---- */

void GraphRecallRun::hide_sampled_rows()
{
	const std::span<pages::RecallQuery> all = queries();
	const auto key_of = [&](uint32 query) { return row_key(row_of(all[query].row)); };
	const std::span<uint32> by_row(arena_.allocate<uint32>(all.size()), all.size());
	std::iota(by_row.begin(), by_row.end(), 0);
	std::ranges::sort(by_row, {}, key_of);
	hidden_ = arena_.allocate<std::span<const uint32>>(all.size());
	std::fill_n(hidden_, all.size(), std::span<const uint32>());
	for (pages::RecallQuery &query : all)
		query.left_out = {&query.row, 1};

	const auto look_at = [&](uint32 node, ConstNodeRecord record) {
		for (int i = 0; record.bytes != nullptr && i < record.header().row_count; i++)
			for (const uint32 query : std::ranges::equal_range(by_row, row_key(record.header().rows[i]), {}, key_of))
				hide_node(query, node, record);
	};
	PGAlignedBlock page;
	for (BlockNumber block = kMetaBlock + 1, end = RelationGetNumberOfBlocks(index_); block < end; block++, poll()) {
		pages::copy_page(index_, block, pg::read_ring(), page.data);
		const uint32 slots = is_page_of_kind(page.data, PageKind::kNode) ? meta_.format.slots_per_page[0] : 0;
		for (uint32 node = node_id(meta_.format, block, 0), last = node + slots; node < last; node++)
			look_at(node, graph_.locate(page.data, node));
	}
}

/* Where a record has neither value nor code, only a full node tells of twins (write/twins.h). */
bool GraphRecallRun::may_have_twins(ConstNodeRecord record)
{
	const uint32 bytes = record.layout->value_bytes;
	bool found = record.header().row_count == kMaxRowsPerNode;
	for (const uint32 id : std::span(record.ids(), record.header().slots_used))
		if (!found && bytes > 0 && id != kNoNode)
			graph_.visit(id, [&](ConstNodeRecord other) { found = memcmp(other.value(), record.value(), bytes) == 0; });
	return found;
}

/* Some nodes stay. One with few edges may be the only link between its neighbours, as in rows along a line. One at the
 * highest level may be the entry point. One with twins is the only way to them. */
void GraphRecallRun::hide_node(uint32 query, uint32 node, ConstNodeRecord record)
{
	constexpr int kFewEdges = 4;
	const NodeHeader &header = record.header();
	const uint32 *edges = record.ids();
	if (header.slots_used - std::count(edges, edges + header.slots_used, kNoNode) <= kFewEdges ||
		header.top_level >= meta_.state.entry_level || may_have_twins(record))
		return;
	auto *rows = arena_.allocate<ItemPointerData>(header.row_count);
	std::transform(header.rows, header.rows + header.row_count, rows, tid_of);
	queries()[query].left_out = {rows, header.row_count};
	auto *records = arena_.allocate<uint32>(header.top_level + 1);
	size_t count = 0;
	while (node != kNoNode && count <= header.top_level) {
		records[count++] = node;
		graph_.visit(std::exchange(node, kNoNode), [&](ConstNodeRecord level) { node = level.header().up; });
	}
	hidden_[query] = {records, count};
}

/* The power is fitted (hnsw/recall/README.md). Coarse codes cause misses that have nothing to do with the hole. */
double GraphRecallRun::corrected(double misses, uint32 k) const
{
	constexpr double kMorePower = 0.06, kRowsAroundHole = 10;
	const auto codes = static_cast<QuantizerKind>(meta_.codes.kind);
	const bool is_coarse =
		meta_.format.compact && (codes == QuantizerKind::kBinary || codes == QuantizerKind::kProduct ||
								 static_cast<Rescore>(hnsw_rescore) == Rescore::kOff);
	return unknown_ + (is_coarse ? misses : std::pow(misses, 1 + kMorePower * std::min(kRowsAroundHole / k, 1.0)));
}

void GraphRecallRun::prepare_scan(IndexScanDesc scan, uint32 query, uint32 k)
{
	const std::span<const uint32> hidden = hidden_ != nullptr ? hidden_[query] : std::span<const uint32>();
	expect_rows(scan, k + (hidden.empty() ? queries()[query].left_out.size() : 0), {ef, hidden});
}

/* ---- the true nearest rows ---- */

void GraphRecallRun::find_nearest_by_walks(uint32 wide_ef)
{
	auto *hidden = std::exchange(hidden_, nullptr);
	ef = wide_ef;
	unknown_ = find_nearest(true);
	hidden_ = hidden;
}

bool GraphRecallRun::can_screen() const
{
	const IndexHandle &handle = graph_.handle();
	return (handle.element() == ElementType::kFloat32 || handle.element() == ElementType::kFloat16) &&
		   handle.metric() != Metric::kL1;
}

void GraphRecallRun::prepare_screen()
{
	const IndexHandle &handle = graph_.handle();
	const bool is_centred = handle.has_space() && handle.metric() != Metric::kInnerProduct;
	space_.init(arena_, handle.metric(), static_cast<ElementType>(table_format_.element), table_format_.dims, 1, 1,
				is_centred ? handle.space.centre : nullptr);
	const std::span<Value> values(arena_.allocate<Value>(queries().size()), queries().size());
	std::ranges::transform(queries(), values.begin(),
						   [&](const auto &query) { return value_from_datum(table_format_, query.value).value; });
	screen_.init(arena_, &space_, values);
}

void GraphRecallRun::compare(std::span<const Row> rows)
{
	static_assert(kRowsAtOnce <= batch::PairScreen::kMostRows);
	if (!can_screen())
		return RecallRun::compare(rows);
	if (space_.dims == 0)
		prepare_screen();
	Value values[kRowsAtOnce];
	std::ranges::transform(rows, values,
						   [&](const Row &row) { return value_from_datum(table_format_, row.value).value; });
	screen_.screen({values, rows.size()});
	for (uint32 query = 0; query < queries().size(); query++)
		for (const int32 row : screen_.passed(query))
			screen_.set_limit(query, offer(query, rows[row]));
}

} /* namespace vecext::hnsw */
