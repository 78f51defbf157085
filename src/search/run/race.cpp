/*
 * race.cpp: see race.h.
 */
#include <algorithm>

#include "search/run/race.h"

extern "C" {
#include "optimizer/cost.h"
}

#include "search/run/filtered_search.h"
#include "search/run/plan_rows.h"

namespace vecext::search {

namespace {

BitmapSize size_of_bitmap(const FilteredSearch &search)
{
	const PlanBitmap &bitmap = search.bitmap;
	return bitmap.plans != NIL
			   ? bitmap.lists->size_of(static_cast<PlanState *>(linitial(bitmap.plans)), search.query.estimates.rows)
			   : BitmapSize{};
}

/* A plan may have been made when the table was empty. Asking for its size is a system call, so a plain search of a
 * large table does without. */
FilterEstimates estimates_for_today(const FilteredSearch &search)
{
	constexpr double kLargeTable = 500; /* rows for each one wanted */
	FilterEstimates estimates = search.query.estimates;
	estimates.listing = size_of_bitmap(search).work_per_member();
	if (search.plan.quals == nullptr && estimates.limit > 0 && estimates.rows > kLargeTable * estimates.limit)
		return estimates;
	const double pages = std::max<double>(RelationGetNumberOfBlocks(search.table->relation), 1);
	for (double *rows : {&estimates.rows, &estimates.nodes, &estimates.reach, &estimates.matches, &estimates.members})
		*rows *= pages / estimates.pages;
	estimates.pages = pages;
	return estimates;
}

} /* namespace */

Race::Race(FilteredSearch &search)
	: chooser(estimates_for_today(search), *this), search_(search), before_(search.stats),
	  lacks_keys_(search.bitmap.lists->lacks_keys())
{
	pg_prng_seed(&search.table->random, 0);
}

double Race::work(const candidates::IndexCosts &index, double fetch) const
{
	using Stats = candidates::SearchStats;
	const auto count = [&](uint64 Stats::*counter) {
		return static_cast<double>(search_.stats.*counter - before_.*counter);
	};
	return count(&Stats::rows_checked) * fetch + count(&Stats::bitmap_lookups) * TableCosts::kLookup +
		   count(&Stats::nodes_visited) * index.per.node + count(&Stats::postings) * index.per.posting +
		   count(&Stats::lists) * index.per.list + count(&Stats::codes) * index.per.code +
		   count(&Stats::fine_codes) * index.per.fine_code + count(&Stats::distances) * index.per.distance +
		   count(&Stats::rescored) * index.per.rescored;
}

/* A row needs a lookup until the keys are known. */
TableCosts Race::table_costs() const
{
	constexpr double kOperatorsPerLookup = 150;
	return {search_.query.estimates.operators + (lacks_keys_ ? kOperatorsPerLookup : 0),
			std::max(1 - NBuffers / chooser.known().pages, 0.0)};
}

void Race::begin(const WalkOffer &offer)
{
	constexpr double kMostRowsOnRequest = 1000;
	const ScanQuery &query = search_.query;
	const TableCosts table = table_costs();
	const bool filtered = search_.plan.filter != nullptr;
	/* These settings ask for the index, as in pgvector. */
	const bool is_asked_for = (!enable_seqscan || !enable_sort) && !query.begun && offer.sought <= kMostRowsOnRequest;
	Situation situation = {
		.index = offer.costs,
		.table = table,
		.sought = offer.sought,
		.filtered = filtered,
		.narrowed = query.spec.ranged || query.has_overlap,
		.exact_only = offer.misses_rows,
		.walks_first = !filtered && (is_asked_for || offer.is_never_dearer || filter_strategy != kChooseStrategy),
		.forced = filter_strategy,
	};
	if (offer.needs_null_rows)
		situation.index.start += table.scan(chooser.known());
	chooser.begin(situation, work(offer.costs, table.fetch));
}

bool Race::is_spent(const candidates::Effort &effort)
{
	const Situation &situation = chooser.situation();
	if (lacks_keys_ && !search_.bitmap.lists->lacks_keys()) {
		lacks_keys_ = false;
		if (std::isfinite(search_.bitmap.budget)) /* the same budget now goes farther */
			search_.bitmap.budget = 0;
		const BitmapSize size = size_of_bitmap(search_);
		chooser.learn_keys(table_costs(), size.members, size.work_per_member());
	}
	if (is_exact(search_.strategy))
		return !chooser.lets_measure(work(situation.index, situation.table.fetch));
	const double uncounted = static_cast<double>(effort.uncounted_nodes) * situation.index.per.node;
	const double found = effort.is_ending ? HUGE_VAL : effort.found;
	const double walked = work(situation.index, situation.table.fetch) + uncounted;
	if (yields_before(uncounted) || !chooser.lets_walk(walked, found, effort.progress))
		return true;
	if (chooser.strategy() == Strategy::kSteered && search_.strategy == Strategy::kLazy) {
		set_strategy(search_, Strategy::kSteered);
		note_strategy(search_);
	}
	return false;
}

bool Race::yields_before(double step)
{
	RivalPlan *rival = search_.plan.rival;
	if (rival == nullptr)
		return false;
	const Situation &situation = chooser.situation();
	/* The rival computes a distance only for the rows that pass the filter. Its lookups also earn a part of the list. */
	constexpr double kKeyLookup = 4500;
	const double row = situation.table.fetch + chooser.share() * situation.index.distance +
					   (search_.bitmap.lists->lacks_keys() ? kKeyLookup : 0);
	double rows = (work(situation.index, situation.table.fetch) + listing_work_ + step) / row;
	if (rival->has_dear_filter && !is_exact(chooser.strategy()))
		rows = std::min(rows, static_cast<double>(search_.stats.rows_checked - before_.rows_checked));
	if (rows > offered_)
		rival->take_turn(rows - std::exchange(offered_, rows));
	return rival->has_won;
}

bool Race::confirms_far_matches(double met, double matches)
{
	constexpr double kLeastDraws = 96, kMetPerDraw = 4;
	const double draws = std::max(met / kMetPerDraw, kLeastDraws), nearest = draws * met / chooser.known().rows;
	Assert(search_.plan.quals != nullptr);
	Sample sample;
	for (int i = 0; i < draws; i++) {
		test_random_row(sample, false);
		if (sample.drawn - sample.hits > nearest + 3 * std::sqrt(nearest) + 1 &&
			sample.hits * met >= matches * (draws - i - 1 + sample.drawn))
			return true;
	}
	return false;
}

void Race::hand_on(FilterEstimates &next) const
{
	const FilterEstimates &known = chooser.known();
	const auto checked = static_cast<double>(search_.stats.rows_checked - before_.rows_checked);
	const auto passed = checked - static_cast<double>(search_.stats.rows_rejected - before_.rows_rejected);
	const bool has_counted = search_.strategy == Strategy::kExact && !chooser.situation().narrowed && checked > 0;
	next.members = known.members * next.rows / known.rows;
	next.matches = has_counted ? next.members * passed / checked : known.matches * next.rows / known.rows;
}

std::optional<Listing> Race::list(double budget)
{
	PlanBitmap &bitmap = search_.bitmap;
	listing_work_ = std::max(
		listing_work_, std::min(budget, chooser.known().members * chooser.known().listing * TableCosts::kListedRow));
	if (budget > (bitmap.members != nullptr ? bitmap.budget : 0) && !yields_before(0) &&
		make_bitmap(search_, chooser.known(), budget)) {
		some_members_ = {};
		if (chooser.strategy() == search_.strategy)
			set_strategy(search_, search_.strategy);
	}
	if (bitmap.members == nullptr)
		return std::nullopt;
	bitmap.last_count = bitmap.members->count(chooser.known().rows / chooser.known().pages);
	return Listing{.members = bitmap.last_count,
				   .pages = bitmap.pages,
				   .is_lossy = bitmap.members->lossy_pages > 0,
				   .has_whole_filter = bitmap.has_whole_filter,
				   .may_shrink = !std::isinf(bitmap.budget),
				   .needs_recheck = bitmap.members->recheck.count() > 0 || search_.plan.rest == search_.plan.quals};
}

/* As FilteredTable::draw_row(). */
bool Race::draw_member()
{
	constexpr uint64 kMostKept = 4096;
	FilteredTable &table = *search_.table;
	if (some_members_.empty()) {
		some_members_.init(pg::context_arena(search_.query_context), 0);
		uint64 skipped = 0;
		search_.bitmap.members->rows.for_each([&](pg::Row row) {
			if (skipped-- > 0)
				return;
			some_members_.push_back(row);
			skipped = search_.bitmap.members->exact_rows / kMostKept;
		});
	}
	return !some_members_.empty() &&
		   table.reader.fetch(pg::tid_at(some_members_[pg_prng_uint32(&table.random) % some_members_.size()]),
							  table.probe);
}

/* Such a row may lie outside of the index, so no condition is skipped. */
void Race::test_random_row(Sample &sample, bool of_bitmap)
{
	CHECK_FOR_INTERRUPTS();
	FilteredTable &table = *search_.table;
	if (of_bitmap ? draw_member() : table.draw_row(static_cast<BlockNumber>(chooser.known().pages)))
		sample.add(table.passes(search_.plan.quals, table.probe));
}

void Race::draw(Sample &sample)
{
	if (!search_.bitmap.lists->has_unknown_list())
		test_random_row(sample, search_.bitmap.members != nullptr);
}

} /* namespace vecext::search */
