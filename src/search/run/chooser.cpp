/*
 * chooser.cpp: see chooser.h.
 */
#include <algorithm>
#include <cassert>
#include <utility>

#include "search/run/chooser.h"

namespace vecext::search {

namespace {

/* Matches often lie near the query, which no estimate knows. So a walk gets one part in so many before a dear step. */
constexpr double kHeadStart = 4;
/* A walk may cost so many times the exact strategy, however near its end seems. */
constexpr double kMostPatience = 1.5;
/* A walk is more often late than early, so a bitmap is worth a little more than it is expected to save. */
constexpr double kRiskOfWalk = 1.5;
/* A sample costs one part in so many of the work that it decides on. */
constexpr double kSampling = 16;
/* What any statement costs. Smaller amounts are not worth a race. */
constexpr double kStatementCost = 150e3;
/* Fewer hits tell nothing about a rate. */
constexpr double kTellingHits = 3;

} /* namespace */

/* The root of a count has a standard deviation of one half. */
double Sample::correct(double expected, double rows) const
{
	const double surplus = drawn > 0 ? std::sqrt(hits) - std::sqrt(expected / rows * drawn) : 0;
	return surplus > 1 || surplus < -2 ? std::max(hits, 0.5) / drawn * rows : expected;
}

/* ---- costs ---- */

double Chooser::share() const
{
	return std::clamp(std::max(known_.matches, 1.0) / known_.nodes, 0.0, 1.0);
}

/* If this share of the entries match and are spread evenly, and the rows of another share are tested. */
double Chooser::walk_cost(double share, double tested) const
{
	const candidates::IndexCosts &index = situation_.index;
	const double entries = std::min({index.needed / share, index.reach, known_.reach});
	return index.start + entries * (index.entry + tested * situation_.table.fetch + share * index.match);
}

/* A walk that only a bound ends may end at once. */
double Chooser::shortest_walk() const
{
	return std::max(situation_.narrowed && situation_.sought > known_.reach ? situation_.index.start : walk_cost(1, 1),
					kStatementCost);
}

double Chooser::expected_walk(bool is_steered) const
{
	return walk_cost(share(), is_steered ? std::min(known_.members / known_.nodes, 1.0) : 1);
}

/* A walk that is overdue is expected to go on for twice its delay. One that has its matches only looks for nearer ones. */
double Chooser::rest_to_matches() const
{
	constexpr double kMetPerNeeded = 2.5, kLeastRest = 0.5;
	if (found_ >= situation_.index.needed)
		return spent_ * std::max(kMetPerNeeded * situation_.index.needed / found_ - 1, kLeastRest);
	const double spent = spent_ - unsteered_;
	double total = expected_walk(listing_.has_value());
	if (found_ >= kTellingHits)
		total = std::min(total, spent * situation_.index.needed / found_);
	return std::max(total - spent, 2 * (spent - total));
}

double Chooser::rest_of_walk() const
{
	return std::min(rest_to_matches(), progress_ > 0 ? (spent_ - unsteered_) * (1 / progress_ - 1) : HUGE_VAL);
}

double Chooser::listing_cost() const
{
	if (!has_bitmap() || listing_.has_value())
		return 0;
	return std::max(known_.members * listed_row(), 2 * failed_budget_);
}

/* A bitmap that promises to pay gets more than it should need. */
double Chooser::listing_budget() const
{
	return std::max(2 * listing_cost(), kStatementCost);
}

/* On a page at hand. What the indexes answer is tested again at most after the other conditions, unless one was left
 * out. */
double Chooser::member_cost() const
{
	const double members = known_.members;
	const double answered = listing_ && listing_->may_shrink ? 0 : known_.answered;
	const double rechecked = listing_ && !listing_->needs_recheck ? 0 : known_.matches / std::max(members, 1.0);
	const double spared = TableCosts::kOperator * answered * std::max(1 - rechecked, 0.0);
	return TableCosts::kRow + (listing_ && !listing_->has_whole_filter ? situation_.table.test - spared : 0);
}

/* Until they are listed, members are taken to lie anywhere in the table. */
double Chooser::cost_in_order() const
{
	const TableCosts &table = situation_.table;
	const double distances = known_.matches * situation_.index.distance;
	if (!has_bitmap())
		return table.scan(known_) + known_.rows * table.test + distances;
	const double pages = listing_ ? listing_->pages : -known_.pages * std::expm1(-known_.members / known_.pages);
	return pages * table.page + known_.members * member_cost() + distances;
}

double Chooser::measuring_cost() const
{
	const candidates::IndexCosts &index = situation_.index;
	if (!has_bitmap() || (listing_ && listing_->is_lossy) || std::isinf(index.bound) || reads_in_order_)
		return cost_in_order();
	const double all = known_.members * (situation_.table.page + member_cost()) + known_.matches * index.distance;
	const double read = std::min(2 * situation_.sought / std::max(known_.matches, 1.0), known_.reach / known_.nodes);
	return std::min(cost_in_order(), known_.members * index.bound + read * all);
}

/* What a step may cost, after the walk's head start so far. Less than a plain search would be no use to the walk. */
double Chooser::affordable() const
{
	return kHeadStart * std::max(spent_, shortest_walk());
}

/* The work that the table may match. A short walk that is on time risks only a part. The start of a walk cannot pause, so a
 * long one counts beforehand. */
double Chooser::work_at_stake() const
{
	const double start = situation_.index.start / 2;
	const bool is_easy = spent_ < std::min(kRiskOfWalk * expected_walk(false), kHeadStart / 2 * shortest_walk());
	return std::max(is_easy ? spent_ / kHeadStart : spent_, start > 2 * kHeadStart * kStatementCost ? start : 0);
}

/* ---- the table's turn ---- */

/* Returns whether there is a bitmap now. */
bool Chooser::list(double budget)
{
	if (!has_bitmap() || (listing_ && !listing_->may_shrink))
		return has_bitmap();
	const std::optional<Listing> before = std::exchange(listing_, probes_->list(budget));
	/* An index that is left out, or added later, changes the members but not the matches. */
	const double members = listing_ && (before || listing_->may_shrink) ? listing_->members : known_.members;
	const double passing = listing_ && listing_->has_whole_filter ? 1 : known_.matches / std::max(members, 1.0);
	failed_budget_ = std::max(failed_budget_, budget);
	if (listing_) {
		known_.members = listing_->members;
		sample_ = {};
		draws_ = 0;
	} else {
		known_.members = std::max(known_.members, std::min(budget / listed_row(), known_.rows));
	}
	known_.matches = known_.members * std::min(passing, 1.0);
	believe_sample();
	if (listing_ && !before)
		unsteered_ = spent_ * (1 - expected_walk(true) / expected_walk(false));
	return listing_.has_value();
}

/* Growing budgets let a small part of an intersection win. */
bool Chooser::list_at_any_cost()
{
	while (has_bitmap() && !listing_ && listing_budget() < known_.rows * listed_row())
		list(listing_budget());
	try_shrinking(measuring_cost());
	return listing_ || list(HUGE_VAL);
}

/* A smaller bitmap gets half of the work that it may save. Returns whether it was tried. */
bool Chooser::try_shrinking(double stake)
{
	return listing_ && listing_->may_shrink && stake > 3 * failed_budget_ && list(stake / 2);
}

/* A bitmap that does not promise to pay gets half of the walk's work. Returns whether it was tried. */
bool Chooser::try_listing()
{
	if (!has_bitmap() || listing_ || !situation_.filtered)
		return false;
	const double cost = listing_cost(), lazy = rest_of_walk();
	const double steered = lazy * expected_walk(true) / expected_walk(false);
	const bool pays = (is_selective() && std::min((cost + measuring_cost()) / kRiskOfWalk, cost + steered) < lazy) ||
					  (cost < std::min(work_at_stake(), lazy) && 4 * known_.members < known_.rows);
	const double budget = pays && 2 * cost <= affordable()
							  ? std::min(listing_budget(), std::max(kRiskOfWalk * lazy, kStatementCost))
							  : work_at_stake() / 2;
	if (budget <= 3 * failed_budget_)
		return false;
	list(budget);
	return true;
}

/* Under a bound, a row that fails may still match the filter. Each hit then lies within the walk's reach. Only
 * postings know that reach beforehand, so that few hits mean few matches. */
void Chooser::believe_sample()
{
	const double rows = listing_ ? known_.members : known_.rows;
	const double matches = sample_.correct(known_.matches, rows);
	known_.matches = situation_.narrowed ? std::max(matches, known_.matches) : matches;
	if (const double reached = std::min(situation_.index.reach / known_.nodes, 1.0);
		listing_ && reached > 0 && std::isfinite(situation_.index.reach))
		known_.matches = std::min(known_.matches, sample_.correct(known_.matches * reached, rows) / reached);
	if (has_bitmap())
		known_.members = std::max(known_.members, known_.matches);
	if (sample_.hits >= kTellingHits)
		within_bound_ = sample_.hits / sample_.drawn * rows;
	known_.reach = std::max(planned_reach_, std::min(within_bound_ / share(), known_.nodes));
}

/* Returns whether it drew rows. */
bool Chooser::try_sampling()
{
	constexpr double kLeastDraws = 16, kMostDraws = 4096, kEnoughHits = 12;
	if (!situation_.filtered || (listing_ && listing_->has_whole_filter) || sample_.hits >= kEnoughHits)
		return false;
	const double stake = std::max(spent_, std::min({rest_of_walk(), listing_cost() + measuring_cost(), affordable()}));
	const double measured =
		situation_.narrowed ? known_.matches / std::max(listing_ ? known_.members : known_.rows, 1.0) : 0;
	const double cost = situation_.table.fetch + measured * situation_.index.distance;
	const double draws = std::min(stake / kSampling / cost, kMostDraws);
	if (draws < std::max(kLeastDraws, 2.0 * draws_))
		return false;
	for (; draws_ < draws && sample_.hits < kEnoughHits; draws_++)
		probes_->draw(sample_);
	believe_sample();
	return true;
}

void Chooser::take_turn()
{
	/* A walk among the matches misses more rows than an exact strategy, and starts from a sample of them. */
	constexpr double kExactOverAmong = 2, kLeastShareAmong = 0.004;
	for (bool has_learned = true; has_learned;) {
		has_learned = try_listing();
		has_learned |= try_sampling();
		has_learned |= try_shrinking(std::min(rest_of_walk(), measuring_cost()));
	}
	const bool is_listed = listing_.has_value();
	const double exact = listing_cost() + measuring_cost(), among = situation_.index.among;
	const bool looks_dearer = strategy_ != Strategy::kAmong && exact <= affordable() && rest_of_walk() >= exact;
	if (looks_dearer || spent_ >= kMostPatience * exact) {
		if (!has_bitmap() || is_listed || list(std::max(listing_budget(), exact))) /* else the price was too low */
			give_up();
	} else if (situation_.filtered && !situation_.narrowed && found_ < situation_.index.needed / 2 &&
			   share() >= kLeastShareAmong && kExactOverAmong * among < exact &&
			   2 * (spent_ - expected_walk(is_listed)) >= among) {
		strategy_ = Strategy::kAmong;
	} else if (strategy_ == Strategy::kLazy && is_listed && is_selective()) {
		strategy_ = Strategy::kSteered;
	}
}

/* ---- the race ---- */

bool Chooser::is_forced() const
{
	const auto forced = static_cast<Strategy>(situation_.forced);
	if (forced == Strategy::kSteered || forced == Strategy::kExact)
		return has_bitmap();
	return situation_.forced != kChooseStrategy && (forced != Strategy::kAmong || !std::isinf(situation_.index.among));
}

void Chooser::learn_keys(const TableCosts &table, double members, double listing)
{
	situation_.table = table;
	if (is_forced() || !has_bitmap())
		return;
	failed_budget_ = next_turn_ = 0;
	if (listing_)
		return;
	known_.members = std::max(members * known_.rows, 1.0);
	known_.matches = std::min(known_.matches, known_.members);
	known_.listing = listing;
}

void Chooser::give_up()
{
	strategy_ = situation_.forced != static_cast<int>(Strategy::kTable) && list_at_any_cost() ? Strategy::kExact
																							  : Strategy::kTable;
}

void Chooser::begin(const Situation &situation, double work)
{
	situation_ = situation;
	work_before_ = work;
	spent_ = found_ = progress_ = unsteered_ = 0;
	next_turn_ = is_forced() ? HUGE_VAL : shortest_walk();
	if (is_exact(strategy_) || situation.exact_only)
		return give_up();
	if (situation.filtered && is_forced()) {
		strategy_ = static_cast<Strategy>(situation.forced);
		if (strategy_ == Strategy::kAmong && situation.narrowed) /* what is within a range lies near the query */
			strategy_ = Strategy::kLazy;
		if (strategy_ != Strategy::kLazy && strategy_ != Strategy::kTable)
			list_at_any_cost();
		return;
	}
	if (situation.filtered && strategy_ == Strategy::kGraph)
		strategy_ = Strategy::kLazy;
	list(0);
	if (!situation.walks_first)
		take_turn();
}

bool Chooser::lets_walk(double work, double found, double progress)
{
	constexpr double kGrowth = 1.25;
	assert(work >= 0 && found >= 0);
	spent_ = work - work_before_;
	found_ = found;
	progress_ = progress;
	if (spent_ < next_turn_ || is_exact(strategy_))
		return !is_exact(strategy_);
	next_turn_ = kGrowth * spent_;
	const Strategy walk = strategy_;
	take_turn();
	return strategy_ == walk || strategy_ == Strategy::kSteered;
}

bool Chooser::lets_measure(double work)
{
	if (is_forced())
		return true;
	if (work_before_measuring_ < 0)
		work_before_measuring_ = work;
	const double members = known_.members, spent = work - work_before_measuring_;
	try_shrinking(2 * spent + failed_budget_);
	reads_in_order_ = 2 * known_.members < members || 2 * spent > cost_in_order();
	return !reads_in_order_;
}

} /* namespace vecext::search */
