/*
 * rescorer.cpp: see rescorer.h.
 */
#include <algorithm>
#include <functional>

#include "candidates/rescorer.h"

#include "pg/row_set.h"

namespace vecext::candidates {

namespace {

constexpr uint32 kMostAhead = Table::kMostValuesAhead;

/* Ties follow the table, so that rows without a bound are read page by page. */
constexpr auto comes_after = [](const Candidate &a, const Candidate &b) {
	if (likely(a.lower != b.lower))
		return a.lower > b.lower;
	return a.rank != b.rank ? a.rank > b.rank : pg::row_at(a.tid) > pg::row_at(b.tid);
};

void push_candidate(ArenaVector<Candidate> &heap, const Candidate &row)
{
	heap.push_back(row);
	std::push_heap(heap.begin(), heap.end(), comes_after);
}

Candidate pop_candidate(ArenaVector<Candidate> &heap)
{
	std::pop_heap(heap.begin(), heap.end(), comes_after);
	const Candidate row = heap.back();
	heap.pop_back();
	return row;
}

/* The k-th least of the distances that it was given, for k up to kMostAhead. */
class KthDistance {
public:
	explicit KthDistance(uint32 k) : k_(k) { std::fill_n(least_, k, kInfinity); }

	double value() const { return least_[0]; }
	void add(double distance)
	{
		if (!(distance < value()))
			return;
		std::pop_heap(least_, least_ + k_);
		least_[k_ - 1] = distance;
		std::push_heap(least_, least_ + k_);
	}

private:
	uint32 k_;
	double least_[kMostAhead] = {}; /* a max-heap */
};

} /* namespace */

void Rescorer::begin(CandidateSource *source, LateRows late_rows)
{
	*this = {};
	source_ = source;
	late_rows_ = late_rows;
	waiting_.init(source->arena, 0);
	ready_.init(source->arena, 0);
	intervals_.init(source->arena, 0);
	gone_ahead_.init(source->arena, 0);
}

bool Rescorer::resume(Demand demand)
{
	if (end_.stop != Stop::kNone)
		return false;
	CHECK_FOR_INTERRUPTS();
	demand.consumed = consumed();
	for (const ArenaVector<Candidate> *heap : {&waiting_, &ready_})
		if (!heap->empty())
			demand.nearest = std::min(demand.nearest, (*heap)[0].lower_bound());
	end_ = source_->next_batch(demand, waiting_);
	std::make_heap(waiting_.begin(), waiting_.end(), comes_after);
	prefetched_ = 0;
	if (returned_ == 0 && source_->refined_first > 0)
		refine_first();
	return true;
}

bool Rescorer::next(uint64 missing, Candidate *row)
{
	while (is_within_quota()) {
		CHECK_FOR_INTERRUPTS();
		if (is_settled()) {
			if (take(row))
				return true;
		} else if (double lower = 0; !waiting_.empty()) {
			refine_next(missing, &lower);
		} else {
			break;
		}
		if (source_->is_over_budget)
			end_ = {.quota = 0, .stop = Stop::kOverBudget};
	}
	return false;
}

/* A quota counts ranks. Wide bounds let many rows be refined before the first is settled, so a gone row counts only
 * once the order has reached its estimate. */
bool Rescorer::is_within_quota()
{
	const auto is_reached = [&](double estimate) {
		return (waiting_.empty() || estimate <= waiting_[0].lower) && (ready_.empty() || estimate <= ready_[0].lower);
	};
	for (; !gone_ahead_.empty() && is_reached(gone_ahead_[0]); gone_++) {
		std::ranges::pop_heap(gone_ahead_, std::greater());
		gone_ahead_.pop_back();
	}
	return consumed() < end_.quota;
}

/* Whether no other candidate can come before the nearest that is ready. One without a bound may be NULL. */
bool Rescorer::is_settled() const
{
	if (ready_.empty() || end_.horizon < ready_[0].upper_bound())
		return false;
	if (waiting_.empty())
		return true;
	if (waiting_[0].lower == -kInfinity || waiting_[0].lower_bound() < ready_[0].upper_bound())
		return false;
	return source_->oversampling <= 1 ||
		   static_cast<double>(refined_) >= static_cast<double>(returned_ + 1) * source_->oversampling;
}

/* Makes the first waiting candidate ready. False if it is gone. */
bool Rescorer::refine_next(uint64 missing, double *lower)
{
	const bool is_bound = waiting_[0].precision == Precision::kBound;
	if (is_bound && source_->wants_prefetch() && prefetched_ == 0)
		prefetched_ = prefetch(missing);
	prefetched_ -= prefetched_ > 0;
	refined_ += is_bound;
	Candidate row = pop_candidate(waiting_);
	if (const double estimate = row.upper_bound().value; is_bound && !source_->refine(row)) {
		gone_ahead_.push_back(estimate);
		std::ranges::push_heap(gone_ahead_, std::greater());
		return false;
	}
	*lower = row.lower;
	push_candidate(ready_, row);
	return true;
}

/* With narrow bounds, a row that is refined late would often come too late for the order. */
void Rescorer::refine_first()
{
	KthDistance last(source_->refined_first);
	for (const Candidate &row : ready_)
		last.add(row.lower);
	while (!waiting_.empty() && waiting_[0].lower <= last.value()) {
		CHECK_FOR_INTERRUPTS();
		if (double lower = 0; refine_next(source_->refined_first, &lower))
			last.add(lower);
	}
}

/* Prefetches the candidates that will be refined if their estimates are right. Returns their number. */
uint32 Rescorer::prefetch(uint64 missing)
{
	constexpr uint64 kUsualRows = 10;
	const uint64 more = missing > 0 ? missing : std::max(returned_, kUsualRows);
	const double oversampled = static_cast<double>(returned_ + more) * source_->oversampling;
	KthDistance last(std::min<uint64>(more, kMostAhead));
	for (uint32 i = 0; i < std::min(ready_.size(), kMostAhead); i++)
		last.add(ready_[i].lower);
	Candidate *const end = waiting_.end(), *first = end;
	while (end - first < kMostAhead && first != waiting_.begin() &&
		   (waiting_[0].lower <= last.value() || static_cast<double>(refined_ + (end - first)) < oversampled)) {
		last.add(waiting_[0].upper_bound().value);
		std::pop_heap(waiting_.begin(), first--, comes_after);
	}
	source_->prefetch({first, end});
	for (Candidate *back = first; back != end; back++)
		std::push_heap(waiting_.begin(), back + 1, comes_after);
	return end - first;
}

/* Takes the nearest ready row. False if it is not to be returned, or not yet. */
bool Rescorer::take(Candidate *row)
{
	*row = pop_candidate(ready_);
	const Distance upper = row->upper_bound();
	if (row->error > 0 && (late_rows_ == LateRows::kKeepExact || row->lower < farthest_.value ||
						   (!ready_.empty() && ready_[0].lower <= upper.value))) {
		if (source_->refine(*row))
			push_candidate(ready_, *row);
		else
			gone_++;
		return false;
	}
	if (upper < farthest_ && is_too_late(*row))
		return false;
	if (row->error > 0 && late_rows_ == LateRows::kKeepSortable)
		intervals_.push_back({row->lower, upper.value});
	farthest_ = std::max(farthest_, upper);
	returned_++;
	return true;
}

bool Rescorer::is_too_late(const Candidate &row) const
{
	const Interval *around = std::ranges::upper_bound(intervals_, row.lower, {}, &Interval::upper);
	return late_rows_ == LateRows::kDrop || (around != intervals_.end() && around->lower < row.lower);
}

} /* namespace vecext::candidates */
