/*
 * postings_method.cpp: Vector Search over an inverted index of sparse vectors or texts.
 *
 * Rows come from the postings (inverted/search/postings_source.h), or from measuring all that match (exact_search.h).
 * Both give the order of a sort. So one strategy can take over from another at any row: it starts
 * from the nearest and skips those that were returned.
 */
#include <algorithm>

#include "inverted/search/postings_source.h"
#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"
#include "search/run/postings_choice.h"
#include "search/run/postings_scope.h"
#include "search/run/table_probes.h"

namespace vecext::search {

namespace {

/* Rows to expect where no LIMIT tells. */
constexpr double kUsualRowsWanted = 100;
/* The strategy without a filter. All others come after it. */
constexpr Strategy kUnfiltered = Strategy::kGraph;

class PostingsMethod final : public SearchMethod, candidates::Budget {
public:
	explicit PostingsMethod(FilteredSearch &search) : search_(search) {}

	void next_batch() override;
	void explain(ExplainState *es) const override;

private:
	bool is_spent(const candidates::Effort &) const override
	{
		return static_cast<double>(search_.stats.rows_rejected) > give_up_at_;
	}

	PostingsOutlook outlook() const;
	Strategy preferred_after(Strategy last) const;
	Strategy choose_after(Strategy last);
	bool start_postings(Strategy strategy);
	void start_strategy(Strategy strategy);

