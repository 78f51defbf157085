/* pass.h: adds up all postings of a query once, and fills a batch with the best documents. */
#pragma once

#include <cstdint>
#include <span>

#include "core/postings/batch.h"
#include "core/postings/row_finder.h"
#include "core/postings/segment_query.h"

namespace vecext::postings {

struct PassPlan {
	/* The batch keeps `least` hits at first, and up to `size` as the pass goes on. That finds a
	 * good cutoff sooner. If the best documents all come first, the batch ends up smaller. */
	uint32_t least, size;
	/* If set, only wanted rows enter the batch. */
	RowFinder *rows;
};

/* `scores` and `marks` are scratch space for one region. */
bool run_pass(std::span<SegmentQuery> queries, const PassPlan &plan, uint16_t *scores, Marks &marks, Batch &batch);

} /* namespace vecext::postings */
