/*
 * text_libraries.h: the versions of the libraries that make tokens. Another version can give other
 * tokens for the same text, so indexes record them. Any thread may call.
 */
#pragma once

#include <array>
#include <cstdint>

#include "vecext/filter/text.h"

namespace vecext::filter {

/* Indexes store these numbers. */
enum class TextLibrary : uint8_t { kSnowball = 0, kIcu = 1 };
inline constexpr std::array kTextLibraries = {TextLibrary::kSnowball, TextLibrary::kIcu};

inline bool uses_library(const TextOptions &options, TextLibrary library)
{
	return library == TextLibrary::kIcu || options.stemmer != nullptr;
}

/* False in a build without libstemmer. Its tokens would be wrong for options with a stemmer, so
 * whoever makes tokens from a user's options calls check_stemmer() first. */
bool has_stemmers() noexcept;
Status check_stemmer(const TextOptions &options) noexcept;

/* Never 0. For ICU, it is the major version. Snowball does not tell its version, so this is a hash
 * of the names of its algorithms and of some stems. May throw std::bad_alloc. */
uint32_t library_version(TextLibrary library);

/* Sparse vectors of BM25 record no version, so they are defined by this one. */
inline constexpr uint32_t kSnowball22 = 0x30974637;

const char *library_name(TextLibrary library) noexcept;

/* For people: "72", "2.2", "none", or the hash of another Snowball. It ends with a zero. */
std::array<char, 16> version_name(TextLibrary library, uint32_t version) noexcept;

} /* namespace vecext::filter */
