/*
 * synonym_entries.h: what an entry of a table of synonyms asks of a text, and how a query spells its synonyms.
 *
 * Matches, scores and headlines all take an entry's meaning from here.
 */
#pragma once

#include <string>

#include "vecext/textquery.h"

namespace vecext::bm25 {

enum class EntryKind : uint8_t {
	kIgnored,
	kSign,      /* it has no word, as in + and € */
	kStopwords, /* it has words, but no token */
	kTokens,
};

/* Stopwords are ignored unless an index has them. These functions may throw std::bad_alloc. */
EntryKind kind_of_entry(const filter::TextOptions &options, std::string_view entry);

/* A kSign, a kAbbreviation or a kText. It points into the entry. */
Condition entry_condition(const filter::TextOptions &options, std::string_view entry);

/* Those that each text with the entry has. They lie in the arena. */
std::span<const std::string_view> tokens_of_entry(const filter::TextOptions &options, std::string_view entry,
												  Arena arena);

/* The member "synonyms" of a query whose terms and variants are read. Errors are 22023 and 54000. */
Status read_synonyms(const filter::JsonValue &value, Arena arena, TextQuery *query);
void append_synonyms(std::string &json, std::span<const SynonymGroup> groups);

} /* namespace vecext::bm25 */
