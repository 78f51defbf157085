/* search.cpp: see vecext/ivf/search.h. */
#include "vecext/ivf/search.h"

#include <algorithm>
#include <cmath>
#include <new>

#include "core/ivf/segment_scan.h"

namespace vecext::ivf {
namespace {

constexpr uint8_t kPendingSegment = kMostSearchedSegments;

constexpr auto has_greater_bound = [](const NearEntry &a, const NearEntry &b) { return a.lower > b.lower; };

class ListSearch final : public Search {
public:
	ListSearch(Arena arena, const SearchOptions &options, RowTest &test, SearchCounters &counters)
		: arena_(arena), options_(options), test_(&test), counters_(&counters),
		  depth_(std::max(2 * options.wanted, options.wanted + 20)),
		  deviations_(static_cast<float>(std::min(1.07 + 0.31 * std::log(options.effort), 6.0))),
		  range_(options.max_distance)
	{
		passed_bounds_.init(arena, 0);
		fresh_.init(arena, 0);
		kept_.init(arena, 0);
		leaders_.init(arena, 0);
		unranked_pending_.init(arena, 0);
		unranked_.init(arena, 0);
	}

	void add_pending(Row row, uint32_t number, RowKind kind, Estimate estimate) override
	{
		if (!test_->may_pass(row))
			return;
		if (kind != RowKind::kCoded || options_.query == nullptr) {
			unranked_pending_.push_back({row, number, kind});
			return;
		}
		fresh_.push_back({0, 0, row, number, kPendingSegment, true, false});
		fresh_.back().set_estimate(estimate, deviations_);
	}

	bool add_segment(postings::PageReader &reader, const Segment &segment, const Query *query) override
	{
		if (segment.documents == 0)
			return true;
		auto *scan =
			new (arena_.allocate<SegmentScan>(1)) SegmentScan(arena_, reader, segment, status_, segment_count_);
		segments_[segment_count_++] = scan;
		if (!scan->open(query))
			return false;
		coded_documents_ += scan->segment().coded_documents();
		return true;
	}

	/* A step adds an eighth to the lists of a segment. Its entries then become leaders best first, which saves tests. */
	bool scan_lists() override
	{
		constexpr uint32_t kMostListsPerStep = 32;
		if (!status_.is_ok())
			return false;
		SegmentScan *segment = choose_segment();
		for (uint32_t i = 0; i < segment_count_ && segment == nullptr; i++)
			segment = segments_[i]->put_home_next() ? segments_[i] : nullptr;
		if (segment == nullptr) {
			end_scan();
			return false;
		}
		const uint32_t count =
			std::min(std::clamp(segment->lists_scanned() / 8, 1U, kMostListsPerStep), segment->lists_left());
		const uint64_t before = segment->codes_scanned();
		if (!segment->scan(count, {reach(), deviations_, options_.max_distance}, *test_, fresh_))
			return false;
		counters_->lists += count;
		counters_->coarse_codes += segment->codes_scanned() - before;
		return keep_fresh_entries();
	}

	bool next(float limit, FoundRow &found) override
	{
		if (!unranked_.empty()) {
			found = unranked_.back();
			unranked_.pop_back();
			return true;
		}
		while (status_.is_ok() && !kept_.empty() && kept_[0].lower < limit) {
			std::ranges::pop_heap(kept_, has_greater_bound);
			NearEntry &entry = kept_.back();
			if (!test_->may_pass(entry.row)) { /* it may have learned that since the scan */
				kept_.pop_back();
				continue;
			}
			if (!entry.is_fine && !is_out_of_range(entry) && !is_known_dead(entry)) {
				refine(entry);
				std::ranges::push_heap(kept_, has_greater_bound);
				continue;
			}
			kept_.pop_back();
			if (!is_out_of_range(entry) && !is_surplus_copy(entry) && find_live_row(entry, found)) {
				found.bound = entry.lower;
				return true;
			}
		}
		return false;
	}

	void tell_distance(const FoundRow &found, double distance) override
	{
		copies_ = found.bound == copy_bound_ && distance == copy_distance_ ? copies_ + 1 : 1;
		copy_bound_ = found.bound;
		copy_distance_ = distance;
	}

