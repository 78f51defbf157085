/*
 * bm25.cpp: the SQL functions bm25_document and bm25_query.
 *
 * Reading the options takes longer than encoding a short text. So a call site keeps them
 * while they stay the same.
 */
#include "pg/compat.h"

extern "C" {
#include "miscadmin.h"
#include "utils/jsonb.h"
#include "utils/memutils.h"
}

#include "pg/error.h"
#include "types/sparsevec.h"
#include "types/text_input.h"
#include "types/text_notices.h"
#include "vecext/bm25.h"

namespace vecext::types {

namespace {

/* In fn_extra. */
struct KeptBm25Options {
	MemoryContext context;
	Jsonb *source; /* a copy; null while `options` is not valid */
	bm25::Options options;
};

void keep_bm25_options(KeptBm25Options *kept, Jsonb *source)
{
	kept->source = nullptr;
	MemoryContextReset(kept->context);
	const std::string_view json = utf8_of(JsonbToCString(nullptr, &source->root, static_cast<int>(VARSIZE(source))));
	const Status status = pg::guarded([&] {
		return bm25::read_options(json, bm25::UnknownOptions::kRefuse, pg::throwing_arena(kept->context),
								  &kept->options);
	});
	raise_if_utf8_error(status);
	kept->source = static_cast<Jsonb *>(MemoryContextAlloc(kept->context, VARSIZE(source)));
	memcpy(kept->source, source, VARSIZE(source));
}

const bm25::Options &bm25_options_for(FmgrInfo *function, Jsonb *source)
{
	if (function->fn_extra == nullptr) {
		auto *fresh =
			static_cast<KeptBm25Options *>(MemoryContextAllocZero(function->fn_mcxt, sizeof(KeptBm25Options)));
		fresh->context = AllocSetContextCreate(function->fn_mcxt, "BM25 options", ALLOCSET_SMALL_SIZES);
		function->fn_extra = fresh;
	}
	auto *kept = static_cast<KeptBm25Options *>(function->fn_extra);
	if (kept->source == nullptr || VARSIZE(kept->source) != VARSIZE(source) ||
		memcmp(kept->source, source, VARSIZE(source)) != 0)
		keep_bm25_options(kept, source);
	return kept->options;
}

SparseVector *encode_bm25(FunctionCallInfo fcinfo, bm25::Role role)
{
	static_assert(std::is_trivially_destructible_v<bm25::Encoder>);
	const bm25::Options &options = bm25_options_for(fcinfo->flinfo, PG_GETARG_JSONB_P(1));
	const std::string_view utf8 = utf8_of(PG_GETARG_TEXT_PP(0));
	notice_unfit_tokenizer(options.tokens, role == bm25::Role::kQuery ? utf8 : "");
	notice_other_stems(options.tokens);
	bm25::Encoder encoder(options, role, utf8, pg::throwing_arena(CurrentMemoryContext));
	while (!encoder.done()) {
		CHECK_FOR_INTERRUPTS();
		pg::raise_if_error(pg::guarded([&] { return encoder.advance(); }));
	}
	SparseVector *vector = make_sparse_vector(kWideSparseDimensions, static_cast<int32>(encoder.size()));
	pg::raise_if_error(encoder.write(vector->indices, values_of(vector)));
	return vector;
}

} /* namespace */

} /* namespace vecext::types */

VECEXT_FUNCTION(vecext_bm25_document)
{
	PG_RETURN_POINTER(vecext::types::encode_bm25(fcinfo, vecext::bm25::Role::kDocument));
}

VECEXT_FUNCTION(vecext_bm25_query)
{
	PG_RETURN_POINTER(vecext::types::encode_bm25(fcinfo, vecext::bm25::Role::kQuery));
}
