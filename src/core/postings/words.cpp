/* words.cpp: keys, spellings and sets of them. See vecext/postings/words.h. */
#include "vecext/postings/words.h"

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstring>

#include "core/murmur_hash.h"
#include "vecext/postings/text.h"

namespace vecext::postings {
namespace {

/* Users can choose tokens with one key, so a set needs a hash that they do not know. */
uint32_t seeded_hash(std::string_view bytes)
{
	static const auto seed = static_cast<uint64_t>(std::chrono::steady_clock::now().time_since_epoch().count());
	uint64_t hash = seed;
	for (const char byte : bytes)
		hash = (std::rotl(hash, 23) ^ static_cast<uint8_t>(byte)) * 0x9e3779b97f4a7c15;
	return static_cast<uint32_t>(hash >> 32);
}

/* After the word come this byte, the number of bytes that the stem shares with it, and the rest of the stem. */
constexpr char kStemMark = '\xfd';
constexpr size_t kInflectionOverhead = 3;

} /* namespace */

std::string_view inflected_word(std::string_view inflection) noexcept
{
	return inflection.substr(1, inflection.find(kStemMark) - 1);
}

std::string_view stem_of(std::string_view inflection, char (&stem)[kWholeWordBytes]) noexcept
{
	const size_t mark = inflection.find(kStemMark);
	if (inflection.size() > kWholeWordBytes || mark >= inflection.size() - 1)
		return {};
	const size_t shared = inflection.substr(1, mark - 1).copy(stem, static_cast<uint8_t>(inflection[mark + 1]));
	return {stem, shared + inflection.substr(mark + 2).copy(stem + shared, sizeof stem - shared)};
}

/* Words with digits are seldom stemmed, and no typo leads to a word of two characters. So those need no entry. */
bool is_listed_as_own_stem(std::string_view token) noexcept
{
	size_t characters = 0;
	for (const char byte : token) {
		if (byte >= '0' && byte <= '9')
			return false;
		characters += (byte & 0xc0) != 0x80 ? 1 : 0;
	}
	return characters > 2 && token.size() + kInflectionOverhead <= kWholeWordBytes;
}

/* Only the ends of a long token count, or hashing all prefixes of a word would take quadratic time. */
uint32_t token_key(std::string_view token) noexcept
{
	constexpr size_t kEndBytes = 128;
	uint32_t hash = murmur_hash(token.substr(0, kEndBytes), static_cast<uint32_t>(token.size()));
	if (token.size() > kEndBytes)
		hash = murmur_hash(token.substr(token.size() - kEndBytes), hash);
	return std::max(hash, kLengthKeys);
}

uint32_t key_of_spelling(std::string_view spelling) noexcept
{
	if (char stem[kWholeWordBytes]; is_inflection(spelling))
		return token_key(stem_of(spelling, stem));
	if (spelling.size() != kMaxSpellingBytes)
		return token_key(spelling);
	uint32_t key = 0;
	memcpy(&key, spelling.data() + kWholeWordBytes, sizeof key);
	return key;
}

WordSet::WordSet(Arena arena) noexcept : arena_(arena)
{
	bytes_.init(arena, 0);
	entries_.init(arena, 0);
	slots_.init(arena, 0);
}

void WordSet::add(std::string_view spelling, uint64_t count)
{
	if (2 * entries_.size() == slots_.size())
		grow();
	const uint32_t hash = seeded_hash(spelling), mask = slots_.size() - 1;
	uint32_t slot = hash & mask;
	for (; slots_[slot] != 0; slot = (slot + 1) & mask)
		if (Entry &entry = entries_[slots_[slot] - 1]; entry.hash == hash && this->spelling(entry) == spelling) {
			entry.count += count;
			return;
		}
	const uint32_t offset = bytes_.size(), end = offset + 1 + static_cast<uint32_t>(spelling.size());
	bytes_.reserve(std::bit_ceil(std::max(end, 32U)));
	bytes_.resize(end);
	bytes_[offset] = static_cast<char>(spelling.size());
	spelling.copy(bytes_.begin() + offset + 1, spelling.size());
	entries_.push_back({offset, hash, count});
	slots_[slot] = entries_.size();
}

void WordSet::add_token(std::string_view token, uint64_t count)
{
	if (token.size() <= kWholeWordBytes)
		return add(token, count);
	char bytes[kMaxSpellingBytes];
	const uint32_t key = token_key(token);
	memcpy(bytes + token.copy(bytes, kWholeWordBytes), &key, sizeof key);
	add({bytes, sizeof bytes}, count);
}

bool WordSet::add_inflection(std::string_view word, std::string_view stem, bool for_typos)
{
	const size_t shared = std::ranges::mismatch(word, stem).in1 - word.begin(), before = entries_.size();
	const bool is_needed = for_typos ? word != stem || is_listed_as_own_stem(word) : shared + 1 < word.size();
	stem.remove_prefix(shared);
	if (!is_needed || word.size() + stem.size() + kInflectionOverhead > kWholeWordBytes)
		return false;
	char bytes[kWholeWordBytes] = {kInflectionMark};
	char *end = std::ranges::copy(word, bytes + 1).out;
	*end++ = kStemMark;
	*end++ = static_cast<char>(shared);
	add({bytes, std::ranges::copy(stem, end).out}, 0);
	return entries_.size() > before;
}

void WordSet::keep_only_packed()
{
	arena_.release(entries_.begin());
	arena_.release(slots_.begin());
	entries_.init(arena_, 0);
	slots_.init(arena_, 0);
}

void WordSet::grow()
{
	const uint32_t size = std::max(2 * slots_.size(), 128U);
	entries_.reserve(size / 2);
	slots_.clear();
	slots_.resize(size);
	std::ranges::fill(slots_, 0);
	for (uint32_t i = 0; i < entries_.size(); i++) {
		uint32_t slot = entries_[i].hash & (size - 1);
		while (slots_[slot] != 0)
			slot = (slot + 1) & (size - 1);
		slots_[slot] = i + 1;
	}
}

void WordFilter::collect(std::string_view spelling, WordSet *found) const
{
	if (char bytes[kWholeWordBytes]; !inflections.empty() && has_short_prefix(spelling, inflections)) {
		if (accept_inflected != nullptr && !accept_inflected(context, inflected_word(spelling)))
			return;
		if (const std::string_view stem = stem_of(spelling, bytes);
			!stem.empty() && !(stem.starts_with(prefix) && accept(context, stem)))
			found->add(keeps_inflections ? spelling : stem, 1);
	} else if (spelling.size() <= kWholeWordBytes && has_short_prefix(spelling, prefix) && accept(context, spelling)) {
		found->add(spelling, 1);
	}
}

} /* namespace vecext::postings */
