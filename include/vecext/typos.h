/*
 * typos.h: the tokens of an index that a mistyped word may stand for.
 *
 * A typo adds, drops, replaces or swaps a character. Typos are counted between whole words, because a typo in an
 * ending changes the stem beyond recognition, and stems of different words lie close together.
 *
 * Nothing here has a destructor.
 */
#pragma once

#include <cstdint>
#include <string_view>

#include "vecext/filter/text.h"
#include "vecext/postings/words.h"

namespace vecext::bm25 {

class Typos {
public:
	/* 1 from 4 characters on, and 2 from 8. A word with a digit allows none, because it would be another number. */
	static size_t allowed_in(std::string_view word) noexcept;

	/* The word must allow a typo. All arguments must outlive the object. */
	Typos(std::string_view word, std::string_view token, const filter::TextOptions &options) noexcept;

	/* It passes the word's own token too. It points to this object, and never throws. */
	postings::WordFilter filter() const noexcept;
	/* For a word that has found nothing: moves on to a filter for rarer typos. False if there is none. */
	bool widen() noexcept;
	/* Throws std::bad_alloc if a filter has run out of memory. */
	void check_memory() const;

	bool is_near(std::string_view word) const noexcept;
	/* Whether a stem passes the filter by a word that may not exist, as "fix" passes for "file" by "fixe". It may
	 * throw std::bad_alloc. */
	bool is_guessed(std::string_view stem) const;

private:
	enum class Reach : uint8_t { kUsual, kTwoSlips, kSecondCharacter };

	struct Characters {
		char32_t values[postings::kWholeWordBytes];
		size_t count = 0;
		uint64_t mask = 0; /* a bit for each, by its low bits */

		explicit Characters(std::string_view word) noexcept;
		bool is_within(size_t edits, const Characters &other) const noexcept;
	};

	void set_prefix(size_t character) noexcept;
	bool is_too_foreign(std::string_view word) const noexcept;
	bool accepts_token(std::string_view token) const noexcept;
	bool has_near_form(std::string_view stem) const;

	std::string_view word_, token_;
	bool has_stems_;
	const char *stemmer_; /* null unless the index leaves the last letters of words to be guessed */
	Characters characters_;
	uint8_t is_foreign_[256]; /* 1 for a byte that begins a character, and that the word lacks */
	size_t edits_;
	Reach reach_ = Reach::kUsual;
	char inflections_[1 + sizeof(char32_t)] = {postings::kInflectionMark}; /* and the prefix */
	size_t prefix_bytes_ = 0;
	mutable bool lacked_memory_ = false;
};

} /* namespace vecext::bm25 */
