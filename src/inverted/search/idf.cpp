/*
 * idf.cpp: the SQL function sparsevec_idf(query, index).
 *
 * The function is STABLE, but other sessions change the counts of an index at any time. A statement
 * may also call it in several places, and once for each row. So all calls of a statement share the
 * counts that were read first. They recognize each other by their fn_mcxt. PL/pgSQL keeps that
 * context over many statements, so the counts are dropped when the snapshot or the user changes.
 */
#include "inverted/pages/indexed_value.h"
#include "inverted/search/corpus.h"
#include "types/sparsevec_idf.h"

extern "C" {
#include "lib/ilist.h"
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

struct StatementCounts {
	dlist_node link; /* first */
	MemoryContextCallback unlink;
	MemoryContext owner;
	Oid index;
	Viewpoint viewpoint;
	uint64 documents;
	HTAB *terms; /* of TermCount; null until the index was read */
};

dlist_head statement_counts = DLIST_STATIC_INIT(statement_counts);

StatementCounts *find_statement_counts(MemoryContext owner, Oid index)
{
	for (dlist_node *node = statement_counts.head.next; node != &statement_counts.head; node = node->next) {
		auto *counts = reinterpret_cast<StatementCounts *>(node);
		if (counts->owner == owner && counts->index == index)
			return counts;
	}
	auto *counts = static_cast<StatementCounts *>(MemoryContextAllocZero(owner, sizeof(StatementCounts)));
	counts->owner = owner;
	counts->index = index;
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
	counts->viewpoint = now;
}

/* False unless all terms are known. */
bool recall_counts(const StatementCounts &counts, postings::VectorView query, uint64 *frequencies)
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

void read_counts(StatementCounts *counts, Snapshot snapshot, postings::VectorView query, uint64 *frequencies)
{
	memset(frequencies, 0, query.count * sizeof(uint64));
	const uint64 documents = add_corpus_frequencies(counts->index, snapshot, query, frequencies);
	if (counts->terms == nullptr) {
		counts->terms = create_term_counts(counts->owner);
		counts->documents = documents;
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

} /* namespace */

VECEXT_FUNCTION(vecext_sparsevec_idf)
{
	const types::SparseVector *query = types::sparse_vector_from(PG_GETARG_DATUM(0));
	const postings::VectorView terms = indexed_value(PointerGetDatum(query), false).vector;
	Snapshot snapshot = GetActiveSnapshot();
	StatementCounts *counts = find_statement_counts(fcinfo->flinfo->fn_mcxt, PG_GETARG_OID(1));
	drop_stale_counts(counts, snapshot);
	auto *frequencies = static_cast<uint64 *>(palloc(terms.count * sizeof(uint64)));
	if (!recall_counts(*counts, terms, frequencies))
		read_counts(counts, snapshot, terms, frequencies);
	PG_RETURN_POINTER(types::weight_by_idf(query, counts->documents, frequencies));
}

} /* namespace vecext::inverted */
