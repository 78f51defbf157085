/*
 * postings_method.cpp: Vector Search over an inverted index of sparse vectors or texts.
 *
 * Rows come from the postings, or from measuring all that match (exact_search.h). Both give the order of a sort. So one
 * strategy can take over from another at any row: it starts from the nearest and skips those that were returned.
 *
 * A pass over postings cannot pause. But the best texts cost far less than all, and a filter often passes enough of them.
 * So a *trial* walks only as far as is cheap, and the chooser decides again where it ends.
 */
#include <algorithm>
#include <cmath>

#include "inverted/search/sources.h"
#include "search/run/exact_search.h"
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"
#include "search/run/race.h"

namespace vecext::search {

namespace {

/* "score > 0" must not read all the rows that score exactly 0. */
double farthest_passing(const ScanQuery &query, postings::Similarity similarity)
{
	const SearchSpec &spec = query.spec;
	const double limit = max_distance_of(query), disjoint = similarity == postings::Similarity::kCosine ? 1 : 0;
	const bool ends_at_disjoint =
		std::isfinite(limit) && spec.strict && spec.scale * disjoint + spec.offset == query.bound;
	return ends_at_disjoint ? std::nextafter(disjoint, -1.0) : limit;
}

class PostingsMethod final : public SearchMethod, candidates::Budget {
public:
	explicit PostingsMethod(FilteredSearch &search) : search_(search) {}

	WalkOffer prepare() override;
	candidates::Stop walk() override;
	void measure() override { search_by_operator(search_); }
	bool resume() override;
	void explain(ExplainState *es) const override;

private:
	double rows_to_pass(double sought) const;
	void plan_trial(double sought);
	bool is_spent(const candidates::Effort &effort) override;

