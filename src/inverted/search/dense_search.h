/*
 * dense_search.h: the search of an index of dense vectors (vecext/ivf/search.h).
 *
 * Each batch searches anew. It first trusts the 1-bit codes, and reads only the rows that it measures. If those turn
 * out dead or too far, it repeats the scan and checks each leader.
 */
#pragma once

#include "inverted/search/shortlist_search.h"
#include "vecext/ivf/search.h"

namespace vecext::inverted {

class DenseSearch final : public ShortlistSearch {
public:
	DenseSearch(Relation index, OpclassTraits traits, NullableDatum query, const ShortlistOptions &options,
				candidates::Table &table, candidates::SearchStats &stats);

	bool has_zero_rows() const override { return has_zero_rows_; }

private:
	class Pass;

	candidates::Stop find_nearest(uint64 k) override;

	Metric metric_;
	FmgrInfo distance_ = {};
	NullableDatum query_;
	std::span<const float> values_; /* of the query; empty if codes cannot order the rows */
	bool measures_all_ = false;
	double effort_, query_length_ = 0;
	ivf::Care care_;
	bool has_zero_rows_ = false;
};

} /* namespace vecext::inverted */