	bool is_settled(float last_distance) const override
	{
		const bool is_last =
			options_.care == Care::kCodes && (options_.measured_limit < HUGE_VALF || !(last_distance < HUGE_VALF));
		return is_last || std::min(last_distance, options_.max_distance) <= limit();
	}

	bool add_last_rows() override
	{
		return (options_.nan_first || list_rows(RowKind::kZero, options_.wanted)) &&
			   (options_.nulls_first || list_rows(RowKind::kNull, options_.wanted));
	}

	const Status &status() const override { return status_; }

private:
	struct Leader {
		float upper;    /* see rank_of() */
		float margin;   /* beyond the range, the width of its bounds */
		uint32_t lists; /* that its segment had scanned when it was found */
		uint8_t segment;

		bool operator<(const Leader &other) const { return upper < other.upper; }
	};
	struct PendingRow {
		Row row;
		uint32_t number;
		RowKind kind;
	};

	float limit() const { return leaders_.size() < depth_ ? HUGE_VALF : leaders_[0].upper; }
	/* Where rows differ less than their estimates err, the leaders are only the luckiest. The bound is inclusive,
	 * because a leader without an error lies right on it. */
	float reach() const
	{
		const float own = limit() + (leaders_.empty() ? 0 : leaders_[0].margin);
		return options_.measured_limit < HUGE_VALF ? std::max(own, options_.measured_limit) : own;
	}

	/* The segment where a code is most likely to be a leader. Null if few enough are likely to be missing. Leaders
	 * that were found late suggest that more will come. README.md has the measurements behind the constants. */
	SegmentScan *choose_segment() const
	{
		constexpr double kPerLateLeader = 1.7, kShareAfterOneList = 0.4, kWithoutSecondLists = 3;
		double squares[kMostSearchedSegments + 1] = {};
		for (const Leader &leader : leaders_)
			squares[leader.segment] += static_cast<double>(leader.lists) * leader.lists;
		SegmentScan *best = nullptr;
		double all_missing = 0, best_yield = -1;
		for (uint32_t i = 0; i < segment_count_; i++) {
			SegmentScan &segment = *segments_[i];
			if (segment.lists_left() == 0)
				continue;
			if (segment.lists_scanned() == 0 || segment.is_tied(deviations_) || segment.is_among_near_rows())
				return &segment;
			const double lists = segment.lists_scanned();
			const double share = segment.segment().coded_documents() / coded_documents_;
			const double missing =
				(segment.has_second_lists() ? 1 : kWithoutSecondLists) *
				(kPerLateLeader * squares[i] / lists + kShareAfterOneList * share * static_cast<double>(depth_)) /
				lists;
			all_missing += missing;
			if (const double yield = missing / static_cast<double>(segment.codes_scanned() + 1); yield > best_yield) {
				best_yield = yield;
				best = &segment;
			}
		}
		return leaders_.size() < depth_ || all_missing * options_.effort > static_cast<double>(depth_) ? best : nullptr;
	}

	bool is_likely_beyond(const NearEntry &entry) const { return entry.estimate(deviations_) > range_; }

	/* If few rows pass, the further leaders would lie far behind the rows wanted, and each would take many tests. So
	 * the upper bounds of those rows end the scan as a range does. */
	void note_test(const NearEntry &entry, bool has_passed)
	{
		constexpr uint64_t kTestsPerPass = 20;
		tests_++;
		if (has_passed) {
			passes_++;
			passed_bounds_.push_back(entry.upper);
			std::ranges::push_heap(passed_bounds_);
			if (passed_bounds_.size() > options_.wanted) {
				std::ranges::pop_heap(passed_bounds_);
				passed_bounds_.pop_back();
			}
		}
		if (passes_ >= options_.wanted && tests_ > kTestsPerPass * std::max(passes_, depth_))
			range_ = std::min(range_, passed_bounds_[0]);
	}

