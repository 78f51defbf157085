/* vocabulary.cpp: see vocabulary.h. */
#include "core/postings/vocabulary.h"

#include <algorithm>

#include "core/postings/dictionary.h"
#include "vecext/postings/text.h"

namespace vecext::postings {
namespace {

class WordPage {
public:
	explicit WordPage(const uint8_t *content) : content_(content), header_(read_as<WordPageHeader>(content)) {}

	const WordPageHeader &header() const { return header_; }
	bool is_valid() const { return header_.count > 0 && bytes_offset() < kPageBytes; }

	/* Empty if the entry is damaged. */
	std::string_view word(uint32_t i) const
	{
		const size_t link = header_.height > 0 ? sizeof(Block) : 0, begin = i > 0 ? end_of(i - 1) : bytes_offset(),
					 end = end_of(i);
		if (begin + link > end || end > kPageBytes || end - begin - link > kMaxSpellingBytes)
			return {};
		return {reinterpret_cast<const char *>(content_) + begin, end - begin - link};
	}

	Block child(uint32_t i) const
	{
		return word(i).empty() ? kNoBlock : read_as<Block>(content_ + end_of(i) - sizeof(Block));
	}

	/* The last entry that is not greater, or else the first. */
	uint32_t find(std::string_view entry) const
	{
		uint32_t first = 0;
		for (uint32_t end = header_.count; first + 1 < end;) {
			const uint32_t middle = (first + end) / 2;
			(word(middle) <= entry ? first : end) = middle;
		}
		return first;
	}

private:
	size_t bytes_offset() const { return sizeof header_ + header_.count * sizeof(uint16_t); }
	size_t end_of(uint32_t i) const
	{
		return bytes_offset() + read_as<uint16_t>(content_ + sizeof header_ + i * sizeof(uint16_t));
	}

