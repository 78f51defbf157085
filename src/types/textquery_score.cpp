/*
 * textquery_score.cpp: the operators between texts and a textquery, textquery_corpus() and textquery_headline().
 */
#include <new>

#include "types/textquery.h"

extern "C" {
#include "mb/pg_wchar.h"
#include "utils/builtins.h"
#include "utils/datum.h"
#include "utils/memutils.h"
}

#include "vecext/headline.h"

namespace vecext::types {

namespace {

/* A call site keeps the ranker while the query stays the same. */
struct KeptRanker {
	MemoryContext context;
	Datum query;
	TextRanker *ranker; /* null while the rest is not valid */

	bool has(Datum other) const { return ranker != nullptr && datum_image_eq(query, other, false, -1); }

	void keep(Datum other)
	{
		ranker = nullptr;
		MemoryContextReset(context);
		MemoryContext caller = MemoryContextSwitchTo(context);
		query = PointerGetDatum(PG_DETOAST_DATUM_COPY(other));
		ranker = TextRanker::create(query);
		MemoryContextSwitchTo(caller);
	}
};

KeptRanker empty_ranker(MemoryContext parent)
{
	return {AllocSetContextCreate(parent, "text query", ALLOCSET_SMALL_SIZES), 0, nullptr};
}

TextRanker &ranker_of_call(FunctionCallInfo fcinfo, int argument = 1)
{
	FmgrInfo *function = fcinfo->flinfo;
	if (function->fn_extra == nullptr)
		function->fn_extra =
			new (MemoryContextAlloc(function->fn_mcxt, sizeof(KeptRanker))) KeptRanker(empty_ranker(function->fn_mcxt));
	auto *kept = static_cast<KeptRanker *>(function->fn_extra);
	if (!kept->has(PG_GETARG_DATUM(argument)))
		kept->keep(PG_GETARG_DATUM(argument));
	return *kept->ranker;
}

struct TextCorpus {
	KeptRanker kept;
	postings::TextTotals totals;
	uint64_t *frequencies;

	void count_document()
	{
		const bm25::TextScorer &scorer = kept.ranker->scorer();
		totals.documents += scorer.length() > 0 ? 1 : 0;
		totals.tokens += scorer.length();
		for (const uint32_t term : scorer.common_terms())
			frequencies[term]++;
	}
};

TextCorpus *begin_text_corpus(FunctionCallInfo fcinfo)
{
	MemoryContext context = nullptr;
	if (AggCheckCallContext(fcinfo, &context) == 0)
		elog(ERROR, "textquery_corpus_accum was called outside of an aggregate");
	auto *corpus = new (MemoryContextAlloc(context, sizeof(TextCorpus))) TextCorpus{empty_ranker(context), {}, nullptr};
	corpus->kept.keep(PG_GETARG_DATUM(2));
	const size_t terms = corpus->kept.ranker->query().terms.size();
	corpus->frequencies = static_cast<uint64_t *>(MemoryContextAllocZero(context, terms * sizeof(uint64_t)));
	return corpus;
}

/* The arguments are the state, the value and the query. Rows without a query do not count. */
Datum add_to_text_corpus(FunctionCallInfo fcinfo, TextForm form)
{
	if (PG_ARGISNULL(2)) {
		fcinfo->isnull = PG_ARGISNULL(0);
		return PG_GETARG_DATUM(0);
	}
	auto *corpus = PG_ARGISNULL(0) ? begin_text_corpus(fcinfo) : reinterpret_cast<TextCorpus *>(PG_GETARG_POINTER(0));
	if (!corpus->kept.has(PG_GETARG_DATUM(2)))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("the query of textquery_corpus must be the same in all rows")));
	if (!PG_ARGISNULL(1))
		corpus->kept.ranker->read(PG_GETARG_DATUM(1), form, [corpus] { corpus->count_document(); });
	PG_RETURN_POINTER(corpus);
}

} /* namespace */

VECEXT_FUNCTION(vecext_text_negative_bm25)
{
	PG_RETURN_FLOAT8(-ranker_of_call(fcinfo).compare(PG_GETARG_DATUM(0), TextForm::kText).score);
}

VECEXT_FUNCTION(vecext_text_array_negative_bm25)
{
	PG_RETURN_FLOAT8(-ranker_of_call(fcinfo).compare(PG_GETARG_DATUM(0), TextForm::kArray).score);
}

VECEXT_FUNCTION(vecext_text_overlaps)
{
	PG_RETURN_BOOL(ranker_of_call(fcinfo).matches(PG_GETARG_DATUM(0), TextForm::kText));
}

VECEXT_FUNCTION(vecext_text_array_overlaps)
{
	PG_RETURN_BOOL(ranker_of_call(fcinfo).matches(PG_GETARG_DATUM(0), TextForm::kArray));
}

VECEXT_FUNCTION(vecext_text_strings_overlap)
{
	PG_RETURN_BOOL(ranker_of_call(fcinfo).matches(PG_GETARG_DATUM(0), TextForm::kStrings));
}

/* textquery_for_joined(query) */
VECEXT_FUNCTION(vecext_textquery_for_joined)
{
	bm25::TextQuery query = ranker_of_call(fcinfo, 0).query();
	if (query.match != nullptr)
		run_in_core(
			[&] { query.match = bm25::for_joined_strings(*query.match, pg::throwing_arena(CurrentMemoryContext)); });
	return query.match != nullptr ? textquery_datum(query) : PG_GETARG_DATUM(0);
}

VECEXT_FUNCTION(vecext_text_corpus_accum)
{
	return add_to_text_corpus(fcinfo, TextForm::kText);
}

VECEXT_FUNCTION(vecext_text_array_corpus_accum)
{
	return add_to_text_corpus(fcinfo, TextForm::kArray);
}

VECEXT_FUNCTION(vecext_text_corpus_final)
{
	const auto *corpus = reinterpret_cast<const TextCorpus *>(PG_GETARG_POINTER(0));
	bm25::TextQuery query = textquery_from(corpus->kept.query);
	run_in_core([&] { bm25::apply_statistics(corpus->totals, corpus->frequencies, &query); });
	return textquery_datum(query);
}

/* textquery_headline(document, query, max_length, start_mark, stop_mark, ellipsis, escape_html) */
VECEXT_FUNCTION(vecext_textquery_headline)
{
	if (PG_GETARG_INT32(2) < 1)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("max_length of a headline must be at least 1, but is %d", PG_GETARG_INT32(2))));
	const auto text_at = [fcinfo](int argument) { return utf8_of(PG_GETARG_TEXT_PP(argument)); };
	const bm25::HeadlineStyle style = {PG_GETARG_UINT32(2), text_at(3), text_at(4), text_at(5), PG_GETARG_BOOL(6)};
	const TextRanker &ranker = ranker_of_call(fcinfo);
	const std::string_view document = text_at(0);
	bm25::Headline &headline = *made_by_core<bm25::Headline *>([&](Arena arena) {
		return new (arena.allocate<bm25::Headline>(1))
			bm25::Headline(ranker.query(), ranker.options(), document, arena);
	});
	in_steps(document, ranker.options(), [&](std::string_view step) {
		headline.add(step);
		return Status::ok();
	});
	const auto utf8 = made_by_core<std::string_view>([&](Arena) { return headline.finish(style); });
	return CStringGetTextDatum(
		pg_any_to_server(pnstrdup(utf8.data(), utf8.size()), static_cast<int>(utf8.size()), PG_UTF8));
}

} /* namespace vecext::types */
