/* segment_damage.h: overwrites bytes of a segment and its pages, as a fuzzer's input says. */
#pragma once

#include <fuzzer/FuzzedDataProvider.h>

#include "../unit/postings/memory_pages.h"
#include "vecext/postings/segment.h"

namespace vecext::postings {

inline void damage(FuzzedDataProvider &input, std::vector<MemoryPages::Page> &pages, Segment &segment)
{
	while (input.remaining_bytes() > 0) {
		const auto block = input.ConsumeIntegralInRange<size_t>(0, pages.size());
		/* Headers get half of the damage. */
		const auto offset = input.ConsumeIntegralInRange<size_t>(0, input.ConsumeBool() ? 63 : kPageBytes - 1);
		uint8_t &byte = block < pages.size() ? pages[block].content[offset]
											 : reinterpret_cast<uint8_t *>(&segment)[offset % sizeof segment];
		byte = input.ConsumeIntegral<uint8_t>();
	}
	/* Time and memory grow with the size that a segment claims. */
	segment.pages %= 256;
}

} /* namespace vecext::postings */
