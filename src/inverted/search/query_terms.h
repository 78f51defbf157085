/*
 * query_terms.h: compares one query with many vectors.
 *
 * The operators merge two sorted arrays, where each step waits for the one before. Here a hash
 * table rules out most keys of a vector independently. The same products are added in the same
 * order, so distances equal the operators' to the last bit.
 */
#pragma once

#include <algorithm>

#include "inverted/pages/indexed_value.h"

namespace vecext::inverted {

struct Comparison {
	double distance;
	bool overlaps;
};

class QueryTerms {
public:
	/* The query's arrays must outlive this object. */
	explicit QueryTerms(postings::VectorView query);

	Comparison compare(postings::VectorView vector, postings::Similarity similarity) const;

	/* Calls visit(position in the vector, position in the query) for the common keys, in their order. */
	template <class Visit> void for_each_common(postings::VectorView vector, Visit visit) const
	{
		const uint32 *at = query_.keys, *const end = at + query_.count;
		for (uint32 i = 0; i < vector.count; i++) {
			const uint32 key = vector.keys[i];
			if (likely(!occupied_[bucket_of(key)]))
				continue;
			at = std::lower_bound(at, end, key);
			if (at != end && *at == key)
				visit(i, static_cast<uint32>(at - query_.keys));
		}
	}

private:
	static constexpr int kBucketBits = 13;
	static uint32 bucket_of(uint32 key) { return key * 0x9e3779b1U >> (32 - kBucketBits); }

	postings::VectorView query_;
	double norm_squared_;
	bool occupied_[1 << kBucketBits] = {};
};

} /* namespace vecext::inverted */
