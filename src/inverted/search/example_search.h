/*
 * example_search.h: the search of an index of dense vectors by a vecquery.
 *
 * Lists can only be searched for one vector. So it searches for some *probes* in turn, and scores the rows that they
 * give by the operator. A weighted sum has one probe that ranks as it does. Otherwise a probe goes on until it has
 * given enough rows that no negative example holds down, or up to a limit that grows with the effort.
 */
#pragma once

#include "inverted/search/shortlist_search.h"
#include "types/vecquery.h"

namespace vecext::inverted {

class ExampleSearch final : public ShortlistSearch {
public:
	ExampleSearch(Relation index, OpclassTraits traits, NullableDatum query, const ShortlistOptions &options,
				  candidates::Table &table, candidates::SearchStats &stats);

private:
	enum class Outcome : uint8 { kEnough, kLimit, kAllRows, kOverBudget };

	struct Probe {
		NullableDatum vector;
		bool repels; /* then the farthest rows come first */
	};

	void choose_probes(const types::VecQuery *query);
	void add_weighted_sum(std::span<const float *const> examples, std::span<const double> weights);
	void add_probe(std::span<const double> values, bool repels);

	candidates::Stop find_nearest(uint64 k) override;
	Outcome follow(Probe probe, uint64 k);

	OpclassTraits traits_;
	FmgrInfo operator_;
	NullableDatum query_;
	int dimensions_ = 0;
	ArenaVector<Probe> probes_; /* without any, all rows are scored */
	double good_distance_ = HUGE_VAL;
	bool needs_each_probe_ = false;
};

} /* namespace vecext::inverted */
