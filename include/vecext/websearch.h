/*
 * websearch.h: turns what people type into a textquery. docs/sql/text-search.md has the syntax.
 *
 * The caller reads an index between the steps:
 *   1. parse() the text.
 *   2. For each of open_words(), find the tokens that pass its filter(), and choose() among them.
 *   3. finish() the query, and count the documents of its terms.
 *   4. apply_statistics() and then weigh().
 *
 * Nothing here has a destructor. Functions may throw std::bad_alloc.
 */
#pragma once

#include "vecext/textquery.h"

namespace vecext::bm25 {

struct WebOptions {
	bool all_words = false, typos = false;
};

/* A prefix, or a token that may be mistyped. */
struct OpenWord {
	enum Kind : uint8_t { kToken, kPrefix, kExcludedPrefix };

	Kind kind;
	std::string_view typed;
	Condition *alternatives;           /* of the kind kAny */
	std::string_view inflections = {}; /* as in the filter */
	std::span<const Condition> variants = {};

	/* It points to this object. */
	postings::WordFilter filter() const;
};

/* Whether few enough characters were added, dropped, replaced or swapped: one from 4 characters on, two from 8.
 * It is false if the typed word allows no typo. */
bool is_typo_of(std::string_view typed, std::string_view token) noexcept;

class WebQuery {
public:
	WebQuery(const filter::TextOptions &tokens, WebOptions options, Arena arena) noexcept;

	/* Takes any text. The only error is 54000, beyond the limits of textquery.h. */
	Status parse(std::string_view text);
	std::span<OpenWord> open_words() { return {open_.begin(), open_.size()}; }
	/* Keeps the most frequent tokens. */
	void choose(OpenWord &word, postings::WordSet &found);
	/* Sets the terms and the condition. */
	void finish(TextQuery *query);
	/* Makes variants count less than what was typed. */
	void weigh(TextQuery *query) const;

private:
	struct Item;
	using Conditions = ArenaVector<Condition>;

	static Item take_item(std::string_view *text);
	void add_item(const Item &item, Conditions &group);
	void add_phrase(std::string_view text, Conditions &group);
	void add_prefix(const Item &item, Conditions &group);
	void add_words(std::string_view text, Conditions &group);
	void add_terms(const Conditions &tokens);
	Condition open(OpenWord word, std::span<const Condition> alternatives);
	void add_stems(const OpenWord &word, postings::WordSet &found);
	Conditions cut(const filter::TextOptions &options, std::string_view text, filter::TextSide side);
	Conditions new_list() const;

	const filter::TextOptions *tokens_;
	WebOptions options_;
	Arena arena_;
	ArenaVector<WeightedToken> typed_;
	ArenaVector<OpenWord> open_;
	const Condition *match_ = nullptr;
	uint32_t cut_tokens_ = 0, patterns_ = 0;
	size_t cut_bytes_ = 0;
};

} /* namespace vecext::bm25 */
