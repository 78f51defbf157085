/*
 * vocabulary_writer.h: lays out the vocabulary of a segment.
 *
 * Add the keys of all lists, and then the spellings, both in ascending order. It keeps 8 bytes for each key.
 */
#pragma once

#include "core/postings/vocabulary.h"

namespace vecext::postings {

class VocabularyWriter {
public:
	/* Its pages count as the segment's. */
	VocabularyWriter(Arena arena, PageWriter &pages, Segment &segment);

	void add_key(uint32_t key) { keys_.push_back({key, 0}); }
	/* Leaves out a spelling whose key has no list. */
	void add_spelling(std::string_view spelling);
	/* Returns the root, or kNoBlock if there is no spelling. */
	Block finish();

private:
	struct Key {
		uint32_t key, spellings;
	};
	struct PageStart {
		Block block;
		uint8_t size;
		char word[kMaxSpellingBytes];
	};

	void append(std::string_view word, uint16_t height, Block child);
	void write_page(Block next);

	PageWriter *pages_;
	Segment *segment_;
	ArenaVector<Key> keys_;
	ArenaVector<PageStart> starts_; /* level by level; the last is of the open page */
	WordPageHeader header_{};
	uint16_t size_ = 0; /* of bytes_ */
	uint16_t ends_[kPageBytes / sizeof(uint16_t)] = {};
	char bytes_[kPageBytes] = {};
};

} /* namespace vecext::postings */
