/*
 * idf.cpp: the SQL functions sparsevec_idf(), to_textquery() and websearch_to_textquery().
 *
 * They are STABLE, but other sessions change the counts of an index at any time. A statement
 * may also call them in several places, and once for each row. So all calls of a statement share the
 * counts that were read first. They recognize each other by their fn_mcxt. PL/pgSQL keeps that
 * context over many statements, so the counts are dropped when the snapshot or the user changes.
 */
#include <algorithm>

#include "inverted/pages/indexed_value.h"
#include "inverted/search/corpus.h"
#include "pg/statement_memory.h"
#include "types/sparsevec_idf.h"
#include "types/text_notices.h"
#include "vecext/websearch.h"

extern "C" {
#include "lib/ilist.h"
#include "utils/datum.h"
#include "utils/hsearch.h"
#include "utils/memutils.h"
}

namespace vecext::inverted {

namespace {

struct Viewpoint {
	Oid user;
	TransactionId xmin, xmax;
	int64 running;
	CommandId command;

	bool operator==(const Viewpoint &) const = default;
};

struct TermCount {
	uint32 key;
	uint64 frequency;
};

struct QueryForm {
	bool is_websearch, all_words, typos;
	double k, b;

	bool operator==(const QueryForm &) const = default;
};

/* A condition may ask for its queries again in each row, and a query takes far longer than a row. */
class RecentQueries {
public:
	/* 0 if there is none. */
	Datum find(const text *words, const QueryForm &form) const
	{
		for (const Entry &entry : entries_)
			if (entry.query != 0 && entry.form == form &&
				datum_image_eq(entry.words, PointerGetDatum(words), false, -1))
				return entry.query;
		return 0;
	}

	void keep(const text *words, const QueryForm &form, Datum query, MemoryContext context)
	{
		Entry &entry = entries_[next_++ % std::size(entries_)];
		forget(entry);
		MemoryContext caller = MemoryContextSwitchTo(context);
		entry = {datumCopy(PointerGetDatum(words), false, -1), datumCopy(query, false, -1), form};
		MemoryContextSwitchTo(caller);
	}

	void clear() { std::ranges::for_each(entries_, forget); }

private:
	struct Entry {
		Datum words, query;
		QueryForm form;
	};

	static void forget(Entry &entry)
	{
		if (entry.query == 0)
			return;
		pfree(DatumGetPointer(entry.words));
		pfree(DatumGetPointer(entry.query));
		entry = {};
	}

