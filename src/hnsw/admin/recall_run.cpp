/*
 * recall_run.cpp: see recall_run.h.
 */
#include <algorithm>
#include <cmath>
#include <utility>

#include "hnsw/admin/recall_run.h"

#include "hnsw/pages/indexed_value.h"
#include "hnsw/scan.h"
#include "pg/read_ahead.h"
#include "pg/row_set.h"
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

/* What one query's search must not see. */
struct GraphRecallRun::Hole {
	ArenaVector<uint32> records, edges;
	ArenaVector<ItemPointerData> rows;
	bool is_group, must_stay;

	/* With few neighbours it may be the only link between them, as in rows along a line. */
	bool may_cut_graph() const
	{
		constexpr size_t kFewNeighbours = 4;
		uint32 found[kFewNeighbours + 1], *end = found;
		for (const uint32 id : edges)
			if (end != std::end(found) && id != kNoNode &&
				std::ranges::count(records, id) + std::count(found, end, id) == 0)
				*end++ = id;
		return end != std::end(found);
	}
};

/* A group ends at the last row after which the squared distance at least doubles. By inner product it goes by angles,
 * because near copies may differ in length. */
std::span<const pages::NearRow> GraphRecallRun::group_of(uint32 query, FewGroups few_groups,
														 std::span<pages::NearRow> room)
{
	constexpr double kManyGroups = 50, kFewGroups = 20, kGap = 2, kGapOfFew = 32;
	const Metric metric = graph_.handle().metric();
	const Measure measure = metric == Metric::kInnerProduct ? Measure::kAngle : Measure::kDistance;
	const std::span<const pages::NearRow> nearest = ask_index(query, room, measure);
	const Datum value = queries()[query].value;
	const double own = distance_between(value, value, measure); /* not 0 by inner product */
	double radius = 0;
	size_t size = 0;
	for (size_t i = 0; i < nearest.size(); i++) {
		const double groups = static_cast<double>(population()) / static_cast<double>(i + 1);
		const double fewness = std::clamp((kManyGroups - groups) / (kManyGroups - kFewGroups), 0.0, 1.0);
		const double squared = few_groups == FewGroups::kHideAll ? kGap : kGap * std::pow(kGapOfFew / kGap, fewness);
		const double gap = metric == Metric::kL2 || metric == Metric::kL1 ? std::sqrt(squared) : squared;
		if (nearest[i].distance - own > gap * radius)
			size = i;
		radius = std::max(radius, std::fabs(nearest[i].distance - own));
	}
	return nearest.first(size);
}

/* Adds the near copies of each sampled row. False if too few of the first rows have any. */
bool GraphRecallRun::find_groups(FewGroups few_groups, ArenaVector<RowToHide> &rows)
{
	constexpr uint32 kLargestGroup = 100, kTrialRows = 100, kRowsPerGrouped = 3;
	const uint32 count = queries().size(), trial = std::min(count, kTrialRows);
	pages::NearRow room[kLargestGroup];
	const uint32 given_ef = std::exchange(ef, kLargestGroup);
	bool are_usual = true;
	for (uint32 query = 0, grouped = 0; are_usual && query < count; query++) {
		const std::span<const pages::NearRow> group = group_of(query, few_groups, room);
		for (const pages::NearRow &row : group)
			rows.push_back({row.key, query});
		grouped += !group.empty();
		are_usual = query + 1 != trial || grouped * kRowsPerGrouped >= trial;
	}
	ef = given_ef;
	return are_usual;
}

