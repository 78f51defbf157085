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

struct LengthSums {
	double tokens = 0, squares = 0;

	void add(double length)
	{
		tokens += length;
		squares += length * length;
	}
};

struct LiveTally {
	double live = 0, dead = 0;
	double tokenless = 0;        /* texts of only stopwords, which are in neither count */
	LengthSums of_live, of_dead; /* 0 unless the lengths were read */

	double share() const { return dead > 0 ? live / (live + dead) : 1; }
	bool agrees_with(double usual) const
	{
		return usual > 0 && std::pow(share() - usual, 2) * (live + dead) <= 4 * usual * (1 - usual);
	}

	double tokens() const { return of_live.tokens + of_dead.tokens; }
	/* Whether the share of tokens is further from that of entries than chance explains. */
	bool is_skewed() const
	{
		if (of_live.tokens == 0 || of_dead.tokens == 0)
			return false;
		const double spread = (of_live.squares + of_dead.squares) / (tokens() * tokens()) - 1 / (live + dead);
		return std::pow(of_live.tokens / tokens() - share(), 2) > 4 * share() * (1 - share()) * std::max(spread, 0.0);
	}
	LiveShare shares() const { return {share(), is_skewed() ? of_live.tokens / tokens() : share()}; }

	/* The squared relative error of the shares, times the number of probes. */
	double variance() const
	{
		const double of_entries = dead / (live + 0.5);
		if (!is_skewed())
			return of_entries;
		const double squares = std::pow(of_dead.tokens / of_live.tokens, 2) * of_live.squares + of_dead.squares;
		return std::max(of_entries, (live + dead) * squares / (tokens() * tokens()));
	}
};

/* One entry from each of some equal stretches of a group. Fixed steps could keep time with a pattern of updates. */
class EntrySample {
public:
	EntrySample(const LiveSampler &sampler, const EntryGroup &group, uint64 size, uint32 probes)
		: sampler_(sampler), group_(group), size_(size), probes_(probes), documents_(new_array<uint32>()),
		  lengths_(new_array<uint32>()), rows_(new_array<postings::RowEntry>()), is_live_(new_array<bool>())
	{
	}

	/* Call it once. */
	Result<LiveTally> tally()
	{
		LiveTally tally;
		Status status = find_entries();
		for (uint32 i = 0; i < probes_ && status.is_ok(); i++)
			if (rows_[i].has_elements()) {
				is_live_[i] = sampler_.table->sees(rows_[i]);
				(is_live_[i] ? tally.live : tally.dead)++;
			}
		if (tally.dead > 0 && group_.key == nullptr && is_text(sampler_.meta->kind()))
			status = add_lengths(&tally);
		for (void *array : std::initializer_list<void *>{documents_, lengths_, rows_, is_live_})
			pfree(array);
		if (!status.is_ok())
			return status;
		return tally;
	}

private:
	template <class T> T *new_array() const { return static_cast<T *>(palloc0(probes_ * sizeof(T))); }
	std::span<uint32> documents_of(uint64 segment) const
	{
		return {documents_ + starts_[segment], documents_ + starts_[segment + 1]};
	}

	uint64 position_of(uint32 probe) const
	{
		const uint64 first = size_ * probe / probes_;
		return first + murmurhash32(probe + 1) % (size_ * (probe + 1) / probes_ - first);
	}

	Status find_entries()
	{
		uint32 probe = 0;
		uint64 before = 0;
		for (uint64 i = 0; i < sampler_.meta->segments.count; before += group_.stored[i++]) {
			const Segment &segment = sampler_.meta->segments.entries[i];
			for (; probe < probes_ && position_of(probe) < before + group_.stored[i]; probe++)
				documents_[probe] = position_of(probe) - before;
			starts_[i + 1] = probe;
			Status status = group_.key != nullptr && !documents_of(i).empty()
								? postings::find_documents(*sampler_.reader, segment, *group_.key, documents_of(i))
								: Status::ok();
			if (status.is_ok())
				status = postings::find_rows(*sampler_.reader, segment, documents_of(i), rows_ + starts_[i]);
			if (!status.is_ok())
				return status;
		}
		for (; probe < probes_; probe++) {
			const PendingEntry &entry = group_.pending[position_of(probe) - before];
			rows_[probe] = entry.row;
			lengths_[probe] = entry.length;
		}
		return Status::ok();
	}

