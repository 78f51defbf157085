/*
 * max_sim_search.h: the rows of an index of multivectors, as a source of candidates with exact distances.
 *
 * Rows come in batches. A batch lists the best candidates of each segment and all pending rows
 * (vecext/multivector/shortlist.h). It measures them in the table, best estimate first, until the
 * errors seen so far leave the next one no chance.
 *
 * A later batch lists more candidates, so it can find a row that is nearer than those of an earlier one.
 */
#pragma once

#include "candidates/source.h"
#include "inverted/pages/indexed_value.h"
#include "vecext/multivector/shortlist.h"

namespace vecext::inverted {

/* inverted.candidates is meant for so many rows. They are also assumed where no LIMIT tells. */
constexpr uint32 kUsualMaxSimRows = 10;

/* How many multivectors a search for so many rows compares by their codes. */
double candidates_for(double rows);

struct MaxSimOptions {
	uint64 wanted; /* rows of the first batch, at least 1 */
	candidates::NullOrder order;
	bool few_pass; /* may_pass() leaves no more rows than there are candidates */
};

class MaxSimSearch final : public candidates::CandidateSource {
public:
	/* Copies the query. Raises an error unless the table's snapshot is an MVCC one. */
	MaxSimSearch(Relation index, NullableDatum query, const MaxSimOptions &options, candidates::Table &table,
				 candidates::SearchStats &stats);

	/* A row of other dimensions than the query raises the operator's error. */
	candidates::BatchEnd next_batch(const candidates::Demand &demand,
									ArenaVector<candidates::Candidate> &batch) override;

private:
	class Test;

	Status list_candidates(const MetaPage &meta, uint64 wanted);
	Status list_pending_rows(const MetaPage &meta, Test &test);
	void measure_nearest(uint64 k);
	candidates::Distance measure(const multivector::ListedDocument &listed);
	candidates::Distance nearest_possible(const multivector::ListedDocument &listed) const;

	Relation index_;
	MaxSimOptions options_;
	candidates::Table *table_;
	candidates::SearchStats *stats_;
	multivector::ExactQuery *exact_ = nullptr; /* both null for NULL */
	multivector::CodedQuery *coded_ = nullptr;
	MemoryContext work_context_; /* of one segment */

	ArenaVector<uint64> taken_; /* sorted when a batch begins */
	multivector::Shortlist list_ = {};
	uint32 unmeasured_ = 0;                       /* the first such document of the list */
	ArenaVector<candidates::Candidate> measured_; /* the nearest last */

	/* The range of distance + estimate among the rows measured. Copies of a row count once. */
	uint64 errors_ = 0;
	float last_estimate_ = 0;
	double least_error_ = candidates::kInfinity, greatest_error_ = -candidates::kInfinity;
};

} /* namespace vecext::inverted */