	/* Entries beyond the range lead by the middle of estimate and upper bound. The first lists have the least errors. So
	 * by upper bounds, their entries would stay and end the scan early. By estimates, luck would keep it going. */
	float rank_of(const NearEntry &entry) const
	{
		return is_likely_beyond(entry) ? (entry.estimate(deviations_) + entry.upper) / 2 : entry.upper;
	}

	bool keep_fresh_entries()
	{
		const auto others =
			std::ranges::partition(fresh_, [&](const NearEntry &entry) { return rank_of(entry) < limit(); });
		const auto is_worse = [&](const NearEntry &a, const NearEntry &b) { return rank_of(a) > rank_of(b); };
		NearEntry *heap_end = others.begin();
		std::make_heap(fresh_.begin(), heap_end, is_worse);
		for (; heap_end != fresh_.begin() && rank_of(fresh_[0]) < limit() && status_.is_ok(); heap_end--) {
			std::pop_heap(fresh_.begin(), heap_end, is_worse);
			if (try_as_leader(heap_end[-1]))
				kept_.push_back(heap_end[-1]);
		}
		for (const std::span<NearEntry> rest : {std::span(fresh_.begin(), heap_end), std::span<NearEntry>(others)})
			for (const NearEntry &entry : rest)
				if (entry.lower <= reach())
					kept_.push_back(entry);
		fresh_.clear();
		return status_.is_ok();
	}

	bool is_out_of_range(const NearEntry &entry) const { return entry.is_beyond(options_.max_distance); }

	/* Near copies have equal codes too, so only their distances can tell. */
	bool is_surplus_copy(const NearEntry &entry) const
	{
		return entry.lower == copy_bound_ &&
			   static_cast<double>(copies_) >= static_cast<double>(depth_) + options_.effort;
	}

	/* False if the row is dead or fails the test. A row that is likely to lie beyond the range only helps to end the scan.
	 * It is tested later, if its fine code leaves a doubt. */
	bool try_as_leader(NearEntry &entry)
	{
		if (is_known_dead(entry))
			return false;
		const bool needs_code =
			options_.care == Care::kCodes || (options_.tests_are_dear && entry.upper > options_.max_distance);
		if (needs_code && !entry.is_fine && !is_likely_beyond(entry) && (!refine(entry) || !(rank_of(entry) < limit())))
			return status_.is_ok();
		if (FoundRow found = {}; options_.care != Care::kNone && !is_likely_beyond(entry)) {
			if (!find_live_row(entry, found) || !test_->may_pass(found.row))
				return false;
			entry.has_passed = test_->passes(found.row, found.place);
			note_test(entry, entry.has_passed);
			if (!entry.has_passed)
				return false;
		}
		if (leaders_.size() == depth_) {
			std::pop_heap(leaders_.begin(), leaders_.end());
			leaders_.pop_back();
		}
		const uint32_t lists = entry.segment != kPendingSegment ? segments_[entry.segment]->lists_scanned() : 0;
		leaders_.push_back(
			{rank_of(entry), is_likely_beyond(entry) ? entry.upper - entry.lower : 0, lists, entry.segment});
		std::push_heap(leaders_.begin(), leaders_.end());
		return true;
	}

	void end_scan()
	{
		if (!keep_fresh_entries())
			return;
		const auto far = std::ranges::partition(kept_, [&](const NearEntry &entry) { return entry.lower <= reach(); });
		kept_.resize(static_cast<uint32_t>(far.begin() - kept_.begin()));
		const std::span<NearEntry> likely(kept_.begin(), std::min<uint64_t>(depth_, kept_.size()));
		std::ranges::nth_element(kept_, kept_.begin() + likely.size(), {}, &NearEntry::lower);
		for (uint32_t i = 0; i < segment_count_ && segments_[i]->read_codes_ahead(likely); i++) {
		}
		std::ranges::make_heap(kept_, has_greater_bound);
		const uint64_t of_unknown_order =
			options_.query != nullptr || options_.gives_all ? UINT64_MAX : options_.wanted;
		const std::pair<RowKind, uint64_t> first_rows[] = {
			{RowKind::kCoded, options_.query != nullptr ? 0 : of_unknown_order},
			{RowKind::kExtreme, of_unknown_order},
			{RowKind::kZero, options_.nan_first ? options_.wanted : 0},
			{RowKind::kNull, options_.nulls_first ? options_.wanted : 0},
		};
		for (const auto &[kind, most] : first_rows)
			if (status_.is_ok())
				list_rows(kind, most);
	}