	FilteredSearch &search_;
	inverted::CandidateStream *stream_ = nullptr; /* in the query's context */
	bool began_steered_ = false;
	uint32 batch_rows_ = 1;
	double met_ = 0;              /* rows of the stream, at most */
	double passed_ = 0;           /* rows that the first pass is to find */
	double trial_end_ = HUGE_VAL; /* a distance; infinite unless this walk is a trial */
};

double PostingsMethod::rows_to_pass(double sought) const
{
	const Chooser &chooser = search_.race->chooser;
	const auto reach = stream_->operand() != inverted::OverlapOperand::kOther ? stream_->postings() : UINT64_MAX;
	return std::min({sought / chooser.share(), static_cast<double>(reach), chooser.known().nodes});
}

/* The first trial hopes for a filter that likes the best texts. Each later one goes farther. */
void PostingsMethod::plan_trial(double sought)
{
	constexpr uint64 kCheaper = 3;
	const bool is_first = !search_.query.begun;
	const auto texts_for = [&](double rows) { return stream_->forecast(rows).texts_scored; };
	const double last_end = is_first ? -HUGE_VAL : trial_end_, expected = std::max(rows_to_pass(sought), sought);
	passed_ = expected;
	trial_end_ = HUGE_VAL;
	if (search_.plan.filter == nullptr || !stream_->has_bounds() || last_end == HUGE_VAL || texts_for(expected) == 0)
		return;
	for (int halvings = 1; is_first && passed_ == expected && std::ldexp(expected, -halvings) >= sought; halvings++)
		if (const double rows = std::ldexp(expected, -halvings); kCheaper * texts_for(rows) <= texts_for(expected))
			passed_ = rows;
	while (passed_ < kMaxSought && stream_->forecast(passed_).max_distance <= last_end)
		passed_ *= 2;
	if (kCheaper * texts_for(passed_) <= texts_for(kMaxSought))
		trial_end_ = stream_->forecast(passed_).max_distance;
}

WalkOffer PostingsMethod::prepare()
{
	constexpr double kRowsWithoutLimit = 100;
	const ScanQuery &query = search_.query;
	if (!query.begun)
		stream_ = inverted::CandidateStream::open(
			search_.plan.index, search_.table->snapshot, {query.value, query.is_null},
			query.has_overlap ? &query.overlap.value : nullptr, search_.stats, search_.plan.guarded);
	const FilterEstimates &estimates = query.estimates;
	const double limit = estimates.read > 0 ? std::min(estimates.limit, estimates.read) : estimates.limit;
	const double sought = (limit > 0 ? limit : kRowsWithoutLimit) + search_.returned.keys.size();
	plan_trial(sought);
	return {inverted::postings_costs(*stream_, sought, passed_), sought, !stream_->has_bounds(), true};
}

candidates::Stop PostingsMethod::walk()
{
	constexpr uint32 kTogether = inverted::PostingsSource::kMostTogether;
	const SearchPlan &plan = search_.plan;
	const ScanQuery &query = search_.query;
	const Chooser &chooser = search_.race->chooser;
	/* plan.filter lacks &&, which measuring tests in passing. Under row-level security all conditions keep their order. */
	const bool tests_overlap =
		query.has_overlap && (stream_->operand() != inverted::OverlapOperand::kAllTerms || plan.guarded);
	search_.table->set_filter(plan.filter, tests_overlap ? plan.quals : plan.filter);
	postings::SearchOptions options;
	options.max_distance = farthest_passing(query, stream_->similarity());
	began_steered_ = search_.strategy == Strategy::kSteered;
	met_ = 0;
	if (began_steered_) {
		options.context = search_.table;
		options.accept = [](void *table, postings::Row row) {
			return static_cast<const FilteredTable *>(table)->may_pass(pg::tid_at(pg::row_at(row.block, row.offset)));
		};
		options.accepted_share = std::min(std::max(chooser.known().members, 1.0) / chooser.known().nodes, 1.0);
	}
	const double sought = chooser.situation().sought;
	const bool is_trial = trial_end_ < options.max_distance, has_bound = std::isfinite(options.max_distance);
	const double fetched = std::max((is_trial ? passed_ : rows_to_pass(sought)) * options.accepted_share, sought);
	options.wanted = static_cast<uint64>(std::min<double>(fetched, kMaxSought));
	options.max_distance = std::min(options.max_distance, trial_end_);
	trial_end_ = is_trial ? trial_end_ : HUGE_VAL;
	stream_->start(options);
	/* The stream gives NULL and NaN last. NaN is greater than all numbers, so it passes "similarity > bound". */
	const bool needs_null = (query.spec.unindexed & candidates::kNullRows) != 0;
	const bool needs_nan = has_bound ? query.spec.scale < 0 : query.spec.nan_first;
	if (!query.is_null && ((needs_null && stream_->may_have_null()) || (needs_nan && stream_->may_have_nan())))
		return candidates::Stop::kIncomplete;
	search_.stats.searches++;
	batch_rows_ = fetched > 2 * kTogether ? kTogether : 1;
	begin_source(search_, candidates::create<inverted::PostingsSource>(*stream_, *search_.table, batch_rows_, true),
				 candidates::LateRows::kKeep);
	return candidates::Stop::kNone;
}

/* A stream skips the rows outside of a bitmap only if it starts with one. Those must cost more than a new start. */
bool PostingsMethod::is_spent(const candidates::Effort &effort)
{
	if (search_.race->is_spent(effort))
		return true;
	const Chooser &chooser = search_.race->chooser;
	const Situation &situation = chooser.situation();
	met_ += batch_rows_;
	return !began_steered_ && std::isinf(trial_end_) && search_.strategy == Strategy::kSteered &&
		   std::max(situation.sought / chooser.share(), met_) * situation.index.entry > situation.index.start;
}

/* Without a filter, only @@ rejects rows. The table would have it test the same ones, and all others too. */
bool PostingsMethod::resume()
{
	if (is_exact(search_.strategy))
		return false;
	const candidates::Stop stop = take_one_row(search_, search_.plan.filter != nullptr ? this : nullptr);
	const auto is_beyond = [&](const FilteredRow &row) { return row.distance > trial_end_; };
	if (std::isfinite(trial_end_) &&
		(stop == candidates::Stop::kComplete || std::ranges::any_of(search_.batch.rows, is_beyond)))
		return false;
	search_.batch.complete = stop == candidates::Stop::kComplete;
	return stop != candidates::Stop::kOverBudget;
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
