/*
 * operator_distance.h: measures rows by the SQL operator, where the graph's arithmetic could order them otherwise.
 *
 * Cosine and Jaccard distances end with a division. The operators do that in double precision, and the graph in
 * single precision. So a graph distance gives only an interval, and the operator decides where intervals overlap.
 */
#pragma once

#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

struct OperatorDistance {
	PGFunction function; /* null if the graph's distances decide */
	Datum query;
	float margin; /* by which a graph distance may differ from of_value(); 0 without a function */
	float scale, offset;

	bool decides() const { return function != nullptr; }

	/* The operator's result in the graph's unit. The conversion loses no bit. */
	double of_value(Datum value) const
	{
		return scale * DatumGetFloat8(DirectFunctionCall2(function, value, query)) + offset;
	}
	double result_at(double distance) const { return (distance - offset) / scale; }
};

/* `format` is that of the values that give the order. The query must have distances. */
OperatorDistance operator_distance(const IndexFormat &format, bool by_cosine, Datum query);

} /* namespace vecext::hnsw */
