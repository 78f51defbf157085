/*
 * vecquery_multi.cpp: see vecquery_multi.h.
 */
#include "types/vecquery_multi.h"

#include "vecext/multivector/similarity.h"

namespace vecext::types {

MultiExamples::MultiExamples(const VecQuery *query, Metric metric)
	: scorer_(weighted_scorer_of(query)), metric_(metric),
	  examples_(static_cast<Example *>(palloc(sizeof(Example) * scorer_.examples()))),
	  similarities_(static_cast<float *>(palloc(sizeof(float) * scorer_.examples())))
{
	ExampleCursor cursor(query);
	for (uint32 i = 0; i < scorer_.examples(); i++) {
		const multivector::RowsView view = cursor.next_multi();
		examples_[i] = {new_exact_query(view, metric), view.rows};
	}
}

float MultiExamples::negative_score(const multivector::RowsView &stored) const
{
	for (uint32 i = 0; i < scorer_.examples(); i++)
		similarities_[i] =
			multivector::similarity_of_rows(metric_, examples_[i].query->distance(stored), examples_[i].rows);
	return hnsw::Examples::distance_of(scorer_.score(similarities_));
}

} /* namespace vecext::types */
