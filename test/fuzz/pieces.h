/*
 * pieces.h: splits bytes as a network might.
 */
#pragma once

#include <functional>
#include <string_view>
#include <vector>

namespace vecext::fuzz {

/* Each piece is an allocation of its own, so that AddressSanitizer sees a read behind it. */
using Pieces = std::vector<std::vector<char>>;

inline Pieces pieces_of(std::string_view bytes, size_t piece_size)
{
	Pieces pieces;
	for (size_t at = 0; at < bytes.size(); at += piece_size) {
		const std::string_view piece = bytes.substr(at, piece_size);
		pieces.emplace_back(piece.begin(), piece.end());
	}
	return pieces;
}

/* Their size follows from the bytes, so a failure can be replayed. */
inline Pieces small_pieces_of(std::string_view bytes)
{
	return pieces_of(bytes, 1 + std::hash<std::string_view>()(bytes) % 32);
}

} /* namespace vecext::fuzz */
