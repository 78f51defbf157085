/*
 * live_share.cpp: see live_share.h.
 */
#include <algorithm>
#include <cmath>
#include <numeric>

#include "inverted/search/live_share.h"

extern "C" {
#include "access/visibilitymap.h"
#include "access/xact.h"
#include "common/hashfn.h"
}

#include "vecext/postings/statistics.h"

namespace vecext::inverted {

namespace {

constexpr double kFirstProbes = 24, kLeastProbes = 2, kMostProbes = 4096;
/* The relative error of a share. It is also the error of an IDF, which is usually between 2 and 10. */
constexpr double kShareError = 0.05;
/* Below this share, the first sample is too small to confirm the usual one. */
constexpr double kMostlyLive = 0.75;

struct LiveTally {
	double live = 0, dead = 0;

	double share() const { return dead > 0 ? live / (live + dead) : 1; }
	bool agrees_with(double usual) const
	{
		return usual > 0 && std::pow(share() - usual, 2) * (live + dead) <= 4 * usual * (1 - usual);
	}
};

/* Takes one entry from each of `probes` equal stretches. Fixed steps could keep time with a pattern of updates. */
Result<LiveTally> probe_entries(const LiveSampler &sampler, const EntryGroup &group, uint64 size, uint32 probes)
{
	const auto position_of = [=](uint32 probe) {
		const uint64 first = size * probe / probes;
		return first + murmurhash32(probe + 1) % (size * (probe + 1) / probes - first);
	};
	auto *documents = static_cast<uint32 *>(palloc(probes * sizeof(uint32)));
	auto *rows = static_cast<postings::RowEntry *>(palloc(probes * sizeof(postings::RowEntry)));
	uint32 probe = 0;
	uint64 before = 0;
	for (uint64 i = 0; i < sampler.meta->segments.count; before += group.stored[i++]) {
		const Segment &segment = sampler.meta->segments.entries[i];
		const uint32 first = probe;
		for (; probe < probes && position_of(probe) < before + group.stored[i]; probe++)
			documents[probe] = position_of(probe) - before;
		const std::span chosen(documents + first, probe - first);
		Status status = group.key != nullptr && !chosen.empty()
							? postings::find_documents(*sampler.reader, segment, *group.key, chosen)
							: Status::ok();
		if (status.is_ok())
			status = postings::find_rows(*sampler.reader, segment, chosen, rows + first);
		if (!status.is_ok())
			return status;
	}
	for (; probe < probes; probe++)
		rows[probe] = group.pending[position_of(probe) - before];
	LiveTally tally;
	for (const postings::RowEntry &entry : std::span(rows, probes))
		if (entry.has_elements())
			(sampler.table->sees(entry) ? tally.live : tally.dead)++;
	pfree(documents);
	pfree(rows);
	return tally;
}

} /* namespace */

bool is_all_visible(Relation heap)
{
	constexpr BlockNumber kMostBlocks = 1 << 20;
	const BlockNumber blocks = pg::is_heap(heap) ? RelationGetNumberOfBlocks(heap) : InvalidBlockNumber;
	BlockNumber visible = 0;
	if (blocks <= kMostBlocks)
		visibilitymap_count(heap, &visible, nullptr);
	return visible == blocks;
}

RowVisibility::RowVisibility(Relation heap, Snapshot snapshot)
	: rows_(pages::begin_table_fetch(heap, snapshot, INT_MAX))
{
}

void RowVisibility::close()
{
	if (BufferIsValid(map_))
		ReleaseBuffer(map_);
	pages::end_table_fetch(rows_);
}

bool RowVisibility::sees(postings::RowEntry entry)
{
	CHECK_FOR_INTERRUPTS();
	if (entry.is_removed() || (entry.is_killed() && !TransactionStartedDuringRecovery()))
		return false;
	return (rows_.is_heap && VM_ALL_VISIBLE(rows_.table, entry.block, &map_)) ||
		   pages::fetch_version(rows_, tid_of(entry.row()));
}

Result<double> LiveSampler::live_share(const EntryGroup &group, double usual) const
{
	constexpr double kNearlyAll = 0.75, kMargin = 1.25;
	const uint64 size =
		std::accumulate(group.stored, group.stored + meta->segments.count, uint64{group.pending.size()});
	for (double probes = std::max(kFirstProbes * importance, kLeastProbes);;) {
		const bool takes_all = probes >= kNearlyAll * static_cast<double>(size);
		const Result<LiveTally> probed =
			probe_entries(*this, group, size, takes_all ? size : static_cast<uint32>(probes));
		if (!probed.is_ok())
			return probed.status();
		const LiveTally &tally = probed.value();
		if (takes_all)
			return tally.share();
		const double needed = tally.dead / (tally.live + 0.5) / (kShareError * kShareError) * std::sqrt(importance);
		const bool is_precise = tally.live + tally.dead >= needed || probes >= kMostProbes;
		if (tally.agrees_with(usual) && (is_precise || usual >= kMostlyLive))
			return usual;
		if (is_precise)
			return tally.share();
		probes = std::min(std::max(kMargin * needed, 2 * probes), kMostProbes);
	}
}

} /* namespace vecext::inverted */