	Entry entries_[8];
	uint32 next_;
};

struct StatementCounts {
	dlist_node link; /* first */
	MemoryContextCallback unlink;
	MemoryContext owner;
	Oid index;
	CorpusKind kind;
	Viewpoint viewpoint;
	char *parameters; /* of an index of texts; null until they were read */
	bm25::FieldWeights weights;
	bool has_synonyms, hides_rows, is_sharded;
	RecentQueries recent;
	postings::TextTotals totals;
	HTAB *terms; /* of TermCount; null until the index was read */
};

dlist_head statement_counts = DLIST_STATIC_INIT(statement_counts);

StatementCounts *find_statement_counts(MemoryContext owner, Oid index, CorpusKind kind)
{
	for (dlist_node *node = statement_counts.head.next; node != &statement_counts.head; node = node->next) {
		auto *counts = reinterpret_cast<StatementCounts *>(node);
		if (counts->owner == owner && counts->index == index && counts->kind == kind)
			return counts;
	}
	auto *counts = static_cast<StatementCounts *>(MemoryContextAllocZero(owner, sizeof(StatementCounts)));
	counts->owner = owner;
	counts->index = index;
	counts->kind = kind;
	counts->unlink.func = [](void *link) { dlist_delete(static_cast<dlist_node *>(link)); };
	counts->unlink.arg = &counts->link;
	dlist_push_head(&statement_counts, &counts->link);
	MemoryContextRegisterResetCallback(owner, &counts->unlink);
	return counts;
}

void drop_stale_counts(StatementCounts *counts, Snapshot snapshot)
{
	const Viewpoint now = {GetUserId(), snapshot->xmin, snapshot->xmax, int64{snapshot->xcnt} + snapshot->subxcnt,
						   snapshot->curcid};
	if (counts->viewpoint == now)
		return;
	hash_destroy(counts->terms);
	counts->terms = nullptr;
	if (counts->parameters != nullptr)
		pfree(counts->parameters);
	counts->parameters = nullptr;
	counts->recent.clear();
	counts->viewpoint = now;
}

/* False unless all terms are known. */
bool recall_counts(const StatementCounts &counts, postings::VectorView query, uint64_t *frequencies)
{
	if (counts.terms == nullptr)
		return false;
	for (uint32 i = 0; i < query.count; i++) {
		const auto *term = static_cast<TermCount *>(hash_search(counts.terms, &query.keys[i], HASH_FIND, nullptr));
		if (term == nullptr)
			return false;
		frequencies[i] = term->frequency;
	}
	return true;
}

HTAB *create_term_counts(MemoryContext context)
{
	HASHCTL control = {};
	control.keysize = sizeof(uint32);
	control.entrysize = sizeof(TermCount);
	control.hcxt = context;
	return hash_create("document frequencies", 64, &control, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
}

void read_counts(StatementCounts *counts, Snapshot snapshot, postings::VectorView query, uint64_t *frequencies)
{
	memset(frequencies, 0, query.count * sizeof(uint64));
	TermCensus census = {query, frequencies, {}};
	add_corpus_frequencies(counts->index, counts->kind, snapshot, &census);
	if (counts->terms == nullptr) {
		counts->terms = create_term_counts(counts->owner);
		counts->totals = census.totals;
	}
	for (uint32 i = 0; i < query.count; i++) {
		bool known = false;
		auto *term = static_cast<TermCount *>(hash_search(counts->terms, &query.keys[i], HASH_ENTER, &known));
		if (known)
			frequencies[i] = term->frequency;
		else
			term->frequency = frequencies[i];
	}
}

/* The index is the second argument of all functions. */
StatementCounts *counts_of_call(FunctionCallInfo fcinfo, CorpusKind kind)
{
	StatementCounts *counts = find_statement_counts(fcinfo->flinfo->fn_mcxt, PG_GETARG_OID(1), kind);
	drop_stale_counts(counts, GetActiveSnapshot());
	return counts;
}

const uint64_t *frequencies_of(StatementCounts *counts, postings::VectorView query)
{
	auto *frequencies = static_cast<uint64_t *>(palloc(query.count * sizeof(uint64_t)));
	if (!recall_counts(*counts, query, frequencies))
		read_counts(counts, GetActiveSnapshot(), query, frequencies);
	return frequencies;
}

const uint64_t *frequencies_of(StatementCounts *counts, std::span<const bm25::WeightedToken> terms)
{
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	const auto key_of = [](const bm25::WeightedToken &term) { return bm25::token_key(term.token); };
	uint32 *const keys = arena.allocate<uint32>(terms.size()), *end = std::ranges::transform(terms, keys, key_of).out;
	std::sort(keys, end);
	end = std::unique(keys, end);
	auto *unused_values = static_cast<float *>(palloc0(terms.size() * sizeof(float)));
	const uint64_t *of_keys = frequencies_of(counts, {keys, unused_values, static_cast<uint32>(end - keys)});
	auto *frequencies = arena.allocate<uint64_t>(terms.size());
	for (size_t i = 0; i < terms.size(); i++)
		frequencies[i] = of_keys[std::lower_bound(keys, end, key_of(terms[i])) - keys];
	return frequencies;
}

/* Matches need no statistics, so a query for a sharded table fails only when it is to rank. */
void add_statistics(StatementCounts *counts, bm25::TextQuery *query)
{
	query->weights = counts->weights;
	query->has_scores = !counts->is_sharded;
	if (counts->is_sharded)
		return;
	const uint64_t *frequencies = frequencies_of(counts, query->terms);
	types::run_in_core([&] { bm25::apply_statistics(counts->totals, frequencies, query); });
}

void close_word(Oid index, bm25::WebQuery &web, bm25::OpenWord &word)
{
	for (bool is_closed = false; !is_closed;) {
		MemoryContext caller =
			MemoryContextSwitchTo(AllocSetContextCreate(CurrentMemoryContext, "words", ALLOCSET_DEFAULT_SIZES));
		postings::WordSet found(pg::context_arena(CurrentMemoryContext));
		find_corpus_words(index, word.filter(), &found);
		types::run_in_core([&] { is_closed = web.choose(word, found); });
		MemoryContextDelete(MemoryContextSwitchTo(caller));
	}
}

bm25::TextQuery websearch_query(StatementCounts *counts, const text *words, const QueryForm &form)
{
	pg::raise_if_error(bm25::check_coefficients(form.k, form.b));
	const filter::TextOptions &tokens = types::token_options(counts->parameters);
	const std::string_view utf8 = types::utf8_of(words);
	types::notice_unfit_tokenizer(tokens, utf8);
	bm25::WebQuery web(tokens, {form.all_words, form.typos}, pg::throwing_arena(CurrentMemoryContext));
	pg::raise_if_error(pg::guarded([&] { return web.parse(utf8); }));
	if (counts->has_synonyms)
		add_corpus_synonyms(counts->index, web);
	for (bm25::OpenWord &word : web.open_words())
		close_word(counts->index, web, word);
	bm25::TextQuery query = {{}, form.k, form.b, 0, counts->parameters};
	pg::raise_if_error(pg::guarded([&] { return web.finish(&query); }));
	add_statistics(counts, &query);
	types::run_in_core([&] { web.weigh(&query); });
	return query;
}

bm25::TextQuery any_word_query(StatementCounts *counts, const text *words, const QueryForm &form)
{
	bm25::TextQuery query = types::cut_textquery(words, counts->parameters, form.k, form.b);
	add_statistics(counts, &query);
	return query;
}

Datum query_of_call(FunctionCallInfo fcinfo, const QueryForm &form)
{
	StatementCounts *counts = counts_of_call(fcinfo, CorpusKind::kTexts);
	const text *words = PG_GETARG_TEXT_PP(0);
	if (const Datum known = counts->recent.find(words, form); known != 0)
		return datumCopy(known, false, -1);
	if (counts->parameters == nullptr) {
		const CorpusDescription model = describe_corpus(counts->index);
		counts->has_synonyms = model.has_synonyms;
		counts->hides_rows = model.hides_rows;
		counts->is_sharded = model.is_sharded;
		counts->weights = model.weights;
		counts->parameters =
			MemoryContextStrdup(counts->owner, pnstrdup(model.parameters.data(), model.parameters.size()));
	}
	const Datum query =
		types::textquery_datum((form.is_websearch ? websearch_query : any_word_query)(counts, words, form));
	/* Policies and views can depend on settings, such as the current tenant. */
	const bool has_read_tables = form.is_websearch && (counts->has_synonyms || counts->hides_rows);
	if (!has_read_tables || pg::is_statement_memory(counts->owner))
		counts->recent.keep(words, form, query, counts->owner);
	return query;
}

} /* namespace */

VECEXT_FUNCTION(vecext_sparsevec_idf)
{
	const types::SparseVector *query = types::sparse_vector_from(PG_GETARG_DATUM(0));
	StatementCounts *counts = counts_of_call(fcinfo, CorpusKind::kSparse);
	const uint64_t *frequencies = frequencies_of(counts, indexed_value(PointerGetDatum(query), false).vector);
	PG_RETURN_POINTER(types::weight_by_idf(query, counts->totals.documents, frequencies));
}

/* textquery_counts(query, index) */
VECEXT_FUNCTION(vecext_textquery_counts)
{
	const bm25::TextQuery query = types::textquery_from(PG_GETARG_DATUM(0));
	StatementCounts *counts = counts_of_call(fcinfo, CorpusKind::kTexts);
	const uint64_t *frequencies = frequencies_of(counts, query.terms);
	ArrayBuildState *all = initArrayResult(INT8OID, CurrentMemoryContext, false);
	const auto add = [all](uint64_t count) {
		accumArrayResult(all, Int64GetDatum(static_cast<int64>(count)), false, INT8OID, CurrentMemoryContext);
	};
	add(counts->totals.documents);
	add(counts->totals.tokens);
	std::for_each_n(frequencies, query.terms.size(), add);
	return makeArrayResult(all, CurrentMemoryContext);
}

/* to_textquery(query, index, k, b) */
VECEXT_FUNCTION(vecext_to_textquery)
{
	return query_of_call(fcinfo, {false, false, false, PG_GETARG_FLOAT8(2), PG_GETARG_FLOAT8(3)});
}

/* websearch_to_textquery(query, index, all_words, typos, k, b) */
VECEXT_FUNCTION(vecext_websearch_to_textquery)
{
	return query_of_call(fcinfo,
						 {true, PG_GETARG_BOOL(2), PG_GETARG_BOOL(3), PG_GETARG_FLOAT8(4), PG_GETARG_FLOAT8(5)});
}

} /* namespace vecext::inverted */
