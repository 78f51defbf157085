/*
 * options.h: what the catalog says about an index: its storage parameters and its operator class.
 * The settings inverted.* are here too.
 */
#pragma once

#include <optional>
#include <string_view>

#include "inverted/pages/pages.h"
#include "types/textquery.h"

namespace vecext::inverted {

constexpr int kDistanceStrategy = 1, kOverlapStrategy = 2;
constexpr int kExamplesStrategy = 2; /* dense column <op> vecquery, as in hnsw */
/* This support function takes an OpclassTraits by pointer and sets it. */
constexpr int kTraitsProc = 1;
/* This one declares the options of a class, if it has any. */
constexpr int kOptionsProc = 2;
constexpr char kParametersOption[] = "parameters";

struct OpclassTraits {
	ValueKind kind;
	postings::Similarity similarity;

	bool operator==(const OpclassTraits &) const = default;
};

/* inverted.candidates: the multivectors whose codes a search for up to ten rows compares. */
extern int inverted_candidates;

/* Called once, from _PG_init. */
void define_inverted_options();
bytea *inverted_parse_options(Datum reloptions, bool validate);

/* Empty if it is not set. pending_limit() of pending.h has the limit that counts. */
std::optional<uint64> option_pending_limit(Relation index);
uint32 option_lists_per_row(Relation index);

/* A search of dense vectors misses about one in so many of the nearest rows. Infinity asks for an exact search. It
 * follows from inverted.target_recall, the option target_recall or inverted.effort, in that order. A greater
 * inverted.effort that somebody has set counts in any case. */
double search_effort(Relation index);
/* Whether the option `normalized` lets an index of dense vectors by inner product serve <=>. */
bool serves_cosine(Relation index);

/* Who may use the statistics, beside those who can read all rows. */
enum class Sharing : int { kOff, kReaders, kPublic };
Sharing option_sharing(Relation index);

/* The name of a table, in the current memory context. Null if it is not set. */
const char *option_synonyms(Relation index);
/* The same for the option that only a new index has, until expand_language() of language.h. */
const char *option_language(Relation index);

/* None reads a page. */
OpclassTraits opclass_traits(Relation index);
OpclassTraits opclass_traits(const IndexOptInfo *index);
OpclassTraits opclass_traits(Oid family, Oid type);

/* Of an index of texts: the JSON of its tokenizer, in UTF-8. It lies in the current memory context. */
std::string_view text_parameters(Relation index);
/* Of any index. Without fields there are none. */
bm25::FieldWeights field_weights(Relation index);
/* Raises an error if the index has arrays of something else than texts. It reads only the index's column. */
void check_element_type(Relation index);
/* The same, and also if the index has weights but no arrays. */
void check_text_fields(Relation index);

/* Whether an index of texts has the tokens and the weights of the query. */
bool fits_query(Relation index, const bm25::TextQuery &query);
bool fits_query(const IndexOptInfo *index, const bm25::TextQuery &query);

inline types::TextForm text_form(ValueKind kind)
{
	return kind == ValueKind::kTextArray ? types::TextForm::kArray : types::TextForm::kText;
}

inline OpclassTraits traits_of(const MetaPage &meta)
{
	return {meta.kind(), meta.similarity};
}

} /* namespace vecext::inverted */
