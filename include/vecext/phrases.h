/*
 * phrases.h: finds phrases in a text that arrives word by word.
 *
 * A condition of the kind kPhrase asks for tokens that follow each other. One of the kind kText also asks for what
 * tokens lose:
 *   - Its stopwords stand in their places, and no others stand between its words. Between two words, an English
 *     article stands for any article, except in a name.
 *   - A word has its signs, as in C++, C# and -110.
 *   - What joins two digits is the same, and so is an underscore or an @ between two words.
 *   - The words of a name that has an underscore or an @ are compared whole, not by their stems.
 *   - If the text ends with a star, its last word is a prefix.
 *
 * One of the kind kUnstemmed is a kText that compares all its words whole. In a kAbbreviation, a stopword in
 * capitals fits only one in capitals, so that WHO does not find "who".
 *
 * A condition of the kind kStopPrefix asks for a stopword that begins so. Words below the least length count as
 * stopwords.
 *
 * Nothing here has a destructor.
 */
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "vecext/filter/text.h"
#include "vecext/postings/condition.h"

namespace vecext::bm25 {

/* Further words of a kText are ignored. */
inline constexpr uint32_t kMostTextWords = 32;

struct WrittenWord {
	std::string_view token;  /* for a stopword, the word itself */
	std::string_view whole;  /* the token without stemming, if that was asked for */
	std::string_view source; /* its part of the text */
	std::string_view signs;  /* behind it */
	std::string_view joint;  /* between the word before and this one; empty if that is unknown */
	bool has_minus = false;
	bool is_in_name = false;     /* of a kText: other forms of the word do not fit */
	bool is_dropped = false;     /* it is no token */
	bool needs_capitals = false; /* of a kAbbreviation */
};

class PhraseFinder {
public:
	/* The options and all conditions must outlive it. */
	PhraseFinder(const filter::TextOptions &options, Arena arena) noexcept;

	/* May throw std::bad_alloc. */
	void add(const postings::Condition &phrase, uint32_t name);

	/* Whether it is a kAll that ends with a kText, and any text with that also has the other parts: one kPhrase, or
	 * tokens. May throw std::bad_alloc. */
	bool needs_only_last(const postings::Condition &condition) const;

	uint32_t size() const { return phrases_.size() + texts_.size(); }
	uint32_t most_words() const { return most_words_; }
	/* False if tokens are enough. */
	bool needs_words() const { return !texts_.empty(); }
	bool needs_whole_words() const { return needs_whole_words_; }

	/* A quick test of the next part of a text, for conditions of the kind kText. An index leaves many texts for these.
	 * May throw std::bad_alloc. */
	bool may_find_in(std::string_view step) const;

	/* Forgets the words so far. */
	void restart() noexcept;

	/* Both call found(name, number of words) for each phrase that ends here. Its matches do not overlap. */
	template <class Found> void advance(std::string_view token, Found found)
	{
		for (Tokens &phrase : phrases_)
			if (phrase.advance(token))
				found(phrase.name, static_cast<uint32_t>(phrase.tokens.size()));
	}
	template <class Found> void advance(const WrittenWord &word, Found found)
	{
		if (!word.is_dropped)
			advance(word.token, found);
		for (Words &text : texts_)
			if (text.advance(word))
				found(text.name, static_cast<uint32_t>(text.words.size()));
	}

private:
	struct Tokens {
		uint32_t name;
		std::span<const postings::Condition> tokens;
		const uint32_t *fallback; /* the failure table of Knuth, Morris and Pratt */
		uint32_t matched = 0;     /* the tokens that end the text so far */

		bool advance(std::string_view token) noexcept
		{
			while (matched > 0 && tokens[matched].word != token)
				matched = fallback[matched];
			if (tokens[matched].word != token || ++matched < tokens.size())
				return false;
			matched = 0;
			return true;
		}
	};
	/* One word of a text can fit different words of the phrase, so no failure table exists. */
	struct Words {
		uint32_t name;
		std::span<const WrittenWord> words;
		bool ends_with_prefix;
		size_t longest_stopword = 0; /* 0 unless it is a kStopPrefix */
		uint32_t matched = 0;        /* bit i: the first i + 1 words end the text so far */
		bool takes_twins = false;    /* a stopword fits a token that differs only by its accents */

		bool advance(const WrittenWord &word) noexcept;
		bool fits(size_t place, const WrittenWord &word) const noexcept;
		bool may_fit(size_t place, std::string_view word) const noexcept;
	};

	void add_text(const postings::Condition &text, uint32_t name);

	const filter::TextOptions *options_;
	Arena arena_;
	ArenaVector<Tokens> phrases_;
	ArenaVector<Words> texts_;
	uint32_t most_words_ = 0;
	bool needs_whole_words_ = false;
};

} /* namespace vecext::bm25 */
