/*
 * multivec_distances.cpp: the distance operators of multivec, with the query on the right.
 *
 * A statement usually compares one query with many rows. So each call site keeps the query that it
 * prepared last.
 */
#include <new>

#include "types/multivec.h"

#include "pg/arena.h"

namespace vecext::types {

multivector::ExactQuery *new_exact_query(const multivector::RowsView &query, Metric metric)
{
	return new (palloc(sizeof(multivector::ExactQuery)))
		multivector::ExactQuery(pg::context_arena(CurrentMemoryContext), query, metric, check_for_interrupts);
}

double multivec_distance(const multivector::RowsView &stored, multivector::ExactQuery &query)
{
	if (unlikely(stored.dimensions != query.dimensions()))
		raise_different_dimensions(multivector::kTypeName, stored.dimensions, query.dimensions());
	return query.distance(stored);
}

namespace {

struct LastQuery {
	MemoryContext context; /* of the rest */
	const void *argument;  /* a copy of its bytes, perhaps a TOAST pointer; null if they do not identify it */
	Size size;
	multivector::ExactQuery *query;
};

void prepare_query(LastQuery &last, varlena *argument, Metric metric)
{
	last.argument = nullptr;
	MemoryContextReset(last.context);
	const MultiVector *value = multivec_from(PointerGetDatum(argument));
	MemoryContext caller = MemoryContextSwitchTo(last.context);
	last.query = new_exact_query(value->view(), metric);
	last.size = VARSIZE_ANY(argument);
	if (!VARATT_IS_EXTERNAL(argument) || VARATT_IS_EXTERNAL_ONDISK(argument))
		last.argument = memcpy(palloc(last.size), argument, last.size);
	MemoryContextSwitchTo(caller);
}

multivector::ExactQuery &query_of_call(FunctionCallInfo fcinfo, Metric metric)
{
	FmgrInfo *site = fcinfo->flinfo;
	if (site->fn_extra == nullptr) {
		MemoryContext context = AllocSetContextCreate(site->fn_mcxt, "multivec query", ALLOCSET_DEFAULT_SIZES);
		site->fn_extra =
			new (MemoryContextAlloc(site->fn_mcxt, sizeof(LastQuery))) LastQuery{context, nullptr, 0, nullptr};
	}
	auto &last = *static_cast<LastQuery *>(site->fn_extra);
	varlena *argument = PG_GETARG_RAW_VARLENA_P(1);
	if (last.argument == nullptr || last.size != VARSIZE_ANY(argument) ||
		memcmp(last.argument, argument, last.size) != 0)
		prepare_query(last, argument, metric);
	return *last.query;
}

double distance_of_call(FunctionCallInfo fcinfo, Metric metric)
{
	return multivec_distance(multivec_from(PG_GETARG_DATUM(0))->view(), query_of_call(fcinfo, metric));
}

} /* namespace */

VECEXT_FUNCTION(vecext_multivec_max_sim)
{
	PG_RETURN_FLOAT8(0 - distance_of_call(fcinfo, Metric::kInnerProduct));
}

VECEXT_FUNCTION(vecext_multivec_negative_max_sim)
{
	PG_RETURN_FLOAT8(distance_of_call(fcinfo, Metric::kInnerProduct));
}

VECEXT_FUNCTION(vecext_multivec_cosine_distance)
{
	PG_RETURN_FLOAT8(distance_of_call(fcinfo, Metric::kCosine));
}

VECEXT_FUNCTION(vecext_multivec_l2_distance)
{
	PG_RETURN_FLOAT8(distance_of_call(fcinfo, Metric::kL2));
}

VECEXT_FUNCTION(vecext_multivec_l1_distance)
{
	PG_RETURN_FLOAT8(distance_of_call(fcinfo, Metric::kL1));
}

} /* namespace vecext::types */
