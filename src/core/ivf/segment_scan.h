/* segment_scan.h: one segment during a search: its lists in the order of their promise, its fine codes and its rows. */
#pragma once

#include <optional>

#include "core/ivf/format.h"
#include "vecext/ivf/search.h"

namespace vecext::ivf {

/* A row that is near enough to be kept. Distances are those of the graph. */
struct NearEntry {
	float lower, upper; /* a likely lower bound; the estimate plus one standard deviation */
	Row row;
	uint32_t document; /* or the number of a pending row */
	uint8_t segment;   /* its place in the search */
	bool is_fine, has_passed;

	void set_estimate(Estimate estimate, float deviations)
	{
		lower = estimate.distance - deviations * estimate.error;
		upper = estimate.distance + estimate.error;
	}

	float estimate(float deviations) const { return upper - (upper - lower) / (deviations + 1); }

	/* The margin is wider than for the order, because a search for duplicates has all its rows right at the bound. */
	bool is_beyond(float max_distance) const { return lower - (upper - lower) > max_distance; }
};

struct ScanBounds {
	float limit; /* entries whose lower bound is not below it are dropped */
	float deviations;
	float max_distance; /* entries whose estimate is beyond it can end the scan, whether they may pass or not */
};

/* Functions that return false have left the reason in the status. */
class SegmentScan {
public:
	SegmentScan(Arena arena, postings::PageReader &reader, const Segment &segment, Status &status, uint8_t place)
		: arena_(arena), segment_(reader, segment, status), place_(place)
	{
	}

	/* With a query, it ranks the lists. */
	bool open(const Query *query);
	const OpenSegment &segment() const { return segment_; }

	/* These two count only the ranked lists. A list that has lost its rows does not count as scanned, because a new
	 * segment would not have it. */
	uint32_t lists_scanned() const { return scanned_ - lost_; }
	uint32_t lists_left() const { return waiting_.size(); }
	/* Whether the next list could as well have been the first, given the errors of their coded means. */
	bool is_tied(float deviations) const;
	/* Whether a list in the later half of the scan had many entries that would lead, if they passed the test. */
	bool is_among_near_rows() const { return lists_scanned() < 2 * last_near_list_; }
	/* Whether the rows that go by their direction are in two lists. */
	bool has_second_lists() const { return segment_.source.segment().postings > segment_.coded_documents(); }
	bool has_lost_rows() const { return segment_.source.segment().dead > 0; }
	uint64_t codes_scanned() const { return blocks_scanned_ * kBlockSlots; }

	/* The query's *home* is the list in its direction, where an equal row would be. If that list still waits, it becomes
	 * the next one, and the result is true. */
	bool put_home_next();

	/* Scans the next `count` lists, and appends their near entries that may pass. It gives a document only once. The first
	 * call also scans the lists of outliers. */
	bool scan(uint32_t count, ScanBounds bounds, RowTest &test, ArenaVector<NearEntry> &near);

	bool estimate(uint32_t document, Estimate &estimate);
	/* For the entries of this segment that have no fine estimate yet. */
	bool read_codes_ahead(std::span<const NearEntry> entries);
	/* A segment that has lost rows is asked often, so it copies each page of its row map once. */
	bool find_row(uint32_t document, RowEntry &entry, RowPlace &place);

private:
	struct RankedList {
		float key, stretch; /* as in ListHead */
		float product, mean_square, error;
		uint32_t first_block, blocks;
	};

	/* The entries of a list that are near enough to lead. They are looked up until a few have turned out to be there. */
	struct Leads {
		static constexpr uint32_t kFewPresent = 4, kRemovedPerPresent = 4;

		uint32_t all = 0, present = 0, removed = 0;

		bool is_in_doubt() const { return present < kFewPresent; }
		bool are_lost() const { return removed > kRemovedPerPresent * present; }
	};

	bool rank_lists();
	float least_error_of(const RankedList &list, float square_to_mean) const;
	bool scan_list(const RankedList &list, ScanBounds bounds, RowTest &test, ArenaVector<NearEntry> &near,
				   Leads &leads);
	bool count_lead(uint32_t document, Leads &leads);
	bool is_met(uint32_t document);

	Arena arena_;
	OpenSegment segment_;
	uint8_t place_;
	const Query *query_ = nullptr;
	StreamReader *lists_ = nullptr, *codes_ = nullptr;
	ArenaVector<RankedList> waiting_;  /* a heap */
	ArenaVector<RankedList> outliers_; /* until the first call of scan() */
	RankedList first_ = {};
	std::optional<RankedList> home_;
	uint32_t scanned_ = 0, lost_ = 0, last_near_list_ = 0;
	uint64_t blocks_scanned_ = 0;
	uint64_t *met_ = nullptr; /* a bit for each coded document */
	Block *map_blocks_ = nullptr;
	const uint8_t **map_copies_ = nullptr; /* by page; null until it is read */
	ArenaVector<Block> ahead_;
};

} /* namespace vecext::ivf */
