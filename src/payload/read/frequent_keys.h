/*
 * frequent_keys.h: the keys of an index that most matching rows have, with estimated counts.
 */
#pragma once

#include "payload/read/matches.h"

namespace vecext::payload {

struct KeyCount {
	filter::IndexKey key;
	double count;
	bool is_final; /* if not, the count still includes rows that the table may rule out */
};

/* At most `limit` keys, in the current memory context. None where an estimate does not pay: with few matches,
 * very many keys, or a filter that indexes do not decide. */
std::span<const KeyCount> estimate_frequent_keys(PayloadTable &table, const PayloadIndex &index, Matches &matches,
												 uint32 limit);

} /* namespace vecext::payload */
