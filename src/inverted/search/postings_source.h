/*
 * postings_source.h: a stream of postings (candidates.h) as a source of candidates. Its bounds are certain, so its rows
 * are those of a sort. Its distances are the operator's, with NaN and then NULL last.
 */
#pragma once

#include "inverted/search/candidates.h"

namespace vecext::inverted {

class PostingsSource final : public candidates::CandidateSource {
public:
	static constexpr uint32 kMostTogether = 8;

	/* The stream must be started. The rows of a batch, at most kMostTogether, wait for memory together. With
	 * `tests_rows`, a row is tested before it is measured, and rechecked unless it certainly overlaps the operand. */
	PostingsSource(CandidateStream &stream, candidates::Table &table, uint32 batch_rows, bool tests_rows)
		: stream_(stream), table_(table), batch_rows_(batch_rows), tests_rows_(tests_rows)
	{
	}

	candidates::BatchEnd next_batch(const candidates::Demand &demand,
									ArenaVector<candidates::Candidate> &batch) override;
	bool refine(candidates::Candidate &candidate) override;
	void report(const candidates::Candidate &candidate, candidates::Verdict verdict) override;

private:
	bool test(candidates::Candidate &candidate);

	CandidateStream &stream_;
	candidates::Table &table_;
	uint32 batch_rows_;
	bool tests_rows_;
	Candidate entries_[kMostTogether] = {}; /* of the last batch, which is refined before the next */
};

} /* namespace vecext::inverted */
