/*
 * payload_facet.h: the arguments and the result that the ways of counting values share.
 */
#pragma once

#include "pg/compat.h"

#include "vecext/filter/facet.h"

namespace vecext::payload {

/* Both raise an error for a value that makes no sense. A NULL limit means all values. */
filter::FieldType read_facet_type(const text *name);
uint32_t read_facet_limit(FunctionCallInfo fcinfo, int argument);

/* [{"value": ..., "count": ...}, ...] of the most frequent values, as jsonb. */
Datum facet_jsonb(const filter::FacetCounts &counts, uint32_t limit);

} /* namespace vecext::payload */