	FilteredSearch &search_;
	inverted::CandidateStream *stream_ = nullptr; /* in the query's context */
	PostingsScope scope_ = {};
	double give_up_at_ = 0; /* a value of SearchStats::rows_rejected */
};

/* ---- the choice ---- */

PostingsOutlook PostingsMethod::outlook() const
{
	const FilterEstimates &estimates = search_.query.estimates;
	const auto postings = static_cast<double>(stream_->postings());
	const double limit = estimates.read > 0 ? std::min(estimates.limit, estimates.read) : estimates.limit;
	PostingsOutlook outlook = {
		.rows = estimates.rows,
		.pages = search_.plan.pages,
		.uncached = std::max(1 - NBuffers / search_.plan.pages, 0.0),
		.postings = postings,
		.entries = estimates.nodes,
		.reach = scope_.only_common ? std::min(postings, estimates.nodes) : estimates.nodes,
		.wanted = (limit > 0 ? limit : kUsualRowsWanted) + search_.returned.keys.size(),
		.matches = estimates.matches,
		.members = estimates.members,
		.bitmap_made = search_.bitmap.members != nullptr,
		.operators = estimates.operators,
		.distance = stream_->measuring_cost(),
	};
	if (outlook.bitmap_made) {
		outlook.members = search_.bitmap.members->count(outlook.rows / outlook.pages);
		outlook.matches = std::max(outlook.members * std::min(estimates.matches / estimates.members, 1.0), 1.0);
	}
	return outlook;
}

Strategy PostingsMethod::preferred_after(Strategy last) const
{
	const auto forced = static_cast<Strategy>(filter_strategy);
	if (forced > last && forced != Strategy::kAmong && (!needs_bitmap(forced) || search_.bitmap.source != nullptr))
		return forced;
	const Strategy cheapest = cheapest_after(outlook(), last);
	/* A bound may end the postings long before enough rows have passed. */
	const bool may_end_early = last < Strategy::kLazy && std::isfinite(scope_.max_distance);
	return cheapest == Strategy::kTable && may_end_early ? Strategy::kLazy : cheapest;
}

/* Makes the bitmap if that promises to pay, and then chooses by its true size. */
Strategy PostingsMethod::choose_after(Strategy last)
{
	Strategy strategy = preferred_after(last);
	if (needs_bitmap(strategy) && search_.bitmap.members == nullptr) {
		if (last < Strategy::kLazy && !fill_bitmap_unless_large(search_) && preferred_after(last) == Strategy::kLazy)
			return Strategy::kLazy;
		if (search_.bitmap.members == nullptr)
			fill_bitmap(search_.bitmap);
		search_.bitmap.last_count = outlook().members;
		strategy = preferred_after(last);
	}
	if (strategy == Strategy::kExact && !can_read_members(search_))
		return Strategy::kTable;
	return strategy;
}

/* ---- strategies ---- */

/* False if the stream cannot give the rows in their order. */
bool PostingsMethod::start_postings(Strategy strategy)
{
	constexpr uint32 kTogether = inverted::PostingsSource::kMostTogether;
	if (!stream_->has_bounds())
		return false;
	const SearchPlan &plan = search_.plan;
	const PostingsOutlook expected = outlook();
	/* plan.filter lacks &&, which measuring tests in passing. Under row-level security all conditions keep their order. */
	const bool tests_overlap = search_.query.has_overlap && (!scope_.overlap_is_query || plan.guarded);
	search_.table->set_filter(plan.filter, tests_overlap ? plan.quals : plan.filter,
							  strategy == Strategy::kSteered ? search_.bitmap.members : nullptr);
	postings::SearchOptions options;
	options.max_distance = scope_.max_distance;
	if (strategy == Strategy::kSteered) {
		options.context = search_.bitmap.members;
		options.accept = [](void *members, postings::Row row) {
			return static_cast<const pg::FilterRows *>(members)->may_have(pg::row_at(row.block, row.offset));
		};
		options.accepted_share = expected.member_share();
	}
	const double fetched = std::max(expected.candidates() * options.accepted_share, expected.wanted);
	options.wanted = static_cast<uint64>(std::min<double>(fetched, kMaxSought));
	stream_->start(options);
	if ((scope_.needs_null_early && stream_->may_have_null()) || (scope_.needs_nan_early && stream_->may_have_nan()))
		return false;
	/* Without a filter, only @@ rejects rows. The table would have it test the same ones, and all others too. */
	give_up_at_ = static_cast<int>(strategy) == filter_strategy || strategy == kUnfiltered
					  ? candidates::kInfinity
					  : static_cast<double>(search_.stats.rows_rejected) + tolerated_rejections(expected, strategy);
	search_.stats.searches++;
	begin_strategy(search_, strategy);
	const uint32 batch_rows = fetched > 2 * kTogether ? kTogether : 1;
	begin_source(search_, candidates::create<inverted::PostingsSource>(*stream_, *search_.table, batch_rows, true),
				 candidates::LateRows::kKeep);
	return true;
}

void PostingsMethod::start_strategy(Strategy strategy)
{
	if (is_exact(strategy))
		search_by_operator(search_, strategy);
	else if (!start_postings(strategy))
		search_by_operator(search_, choose_after(Strategy::kSteered));
}

void PostingsMethod::next_batch()
{
	const ScanQuery &query = search_.query;
	if (!query.begun) {
		stream_ = inverted::CandidateStream::open(
			search_.plan.index, search_.table->snapshot, {query.value, query.is_null},
			query.has_overlap ? &query.overlap.value : nullptr, search_.stats, search_.plan.guarded);
		scope_ = scope_of(query, *stream_);
		start_strategy(search_.plan.filter == nullptr ? kUnfiltered : choose_after(kUnfiltered));
	} else if (is_exact(search_.strategy)) {
		start_strategy(search_.strategy);
	}
	while (!is_exact(search_.strategy)) {
		const candidates::Stop stop = take_one_row(search_, this);
		search_.batch.complete = stop == candidates::Stop::kComplete;
		if (stop != candidates::Stop::kOverBudget)
			return;
		start_strategy(choose_after(std::max(search_.strategy, Strategy::kLazy)));
	}
}

void PostingsMethod::explain(ExplainState *es) const
{
	explain_strategies(search_, "postings", es);
	if (search_.plan.guarded)
		return;
	explain_bitmap(search_.bitmap, es);
	explain_count("Postings Read", search_.stats.postings, es);
	explain_rows_read(search_, es);
}

} /* namespace */

SearchMethod *create_postings_method(FilteredSearch &search)
{
	return candidates::create<PostingsMethod>(search);
}

} /* namespace vecext::search */
