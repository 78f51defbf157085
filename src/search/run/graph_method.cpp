/*
 * graph_method.cpp: Vector Search over an hnsw index.
 *
 * A walk begins as a scan of the graph, which meets nodes in the best order. In a full copy it goes on as far as the
 * chooser allows. Elsewhere it has one beam, and a walk on pages that knows of the filter takes over from that.
 */
#include <algorithm>
#include <cmath>

#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"
#include "search/run/race.h"
#include "search/run/unindexed_rows.h"

extern "C" {
#include "storage/predicate.h"
}

namespace vecext::search {

namespace {

using candidates::LateRows;
using candidates::Stop;

static_assert(kMaxSought == hnsw::kAllRows);

/* See is_in_doubt(). */
constexpr uint32 kDeeper = 3;

bool iterates_in(hnsw::IterativeScan order)
{
	return hnsw::hnsw_iterative_scan == static_cast<int>(order);
}

/* Whether reading is likely to end before all rows wanted are read. */
bool reads_on_demand(const ScanQuery &query)
{
	const FilterEstimates &estimates = query.estimates;
	return !iterates_in(hnsw::IterativeScan::kOff) && estimates.read > 0 && estimates.read < estimates.limit;
}

uint32 sought_at_first(const ScanQuery &query)
{
	const double unknown = query.spec.ranged ? kMaxSought : hnsw::hnsw_ef_search;
	double limit = query.estimates.limit > 0 ? query.estimates.limit : unknown;
	if (reads_on_demand(query))
		limit = std::min(limit, std::max<double>(query.estimates.read, hnsw::hnsw_ef_search));
	return static_cast<uint32>(std::clamp<double>(limit, 1, kMaxSought));
}

/* Nodes looked at for each row sought. Strict order loses a row that is found late, so later batches look farther. */
uint32 look_ahead(const ScanQuery &query)
{
	constexpr uint32 kAheadSorted = 2;
	if (query.begun && query.drops_late_rows)
		return hnsw::kAheadStrict;
	return query.begun && query.spec.sorted_above ? kAheadSorted : 1;
}

class GraphMethod final : public SearchMethod {
public:
	explicit GraphMethod(FilteredSearch &search) : search_(search), query_(search.query)
	{
		if (!IsMVCCSnapshot(search.table->snapshot))
			elog(ERROR, "non-MVCC snapshots are not supported with hnsw");
		index_ = hnsw::create_search(search.plan.index, search.table, &search.stats);
	}

	WalkOffer prepare() override;
	Stop walk() override;
	void measure() override;
	bool resume() override;
	void explain(ExplainState *es) const override;
	void end() override { hnsw::destroy_search(index_); }

	void finish_batch() override
	{
		hnsw::finish_batch(index_);
		search_.table->unpin();
	}

	bool operator_result(const FilteredRow &row, double *distance) const override
	{
		if (search_.plan.by_cosine && facts_.odd_query != 0)
			return false; /* the search may have used another query */
		return SearchMethod::operator_result(row, distance) &&
			   (query_.by_operator != nullptr ||
				hnsw::operator_result(index_, row.distance, row.is_from_table, distance));
	}

private:
	/* How the source of the last batch gives more rows. */
	enum class Resumption : uint8 { kNone, kInBatches, kRowByRow };

	bool is_filtered() const { return search_.plan.filter != nullptr; }
	/* A range may end long before the rows sought. */
	uint32 first_rows() const { return query_.spec.ranged ? std::min(sought_, settings_.ef) : sought_; }
	bool can_use_bounds() const;
	hnsw::WalkRequest walk_for(double share) const;
	Stop take_first_rows(candidates::CandidateSource *source, candidates::Budget *budget = nullptr);
	Stop scan_graph(double *share);
	Stop walk_pages(double share);
	double rows_met() const;
	bool is_in_doubt(double *last_distance) const;
	Stop go_deeper();
	candidates::CandidateSource *open_exact_source();

	FilteredSearch &search_;
	ScanQuery &query_;
	hnsw::IndexSearch *index_;

