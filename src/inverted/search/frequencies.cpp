/*
 * frequencies.cpp: see frequencies.h.
 */
#include <algorithm>
#include <cmath>
#include <new>

#include "inverted/search/frequencies.h"

#include "inverted/pages/pending.h"
#include "inverted/search/live_share.h"
#include "inverted/search/query_terms.h"
#include "inverted/search/removed_rows.h"
#include "inverted/search/retry.h"

namespace vecext::inverted {

namespace {

/* How entries that the snapshot does not see are left out. */
enum class DeadEntries { kNone, kTested, kSampled };

struct CensusPlan {
	Relation index;
	DeadEntries dead;
	RowVisibility *table; /* null with DeadEntries::kNone */
	double importance;
	const QueryTerms *terms;
};

/* One attempt to count one index. */
class IndexCensus {
public:
	IndexCensus(const CensusPlan &plan, const MetaPage &meta, postings::VectorView query)
		: plan_(plan), meta_(meta), reader_(plan.index, meta), keys_(query.keys, query.count),
		  frequencies_(new_counts(keys_.size()))
	{
		if (plan.dead != DeadEntries::kSampled)
			return;
		const Arena arena = pg::context_arena(CurrentMemoryContext);
		pending_ = arena.allocate<ArenaVector<PendingEntry>>(keys_.size() + 1);
		for (size_t i = 0; i <= keys_.size(); i++)
			pending_[i].init(arena, 0);
	}

	/* Adds nothing if it fails. */
	Status add_to(TermCensus *counts)
	{
		Status status = count_pending();
		for (uint64 i = 0; i < meta_.segments.count && status.is_ok(); i++)
			status = count_segment(i);
		if (status.is_ok() && plan_.dead == DeadEntries::kSampled)
			status = correct_by_samples();
		if (!status.is_ok())
			return status;
		for (size_t i = 0; i < keys_.size(); i++)
			counts->frequencies[i] += frequencies_[i];
		counts->totals.documents += totals_.documents;
		counts->totals.tokens += totals_.tokens;
		return status;
	}

private:
	static uint64_t *new_counts(size_t count) { return static_cast<uint64_t *>(palloc0(count * sizeof(uint64_t))); }
	static void scale(uint64_t &count, double share) { count = std::llround(static_cast<double>(count) * share); }

	Status count_pending()
	{
		PendingReader reader(plan_.index, meta_);
		for (PendingRow row = {}; reader.next(&row);) {
			if (!row.entry.has_elements() || (plan_.dead == DeadEntries::kTested && !plan_.table->sees(row.entry)))
				continue;
			const PendingEntry entry = {row.entry, is_text(meta_.kind()) ? postings::length_of(row.vector) : 0};
			if (is_text(meta_.kind()) && entry.length == 0)
				continue;
			totals_.documents++;
			totals_.tokens += entry.length;
			note_pending(keys_.size(), entry);
			plan_.terms->for_each_common(row.vector, [&](uint32, uint32 term) {
				frequencies_[term]++;
				note_pending(term, entry);
			});
		}
		return reader.status();
	}

	void note_pending(size_t term, PendingEntry entry)
	{
		if (pending_ != nullptr)
			pending_[term].push_back(entry);
	}

	Status find_omitted(const Segment &segment, OmittedRows *rows)
	{
		if (plan_.dead != DeadEntries::kTested)
			return find_removed_rows(plan_.index, meta_, segment, rows);
		rows->set = new_counts(postings::document_set_words(segment));
		return find_omitted_rows(
			reader_, segment, [this](postings::RowEntry entry) { return !plan_.table->sees(entry); }, rows);
	}

	/* A text of only stopwords has keys but no length, and does not count. Every other has the first digit of one. */
	Status count_documents(const Segment &segment, const OmittedRows &omitted)
	{
		constexpr uint32 kFirstDigit = 0;
		const uint64 with_keys = segment.documents - segment.nulls - segment.empties;
		uint64_t counted = is_text(meta_.kind()) ? 0 : with_keys;
		if (is_text(meta_.kind()))
			if (Status status = postings::add_document_frequencies(reader_, segment, &kFirstDigit, 1, &counted);
				!status.is_ok())
				return status;
		if (counted != with_keys && omitted.totals.documents > 0)
			return postings::add_frequencies_without(reader_, segment, {&kFirstDigit, 1}, omitted.set,
													 &totals_.documents);
		totals_.documents += counted - omitted.totals.documents;
		return Status::ok();
	}