	const uint8_t *content_;
	WordPageHeader header_;
};

/* Neighbours differ after a few bytes, which is too soon to pay for a call of memcmp(). */
bool is_before(std::string_view a, std::string_view b)
{
	const auto [in_a, in_b] = std::ranges::mismatch(a, b);
	return in_b != b.end() && (in_a == a.end() || static_cast<uint8_t>(*in_a) < static_cast<uint8_t>(*in_b));
}

bool find_word_root(Source &source, Block &root)
{
	const Segment &segment = source.segment();
	return source.with_page(segment.dictionary,
							segment.dictionary_height > 0 ? PageKind::kBranch : PageKind::kDictionary,
							[&](const uint8_t *content) {
								root = read_as<Block>(content + kVocabularyLink);
								return true;
							});
}

/* Moves `block` from the root to a leaf. */
bool descend_to_word(Source &source, std::string_view entry, Block &block, bool &is_found)
{
	uint32_t height = UINT32_MAX;
	const auto step = [&](const uint8_t *content) {
		const WordPage page(content);
		if (!page.is_valid() || page.header().height >= height)
			return source.corrupt(block, "a page of the vocabulary is invalid");
		height = page.header().height;
		if (height > 0)
			block = page.child(page.find(entry));
		else
			is_found = page.word(page.find(entry)) == entry;
		return true;
	};
	while (height > 0)
		if (!source.with_page(block, PageKind::kWords, step))
			return false;
	return true;
}

} /* namespace */

uint32_t SharedKey::key_of(std::string_view entry)
{
	uint32_t key = 0;
	for (const char byte : entry)
		key = key << 8 | static_cast<uint8_t>(byte);
	return key;
}

bool find_word_leaf(Source &source, std::string_view entry, Block &leaf)
{
	bool is_found = false;
	return find_word_root(source, leaf) && descend_to_word(source, entry, leaf, is_found);
}

bool owns_key(Source &source, std::string_view token, bool &owns)
{
	owns = false;
	if (!source.segment().has_vocabulary() || token.size() > kWholeWordBytes || may_be_pair_key(token_key(token)))
		return true;
	Block root = kNoBlock;
	if (!find_word_root(source, root))
		return false;
	Block leaf = root;
	bool is_shared = false;
	return descend_to_word(source, SharedKey(token_key(token)).entry(), leaf, is_shared) &&
		   (is_shared || descend_to_word(source, token, root, owns));
}

bool WordCursor::seek(Source &source, std::string_view entry)
{
	Block leaf = kNoBlock;
	if (!find_word_leaf(source, entry, leaf) || !load(source, leaf))
		return false;
	position_ = WordPage(page_).find(entry);
	return settle(source) && (entry_ >= entry || advance(source));
}

/* Entries must ascend, so a cycle of links cannot keep a cursor going. */
bool WordCursor::advance(Source &source)
{
	char copy[kMaxSpellingBytes];
	std::string_view previous = entry_;
	entry_ = {};
	if (const WordPageHeader header = WordPage(page_).header(); ++position_ == header.count) {
		if (header.next == kNoBlock)
			return true;
		previous = {copy, previous.copy(copy, sizeof copy)};
		if (!load(source, header.next))
			return false;
		if (WordPage(page_).header().height > 0)
			return true;
	}
	return settle(source) && (is_before(previous, entry_) || source.corrupt(block_, "the vocabulary is out of order"));
}

bool WordCursor::load(Source &source, Block block)
{
	block_ = block;
	position_ = 0;
	return source.with_page(block, PageKind::kWords, [&](const uint8_t *content) {
		page_ = content;
		return WordPage(content).is_valid() || source.corrupt(block, "a page of the vocabulary is invalid");
	});
}

bool WordCursor::settle(Source &source)
{
	entry_ = WordPage(page_).word(position_);
	return !entry_.empty() || source.corrupt(block_, "an entry of the vocabulary is invalid");
}

bool verify_vocabulary(Arena arena, Source &source)
{
	struct Tally {
		uint32_t key, spellings;
		bool is_shared;
	};
	ArenaVector<Tally> tallies;
	tallies.init(arena, 0);
	const auto add_key = [&](const List &list) {
		if (list.key >= kLengthKeys)
			tallies.push_back({list.key, 0, false});
		return true;
	};
	bool all_known = true;
	const auto add_entry = [&](std::string_view entry) {
		const bool is_mark = entry.starts_with(SharedKey::kPrefix);
		const uint32_t key = is_mark ? SharedKey::key_of(entry) : key_of_spelling(entry);
		Tally *tally = std::ranges::lower_bound(tallies, key, {}, &Tally::key);
		if (tally == tallies.end() || tally->key != key)
			all_known = false;
		else if (is_mark)
			tally->is_shared = true;
		else if (!is_inflection(entry))
			tally->spellings++;
	};
	if (!for_each_list(source, add_key) || !for_each_word(source, "", add_entry))
		return false;
	const auto is_right = [](const Tally &tally) {
		return tally.is_shared ? tally.spellings > 1
							   : tally.spellings == 1 || (tally.spellings == 0 && may_be_pair_key(tally.key));
	};
	return (all_known && std::ranges::all_of(tallies, is_right)) ||
		   source.corrupt("the vocabulary does not match the dictionary");
}

Status find_words(Arena arena, PageReader &reader, const Segment &segment, const WordFilter &filter, WordSet *found)
{
	Status status;
	Source source(reader, segment, status);
	WordSet words(arena);
	const auto add = [&](std::string_view spelling) { filter.collect(spelling, &words); };
	if (!segment.has_vocabulary() || !source.check_counts() || !for_each_word(source, filter.prefix, add) ||
		(!filter.inflections.empty() && !for_each_word(source, filter.inflections, add)))
		return status;
	const std::span<WordSet::Entry> entries = words.entries();
	/* Until the dictionary is read, a word's count holds its key. */
	for (WordSet::Entry &entry : entries)
		entry.count = token_key(words.spelling(entry));
	std::ranges::sort(entries, {}, &WordSet::Entry::count);
	ArenaVector<uint32_t> keys;
	keys.init(arena, 0);
	for (WordSet::Entry &entry : entries) {
		keys.push_back(static_cast<uint32_t>(entry.count));
		entry.count = 1;
	}
	if (find_lists(source, keys.begin(), keys.size(),
				   [&](uint32_t i, const List &list) { entries[i].count = list.documents; }))
		for (const WordSet::Entry &entry : entries)
			found->add(words.spelling(entry), entry.count);
	return status;
}

} /* namespace vecext::postings */
