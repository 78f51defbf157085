/*
 * copy_walk.cpp: see copy_walk.h.
 */
#include <algorithm>
#include <cmath>

#include "hnsw/search/copy_walk.h"

#include "hnsw/copy/refresh.h"
#include "hnsw/search/collect_rows.h"
#include "hnsw/search/far_query.h"
#include "hnsw/search/query_arena.h"
#include "hnsw/search/result_pages.h"
#include "hnsw/search/unpopular_nodes.h"
#include "pg/read_ahead.h"
#include "vecext/packed/nearest.h"

namespace vecext::hnsw {

namespace {

/* The query's own row is one blurred node in each level. */
constexpr uint32 kMostBlurred = kLeastRank;

uint32 first_rank(const ScanRequest &wants, bool is_lean)
{
	if (wants.filter != ScanFilter::kNone)
		return std::max(is_lean ? wants.ef / 2 : wants.expected_rank, kLeastRank);
	return std::max(is_lean && wants.k == 0 ? wants.ef : wants.k, kLeastRank);
}

/* Goes by the share of nodes that gave rows so far. Where the number of rows is unknown, it doubles. */
uint64 next_rank(uint64 rank, const candidates::Demand &demand)
{
	constexpr uint64 kLeastGrowthDivisor = 4;
	if (demand.k <= demand.found)
		return 2 * rank;
	const uint64 needed = (demand.k - demand.found + 1) * rank / (demand.found + 1);
	return rank + std::clamp(needed, rank / kLeastGrowthDivisor, rank);
}

/* The ranks that a search has needed beyond those of its rows (next_rank()). With a filter, that is unknown. */
uint64 dead_ranks(const IndexSearch &search, uint64 rank, const candidates::Demand &demand)
{
	if (search.progress.wants.filter != ScanFilter::kNone)
		return 0;
	return rank - std::min(rank, std::max(demand.k, 2 * demand.found));
}

/* A curve gives the mean over all ranks, but a walk misses most at its last ones. Behind dead rows, only those are
 * wanted. The default target has room to spare. */
uint64 ef_behind_dead_rows(const RecallAim &aim, uint64 dead)
{
	constexpr uint64 kEfPerDeadRow = 3;
	return aim.target.recall > kDefaultRecall ? kEfPerDeadRow * dead : 0;
}

/* A plain index scan ends at the width of a beam on pages, not counting dead nodes. A filtered scan of a lean copy ends
 * there for each k rows, because a walk that knows the filter then does better. */
uint64 last_rank(const IndexSearch &search, const candidates::Demand &demand)
{
	constexpr uint64 kMost = 20000, kMostUnderFilter = 80000;
	const ScanRequest &wants = search.progress.wants;
	if (wants.k > 0 && wants.filter == ScanFilter::kNone)
		return kMost;
	if (wants.k > 0 && search.way == GraphWay::kCopy)
		return kMostUnderFilter;
	const uint64 width = beam_width(search.query, search.progress, 1);
	const uint64 scaled = wants.k > 0 ? width * demand.k / wants.k : width;
	return std::max(width, std::min(scaled + search.found.dead.size(), kMost));
}

} /* namespace */

bool CopyWalk::begin(IndexSearch *search)
{
	const IndexReader &reader = search->reader;
	const ScanRequest &wants = search->progress.wants;
	*this = {};
	search_ = search;
	const OpenCopy open =
		open_copy(reader.index, *reader.handle, wants.iteration == IterativeScan::kOff && copy_serves(reader));
	search->way = open.way;
	if (open.copy == nullptr)
		return false;
	const packed::Graph &graph = open.copy->graph;
	const Arena arena = query_arena(reader.context);
	source_ = open.copy->ref;
	removals_ = graph.state->removals;
	is_lean_ = open.way == GraphWay::kLeanCopy;
	is_last_ = is_lean_ && wants.k == 0;
	rank_ = first_rank(wants, is_lean_);
	nodes_.init(arena, 0);
	if (is_lean_)
		prepare_codes_of_nodes(search, read_meta(reader.index));
	search->way = GraphWay::kOtherSearch;
	if (!query_.prepare(arena, graph, reader.handle->space, search->query.core.value, search->query.projection))
		return false;
	if (!walk_.begin(arena, graph, &query_, {score_on_page, peek_on_page, this}, search->given.probe.hidden)) {
		search->way = blurred_ > kMostBlurred ? GraphWay::kTooCoarse : GraphWay::kChanged;
		return false;
	}
	const ArenaVector<FoundRow> &rows = search->found.rows;
	const uint32 known = rows.size();
	if (!run_round(*open.copy, promised_ef(search->progress)))
		return false;
	scans_codes_ = needs_scan(graph, kLeastRank);
	if (!scans_codes_ && !(far_query_needs_more(*search) && may_be_far() &&
						   is_far_query(search, nearest_nodes({rows.begin() + known, rows.end()}))))
		return true;
	raise_effort_for_far_query(search);
	return run_round(*open.copy, promised_ef(search->progress));
}

/* The margin of a far query holds many more nodes than its effort asks for. Up to the default recall, that test spares
 * most other queries the pages of a closer look. */
bool CopyWalk::may_be_far()
{
	return search_->aim.target.recall > kDefaultRecall ||
		   walk_.measured().size() > 2 * packed::end_rule(rank_, promised_ef(search_->progress)).least_nodes;
}

bool CopyWalk::raise_rank(const candidates::Demand &demand)
{
	const uint64 last = last_rank(*search_, demand);
	if (is_last_ || (rank_ >= last && search_->progress.wants.k > 0))
		return false;
	is_last_ = rank_ >= last;
	if (!is_last_)
		rank_ = std::min(next_rank(rank_, demand), last);
	return true;
}

bool CopyWalk::resume(const candidates::Demand &demand)
{
	const IndexReader &reader = search_->reader;
	const SharedCopy *copy = find_copy(reader.index);
	/* A cursor may have waited through a VACUUM, which can remove every candidate that leads on. */
	if (copy == nullptr || copy->ref != source_ || !keep_up_with_replay(reader.index, *reader.handle, *copy) ||
		copy->graph.state->removals != removals_) {
		search_->way = GraphWay::kChanged;
		return false;
	}
	const uint64 dead = dead_ranks(*search_, rank_, demand);
	const uint64 ef = std::max<uint64>(
		{promised_ef(search_->progress), demand.k * demand.look_ahead, ef_behind_dead_rows(search_->aim, dead)});
	if (!run_round(*copy, ef))
		return false;
	if (scans_codes_)
		return true;
	/* If the nearest nodes were dead, the first test has not seen those that matter now. */
	scans_codes_ = needs_scan(copy->graph, dead > kLeastRank ? rank_ : 0);
	return !scans_codes_ || run_round(*copy, ef);
}

/* The nearest live nodes end at that rank. With 0, they are not tested again. */
bool CopyWalk::needs_scan(const packed::Graph &graph, uint32 nearest_rank)
{
	const auto up_to = [&](uint32 rank) {
		const auto least = [](const packed::Measured &node) { return node.bounds.least; };
		return rank > 0 ? nodes_up_to_rank(walk_.measured(), least, &packed::Measured::node, rank) : NearestNodes{};
	};
	if (!may_have_unpopular_nodes(*search_))
		return false;
	const NearestNodes last = up_to(rank_);
	return needs_scan_of_copy(search_, graph, {nearest_rank == rank_ ? last : up_to(nearest_rank), last});
}

bool CopyWalk::walk_to_rank(uint32 rank)
{
	rank_ = std::max(rank_, rank);
	return resume({});
}

/* A lean walk ranks by estimates, so it settles a number of rows and no distance. */
candidates::BatchEnd CopyWalk::settled() const
{
	if (!is_lean_ || is_last_)
		return {.horizon = {horizon_}, .quota = rows_before_twins_};
	const ScanRequest &wants = search_->progress.wants;
	const uint64 rank =
		wants.filter == ScanFilter::kNone ? rank_ : uint64{rank_} * wants.trusted_rank / first_rank(wants, true);
	return {.quota = rows_up_to_rank(search_->found, rank)};
}

/* The logarithm of the rank grows at most linearly with the distance, except at the edge of another cluster. */
double CopyWalk::progress()
{
	constexpr uint32 kGrowth = 4;
	const double range = search_->progress.wants.range;
	if (is_lean_ || is_last_ || std::isinf(range))
		return 0;
	if (horizon_ > range)
		return 1;
	const double step = horizon_ - bound_at_rank(std::max(rank_ / kGrowth, 1U));
	return step > 0 ? std::pow(kGrowth, (horizon_ - range) / step) : 0;
}

float CopyWalk::score_on_page(void *state, uint32 node, uint32 next)
{
	auto &walk = *static_cast<CopyWalk *>(state);
	IndexSearch *search = walk.search_;
	float score = std::numeric_limits<float>::quiet_NaN();
	CHECK_FOR_INTERRUPTS();
	if (walk.blurred_ > kMostBlurred || !walk.nodes_.insert(node))
		return score;
	search->reader.graph.prefetch_scored(&next, 1);
	const auto collect = collect_rows(search);
	score_nodes(search->reader.graph, search->query.core, search->layer.counters, &node, 1,
				[&](uint32 id, const NodeHeader &header, float distance, const void *code) {
					score = distance;
					collect(id, header, distance, code);
				});
	walk.blurred_ += search->query.core.estimator.is_blurred(score);
	return score;
}

float CopyWalk::peek_on_page(void *state, uint32 node)
{
	IndexSearch *search = static_cast<CopyWalk *>(state)->search_;
	float score = std::numeric_limits<float>::quiet_NaN();
	score_nodes(search->reader.graph, search->query.core, search->layer.counters, &node, 1,
				[&](uint32, const NodeHeader &, float distance, const void *) { score = distance; });
	return score;
}

bool CopyWalk::run_round(const SharedCopy &copy, uint32 ef)
{
	const uint32 known = search_->found.rows.size();
	search_->way = settle(copy, ef);
	SearchCounters &counters = search_->layer.counters;
	counters.estimates += walk_.estimates() - std::exchange(counted_estimates_, walk_.estimates());
	if (!is_lean_)
		counters.nodes_visited += walk_.steps() - std::exchange(counted_steps_, walk_.steps());
	is_last_ |= walk_.measured().size() < rank_;
	if (search_->way == GraphWay::kCopy && !collect_nearest())
		search_->way = GraphWay::kTooCoarse;
	if (search_->way == GraphWay::kCopy || search_->way == GraphWay::kLeanCopy)
		return true;
	search_->found.rows.resize(known);
	return false;
}

GraphWay CopyWalk::settle(const SharedCopy &copy, uint32 ef)
{
	/* A lean walk under a filter has its effort in the rank already. */
	if (rank_ > kLeastRank && (!is_lean_ || (!is_last_ && search_->progress.wants.filter == ScanFilter::kNone)))
		ef = std::max(ef, static_cast<uint32>(search_->aim.effort.at(rank_)));
	packed::EndRule rule = packed::end_rule(rank_, ef);
	if (is_lean_)
		rule.least_nodes = std::max(rule.least_nodes, search_->progress.wants.ef);
	if (scans_codes_ && entered_ < rule.most_steps)
		enter_by_codes(copy.graph, rule);
	packed::WalkEnd end = packed::WalkEnd::kPaused;
	while ((end = walk_.settle(copy.graph, rule)) == packed::WalkEnd::kPaused)
		CHECK_FOR_INTERRUPTS();
	PAUSE_POINT("copy walked");
	if (blurred_ > kMostBlurred)
		return GraphWay::kTooCoarse;
	if (end == packed::WalkEnd::kBroken || !copy.ref.is_current())
		return GraphWay::kChanged;
	if (end == packed::WalkEnd::kTooCoarse)
		return GraphWay::kTooCoarse;
	return is_lean_ ? GraphWay::kLeanCopy : GraphWay::kCopy;
}

/* Gives the walk the best records of the whole copy. They are enough for the next rounds too. */
void CopyWalk::enter_by_codes(const packed::Graph &graph, const packed::EndRule &rule)
{
	constexpr uint32 kPerStep = 4;
	entered_ = kPerStep * rule.most_steps;
	packed::CodeScan scan(query_arena(search_->reader.context), entered_);
	while (scan.advance(graph, query_))
		CHECK_FOR_INTERRUPTS();
	for (const packed::CodeScan::Estimate &estimate : scan.best())
		walk_.enter(graph, estimate.record);
	search_->layer.counters.estimates += scan.scanned();
}

/* Adds the rows of the nodes that can lie within the horizon. False if most nodes of the walk can: then rounding errors
 * have steered it. That happens among near copies of each other, however far they are from the query. Exact copies
 * beyond those that the rank needs wait for a later round. */
bool CopyWalk::collect_nearest()
{
	constexpr uint64 kLeastPerRank = 4;
	horizon_ = is_last_ ? kNoRange : bound_at_rank(rank_);
	results_reach_ = reach_of_results();
	const std::span<packed::Measured> rest = walk_.measured().subspan(collected_);
	const auto beyond = std::ranges::partition(rest, [&](const packed::Measured &node) {
		return node.bounds.least <= horizon_ && (is_last_ || packed::is_needed_twin(node.twins, rank_));
	});
	const size_t count = rest.size() - beyond.size();
	collected_ += count;
	if (!is_last_ && collected_ > kLeastPerRank * rank_ &&
		collected_ > std::min<size_t>(walk_.measured().size(), walk_.expanded()) / 2)
		return false;
	for (size_t first = 0; first < count; first += kTogether) {
		CHECK_FOR_INTERRUPTS();
		collect(rest.subspan(first, std::min(count - first, kTogether)));
	}
	note_waiting_twins();
	return true;
}

/* The horizon lies a little beyond the twins, so it would let farther rows pass those that wait. */
void CopyWalk::note_waiting_twins()
{
	const std::span<const packed::Measured> all = walk_.measured();
	const packed::Measured *twin = nullptr;
	for (const packed::Measured &node : all.subspan(collected_))
		if (node.bounds.least <= horizon_ && (twin == nullptr || node.bounds.least < twin->bounds.least))
			twin = &node;
	waiting_twins_ = twin != nullptr ? twin->bounds.least : kNoRange;
	rows_before_twins_ = twin != nullptr ? 0 : PG_UINT64_MAX;
	for (const packed::Measured &node : all.first(twin != nullptr ? collected_ : 0))
		if (node.score == twin->score || node.bounds.most <= waiting_twins_)
			rows_before_twins_ += node.row_count;
}

/* A distance that `rank` nodes do not exceed. */
float CopyWalk::bound_at_rank(uint32 rank)
{
	return distance_at_rank(
		walk_.measured(), [](const packed::Measured &node) { return node.bounds.most; }, rank - 1);
}

/* How far the rows lie whose distances the statement will take from the table anyway. A walk goes to a least rank,
 * even if fewer rows are wanted. */
float CopyWalk::reach_of_results()
{
	const ScanRequest &wants = search_->progress.wants;
	if (is_last_ || search_->found.rows.size() >= wants.k || !returns_table_distances(search_))
		return -kNoRange;
	const uint32 wanted = std::max(wants.k, wants.expected_rank);
	return std::min(rank_ == kLeastRank && wanted < rank_ ? bound_at_rank(wanted) : horizon_, wants.range);
}

/* Tests the nodes that have one row. Returns a bit for each that fails, so that its page need not be read. */
uint32 CopyWalk::apply_filter(std::span<const packed::Measured> nodes, uint32 *passed)
{
	candidates::Table &table = *search_->table;
	const bool reads_rows = search_->progress.wants.filter == ScanFilter::kOnRows;
	ItemPointerData tids[kTogether] = {};
	uint32 places[kTogether], count = 0, failed = 0;
	for (uint32 i = 0; i < nodes.size(); i++) {
		if (nodes[i].row_count != 1)
			continue;
		if (nodes[i].bounds.least > search_->progress.wants.range || !table.may_pass(tid_of(nodes[i].row))) {
			failed |= 1U << i;
		} else if (reads_rows) {
			tids[count] = tid_of(nodes[i].row);
			places[count++] = i;
		}
	}
	table.prefetch_rows({tids, count});
	for (uint32 i = 0; i < count; i++) {
		const candidates::Verdict verdict = table.test(tids[i], false);
		failed |= uint32{verdict == candidates::Verdict::kRejected} << places[i];
		*passed |= uint32{verdict == candidates::Verdict::kPasses} << places[i];
	}
	rejected_ += std::popcount(failed);
	return failed;
}

/* Adds likely results without their pages in the index, and returns a bit for each. The table gives the distance and
 * the visibility, so a stale record cannot give a wrong row. Only the pages know which rows are marked as dead, so they
 * are read from the first invisible row on. */
uint32 CopyWalk::measure_results(std::span<packed::Measured> nodes, uint32 failed, uint32 passed)
{
	candidates::Table &table = *search_->table;
	ItemPointerData tids[kTogether];
	uint32 places[kTogether], count = 0, added = 0;
	for (uint32 i = 0; i < nodes.size() && !has_met_invisible_; i++)
		if ((failed >> i & 1) == 0 && nodes[i].row_count == 1 && nodes[i].bounds.least <= results_reach_) {
			tids[count] = tid_of(nodes[i].row);
			places[count++] = i;
		}
	if (static pg::RecentReads reads; count > 1 && reads.any())
		table.prefetch_values({tids, count});
	table.prefetch_rows({tids, count});
	for (uint32 i = 0; i < count && !has_met_invisible_; i++) {
		const uint32 place = places[i];
		const auto verdict = (passed >> place & 1) != 0 ? candidates::Verdict::kPasses : table.test(tids[i], false);
		if (verdict == candidates::Verdict::kRejected)
			rejected_ += nodes_.insert(nodes[place].node) ? 1 : 0;
		else if (verdict != candidates::Verdict::kPasses)
			has_met_invisible_ = true;
		else
			added |= uint32{add_result(nodes[place])} << place;
	}
	return added;
}

/* The row has passed. False if it has no distance, or if the node was added before. */
bool CopyWalk::add_result(const packed::Measured &node)
{
	FoundRows &found = search_->found;
	const candidates::Distance distance = distance_in_table(search_, tid_of(node.row));
	if (distance.rank != candidates::DistanceRank::kNumber || !nodes_.insert(node.node))
		return false;
	found.rows.push_back({
		.distance = node.bounds.most,
		.bound = -kNoRange,
		.row = node.row,
		.has_passed = true,
		.is_measured = true,
		.node = node.node,
		.place = {InvalidBlockNumber, 0},
		.entry = found.measured.size(),
		.norm = 0,
		.rounding_error = 0,
	});
	found.measured.push_back(distance.value);
	search_->layer.counters.nodes_visited++;
	search_->stats->rescored++;
	return true;
}

/* The copy's distances are better than those of a compact index's codes, which are not read. A stale record would give
 * a wrong bound, so such rows get none, and all are rescored. Each node's row_count becomes that of its added rows. */
void CopyWalk::collect(std::span<packed::Measured> nodes)
{
	IndexReader &reader = search_->reader;
	ArenaVector<FoundRow> &rows = search_->found.rows;
	uint32 passed = 0, ids[kTogether], places[kTogether], count = 0;
	const uint32 failed = search_->progress.wants.filter != ScanFilter::kNone ? apply_filter(nodes, &passed) : 0;
	const uint32 added = results_reach_ > -kNoRange ? measure_results(nodes, failed, passed) : 0;
	for (uint32 i = 0; i < nodes.size(); i++) {
		nodes[i].row_count = added >> i & 1;
		if ((failed >> i & 1) == 0 && nodes_.insert(nodes[i].node)) {
			ids[count] = nodes[i].node;
			places[count++] = i;
		}
	}
	prefetch_node_pages(reader, {ids, count});
	const uint32 first = rows.size();
	const bool rescores = search_->query.rescore != RescoreFrom::kNothing;
	for (const uint32 place : std::span(places, count)) {
		packed::Measured &node = nodes[place];
		const uint32 before = rows.size();
		if (rescores) {
			search_->layer.counters.nodes_visited++;
			reader.graph.visit(node.node, [&](ConstNodeRecord record) {
				add_rows(search_, {}, node.node, record.header(), {node.bounds.most, -kNoRange});
			});
		} else {
			score_nodes(reader.graph, search_->query.core, search_->layer.counters, &node.node, 1,
						collect_rows(search_));
		}
		node.row_count = rows.size() - before;
		if ((passed >> place & 1) != 0 && rows.size() > first && rows.back().row == node.row)
			rows.back().has_passed = true;
	}
	if (rescores)
		prefetch_value_pages(reader, {rows.begin() + first, rows.end()});
}

} /* namespace vecext::hnsw */
