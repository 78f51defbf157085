/*
 * frequent_keys.h: the keys of an index that most matching rows have, with their counts.
 */
#pragma once

#include "payload/read/reads.h"

namespace vecext::payload {

struct KeyCount {
	filter::IndexKey key;
	double count;
	bool is_final; /* if not, the count still includes rows that the table may rule out */
};

/* At most wants.limit keys, in the current memory context. None where counting all keys costs little more,
 * or where indexes do not decide the filter. */
std::span<const KeyCount> find_frequent_keys(PayloadTable &table, const PayloadIndex &index, Matches &matches,
											 const FacetWants &wants);

/* Whether facets ignore the key. */
bool is_no_value(filter::FieldType type, const filter::IndexKey &key);

double cost_of_all_keys(const PayloadIndex &index);

} /* namespace vecext::payload */
