/*
 * textquery_score.cpp: the operators between texts and a textquery, and the aggregate textquery_corpus().
 */
#include <new>

#include "types/textquery.h"

extern "C" {
#include "utils/datum.h"
#include "utils/memutils.h"
}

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

TextMatch compare_arguments(FunctionCallInfo fcinfo, TextForm form)
{
	FmgrInfo *function = fcinfo->flinfo;
	if (function->fn_extra == nullptr)
		function->fn_extra =
			new (MemoryContextAlloc(function->fn_mcxt, sizeof(KeptRanker))) KeptRanker(empty_ranker(function->fn_mcxt));
	auto *kept = static_cast<KeptRanker *>(function->fn_extra);
	if (!kept->has(PG_GETARG_DATUM(1)))
		kept->keep(PG_GETARG_DATUM(1));
	return kept->ranker->compare(PG_GETARG_DATUM(0), form);
}

struct TextCorpus {
	KeptRanker kept;
	postings::TextTotals totals;
	uint64_t *frequencies;

	void count(std::string_view text)
	{
		kept.ranker->read(text);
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
		for_each_text(PG_GETARG_DATUM(1), form, [corpus](std::string_view text) { corpus->count(text); });
	PG_RETURN_POINTER(corpus);
}

} /* namespace */

VECEXT_FUNCTION(vecext_text_negative_bm25)
{
	PG_RETURN_FLOAT8(-compare_arguments(fcinfo, TextForm::kText).score);
}

VECEXT_FUNCTION(vecext_text_array_negative_bm25)
{
	PG_RETURN_FLOAT8(-compare_arguments(fcinfo, TextForm::kArray).score);
}

VECEXT_FUNCTION(vecext_text_overlaps)
{
	PG_RETURN_BOOL(compare_arguments(fcinfo, TextForm::kText).overlaps);
}

VECEXT_FUNCTION(vecext_text_array_overlaps)
{
	PG_RETURN_BOOL(compare_arguments(fcinfo, TextForm::kArray).overlaps);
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
	bm25::apply_statistics(corpus->totals, corpus->frequencies, &query);
	return textquery_datum(query);
}

} /* namespace vecext::types */
