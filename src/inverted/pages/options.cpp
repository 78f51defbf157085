/*
 * options.cpp: see options.h.
 */
#include "inverted/pages/options.h"

extern "C" {
#include "access/reloptions.h"
}

namespace vecext::inverted {

namespace {

constexpr int kDefaultBacklog = 1000, kLargestBacklog = 1000000;

struct InvertedOptions {
	int32 vl_len_;
	int pending_limit;
};

relopt_kind inverted_kind;

Datum tell_similarity(FunctionCallInfo fcinfo, postings::Similarity similarity)
{
	*reinterpret_cast<postings::Similarity *>(PG_GETARG_POINTER(0)) = similarity;
	return PG_GETARG_DATUM(0);
}

} /* namespace */

void define_inverted_options()
{
	inverted_kind = add_reloption_kind();
	add_int_reloption(inverted_kind, "pending_limit", "Number of rows that wait before they are merged into a segment",
					  kDefaultBacklog, 0, kLargestBacklog, ShareUpdateExclusiveLock);
}

bytea *inverted_parse_options(Datum reloptions, bool validate)
{
	relopt_parse_elt field = {};
	field.optname = "pending_limit";
	field.opttype = RELOPT_TYPE_INT;
	field.offset = offsetof(InvertedOptions, pending_limit);
	return static_cast<bytea *>(
		build_reloptions(reloptions, validate, inverted_kind, sizeof(InvertedOptions), &field, 1));
}

uint64 option_pending_limit(Relation index)
{
	const auto *options = reinterpret_cast<const InvertedOptions *>(index->rd_options);
	return options != nullptr ? options->pending_limit : kDefaultBacklog;
}

postings::Similarity opclass_similarity(Relation index)
{
	postings::Similarity similarity{};
	FunctionCall1(index_getprocinfo(index, 1, kSimilarityProc), PointerGetDatum(&similarity));
	return similarity;
}

} /* namespace vecext::inverted */

VECEXT_FUNCTION(inverted_sparsevec_ip_traits)
{
	return vecext::inverted::tell_similarity(fcinfo, vecext::postings::Similarity::kInnerProduct);
}

VECEXT_FUNCTION(inverted_sparsevec_cosine_traits)
{
	return vecext::inverted::tell_similarity(fcinfo, vecext::postings::Similarity::kCosine);
}