void GraphRecallRun::hide_sampled_rows(FewGroups few_groups)
{
	const std::span<pages::RecallQuery> all = queries();
	for (pages::RecallQuery &query : all)
		query.left_out = {&query.row, 1};
	ArenaVector<RowToHide> rows;
	rows.init(arena_, all.size());
	hides_groups_ = find_groups(few_groups, rows);
	if (!hides_groups_)
		rows.clear();
	const std::span<Hole> holes(arena_.allocate<Hole>(all.size()), all.size());
	for (Hole &hole : holes) {
		hole = {};
		hole.records.init(arena_, 1);
		hole.edges.init(arena_, 0);
		hole.rows.init(arena_, 1);
	}
	for (const RowToHide &row : rows)
		holes[row.query].is_group = true;
	for (uint32 query = 0; query < all.size(); query++)
		rows.push_back({pg::row_at(all[query].row), query});
	std::ranges::sort(rows, {}, &RowToHide::key);
	find_nodes(rows, holes);

	/* A row without a node is pending. A merge may give it edges only from the hole, so it is left out too. */
	const auto key_of = [](const ItemPointerData &tid) { return pg::row_at(tid); };
	for (const RowToHide &row : rows)
		if (Hole &hole = holes[row.query]; std::ranges::count(hole.rows, row.key, key_of) == 0)
			hole.rows.push_back(pg::tid_at(row.key));

	hidden_ = arena_.allocate<std::span<const uint32>>(all.size());
	for (uint32 query = 0; query < all.size(); query++) {
		const Hole &hole = holes[query];
		hidden_[query] = {};
		if (hole.records.empty() || (!hole.must_stay && !hole.may_cut_graph())) {
			hidden_[query] = hole.records;
			all[query].left_out = hole.rows;
		}
	}
}

/* `rows` are sorted by key. */
void GraphRecallRun::find_nodes(std::span<const RowToHide> rows, std::span<Hole> holes)
{
	const auto look_at = [&](uint32 node, ConstNodeRecord record) {
		for (int i = 0; record.bytes != nullptr && i < record.header().row_count; i++) {
			const uint64 key = pg::row_at(tid_of(record.header().rows[i]));
			for (const RowToHide &row : std::ranges::equal_range(rows, key, {}, &RowToHide::key))
				add_node(holes[row.query], node, record);
		}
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

/* A node at the highest level may be the entry point. A node with twins outside the hole is the only way to them. */
void GraphRecallRun::add_node(Hole &hole, uint32 node, ConstNodeRecord record)
{
	const NodeHeader &header = record.header();
	if (std::ranges::count(hole.records, node) > 0)
		return;
	hole.must_stay |= header.top_level >= meta_.state.entry_level || (!hole.is_group && may_have_twins(record));
	for (const RowId &row : std::span(header.rows, header.row_count))
		hole.rows.push_back(tid_of(row));
	for (const uint32 id : std::span(record.ids(), header.slots_used))
		hole.edges.push_back(id);
	for (int level = 0; node != kNoNode && level <= header.top_level; level++) {
		hole.records.push_back(node);
		graph_.visit(std::exchange(node, kNoNode), [&](ConstNodeRecord upper) { node = upper.header().up; });
	}
}

/* The power is fitted to holes of one node (hnsw/recall/README.md). Coarse codes cause misses that have nothing to do
 * with the hole. */
double GraphRecallRun::corrected(double misses, uint32 k) const
{
	constexpr double kOfSmallIndex = 0.06, kOfLargeIndex = 0.02, kSmallIndexRows = 1e5, kRowsAroundHole = 10;
	const double decades = std::log10(std::max(static_cast<double>(population()) / kSmallIndexRows, 1.0));
	const double more_power = std::lerp(kOfSmallIndex, kOfLargeIndex, std::min(decades, 1.0));
	const auto codes = static_cast<QuantizerKind>(meta_.codes.kind);
	const bool is_coarse =
		meta_.format.compact && (codes == QuantizerKind::kBinary || codes == QuantizerKind::kProduct ||
								 static_cast<Rescore>(hnsw_rescore) == Rescore::kOff);
	return unknown_ + (is_coarse || hides_groups_
						   ? misses
						   : std::pow(misses, 1 + more_power * std::min(kRowsAroundHole / k, 1.0)));
}

void GraphRecallRun::prepare_scan(IndexScanDesc scan, uint32 query, uint32 k)
{
	const std::span<const uint32> hidden = hidden_ != nullptr ? hidden_[query] : std::span<const uint32>();
	/* Left-out pending rows take no place in a walk, so they must not widen it. */
	const bool meets_own_row = hidden.empty() && !queries()[query].left_out.empty();
	expect_rows(scan, k + (meets_own_row ? 1 : 0), {ef, hidden, iteration});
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
