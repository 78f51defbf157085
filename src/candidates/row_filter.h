/*
 * row_filter.h: limits the rows that the planner's sample of an index may look at.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::candidates {

class RowFilter {
public:
	/* `tid` is the head of a HOT chain. The test may run any code, so the caller must hold no page lock. */
	virtual bool passes(const ItemPointerData &tid) = 0;

protected:
	~RowFilter() = default;
};

/* A null filter passes all rows. */
inline bool passes_filter(RowFilter *filter, const ItemPointerData &tid)
{
	return filter == nullptr || filter->passes(tid);
}

} /* namespace vecext::candidates */
