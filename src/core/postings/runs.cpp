/* runs.cpp: see runs.h. */
#include "core/postings/runs.h"

#include <array>
#include <bit>
#include <cstring>

namespace vecext::postings {
namespace {

constexpr auto kBareCodes = [] {
	std::array<uint8_t, kLongestBareRun> codes{};
	codes.fill(kBareCode);
	return codes;
}();

/* Takes up to 8 bytes, with the first one in the lowest bits. */
uint64_t read_bits(const uint8_t *bytes, uint32_t size)
{
	if (size >= sizeof(uint64_t) && std::endian::native == std::endian::little)
		return read_as<uint64_t>(bytes);
	uint64_t bits = 0;
	for (uint32_t i = 0; i < size && i < sizeof bits; i++)
		bits |= uint64_t{bytes[i]} << 8 * i;
	return bits;
}

} /* namespace */

void RunFormat::write(Run run, uint8_t *body) const noexcept
{
	memset(body, 0, bytes(run.count) - sizeof(RunHeader));
	if (!is_packed(run.count)) {
		memcpy(body, run.places, run.count * sizeof(uint16_t));
		memcpy(body + run.count * sizeof(uint16_t), run.codes, is_bare_ ? 0 : run.count);
		return;
	}
	for (uint32_t i = 0; i < run.count; i++) {
		const uint32_t bit = (run.places[i] >> 8) + i;
		body[i] = static_cast<uint8_t>(run.places[i]);
		body[run.count + bit / 8] |= static_cast<uint8_t>(1 << bit % 8);
	}
}

Run RunFormat::read_bare(const uint8_t *body, uint32_t count, uint16_t *buffer) const noexcept
{
	if (count > kLongestBareRun)
		return {};
	if (!is_packed(count))
		return {reinterpret_cast<const uint16_t *>(body), kBareCodes.data(), count};
	const uint32_t size = packed_bytes(count) - count;
	uint32_t i = 0;
	for (uint32_t byte = 0; byte < size; byte += sizeof(uint64_t))
		for (uint64_t bits = read_bits(body + count + byte, size - byte); bits != 0; bits &= bits - 1, i++) {
			if (i == count)
				return {};
			buffer[i] = static_cast<uint16_t>((8 * byte + std::countr_zero(bits) - i) << 8 | body[i]);
		}
	return i == count ? Run{buffer, kBareCodes.data(), count} : Run{};
}

} /* namespace vecext::postings */
