/*
 * words.h: the tokens behind the keys of a segment of texts.
 *
 * A segment's vocabulary lists the spellings of its tokens. It answers prefixes and typos. It also tells
 * whether a key stands for one token only, and then no text has to be read to confirm a match.
 */
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "vecext/postings/segment.h"

namespace vecext::postings {

/* Indexes store the key of a token, so it must never change. */
uint32_t token_key(std::string_view token) noexcept;

/* A token of up to kWholeWordBytes is its own spelling. That of a longer one is so many bytes and its key. */
inline constexpr size_t kWholeWordBytes = 64, kMaxSpellingBytes = kWholeWordBytes + sizeof(uint32_t);
uint32_t key_of_spelling(std::string_view spelling) noexcept;

/* An inflection is a further spelling, which leads from a word to its stem and has the stem's key. It begins with
 * this byte, which UTF-8 lacks, and then the word. */
inline constexpr char kInflectionMark = '\xfe';
inline bool is_inflection(std::string_view spelling) noexcept
{
	return spelling.starts_with(kInflectionMark);
}

/* The parts of an inflection. The stem lies in the buffer, and is empty if the inflection is damaged. */
std::string_view inflected_word(std::string_view inflection) noexcept;
std::string_view stem_of(std::string_view inflection, char (&stem)[kWholeWordBytes]) noexcept;

/* An index for typos also has an inflection from a word to itself, which tells "open" from the mere stem "oper". This
 * says whether such a word gets one. The rule must never change. */
bool is_listed_as_own_stem(std::string_view token) noexcept;

/* The spelling of a stopword begins with this byte, which UTF-8 lacks. So no token, prefix or typo finds it. */
inline constexpr char kStopwordMark = '\xfc';

/* A walk over a vocabulary tests each entry, and its prefixes are too short to pay for a call of memcmp(). */
inline bool has_short_prefix(std::string_view spelling, std::string_view prefix) noexcept
{
	size_t same = 0;
	while (same < prefix.size() && same < spelling.size() && spelling[same] == prefix[same])
		same++;
	return same == prefix.size();
}

/* In packed form, each spelling follows a byte with its size. This removes the first from a string that is not
 * empty. Zero bytes are padding, and give an empty spelling. */
inline std::string_view take_spelling(std::string_view *packed) noexcept
{
	const size_t size = static_cast<uint8_t>(packed->front());
	const std::string_view spelling = packed->substr(1, size < kMaxSpellingBytes ? size : kMaxSpellingBytes);
	packed->remove_prefix(1 + spelling.size());
	return spelling;
}

/* Counts distinct spellings, of up to 2 GB together. Adding one ends all views into the set. */
class WordSet {
public:
	struct Entry {
		uint32_t offset, hash;
		uint64_t count;
	};

	explicit WordSet(Arena arena) noexcept;

	void add(std::string_view spelling, uint64_t count);
	void add_token(std::string_view token, uint64_t count);
	/* True if it is new. It leaves out one that is too long. Without `for_typos`, it also leaves out one that no
	 * unfinished word would need. */
	bool add_inflection(std::string_view word, std::string_view stem, bool for_typos);

	/* The caller may reorder them once all are added. */
	std::span<Entry> entries() { return {entries_.begin(), entries_.size()}; }
	std::string_view spelling(const Entry &entry) const
	{
		return {bytes_.begin() + entry.offset + 1, static_cast<uint8_t>(bytes_[entry.offset])};
	}
	std::string_view packed() const { return {bytes_.begin(), bytes_.size()}; }
	/* Empties the set and frees most of its memory, but leaves packed() as it is. */
	void keep_only_packed();
	size_t memory() const { return bytes_.capacity() + slots_.size() * (sizeof(uint32_t) + sizeof(Entry) / 2); }

private:
	void grow();

	Arena arena_;
	ArenaVector<char> bytes_;
	ArenaVector<Entry> entries_;
	ArenaVector<uint32_t> slots_; /* 1 + a position in entries_, with linear probing */
};

struct WordFilter {
	std::string_view prefix;
	bool (*accept)(const void *context, std::string_view token);
	const void *context;
	/* Empty, or kInflectionMark and the prefix. Then the stem of a word with the prefix passes too. */
	std::string_view inflections = {};
	/* If set, only the stems of the words that it accepts do. */
	bool (*accept_inflected)(const void *context, std::string_view word) = nullptr;
	/* Collects an inflection itself in place of its stem. */
	bool keeps_inflections = false;

	/* Counts the token of a spelling once, if it passes. */
	void collect(std::string_view spelling, WordSet *found) const;
};

/* Adds the tokens that pass, each with its number of documents. A segment without a vocabulary has none. */
Status find_words(Arena arena, PageReader &reader, const Segment &segment, const WordFilter &filter, WordSet *found);

} /* namespace vecext::postings */