	/* Copies of a row come one after the other with equal bounds, even from several segments. One fine code serves all. */
	bool refine(NearEntry &entry)
	{
		if (entry.lower != refined_.lower || entry.upper != refined_.upper) {
			if (!segments_[entry.segment]->estimate(entry.document, refined_estimate_))
				return false;
			counters_->fine_codes++;
			refined_ = entry;
		}
		entry.set_estimate(refined_estimate_, deviations_);
		entry.is_fine = true;
		return true;
	}

	/* Only a segment that has lost rows is worth the look at its row map. It is also true after a failure. */
	bool is_known_dead(const NearEntry &entry)
	{
		FoundRow found = {};
		return entry.segment != kPendingSegment && segments_[entry.segment]->has_lost_rows() &&
			   !find_live_row(entry, found);
	}

	bool find_live_row(const NearEntry &entry, FoundRow &found)
	{
		found = {entry.row, {0, postings::kNoBlock, entry.document}, entry.has_passed, NAN};
		if (entry.segment == kPendingSegment)
			return true;
		RowEntry stored = {};
		if (!segments_[entry.segment]->find_row(entry.document, stored, found.place))
			return false;
		found.row = stored.row();
		return options_.include_killed ? !stored.is_removed() : stored.is_live();
	}

	/* Lists up to so many rows of a kind that pass. */
	bool list_rows(RowKind kind, uint64_t most)
	{
		const auto consider = [&](const NearEntry &entry) {
			FoundRow found = {};
			if (find_live_row(entry, found) && test_->may_pass(found.row) && test_->passes(found.row, found.place)) {
				unranked_.push_back(found);
				most--;
			}
		};
		for (const PendingRow &pending : unranked_pending_)
			if (most > 0 && pending.kind == kind)
				consider({0, 0, pending.row, pending.number, kPendingSegment, false, true});
		for (uint8_t i = 0; i < segment_count_; i++) {
			const OpenSegment &segment = segments_[i]->segment();
			for (uint32_t document = segment.first_document(kind);
				 most > 0 && document < segment.end_document(kind) && status_.is_ok(); document++)
				consider({0, 0, {}, document, i, false, true});
		}
		return status_.is_ok();
	}

	Arena arena_;
	SearchOptions options_;
	RowTest *test_;
	SearchCounters *counters_;
	uint64_t depth_; /* the number of leaders */
	float deviations_;
	float range_; /* no row beyond it is likely to be wanted */
	uint64_t tests_ = 0, passes_ = 0;
	ArenaVector<float> passed_bounds_; /* the least upper ones of the rows wanted, a heap with the greatest on top */
	Status status_;
	SegmentScan *segments_[kMostSearchedSegments] = {};
	uint8_t segment_count_ = 0;
	double coded_documents_ = 0;

	ArenaVector<NearEntry> fresh_; /* of the current step */
	ArenaVector<NearEntry> kept_;  /* after the scan, a heap with the least bound on top */
	ArenaVector<Leader> leaders_;  /* a heap with the worst on top */
	NearEntry refined_ = {NAN, NAN,   {},   0,
						  0,   false, false}; /* the last one whose fine code was read, as it was before */
	Estimate refined_estimate_ = {};
	float copy_bound_ = NAN;
	double copy_distance_ = 0;
	uint64_t copies_ = 0; /* the last so many rows had both */
	ArenaVector<PendingRow> unranked_pending_;
	ArenaVector<FoundRow> unranked_;
};

} /* namespace */

Search *Search::create(Arena arena, const SearchOptions &options, RowTest &test, SearchCounters &counters)
{
	return new (arena.allocate<ListSearch>(1)) ListSearch(arena, options, test, counters);
}

} /* namespace vecext::ivf */
