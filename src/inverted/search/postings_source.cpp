/*
 * postings_source.cpp: see postings_source.h.
 */
#include "inverted/search/postings_source.h"

namespace vecext::inverted {

/* A candidate that can only tie is not needed. So the many rows without a common element come a few at a time. */
candidates::BatchEnd PostingsSource::next_batch(const candidates::Demand &demand,
												ArenaVector<candidates::Candidate> &batch)
{
	ItemPointerData tids[kMostTogether];
	uint32 count = 0;
	const Candidate *next = stream_.peek();
	for (; next != nullptr && count < batch_rows_ && (count == 0 || next->bound < demand.nearest); count++) {
		const Candidate &entry = entries_[count] = stream_.take();
		tids[count] = tid_of(entry.row);
		const auto precision =
			entry.is_exact && !tests_rows_ ? candidates::Precision::kIndex : candidates::Precision::kBound;
		batch.push_back(candidates::Candidate{entry.bound.value, 0, count, tids[count], entry.bound.rank, precision});
		next = stream_.peek();
	}
	if (count > 1)
		table_.prefetch_rows({tids, count});
	if (next == nullptr)
		return {.stop = candidates::Stop::kComplete};
	return {.horizon = next->bound};
}

bool PostingsSource::test(candidates::Candidate &candidate)
{
	if (!table_.may_pass(candidate.tid))
		return false;
	const candidates::Verdict verdict = table_.test(candidate.tid, !entries_[candidate.entry].is_match);
	report(candidate, verdict);
	candidate.has_passed = verdict == candidates::Verdict::kPasses;
	return candidate.has_passed;
}

/* A row of other dimensions comes first. If it passes the filter, the operator raises its error. */
bool PostingsSource::refine(candidates::Candidate &candidate)
{
	if (tests_rows_ && !test(candidate))
		return false;
	candidate.precision = candidates::Precision::kIndex;
	if (entries_[candidate.entry].is_exact)
		return true;
	const NullableDatum value = table_.value_of(candidate.tid);
	if (value.isnull && !test(candidate))
		return false;
	if (value.isnull)
		ereport(ERROR, (errcode(ERRCODE_INDEX_CORRUPTED), errmsg("index \"%s\" has a vector for a row that has none",
																 RelationGetRelationName(stream_.index()))));
	MemoryContext caller = MemoryContextSwitchTo(table_.value_context);
	const Comparison comparison = stream_.measure(value.value);
	MemoryContextSwitchTo(caller);
	candidate.set_exact(candidates::NullOrder{}.of(comparison.distance));
	return comparison.overlaps || stream_.operand() == OverlapOperand::kOther;
}

void PostingsSource::report(const candidates::Candidate &candidate, candidates::Verdict verdict)
{
	const Candidate &entry = entries_[candidate.entry];
	if (verdict == candidates::Verdict::kDead && address_of(entry.row) == address_of(row_of(candidate.tid)))
		kill_candidate(stream_.index(), entry);
}

} /* namespace vecext::inverted */
