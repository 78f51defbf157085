/*
 * opclass.h: what the definition of an index says about its values: type, metric and
 * dimensions.
 */
#pragma once

#include "pg/compat.h"
#include "vecext/metric.h"

namespace vecext::hnsw {

/* What an operator class says about an index: the answer of its support function
 * number 1, a pointer to a constant (opclass.cpp). */
struct OpclassTraits {
	Metric metric;
	ElementType element;
	uint32 max_dims;       /* of an indexed column */
	const char *type_name; /* for messages */
};
constexpr uint16 kTraitsProc = 1;
constexpr uint16 kDistanceStrategy = 1; /* column <op> vector */
constexpr uint16 kExamplesStrategy = 2; /* column <op> vecquery */
/* Whether an operator is the family's one of kExamplesStrategy. */
bool orders_by_examples(Oid ordering_operator, Oid family);
constexpr uint32 kMaxNonZero = 16000; /* of a sparsevec in an index */
const OpclassTraits &opclass_traits(Relation index);

/* Dimensions of the indexed column, from its type modifier. Raises an error when
 * the column has none. Works on an index whose definition is not complete yet. */
uint32 column_dims(Relation index);

/* The same; also raises an error when they are more than the operator class allows. */
uint32 index_dims(Relation index);

/* Whether the index was made under the name ivfflat. */
bool is_ivfflat(Relation index);

} /* namespace vecext::hnsw */
