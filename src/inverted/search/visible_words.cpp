/*
 * visible_words.cpp: see visible_words.h.
 */
#include <algorithm>

#include "inverted/search/visible_words.h"

extern "C" {
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/ruleutils.h"
}

#include "inverted/pages/options.h"
#include "inverted/search/text_lookup.h"
#include "vecext/websearch.h"

namespace vecext::inverted {

namespace {

constexpr size_t kMostProbes = 256;

const char *statement_for_one_row(const CorpusPart &part, const TextLookup &lookup)
{
	const Oid table = RelationGetRelid(part.heap);
	const AttrNumber column = part.index->rd_index->indkey.values[0];
	const Oid type = column != InvalidAttrNumber
						 ? get_atttype(table, column)
						 : exprType(static_cast<Node *>(linitial(RelationGetIndexExpressions(part.index))));
	const char *statement =
		psprintf("SELECT FROM %s WHERE %s", quoted_name(table),
				 lookup.matches(pg_get_indexdef_columns(RelationGetRelid(part.index), false), type));
	if (List *predicate = RelationGetIndexPredicate(part.index); predicate != NIL) {
		List *context = deparse_context_for(RelationGetRelationName(part.heap), RelationGetRelid(part.heap));
		statement = psprintf(
			"%s AND (%s)", statement,
			deparse_expression(reinterpret_cast<Node *>(make_ands_explicit(predicate)), context, false, false));
	}
	return psprintf("%s LIMIT 1", statement);
}

/* A stem may be visible while the word by which a typo or a prefix has found it is hidden. This asks for that word.
 * It has no word if the stem itself was found. */
bm25::Condition word_that_led_to(std::string_view spelling, const postings::WordFilter &filter)
{
	if (postings::is_inflection(spelling))
		return {.kind = bm25::Condition::kUnstemmed, .word = postings::inflected_word(spelling)};
	if (filter.accept_inflected != nullptr || spelling.starts_with(filter.prefix))
		return {.kind = bm25::Condition::kText};
	return {.kind = bm25::Condition::kText,
			.word = psprintf("%.*s*", static_cast<int>(filter.prefix.size()), filter.prefix.data())};
}

} /* namespace */

void add_visible_words(const CorpusPart &part, const postings::WordFilter &filter, postings::WordSet &words,
					   postings::WordSet *visible)
{
	using Entry = postings::WordSet::Entry;
	const std::span<Entry> all = words.entries(), best = all.first(std::min(all.size(), kMostProbes));
	std::ranges::partial_sort(all, best.end(), [&](const Entry &a, const Entry &b) {
		return a.count != b.count ? a.count > b.count : words.spelling(a) < words.spelling(b);
	});
	const TextLookup lookup(part.index);
	const char *statement = statement_for_one_row(part, lookup);
	bm25::WeightedToken term = {};
	bm25::TextQuery query = {
		.terms = {&term, 1}, .parameters = text_parameters(part.index), .weights = field_weights(part.index)};
	bm25::Condition both[] = {{.kind = bm25::Condition::kToken}, {.kind = bm25::Condition::kText}};
	const bm25::Condition with_inflection = {.kind = bm25::Condition::kAll, .first = both, .count = 2};
	for (const Entry &entry : best) {
		if (visible->entries().size() > bm25::kMostVariants)
			break;
		char stem[postings::kWholeWordBytes];
		const std::string_view spelling = words.spelling(entry);
		term = {postings::is_inflection(spelling) ? postings::stem_of(spelling, stem) : spelling, 1};
		both[0].word = term.token;
		both[1] = word_that_led_to(spelling, filter);
		query.match = both[1].word.empty() ? nullptr : &with_inflection;
		lookup.run(statement, query, [&](HeapTuple, TupleDesc) { visible->add(term.token, entry.count); });
	}
}

} /* namespace vecext::inverted */
