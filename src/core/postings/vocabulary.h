/* vocabulary.h: reads the sorted spellings of a segment of texts. README.md draws the pages. */
#pragma once

#include <cstdint>
#include <string_view>

#include "core/postings/format.h"
#include "core/postings/source.h"
#include "vecext/postings/words.h"

namespace vecext::postings {

/* Followed by the ends of the entries, of 16 bits each, and then by their bytes. */
struct WordPageHeader {
	Block next;
	uint16_t count;
	uint16_t height; /* above 0, each entry ends with the block of a child */
};

/* Where the root of the dictionary names the root of the vocabulary. */
inline constexpr size_t kVocabularyLink = kPageBytes - sizeof(Block);
static_assert(sizeof(DictionaryPage) <= kVocabularyLink && sizeof(BranchPage) <= kVocabularyLink);

/* The entry which says that several spellings have one key. It sorts behind all UTF-8. */
class SharedKey {
public:
	static constexpr std::string_view kPrefix = "\xff";

	explicit SharedKey(uint32_t key)
		: bytes_{kPrefix[0], static_cast<char>(key >> 24), static_cast<char>(key >> 16), static_cast<char>(key >> 8),
				 static_cast<char>(key)}
	{
	}
	std::string_view entry() const { return {bytes_, sizeof bytes_}; }
	static uint32_t key_of(std::string_view entry);

private:
	char bytes_[5];
};

/* Finds the leaf on which an entry is or would be. The segment must have a vocabulary. */
bool find_word_leaf(Source &source, std::string_view entry, Block &leaf);

/* Tells whether the documents of a token's key are known to have that very token. */
bool owns_key(Source &source, std::string_view token, bool &owns);

/* Reads entries in order. The source must read through a CopyingReader, and no branch or row map meanwhile. */
class WordCursor {
public:
	/* Moves to the first entry that is not less. */
	bool seek(Source &source, std::string_view entry);
	bool advance(Source &source);
	/* Empty at the end. */
	std::string_view entry() const { return entry_; }
	bool has_spelling() const { return !entry_.empty() && !entry_.starts_with(SharedKey::kPrefix); }

private:
	bool load(Source &source, Block block);
	bool settle(Source &source);

	const uint8_t *page_ = nullptr;
	Block block_ = kNoBlock;
	uint32_t position_ = 0;
	std::string_view entry_;
};

/* Calls use(entry) for those that begin with the prefix. It holds no page meanwhile. */
template <class Use> bool for_each_word(Source &source, std::string_view prefix, const Use &use)
{
	CopyingReader copies(source.reader());
	Source copied = source.through(copies);
	WordCursor cursor;
	bool ok = cursor.seek(copied, prefix);
	for (; ok && !cursor.entry().empty() && has_short_prefix(cursor.entry(), prefix); ok = cursor.advance(copied))
		use(cursor.entry());
	return ok;
}

/* Checks that the vocabulary has exactly the dictionary's keys. The source must read through a CopyingReader. */
bool verify_vocabulary(Arena arena, Source &source);

} /* namespace vecext::postings */
