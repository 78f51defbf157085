/*
 * search_counts.cpp: see search_counts.h.
 */
#include "hnsw/copy/search_counts.h"

extern "C" {
#include "storage/proc.h"
}

#include "pg/spare_shared_memory.h"

namespace vecext::hnsw {

namespace {

struct alignas(uint64) SearchTally {
	Oid file; /* tells whether the entry has changed hands */
	uint16 entry;
	uint16 searches;

	bool is_of_same_copy(const SearchTally &other) const { return file == other.file && entry == other.entry; }
};
static_assert(kMostCopies <= PG_UINT16_MAX && std::atomic<SearchTally>::is_always_lock_free);

struct TallyLine {
	std::atomic<SearchTally> tallies[packed::kCacheLine / sizeof(SearchTally)];

	std::atomic<SearchTally> &place_of(const SearchTally &tally) { return tallies[tally.entry % std::size(tallies)]; }
};

/* Empty if the main shared memory has no room. */
std::span<TallyLine> tally_lines()
{
	constexpr size_t kLines = 128;
	static auto *lines =
		static_cast<TallyLine *>(pg::spare_shared_memory("vecext search counts", kLines * sizeof(TallyLine)));
	return {lines, lines != nullptr ? kLines : 0};
}

SearchTally empty_tally(const CopyEntry &entry)
{
	return {entry.file, static_cast<uint16>(&entry - copy_directory()->entries), 0};
}

} /* namespace */

void count_copy_search(CopyEntry &entry)
{
	const std::span<TallyLine> lines = tally_lines();
	if (lines.empty()) {
		entry.copy_searches++;
		return;
	}
	SearchTally tally = empty_tally(entry);
	std::atomic<SearchTally> &place = lines[(MyProc - ProcGlobal->allProcs) % lines.size()].place_of(tally);
	SearchTally old = place;
	do
		tally.searches = old.is_of_same_copy(tally) && old.searches < PG_UINT16_MAX ? old.searches + 1 : 1;
	while (!place.compare_exchange_weak(old, tally));
	CopyEntry &former = copy_directory()->entries[old.entry];
	if (tally.searches == 1 && former.file == old.file)
		former.copy_searches += old.searches;
}

uint64 copy_searches_of(const CopyEntry &entry)
{
	const SearchTally own = empty_tally(entry);
	uint64 searches = entry.copy_searches;
	for (TallyLine &line : tally_lines())
		if (const SearchTally tally = line.place_of(own); tally.is_of_same_copy(own))
			searches += tally.searches;
	return searches;
}

} /* namespace vecext::hnsw */
