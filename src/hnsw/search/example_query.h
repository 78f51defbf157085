/*
 * example_query.h: a vecquery made ready for a search of an index: its examples as
 * the index's values are, each with what estimates its distance to codes.
 */
#pragma once

#include "hnsw/pages/index_handle.h"
#include "hnsw/pages/node_codes.h"

#include "vecext/hnsw/search.h"

namespace vecext::hnsw {

/* Lies in the context that it was made in. */
struct ExampleSearch {
	ExampleQuery query;
	Examples heap;     /* as values of the table are measured */
	NodeCoder *coders; /* compact indexes: one for each example */
	float *errors;     /* scratch, likewise */
	float *norms;      /* of the examples, even if 0 */
};

/* Takes a vecquery apart; `exact_table`: values of the table are measured as they
 * are, although the index has them rounded. Raises an error on wrong dimensions. */
ExampleSearch *make_example_search(const IndexHandle *handle, Datum vecquery, bool exact_table);

/* Makes estimators of a compact index's codes. */
void prepare_example_codes(ExampleSearch *search, const IndexHandle *handle, const Quantizer *quantizer);

/* Example `i` as a query of its own. */
SearchQuery single_query(const ExampleSearch &search, uint32 i);

/* The graph distance below which that of a node hardly is whose code was scored
 * last; each estimate is trusted to so many standard deviations. */
float example_bound(ExampleSearch *search, const void *code, float deviations);

/* A certain lower bound of a graph distance, from its best possible distance to each example: the least one if the
 * example attracts, and else the greatest. */
template <class BestCase> float certain_bound(const Examples &examples, BestCase best_case)
{
	for (uint32 i = 0; i < examples.count(); i++) {
		const float distance = best_case(i);
		if (!std::isfinite(distance))
			return -std::numeric_limits<float>::infinity();
		examples.similarities[i] = similarity_of(examples.distance.metric(), distance);
	}
	return Examples::distance_of(examples.scorer.score(examples.similarities));
}

} /* namespace vecext::hnsw */
