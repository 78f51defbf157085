/*
 * websearch.h: turns what people type into a textquery. docs/sql/search-box.md has the syntax.
 *
 * The caller reads tables and an index between the steps:
 *   1. parse() the text.
 *   2. If there are synonyms, add_synonyms() for each row that fits synonym_keys().
 *   3. For each of open_words(), find the tokens that pass its filter(). Repeat that until choose() is content.
 *   4. finish() the query, and count the documents of its terms.
 *   5. apply_statistics() and then weigh().
 *
 * Nothing here has a destructor. Functions may throw std::bad_alloc, except those of a filter.
 */
#pragma once

#include "vecext/textquery.h"
#include "vecext/typos.h"

namespace vecext::bm25 {

/* A prefix or a word stands for at most so many other tokens in a score. It can have as many synonyms. */
inline constexpr uint32_t kMostVariants = 32;

struct WebOptions {
	bool all_words = false, typos = false;
};

/* A prefix, or a word that may be mistyped. */
struct OpenWord {
	std::string_view typed, token;     /* the token of a prefix is that of the same letters as a whole word, if any */
	Typos *typos = nullptr;            /* null for a prefix */
	std::string_view inflections = {}; /* of a prefix, as in its filter */

	/* choose() sets the rest. */
	std::span<const Condition> variants = {};
	std::span<const Condition> stems = {}; /* those of a prefix's words that do not begin with it */
	bool is_indexed = true;                /* the token is */

	postings::WordFilter filter() const;
};

/* One row of a table. The second list is found by the first, but finds nothing itself. */
struct SynonymRow {
	std::span<const std::string_view> words, also_finds;
};

/* A row can matter only if one of its words meets the condition, or equals one of the signs. */
struct SynonymKeys {
	const Condition *condition; /* null if none can */
	std::span<const std::string_view> signs;
};

class WebQuery {
public:
	WebQuery(const filter::TextOptions &tokens, WebOptions options, Arena arena) noexcept;

	/* Takes any text, which must outlive the query. The only error is 54000, beyond the limits of textquery.h. */
	Status parse(std::string_view text);

	/* They come from the first 64 words and signs. */
	SynonymKeys synonym_keys();
	/* It copies what it needs. The order of the rows has no effect. */
	void add_synonyms(const SynonymRow &row, Arena scratch);

	std::span<OpenWord> open_words() { return {open_.begin(), open_.size()}; }
	/* Keeps the most frequent tokens. False if the word has a new filter to be tried. */
	bool choose(OpenWord &word, postings::WordSet &found);

	/* Sets the terms and the condition. Errors are as for parse(). */
	Status finish(TextQuery *query);
	/* Makes variants count less than what was typed. */
	void weigh(TextQuery *query);

private:
	class Builder;

	struct Item {
		std::string_view text; /* without quotes and an excluding minus, but with a prefix's star */
		bool is_excluded, is_quoted, is_prefix;
		bool follows_or, precedes_or;
	};
	/* A word of an item that can have synonyms. */
	struct KeyWord {
		WrittenWord word;
		uint32_t item;
	};
	struct Synonym {
		uint32_t first_item, items;
		std::string_view text;
		std::string_view tokenless; /* the entry that was typed, if it has no token */
	};
	struct Variant {
		std::string_view typed, found; /* tokens */
	};

	void read_items(std::string_view text);
	bool add_key_words(uint32_t item);
	std::span<const Condition> key_conditions();
	bool means_stopwords(std::span<const KeyWord> words) const;
	template <class Found> void find_entry(std::string_view entry, Arena scratch, Found found) const;
	void add_synonyms_of(Synonym typed, const SynonymRow &row, size_t entry);
	void weigh_synonyms(std::span<WeightedToken> terms);
	void sort_synonyms();
	Status build();

	const filter::TextOptions *tokens_;
	WebOptions options_;
	Arena arena_;
	ArenaVector<Item> items_;
	ArenaVector<KeyWord> key_words_;
	ArenaVector<uint32_t> sign_items_;
	ArenaVector<Synonym> synonyms_;
	ArenaVector<OpenWord> open_;
	bool has_only_stopwords_ = false;

	/* build() sets these. */
	ArenaVector<WeightedToken> typed_;
	ArenaVector<Variant> variants_;
	ArenaVector<SynonymGroup> groups_;
	const Condition *match_ = nullptr;
};

} /* namespace vecext::bm25 */