	/* Of one search from the nearest row. */
	uint32 sought_ = 0;
	uint32 aimed_rank_ = 0; /* the rows sought at its start; 0: all within a range */
	uint32 ef_ = 0;         /* for EXPLAIN */
	hnsw::IndexFacts facts_ = {};
	hnsw::ScanWants settings_ = {};
	Coverage coverage_ = {};
	bool may_read_nodes_ = false; /* for an exact order, instead of the table */
	Resumption resumption_ = Resumption::kNone;
};

/* The index's bounds would hide zero vectors, whose NaN is above all numbers. */
bool GraphMethod::can_use_bounds() const
{
	const SearchSpec &spec = query_.spec;
	const bool is_certain = coverage_.exact_only || settings_.everything;
	const bool needs_zero_vectors = search_.plan.by_cosine && is_certain && (spec.nan_first || spec.scale < 0);
	return facts_.odd_query == 0 && !needs_zero_vectors && (query_.by_operator == nullptr || !is_certain);
}

WalkOffer GraphMethod::prepare()
{
	/* All earlier searches together cost at most a third of the last. A smaller one would cost little less. */
	constexpr uint32 kGrowth = 4, kLeastSought = 25;
	const SearchPlan &plan = search_.plan;
	const SearchSpec &spec = query_.spec;
	sought_ =
		query_.begun ? std::clamp(sought_, kLeastSought, kMaxSought / kGrowth) * kGrowth : sought_at_first(query_);
	search_.stats.searches++;
	hnsw::forget_query(index_);
	MemoryContextSwitchTo(hnsw::query_context(index_));
	hnsw::begin_query(index_, {{query_.value, query_.is_null},
							   plan.examples,
							   plan.by_cosine,
							   spec.ordered,
							   needs_every_row(spec),
							   plan.returns_distance,
							   spec.exact});
	facts_ = hnsw::describe_index(index_);
	aimed_rank_ = sought_ < kMaxSought ? sought_ : 0;
	settings_ = hnsw::aim_search(index_, aimed_rank_, is_filtered());
	coverage_ = coverage_of(query_, index_, facts_);
	const bool is_certain = coverage_.exact_only || settings_.everything;
	if (!query_.begun && spec.ordered) {
		query_.drops_late_rows = !spec.sorted_above && !spec.exact && !iterates_in(hnsw::IterativeScan::kRelaxed);
		/* The graph's distances are rounded otherwise than the operator's, and a query of zero norm has none. */
		if (spec.all_rows || (facts_.odd_query == candidates::kNanRows && is_certain))
			measure_by_operator(search_);
	}
	may_read_nodes_ = settings_.everything && spec.ordered && can_use_bounds() && !coverage_.huge_rows &&
					  (facts_.unindexed & spec.unindexed) == 0;
	search_.walks_exactly = may_read_nodes_ && hnsw::can_bound_nodes(index_);
	const hnsw::WalkPlan walk = {static_cast<double>(sought_), search_.race->chooser.known().nodes, is_filtered(),
								 facts_.has_copy && search_.returned.keys.empty(), search_.walks_exactly};
	candidates::IndexCosts costs = hnsw::walk_costs(index_, walk);
	if (spec.has_floor) /* the nearest matches lie all around the query, and do not lead to each other */
		costs.among = HUGE_VAL;
	/* An expression costs as much as a distance, and must not be computed before the conditions. */
	const bool needs_null_rows = coverage_.null_rows && !settings_.everything && search_.table->column != 0;
	return {costs, walk.k, is_certain && !search_.walks_exactly && !needs_null_rows, search_.walks_exactly,
			needs_null_rows};
}

/* The rows of a later search are compared with those that were returned. A range without a LIMIT is one batch. */
Stop GraphMethod::take_first_rows(candidates::CandidateSource *source, candidates::Budget *budget)
{
	resumption_ = Resumption::kInBatches;
	const LateRows late_rows = query_.begun ? LateRows::kKeepExact : LateRows::kKeepSortable;
	begin_source(search_, source, query_.spec.ordered && query_.by_operator == nullptr ? late_rows : LateRows::kKeep);
	Stop stop = Stop::kNone;
	for (uint64 k = first_rows(); stop == Stop::kNone && search_.found < sought_; k = std::min<uint64>(2 * k, sought_))
		stop = take_rows(search_, {.k = k}, k, budget);
	if (stop == Stop::kComplete && query_.by_operator != nullptr)
		measure_batch_again(search_);
	return stop;
}

hnsw::WalkRequest GraphMethod::walk_for(double share) const
{
	const uint32 least_ef = std::max(settings_.ef, aimed_rank_ * look_ahead(query_));
	return hnsw::plan_walk(index_, sought_, is_filtered() ? std::optional(share) : std::nullopt, least_ef);
}

double GraphMethod::rows_met() const
{
	return static_cast<double>(search_.rescorer.source()->effort.rejected + search_.rejected + search_.found);
}

/* If far fewer rows match near the query than in the table, few edges lead to the matches, and a walk misses many. It
 * must then go deeper until its last row sought stays the same. A filter that rejects little else than the nearest rows
 * is like OFFSET, and needs no such care. */
bool GraphMethod::is_in_doubt(double *last_distance) const
{
	constexpr double kFarFewer = 3, kByChance = 8;
	const Chooser &chooser = search_.race->chooser;
	ArenaVector<FilteredRow> &rows = search_.batch.rows;
	const double found = std::max(search_.rescorer.source()->effort.found, rows.size());
	const auto are_far = [&] {
		return rows_met() * chooser.share() > kFarFewer * found + kByChance &&
			   search_.race->confirms_far_matches(rows_met(), kFarFewer / 2 * found);
	};
	if (rows.size() < sought_ || (std::isinf(*last_distance) && !are_far()))
		return false;
	std::ranges::nth_element(rows, rows.begin() + sought_ - 1, {}, &FilteredRow::distance);
	return std::exchange(*last_distance, rows[sought_ - 1].distance) > rows[sought_ - 1].distance;
}

/* Resumes a scan while it is in doubt. The doubt also ends where the usual share of the rows match, as they do behind the
 * earlier pages of a keyset. */
Stop GraphMethod::go_deeper()
{
	constexpr double kTellingMatches = 5;
	const double usual = (query_.spec.has_floor ? 0.2 : 0.6) * search_.race->chooser.share();
	const auto take_settled = [&] {
		take_rows(search_, {.k = kMaxSought}, 0, nullptr);
		return static_cast<double>(search_.found);
	};
	for (double last = HUGE_VAL; is_in_doubt(&last);) {
		const double depth = kDeeper * rows_met(), found = take_settled(), met = rows_met();
		while (rows_met() < depth) {
			if (const Stop stop = take_one_row(search_, search_.race); stop != Stop::kNone)
				return stop;
			const double matches = take_settled() - found;
			if (matches >= std::max(usual * (rows_met() - met), kTellingMatches))
				return Stop::kNone;
		}
	}
	return Stop::kNone;
}

/* Stop::kIncomplete also if a scan cannot go far enough. Lowers the share of matches to the one that it met. */
Stop GraphMethod::scan_graph(double *share)
{
	/* Under a filter, a beam is wider than the nodes that are likely to be looked at. */
	constexpr double kLeastEf = 100, kMostEf = 1000, kMargin = 2, kMostFirstRankPerRow = 4;
	const uint32 k = first_rows();
	const double wanted = is_filtered() ? walk_for(*share).candidate_count : sought_;
	const double beam = is_filtered() ? std::max(kLeastEf, wanted / *share * kMargin) : wanted;
	ef_ = std::max(settings_.ef, static_cast<uint32>(std::min(beam, kMostEf)));
	const bool fits_beam = beam < ef_ + 1 && search_.strategy != Strategy::kSteered && !query_.spec.ranged;
	if (!search_.returned.keys.empty() || search_.strategy == Strategy::kAmong ||
		!(fits_beam || (facts_.has_copy && is_filtered())))
		return Stop::kIncomplete;
	hnsw::ScanRequest request = {{ef_, hnsw::IterativeScan::kOff, false}, k};
	if (!is_filtered())
		return take_first_rows(hnsw::open_graph_scan(index_, request));
	request.filter = search_.strategy == Strategy::kSteered ? hnsw::ScanFilter::kByBitmap : hnsw::ScanFilter::kOnRows;
	const double reach = query_.spec.ranged ? settings_.ef : HUGE_VAL;
	request.expected_rank = static_cast<uint32>(std::min({k / *share, kMostFirstRankPerRow * k, reach}));
	request.trusted_rank = static_cast<uint32>(ef_ * (k / wanted));
	request.range = coverage_.range;
	Stop stop = take_first_rows(hnsw::open_graph_scan(index_, request), search_.race);
	if (stop == Stop::kNone)
		stop = go_deeper();
	*share = std::min(*share, static_cast<double>(search_.found + 1) / (rows_met() + 1));
	return stop;
}

Stop GraphMethod::walk_pages(double share)
{
	hnsw::WalkRequest request = walk_for(share);
	request.is_among_matches = search_.strategy == Strategy::kAmong;
	request.table_share = is_filtered() ? search_.race->chooser.share() : 1;
	request.range = coverage_.range;
	for (double last = HUGE_VAL;; request.candidate_count = std::min(kDeeper * request.candidate_count, kMaxSought)) {
		const Stop stop =
			take_first_rows(hnsw::open_filtered_walk(index_, request, is_filtered() ? search_.race : nullptr));
		ef_ = request.ef;
		if (stop != Stop::kNone || request.is_among_matches || !is_in_doubt(&last))
			return stop;
	}
}

/* Rows too long for the index are the farthest, and no source of the graph comes to them. */
Stop GraphMethod::walk()
{
	const bool may_meet_huge_rows = coverage_.huge_rows && std::isinf(coverage_.range);
	search_.table->set_filter(search_.plan.filter, nullptr);
	if (search_.walks_exactly) {
		ef_ = walk_for(1).ef;
		return take_first_rows(hnsw::open_bounded_nodes(index_, coverage_.range), search_.race);
	}
	if (!query_.begun && !is_filtered() && reads_on_demand(query_) && !may_meet_huge_rows) {
		const auto iteration = static_cast<hnsw::IterativeScan>(hnsw::hnsw_iterative_scan);
		ef_ = std::max(settings_.ef, std::min<uint32>(sought_, hnsw::kMaxEfSearch));
		resumption_ = Resumption::kRowByRow;
		begin_source(search_, hnsw::open_graph_scan(index_, {{ef_, iteration, false}}),
					 iteration == hnsw::IterativeScan::kRelaxed ? LateRows::kKeep : LateRows::kDrop);
		return Stop::kNone;
	}
	double share = search_.race->chooser.share();
	Stop stop = scan_graph(&share);
	if (stop == Stop::kIncomplete)
		stop = walk_pages(share);
	if (may_meet_huge_rows)
		resumption_ = Resumption::kNone;
	const auto may_follow_huge_row = [&](const FilteredRow &row) { return row.distance >= facts_.huge_rows_from; };
	if (stop == Stop::kNone && may_meet_huge_rows && std::ranges::any_of(search_.batch.rows, may_follow_huge_row))
		return Stop::kIncomplete;
	return stop == Stop::kComplete && coverage_.nan_rows ? Stop::kIncomplete : stop;
}

/* A source that finds the nearest rows of the bitmap or of the table by the index's bounds, or null. If few rows match,
 * most members are read anyway. That is fastest in the order of the table. */
candidates::CandidateSource *GraphMethod::open_exact_source()
{
	constexpr double kLeastMatchesPerSought = 4;
	if (search_.strategy == Strategy::kTable) {
		search_.table->set_filter(search_.plan.filter, nullptr);
		return may_read_nodes_ && !search_.walks_exactly ? hnsw::open_all_nodes(index_, sought_, coverage_.range)
														 : nullptr;
	}
	const Chooser &chooser = search_.race->chooser;
	const FilterEstimates &known = chooser.known();
	const double sought = std::min<double>(sought_, std::max(known.matches * known.reach / known.nodes, 1.0));
	if (!can_use_bounds() || chooser.reads_in_order() || search_.bitmap.members->lossy_pages > 0 ||
		(chooser.is_forced() || query_.spec.ranged ? known.members : known.matches) < kLeastMatchesPerSought * sought)
		return nullptr;
	search_.table->set_filter(search_.plan.rest, search_.plan.quals);
	return hnsw::open_listed_rows(index_, *search_.bitmap.members, coverage_.range,
								  coverage_.exact_only || settings_.everything || chooser.is_forced(), search_.race);
}

void GraphMethod::measure()
{
	ef_ = walk_for(search_.race->chooser.share()).ef;
	if (candidates::CandidateSource *source = open_exact_source()) {
		const uint32 sought = sought_;
		if (search_.strategy == Strategy::kExact) /* that source resumes at no cost */
			sought_ = std::min(sought, sought_at_first(query_));
		const Stop stop = take_first_rows(source);
		sought_ = sought;
		search_.batch.complete = stop == Stop::kComplete;
		if (stop != Stop::kIncomplete && stop != Stop::kOverBudget)
			return;
	}
	resumption_ = Resumption::kNone;
	if (search_.strategy == Strategy::kExact && !can_read_members(search_)) /* the bitmap may be a new one */
		set_strategy(search_, Strategy::kTable);
	hnsw::prepare_table_search(index_);
	sought_ = search_exactly(search_, sought_, index_);
}

/* Batches grow by half. More would walk and rescore for rows that a join never reads. */
bool GraphMethod::resume()
{
	constexpr uint64 kLeastMore = 4;
	if (resumption_ == Resumption::kNone)
		return false;
	MemoryContextSwitchTo(hnsw::query_context(index_));
	const bool by_rows = resumption_ == Resumption::kRowByRow, has_measured = is_exact(search_.strategy);
	const uint64 more = by_rows ? 1 : std::max(search_.found / 2, kLeastMore);
	sought_ = std::clamp<uint64>(search_.found, sought_, kMaxSought);
	const Stop stop = take_rows(search_, {.k = search_.found + more, .look_ahead = look_ahead(query_)},
								search_.found + 1, by_rows || has_measured ? nullptr : search_.race);
	search_.batch.complete = stop == Stop::kComplete && (has_measured || !coverage_.nan_rows);
	return stop == Stop::kNone || search_.batch.complete;
}

void GraphMethod::explain(ExplainState *es) const
{
	const candidates::SearchStats &stats = search_.stats;
	explain_strategies(search_, "graph", es);
	explain_count("ef", ef_, es);
	if (search_.plan.guarded)
		return;
	ExplainPropertyText("Graph", hnsw::describe_reads(index_), es);
	const bool has_walked = aimed_rank_ > 0 && !is_exact(search_.strategy) && !search_.walks_exactly;
	if (const double recall = has_walked ? hnsw::describe_recall(index_, aimed_rank_) : NAN; !std::isnan(recall))
		ExplainPropertyFloat("Expected Recall", nullptr, recall, 3, es);
	explain_bitmap(search_.bitmap, es);
	explain_count("Nodes Visited", stats.nodes_visited, es);
	if (stats.codes > 0)
		explain_count("Codes Scored", stats.codes, es);
	explain_rows_read(search_, es);
}

} /* namespace */

/* It has an IndexSearch of its own, so that one partition after another uses the same memory. */
std::optional<double> bound_graph_search(const FilteredSearch &search)
{
	const SearchPlan &plan = search.plan;
	const ScanQuery &query = search.query;
	if (plan.examples || query.spec.all_rows || passes_none(query) || (plan.by_cosine && query.spec.nan_first))
		return std::nullopt;
	PredicateLockRelation(plan.index, search.table->snapshot);
	candidates::SearchStats stats = {};
	hnsw::IndexSearch *index = hnsw::create_search(plan.index, search.table, &stats);
	MemoryContext caller = MemoryContextSwitchTo(hnsw::query_context(index));
	hnsw::begin_query(
		index, {.value = {query.value, query.is_null}, .by_cosine = plan.by_cosine, .is_exact = query.spec.exact});
	const hnsw::IndexFacts facts = hnsw::describe_index(index);
	std::optional<double> least;
	if (facts.has_copy && facts.odd_query == 0 &&
		(facts.unindexed & (query.spec.unindexed | candidates::kHugeRows)) == 0) {
		hnsw::ScanWants wants = hnsw::aim_search(index, sought_at_first(query), plan.filter != nullptr);
		wants.everything |= filter_strategy != kChooseStrategy && is_exact(static_cast<Strategy>(filter_strategy));
		least = hnsw::least_distance(index, wants);
	}
	MemoryContextSwitchTo(caller);
	hnsw::destroy_search(index);
	return least;
}

SearchMethod *create_graph_method(FilteredSearch &search)
{
	return candidates::create<GraphMethod>(search);
}

} /* namespace vecext::search */