	Status add_lengths(LiveTally *tally)
	{
		Status status;
		for (uint64 i = 0; i < sampler_.meta->segments.count && status.is_ok(); i++)
			if (!documents_of(i).empty())
				status = postings::add_lengths(*sampler_.reader, sampler_.meta->segments.entries[i], documents_of(i),
											   lengths_ + starts_[i]);
		for (uint32 i = 0; i < probes_; i++) {
			if (!rows_[i].has_elements())
				continue;
			(is_live_[i] ? tally->of_live : tally->of_dead).add(lengths_[i]);
			if (lengths_[i] == 0) {
				(is_live_[i] ? tally->live : tally->dead)--;
				tally->tokenless++;
			}
		}
		return status;
	}

	const LiveSampler &sampler_;
	const EntryGroup &group_;
	uint64 size_;
	uint32 probes_;
	uint32 starts_[kMaxSegments + 1] = {}; /* the first probe of each segment */
	uint32 *documents_, *lengths_;
	postings::RowEntry *rows_;
	bool *is_live_;
};

/* A few long texts that are updated often can hold most tokens, and a small sample would miss them. Their versions
 * gather among the pending rows and in new segments. Returns how many times longer than the mean the texts of such a part are. */
double greatest_length_ratio(const MetaPage &meta, std::span<const PendingEntry> pending)
{
	postings::TextTotals recent = {.documents = pending.size(), .tokens = 0};
	for (const PendingEntry &entry : pending)
		recent.tokens += entry.length;
	auto documents = static_cast<double>(recent.documents), tokens = static_cast<double>(recent.tokens);
	for (const Segment &segment : meta.segments.all()) {
		documents += segment.documents;
		tokens += static_cast<double>(segment.tokens);
	}
	const auto ratio_of = [=](uint64 its_documents, uint64 its_tokens) {
		const double share = static_cast<double>(its_tokens) / (tokens + 1);
		return share > kShareError ? share * documents / static_cast<double>(its_documents + 1) : 1;
	};
	double greatest = std::max(ratio_of(recent.documents, recent.tokens), 1.0);
	for (const Segment &segment : meta.segments.all())
		greatest = std::max(greatest, ratio_of(segment.documents, segment.tokens));
	return greatest;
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
	: rows_(heap, snapshot), slot_(table_slot_create(heap, nullptr))
{
}

void RowVisibility::close()
{
	if (BufferIsValid(map_))
		ReleaseBuffer(map_);
	ExecDropSingleTupleTableSlot(slot_);
	rows_.close();
}

bool RowVisibility::sees(postings::RowEntry entry)
{
	CHECK_FOR_INTERRUPTS();
	if (entry.is_removed() || (entry.is_killed() && !TransactionStartedDuringRecovery()))
		return false;
	return (rows_.is_heap() && VM_ALL_VISIBLE(rows_.table(), entry.block, &map_)) ||
		   rows_.fetch(tid_of(entry.row()), slot_);
}

Result<LiveShare> LiveSampler::live_share(const EntryGroup &group, double usual) const
{
	constexpr double kNearlyAll = 0.75, kMargin = 1.25;
	const uint64 size =
		std::accumulate(group.stored, group.stored + meta->segments.count, uint64{group.pending.size()});
	const double spread =
		group.key == nullptr && is_text(meta->kind()) ? greatest_length_ratio(*meta, group.pending) : 1;
	for (double probes = std::clamp(kFirstProbes * spread * importance, kLeastProbes, kMostProbes);;) {
		const bool takes_all = probes >= kNearlyAll * static_cast<double>(size);
		const Result<LiveTally> probed =
			EntrySample(*this, group, size, takes_all ? size : static_cast<uint32>(probes)).tally();
		if (!probed.is_ok())
			return probed.status();
		const LiveTally &tally = probed.value();
		if (takes_all)
			return tally.shares();
		const double needed = std::max(tally.variance() / (kShareError * kShareError) * std::sqrt(importance),
									   tally.tokenless > 0 ? kFirstProbes * importance : 0);
		const bool is_precise = tally.live + tally.dead >= needed || probes >= kMostProbes;
		if (tally.agrees_with(usual) && (is_precise || usual >= kMostlyLive))
			return LiveShare{usual, usual};
		if (is_precise)
			return tally.shares();
		probes = std::min(std::max(kMargin * needed, 2 * probes), kMostProbes);
	}
}

} /* namespace vecext::inverted */
