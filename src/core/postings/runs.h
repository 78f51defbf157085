/*
 * runs.h: writes and reads the bytes behind the header of a run. README.md draws them.
 *
 * A bare run is packed if that makes it smaller. That is the Elias-Fano code with 8 low bits.
 */
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/postings/format.h"

namespace vecext::postings {

/* A reader unpacks a whole run on its stack. */
inline constexpr uint32_t kLongestBareRun = 1024;

class RunFormat {
public:
	/* The region must be one of the segment's. */
	RunFormat(Layout layout, const Segment &segment, uint32_t region)
		: is_bare_(layout == Layout::kBareRuns),
		  last_high_byte_((std::min(segment.documents - region * kRegionDocuments, kRegionDocuments) - 1) >> 8)
	{
	}

	/* With the header. The size is even. */
	uint32_t bytes(uint32_t count) const
	{
		return sizeof(RunHeader) + (is_bare_ ? std::min(2 * count, packed_bytes(count)) : 3 * count + count % 2);
	}

	/* The most postings that fit into `space` bytes. That is an even number, and at least bytes(1). */
	uint32_t capacity(uint32_t space) const
	{
		space -= sizeof(RunHeader);
		const uint32_t packed = (8 * space - std::min(8 * space, last_high_byte_)) / 9;
		return is_bare_ ? std::min(std::max(space / 2, packed), kLongestBareRun) : space / 3;
	}

	void write(Run run, uint8_t *body) const noexcept;

	/* The result points into `body` or `buffer`, which has room for kLongestBareRun places. Its count is 0 if the run is
	 * damaged. */
	Run read(const uint8_t *body, uint32_t count, uint16_t *buffer) const noexcept
	{
		return is_bare_ ? read_bare(body, count, buffer)
						: Run{reinterpret_cast<const uint16_t *>(body), body + count * sizeof(uint16_t), count};
	}

private:
	uint32_t packed_bytes(uint32_t count) const { return (9 * count + last_high_byte_ + 15) / 16 * 2; }
	bool is_packed(uint32_t count) const { return is_bare_ && packed_bytes(count) < 2 * count; }
	Run read_bare(const uint8_t *body, uint32_t count, uint16_t *buffer) const noexcept;

	bool is_bare_;
	uint32_t last_high_byte_; /* of the places in the region */
};

} /* namespace vecext::postings */
