/*
 * opclass.cpp: what each operator class means: metric, element type, limits.
 *
 * An operator class of hnsw (or ivfflat) has one support function, number 1. It
 * takes and returns `internal` and answers a pointer to a constant
 * OpclassTraits; everything else follows from that. So a new operator class is
 * one line here and one statement in sql/extension/60_hnsw.sql.
 */
#include "hnsw/pages/opclass.h"

extern "C" {
#include "access/genam.h"
#include "catalog/pg_type_d.h"
#include "commands/defrem.h"
#include "utils/lsyscache.h"
}

#include "hnsw/pages/options.h"
#include "pages/opclass_guard.h"

namespace vecext::hnsw {

namespace {

constexpr uint32 kMaxVectorDims = 16000;
constexpr uint32 kMaxHalfvecDims = 16000;
constexpr uint32 kMaxBitDims = 64000;
constexpr uint32 kMaxSparsevecDims = 1000000000;

} /* namespace */

#define HNSW_OPCLASS(name, metric, element, max_dims, type_name)                    \
	VECEXT_FUNCTION(name)                                                           \
	{                                                                               \
		static const OpclassTraits traits = {metric, element, max_dims, type_name}; \
		PG_RETURN_POINTER(&traits);                                                 \
	}

HNSW_OPCLASS(hnsw_vector_l2_traits, Metric::kL2, ElementType::kFloat32, kMaxVectorDims, "vector")
HNSW_OPCLASS(hnsw_vector_ip_traits, Metric::kInnerProduct, ElementType::kFloat32, kMaxVectorDims, "vector")
HNSW_OPCLASS(hnsw_vector_cosine_traits, Metric::kCosine, ElementType::kFloat32, kMaxVectorDims, "vector")
HNSW_OPCLASS(hnsw_vector_l1_traits, Metric::kL1, ElementType::kFloat32, kMaxVectorDims, "vector")
HNSW_OPCLASS(hnsw_halfvec_l2_traits, Metric::kL2, ElementType::kFloat16, kMaxHalfvecDims, "halfvec")
HNSW_OPCLASS(hnsw_halfvec_ip_traits, Metric::kInnerProduct, ElementType::kFloat16, kMaxHalfvecDims, "halfvec")
HNSW_OPCLASS(hnsw_halfvec_cosine_traits, Metric::kCosine, ElementType::kFloat16, kMaxHalfvecDims, "halfvec")
HNSW_OPCLASS(hnsw_halfvec_l1_traits, Metric::kL1, ElementType::kFloat16, kMaxHalfvecDims, "halfvec")
HNSW_OPCLASS(hnsw_bit_hamming_traits, Metric::kHamming, ElementType::kBit, kMaxBitDims, "bit")
HNSW_OPCLASS(hnsw_bit_jaccard_traits, Metric::kJaccard, ElementType::kBit, kMaxBitDims, "bit")
HNSW_OPCLASS(hnsw_sparsevec_l2_traits, Metric::kL2, ElementType::kSparse, kMaxSparsevecDims, "sparsevec")
HNSW_OPCLASS(hnsw_sparsevec_ip_traits, Metric::kInnerProduct, ElementType::kSparse, kMaxSparsevecDims, "sparsevec")
HNSW_OPCLASS(hnsw_sparsevec_cosine_traits, Metric::kCosine, ElementType::kSparse, kMaxSparsevecDims, "sparsevec")
HNSW_OPCLASS(hnsw_sparsevec_l1_traits, Metric::kL1, ElementType::kSparse, kMaxSparsevecDims, "sparsevec")

/* Behind the names of pgvector's support functions, which dumps mention in GRANT and REVOKE. */
VECEXT_FUNCTION(pgvector_type_support)
{
	ereport(ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("function %s cannot support an operator class of vecext", get_func_name(fcinfo->flinfo->fn_oid)),
			 errhint("Use one of the functions hnsw_*_traits as support function 1.")));
}

const OpclassTraits &opclass_traits(Relation index)
{
	pages::checked_traits_function(index_getprocid(index, 1, kTraitsProc), "hnsw");
	FmgrInfo *support = index_getprocinfo(index, 1, kTraitsProc);
	return *reinterpret_cast<const OpclassTraits *>(DatumGetPointer(FunctionCall1(support, PointerGetDatum(nullptr))));
}

bool orders_by_examples(Oid ordering_operator, Oid family)
{
	if (!OidIsValid(get_op_opfamily_sortfamily(ordering_operator, family)))
		return false;
	int strategy;
	Oid left, right;
	get_op_opfamily_properties(ordering_operator, family, true, &strategy, &left, &right);
	return strategy == kExamplesStrategy;
}

uint32 column_dims(Relation index)
{
	const Form_pg_attribute attribute = TupleDescAttr(RelationGetDescr(index), 0);

	/* varbit is binary-coercible to bit, so an operator class for bit takes it. */
	if (attribute->atttypid == VARBITOID)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("type not supported for %s index", get_am_name(index->rd_rel->relam))));
	if (attribute->atttypmod < 1)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("column does not have dimensions")));
	return attribute->atttypmod;
}

uint32 index_dims(Relation index)
{
	const uint32 dims = column_dims(index), most = opclass_traits(index).max_dims;
	if (dims > most)
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("column cannot have more than %u dimensions for %s index", most,
							   get_am_name(index->rd_rel->relam))));
	return dims;
}

bool is_ivfflat(Relation index)
{
	return index->rd_indam->amoptions == ivfflat_parse_options;
}

} /* namespace vecext::hnsw */
