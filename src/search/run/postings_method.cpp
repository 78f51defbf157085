/*
 * postings_method.cpp: Vector Search over an inverted index of sparse vectors or texts.
 *
 * Rows come from the postings, or from measuring all that match (exact_search.h). Both give the order of a sort. So one
 * strategy can take over from another at any row: it starts from the nearest and skips those that were returned.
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
	bool is_spent(const candidates::Effort &effort) override;

	FilteredSearch &search_;
	inverted::CandidateStream *stream_ = nullptr; /* in the query's context */
	bool began_steered_ = false;
	uint32 batch_rows_ = 1;
	double met_ = 0; /* rows of the stream, at most */
};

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
	return {inverted::postings_costs(*stream_, sought), sought, !stream_->has_bounds(), true};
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
	const double passed = std::min({sought / chooser.share(), chooser.situation().index.reach, chooser.known().nodes});
	const double fetched = std::max(passed * options.accepted_share, sought);
	options.wanted = static_cast<uint64>(std::min<double>(fetched, kMaxSought));
	stream_->start(options);
	/* The stream gives NULL and NaN last. NaN is greater than all numbers, so it passes "similarity > bound". */
	const bool needs_null = (query.spec.unindexed & candidates::kNullRows) != 0;
	const bool needs_nan = std::isfinite(options.max_distance) ? query.spec.scale < 0 : query.spec.nan_first;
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
	return !began_steered_ && search_.strategy == Strategy::kSteered &&
		   std::max(situation.sought / chooser.share(), met_) * situation.index.entry > situation.index.start;
}

/* Without a filter, only @@ rejects rows. The table would have it test the same ones, and all others too. */
bool PostingsMethod::resume()
{
	if (is_exact(search_.strategy))
		return false;
	const candidates::Stop stop = take_one_row(search_, search_.plan.filter != nullptr ? this : nullptr);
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
