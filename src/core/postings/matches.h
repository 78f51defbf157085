/* matches.h: the documents of a segment that meet a condition, as sets of bits. */
#pragma once

#include <bit>
#include <cstdint>

#include "core/postings/format.h"
#include "core/postings/source.h"
#include "vecext/postings/condition.h"

namespace vecext::postings {

inline bool has_bit(const uint64_t *bits, uint32_t document)
{
	return (bits[document / kWordBits] >> document % kWordBits & 1) != 0;
}

/* The first document from this one on that has its bit. It is at least `end` if there is none before that. */
inline uint32_t next_bit(const uint64_t *bits, uint32_t document, uint32_t end)
{
	for (; document < end; document = (document / kWordBits + 1) * kWordBits)
		if (const uint64_t word = bits[document / kWordBits] >> document % kWordBits; word != 0)
			return document + std::countr_zero(word);
	return end;
}

/* Both cover whole words. They may have bits for NULL and empty documents, and behind the last one. */
struct Matches {
	uint64_t *possible = nullptr, *certain = nullptr;
};

bool find_matches(Arena arena, Source &source, const Condition &condition, Matches &matches);

} /* namespace vecext::postings */
