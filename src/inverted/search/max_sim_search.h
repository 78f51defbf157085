/*
 * max_sim_search.h: the search of an index of multivectors.
 *
 * A batch lists the best candidates of each segment and all pending rows (vecext/multivector/shortlist.h). It measures
 * them best estimate first, until the errors seen so far leave the next one no chance.
 */
#pragma once

#include "inverted/search/shortlist_search.h"
#include "vecext/multivector/shortlist.h"

namespace vecext::inverted {

/* How many multivectors a search for so many rows compares by their codes. */
double candidates_for(double rows);

class MaxSimSearch final : public ShortlistSearch {
public:
	MaxSimSearch(Relation index, OpclassTraits traits, NullableDatum query, const ShortlistOptions &options,
				 candidates::Table &table, candidates::SearchStats &stats);

private:
	class Test;

	candidates::Stop find_nearest(uint64 k) override;
	Status list_candidates(const MetaPage &meta, uint64 wanted);
	Status list_pending_rows(const MetaPage &meta);
	void measure_nearest(uint64 k);
	candidates::Distance measure(const multivector::ListedDocument &listed);
	candidates::Distance nearest_possible(const multivector::ListedDocument &listed) const;

	multivector::ExactQuery *exact_ = nullptr; /* both null for NULL */
	multivector::CodedQuery *coded_ = nullptr;
	multivector::Shortlist list_ = {};
	uint32 unmeasured_ = 0; /* the first such document of the list */

	/* The range of distance + estimate among the rows measured. Copies of a row count once. */
	uint64 errors_ = 0;
	float last_estimate_ = 0;
	double least_error_ = candidates::kInfinity, greatest_error_ = -candidates::kInfinity;
};

} /* namespace vecext::inverted */
