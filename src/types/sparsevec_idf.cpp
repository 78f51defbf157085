/*
 * sparsevec_idf.cpp: the formula of inverse document frequency, and the aggregate
 * sparsevec_corpus_idf, which counts the frequencies over any rows.
 */
#include "types/sparsevec_idf.h"

#include <algorithm>
#include <cmath>

extern "C" {
#include "libpq/pqformat.h"
#include "utils/float.h"
}

#include "pg/error.h"
#include "vecext/sparse.h"

namespace vecext::types {

namespace {

double inverse_frequency(uint64 documents, uint64 frequency)
{
	const auto with = static_cast<double>(std::min(frequency, documents));
	return std::log1p((static_cast<double>(documents) - with + 0.5) / (with + 0.5));
}

/* The aggregate's state. */
struct CorpusCounts {
	SparseVector *query;
	uint64 documents;
	uint64_t *frequencies; /* one for each element of the query */
};

CorpusCounts *new_corpus_counts(MemoryContext context, const SparseVector *query)
{
	auto *counts = static_cast<CorpusCounts *>(MemoryContextAllocZero(context, sizeof(CorpusCounts)));
	counts->query = static_cast<SparseVector *>(MemoryContextAlloc(context, VARSIZE(query)));
	memcpy(counts->query, query, VARSIZE(query));
	counts->frequencies = static_cast<uint64_t *>(MemoryContextAllocZero(context, sizeof(uint64_t) * query->nnz));
	return counts;
}

MemoryContext corpus_context(FunctionCallInfo fcinfo)
{
	MemoryContext context;
	if (!AggCheckCallContext(fcinfo, &context))
		elog(ERROR, "a support function of sparsevec_corpus_idf was called outside of an aggregate");
	return context;
}

CorpusCounts *corpus_argument(FunctionCallInfo fcinfo, int n)
{
	return reinterpret_cast<CorpusCounts *>(PG_GETARG_POINTER(n));
}

/* The state in the first argument, or a new one. */
CorpusCounts *corpus_counts_for(FunctionCallInfo fcinfo, const SparseVector *query)
{
	if (PG_ARGISNULL(0))
		return new_corpus_counts(corpus_context(fcinfo), query);
	CorpusCounts *counts = corpus_argument(fcinfo, 0);
	if (VARSIZE(counts->query) != VARSIZE(query) || memcmp(counts->query, query, VARSIZE(query)) != 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("the query of sparsevec_corpus_idf must be the same for all rows"),
						errhint("The first argument is the row's vector, and the second is the query.")));
	return counts;
}

Datum unchanged_corpus(FunctionCallInfo fcinfo)
{
	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	return PG_GETARG_DATUM(0);
}

void count_document(CorpusCounts *counts, const SparseVector *document)
{
	const SparseVector *query = counts->query;
	check_same_dimensions(document, query);
	counts->documents += document->nnz > 0;
	sparse_count_common(query->indices, query->nnz, document->indices, document->nnz, counts->frequencies);
}

} /* namespace */

SparseVector *weight_by_idf(const SparseVector *query, uint64 documents, const uint64_t *frequencies)
{
	auto *weights = static_cast<float *>(palloc(sizeof(float) * query->nnz));
	int32 kept = 0;
	for (int32 i = 0; i < query->nnz; i++) {
		weights[i] = static_cast<float>(values_of(query)[i] * inverse_frequency(documents, frequencies[i]));
		if (std::isinf(weights[i]))
			float_overflow_error();
		kept += weights[i] != 0;
	}

	SparseVector *weighted = make_sparse_vector(dimensions_of(query), kept);
	for (int32 i = 0, j = 0; i < query->nnz; i++) {
		if (weights[i] == 0)
			continue;
		weighted->indices[j] = query->indices[i];
		values_of(weighted)[j++] = weights[i];
	}
	pfree(weights);
	return weighted;
}

} /* namespace vecext::types */

using namespace vecext::types;

VECEXT_FUNCTION(vecext_sparsevec_corpus_accum)
{
	if (PG_ARGISNULL(2))
		return unchanged_corpus(fcinfo);
	CorpusCounts *counts = corpus_counts_for(fcinfo, sparse_vector_from(PG_GETARG_DATUM(2)));
	if (!PG_ARGISNULL(1))
		count_document(counts, sparse_vector_from(PG_GETARG_DATUM(1)));
	PG_RETURN_POINTER(counts);
}

VECEXT_FUNCTION(vecext_sparsevec_corpus_combine)
{
	if (PG_ARGISNULL(1))
		return unchanged_corpus(fcinfo);
	const CorpusCounts *part = corpus_argument(fcinfo, 1);
	CorpusCounts *counts = corpus_counts_for(fcinfo, part->query);
	counts->documents += part->documents;
	for (int32 i = 0; i < part->query->nnz; i++)
		counts->frequencies[i] += part->frequencies[i];
	PG_RETURN_POINTER(counts);
}

VECEXT_FUNCTION(vecext_sparsevec_corpus_serialize)
{
	const CorpusCounts *counts = corpus_argument(fcinfo, 0);
	StringInfoData message;
	pq_begintypsend(&message);
	send_sparse(&message, counts->query);
	pq_sendint64(&message, counts->documents);
	for (int32 i = 0; i < counts->query->nnz; i++)
		pq_sendint64(&message, counts->frequencies[i]);
	PG_RETURN_BYTEA_P(pq_endtypsend(&message));
}

VECEXT_FUNCTION(vecext_sparsevec_corpus_deserialize)
{
	const bytea *bytes = PG_GETARG_BYTEA_PP(0);
	StringInfoData message;
	initStringInfo(&message);
	appendBinaryStringInfo(&message, VARDATA_ANY(bytes), static_cast<int>(VARSIZE_ANY_EXHDR(bytes)));

	CorpusCounts *counts = new_corpus_counts(CurrentMemoryContext, receive_sparse(&message, -1));
	counts->documents = pq_getmsgint64(&message);
	for (int32 i = 0; i < counts->query->nnz; i++)
		counts->frequencies[i] = pq_getmsgint64(&message);
	pq_getmsgend(&message);
	PG_RETURN_POINTER(counts);
}

VECEXT_FUNCTION(vecext_sparsevec_corpus_final)
{
	const CorpusCounts *counts = corpus_argument(fcinfo, 0);
	PG_RETURN_POINTER(weight_by_idf(counts->query, counts->documents, counts->frequencies));
}
