/*
 * tar_format.h: the header of an entry in a GNU tar archive (the GNU tar manual, "Basic Tar Format").
 *
 * Numbers are octal text, or big-endian binary after a first byte of 0x80. A sparse entry stores only
 * the pieces that its map lists, one after the other. The rest of the file is zeros.
 */
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace vecext::snapshot::tar {

inline constexpr size_t kBlockBytes = 512;
using Block = std::array<char, kBlockBytes>;

struct Field {
	size_t at, length;
};

inline constexpr Field kName{0, 100}, kMode{100, 8}, kOwner{108, 8}, kGroup{116, 8}, kSize{124, 12}, kTime{136, 12},
	kChecksum{148, 8}, kMagic{257, 8}, kPrefix{345, 155}, kRealSize{483, 12};
inline constexpr size_t kTypeAt = 156;

inline constexpr char kFile = '0', kFolder = '5', kSparse = 'S', kLongName = 'L', kPax = 'x', kGlobalPax = 'g';

/* A piece is an offset and a length. The byte after the last one says whether another block of them follows. */
struct SparseMap {
	size_t at, pieces;

	constexpr Field offset(size_t piece) const { return {at + 24 * piece, 12}; }
	constexpr Field length(size_t piece) const { return {at + 24 * piece + 12, 12}; }
	constexpr size_t continues_at() const { return at + 24 * pieces; }
};
inline constexpr SparseMap kMapInHeader{386, 4}, kMapInBlock{0, 21};

constexpr uint64_t padded(uint64_t bytes)
{
	return (bytes + kBlockBytes - 1) / kBlockBytes * kBlockBytes;
}

constexpr uint64_t checksum_of(const Block &header)
{
	uint64_t sum = 0;
	for (size_t i = 0; i < kBlockBytes; i++)
		sum += i - kChecksum.at < kChecksum.length ? ' ' : static_cast<unsigned char>(header[i]);
	return sum;
}

} /* namespace vecext::snapshot::tar */
