/*
 * namesakes.cpp: see namesakes.h.
 */
#include <algorithm>
#include <string_view>

#include "guards/namesakes.h"

extern "C" {
#include "catalog/dependency.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "utils/catcache.h"
#include "utils/syscache.h"
}

namespace vecext::guards {

namespace {

constexpr std::string_view kPgvectorTypes[] = {"vector", "halfvec", "sparsevec"};

/* Each of these follows the name of a type. */
constexpr std::string_view kPgvectorSuffixes =
	" _in _out _recv _send _typmod_in _dims _norm _add _sub _mul _concat _lt _le _eq _ne _ge _gt _cmp _accum _avg"
	" _combine _l2_squared_distance _negative_inner_product _spherical_distance _to_float4 _to_vector _to_halfvec"
	" _to_sparsevec ";

constexpr std::string_view kOtherPgvectorNames =
	" l1_distance l2_distance cosine_distance inner_product hamming_distance jaccard_distance l2_norm l2_normalize"
	" binary_quantize subvector avg sum array_to_vector array_to_halfvec array_to_sparsevec hnswhandler ivfflathandler"
	" hnsw_bit_support hnsw_halfvec_support hnsw_sparsevec_support ivfflat_bit_support ivfflat_halfvec_support"
	" <-> <#> <=> <+> <~> <%> + - * || < <= = <> >= > ";

bool has_word(std::string_view words, const char *word)
{
	return words.find(psprintf(" %s ", word)) != std::string_view::npos;
}

template <typename Row> List *objects_named(SysCacheIdentifier cache, const char *name)
{
	List *objects = NIL;
	CatCList *rows = SearchSysCacheList1(cache, CStringGetDatum(name));
	for (int i = 0; i < rows->n_members; i++)
		objects = lappend_oid(objects, reinterpret_cast<Row>(GETSTRUCT(&rows->members[i]->tuple))->oid);
	ReleaseSysCacheList(rows);
	return objects;
}

} /* namespace */

bool is_member(Oid extension, Oid catalog, Oid object)
{
	return getExtensionOfObject(catalog, object) == extension;
}

bool is_pgvector_name(const char *name)
{
	return has_word(kOtherPgvectorNames, name) || std::ranges::any_of(kPgvectorTypes, [name](std::string_view type) {
			   return type == name ||
					  (std::string_view(name).starts_with(type) && has_word(kPgvectorSuffixes, name + type.size()));
		   });
}

List *functions_named(const char *name)
{
	return objects_named<Form_pg_proc>(PROCNAMEARGSNSP, name);
}

List *operators_named(const char *name)
{
	return objects_named<Form_pg_operator>(OPERNAMENSP, name);
}

List *types_named(const char *name)
{
	return objects_named<Form_pg_type>(TYPENAMENSP, name);
}

} /* namespace vecext::guards */
