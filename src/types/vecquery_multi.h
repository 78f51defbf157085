/*
 * vecquery_multi.h: scores of multivectors by the examples of a vecquery.
 *
 * Each example is the query of one MaxSim (vecext/multivector/similarity.h).
 */
#pragma once

#include "types/multivec.h"
#include "types/vecquery.h"

namespace vecext::types {

/* It lives in the memory context that was current when it was made, and has no destructor. */
class MultiExamples {
public:
	MultiExamples() = default;
	MultiExamples(const VecQuery *query, Metric metric); /* its examples are multivec */

	/* `stored` has the examples' dimensions. */
	float negative_score(const multivector::RowsView &stored) const;

private:
	struct Example {
		multivector::ExactQuery *query;
		uint32 rows;
	};

	Scorer scorer_;
	Metric metric_ = Metric::kL2;
	Example *examples_ = nullptr;
	float *similarities_ = nullptr; /* scratch */
};

} /* namespace vecext::types */
