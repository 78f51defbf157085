/* format.h: the stored structures of a segment, and the meaning of codes. README.md draws the pages. */
#pragma once

#include <cmath>
#include <cstdint>
#include <cstring>

#include "core/postings/score_kernels.h"
#include "vecext/postings/segment.h"

namespace vecext::postings {

inline constexpr uint32_t kRegionDocuments = 65'536;
inline constexpr uint32_t kRegionWords = kRegionDocuments / kWordBits;

inline uint32_t words_for(uint32_t documents)
{
	return (documents + kWordBits - 1) / kWordBits;
}

inline uint32_t regions_of(const Segment &segment)
{
	return (segment.documents + kRegionDocuments - 1) / kRegionDocuments;
}

/* A term has one list for each sign that occurs. kUnbounded holds the documents whose cosine
 * cannot be bounded; their codes mean nothing. */
enum class Sign : uint8_t { kPositive, kNegative, kUnbounded };
inline constexpr uint32_t kSigns = 3;

/* Bare runs store no codes, because all their values are 1. */
enum class Layout : uint8_t { kRuns, kColumn, kBareRuns };
inline constexpr uint8_t kBareCode = 128;

/* Orders the lists of a dictionary. */
inline uint64_t list_id(uint32_t key, Sign sign)
{
	return uint64_t{key} << 8 | static_cast<uint8_t>(sign);
}

/* An entry of the dictionary. */
struct List {
	uint32_t key;
	uint32_t documents;
	Block block;
	uint16_t offset; /* of the first run; 0 for a column */
	Sign sign;
	Layout layout;
	float greatest; /* no magnitude in the list is greater */

	uint64_t id() const { return list_id(key, sign); }
};
static_assert(sizeof(List) == 20);

/* An entry of a branch page. The child has the keys from `first` to before its sibling's `first`. */
struct Child {
	uint32_t first;
	Block block;
};

template <class Entry> struct ArrayPage {
	static constexpr uint32_t kCapacity = (kPageBytes - sizeof(uint32_t)) / sizeof(Entry);

	uint32_t count;
	Entry entries[kCapacity];

	bool has_valid_count() const { return count >= 1 && count <= kCapacity; }
	size_t size() const { return sizeof count + count * sizeof(Entry); }
	const Entry *begin() const { return entries; }
	const Entry *end() const { return entries + count; }
};
using DictionaryPage = ArrayPage<List>;
using BranchPage = ArrayPage<Child>;

/* Levels of branch pages. Three are enough for 2^32 terms. */
inline constexpr uint32_t kMaxTreeHeight = 3;

struct RunPageHeader {
	Block next;
	uint32_t size; /* includes this header */
};

/* Followed by the postings (runs.h). */
struct RunHeader {
	uint16_t region;
	uint16_t count;
};

/* Followed by the words and then by the codes. */
struct ColumnPageHeader {
	Block next;
	uint32_t first_word;
	uint32_t words;
	uint32_t codes;

	uint64_t size() const { return sizeof *this + uint64_t{words} * sizeof(uint64_t) + codes; }
};
inline constexpr size_t kColumnPageBytes = kPageBytes - kCodeOverread;

template <class T> T read_as(const uint8_t *bytes)
{
	T value;
	memcpy(&value, bytes, sizeof value);
	return value;
}

/* A list's step is 2 to this power: the least step with greatest <= 255 * step. */
inline int step_exponent(float greatest)
{
	int exponent = 0;
	const float fraction = std::frexp(greatest, &exponent);
	return exponent - (fraction <= 255.0f / 256 ? 8 : 7);
}

inline double step_of(float greatest)
{
	return std::ldexp(1.0, step_exponent(greatest));
}

/* The code with (code - 1) * step < magnitude <= code * step. The arithmetic is exact. */
inline uint8_t code_of(float magnitude, double inverse_step)
{
	const double steps = magnitude * inverse_step;
	const int whole = static_cast<int>(steps);
	return static_cast<uint8_t>(whole + (whole < steps ? 1 : 0));
}

} /* namespace vecext::postings */