	Status count_segment(uint64 i)
	{
		const Segment &segment = meta_.segments.entries[i];
		stored_[i] = new_counts(keys_.size());
		OmittedRows omitted = {};
		Status status = postings::add_document_frequencies(reader_, segment, keys_.data(), keys_.size(), stored_[i]);
		if (status.is_ok())
			status = find_omitted(segment, &omitted);
		if (status.is_ok())
			status = count_documents(segment, omitted);
		totals_.tokens += is_text(meta_.kind()) ? segment.tokens - omitted.totals.tokens : 0;
		if (status.is_ok() && omitted.totals.documents > 0)
			return postings::add_frequencies_without(reader_, segment, keys_, omitted.set, frequencies_);
		for (size_t term = 0; term < keys_.size(); term++)
			frequencies_[term] += stored_[i][term];
		return status;
	}

	/* The number of terms stands for all entries. */
	Result<LiveShare> live_share(size_t term, double usual)
	{
		const bool is_term = term < keys_.size();
		EntryGroup group = {is_term ? &keys_[term] : nullptr, {}, {pending_[term].begin(), pending_[term].size()}};
		for (uint64 i = 0; i < meta_.segments.count; i++)
			group.stored[i] = is_term ? stored_[i][term] : meta_.segments.entries[i].documents;
		return LiveSampler{&reader_, &meta_, plan_.table, plan_.importance}.live_share(group, usual);
	}

	Status correct_by_samples()
	{
		const Result<LiveShare> usual = live_share(keys_.size(), 0);
		if (!usual.is_ok())
			return usual.status();
		for (size_t term = 0; term < keys_.size(); term++) {
			/* The sample of all entries also speaks for a term that many of them have. */
			const bool is_known = frequencies_[term] * (usual.value().entries == 1 ? 4 : 1) >= totals_.documents;
			const Result<LiveShare> share =
				is_known || frequencies_[term] == 0 ? usual : live_share(term, usual.value().entries);
			if (!share.is_ok())
				return share.status();
			scale(frequencies_[term], share.value().entries);
		}
		scale(totals_.documents, usual.value().entries);
		scale(totals_.tokens, usual.value().tokens);
		return Status::ok();
	}

	const CensusPlan &plan_;
	const MetaPage &meta_;
	SegmentReader reader_;
	std::span<const uint32> keys_;
	uint64_t *frequencies_;
	postings::TextTotals totals_ = {};
	uint64_t *stored_[kMaxSegments] = {};
	ArenaVector<PendingEntry> *pending_ = nullptr; /* of each term, and then of all */
};

double count_entries(Relation index)
{
	const MetaPage meta = read_meta(index);
	auto entries = static_cast<double>(read_backlog(index).rows);
	for (const Segment &segment : meta.segments.all())
		entries += segment.documents;
	return entries;
}

void take_census(const CensusPlan &plan, TermCensus *counts)
{
	MetaPage meta = read_meta(plan.index);
	const auto read = [&] { return IndexCensus(plan, meta, counts->query).add_to(counts); };
	retry_after_merges(plan.index, meta, read(), read);
}

} /* namespace */

void add_frequencies(std::span<const CorpusPart> parts, Snapshot snapshot, TermCensus *counts)
{
	const QueryTerms terms(counts->query);
	double entries = -1;
	for (const CorpusPart &part : parts) {
		if (is_all_visible(part.heap)) {
			take_census({part.index, DeadEntries::kNone, nullptr, 0, &terms}, counts);
			continue;
		}
		if (entries < 0) {
			entries = 0;
			for (const CorpusPart &other : parts)
				entries += count_entries(other.index);
		}
		RowVisibility table(part.heap, snapshot);
		const DeadEntries dead = entries <= kMostEntriesCountedExactly ? DeadEntries::kTested : DeadEntries::kSampled;
		const double importance = parts.size() == 1 ? 1 : std::min(count_entries(part.index) / (entries + 1), 1.0);
		take_census({part.index, dead, &table, importance, &terms}, counts);
		table.close();
	}
}

} /* namespace vecext::inverted */
