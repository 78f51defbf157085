/*
 * options.cpp: see options.h.
 */
#include <algorithm>
#include <cmath>

#include "inverted/pages/options.h"

extern "C" {
#include "access/reloptions.h"
#include "catalog/pg_type_d.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/varlena.h"
}

#include "inverted/pages/language.h"
#include "pages/opclass_guard.h"
#include "pages/placement.h"
#include "pages/recall.h"
#include "pg/settings.h"

namespace vecext::inverted {

namespace {

constexpr int kUnsetBacklog = -1, kLargestBacklog = 1000000;
constexpr int kDefaultListsPerRow = 2;
constexpr double kDefaultEffort = 20, kMostEffort = 1000000;
constexpr int kDefaultCandidates = 1000, kMostCandidates = 1000000000;

struct InvertedOptions {
	int32 vl_len_;
	pages::Placement placement;
	int pending_limit;
	Sharing sharing;
	int lists_per_row;
	double target_recall;
	bool normalized;
	int synonyms, language; /* the offsets of strings, or 0 */
};
static_assert(offsetof(InvertedOptions, placement) == offsetof(pages::PlacedOptions, placement));

relopt_kind inverted_kind;
double inverted_effort = kDefaultEffort, inverted_target_recall = 0;

relopt_enum_elt_def sharing_choices[] = {
	{"off", static_cast<int>(Sharing::kOff)},       {"false", static_cast<int>(Sharing::kOff)},
	{"on", static_cast<int>(Sharing::kReaders)},    {"true", static_cast<int>(Sharing::kReaders)},
	{"public", static_cast<int>(Sharing::kPublic)}, {nullptr, 0},
};

struct TextClassOptions {
	int32 vl_len_;
	int parameters, weights; /* the offsets of strings, or 0 */
};

std::string_view parameters_in(const bytea *options)
{
	const int offset = options != nullptr ? reinterpret_cast<const TextClassOptions *>(options)->parameters : 0;
	return types::utf8_of(pstrdup(offset != 0 ? reinterpret_cast<const char *>(options) + offset : "{}"));
}

void check_text_parameters(const char *parameters)
{
	if (parameters != nullptr)
		types::token_options(types::utf8_of(parameters));
}

bm25::FieldWeights weights_from(const char *json)
{
	const std::string_view utf8 = types::utf8_of(json);
	return types::made_by_core<bm25::FieldWeights>([utf8](Arena arena) { return bm25::parse_weights(utf8, arena); });
}

bm25::FieldWeights weights_in(const bytea *options)
{
	const int offset = options != nullptr ? reinterpret_cast<const TextClassOptions *>(options)->weights : 0;
	return offset != 0 ? weights_from(reinterpret_cast<const char *>(options) + offset) : bm25::FieldWeights{};
}

void check_weights_option(const char *json)
{
	if (json != nullptr)
		weights_from(json);
}

/* The table need not exist yet, because a dump may create it later. */
void check_synonyms_option(const char *name)
{
	List *parts = NIL;
	if (name != nullptr &&
		(!SplitIdentifierString(pstrdup(name), '.', &parts) || parts == NIL || list_length(parts) > 2))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("option synonyms must be the name of a table, not \"%.200s\"", name)));
}

const char *string_option(Relation index, int InvertedOptions::*field)
{
	const auto *options = reinterpret_cast<const InvertedOptions *>(index->rd_options);
	const int offset = options != nullptr ? options->*field : 0;
	return offset != 0 ? pstrdup(reinterpret_cast<const char *>(options) + offset) : nullptr;
}

bool options_fit(const bytea *options, const bm25::TextQuery &query)
{
	const std::string_view parameters = parameters_in(options);
	return weights_in(options) == query.weights &&
		   (parameters == query.parameters ||
			types::token_options(parameters) == types::token_options(query.parameters));
}

Datum tell_traits(FunctionCallInfo fcinfo, ValueKind kind, postings::Similarity similarity)
{
	*reinterpret_cast<OpclassTraits *>(PG_GETARG_POINTER(0)) = {kind, similarity};
	return PG_GETARG_DATUM(0);
}

} /* namespace */

int inverted_candidates = kDefaultCandidates;

void define_inverted_options()
{
	pg::define_setting(DefineCustomIntVariable, "inverted.candidates",
					   "Sets how many multivectors a search compares by their codes.",
					   "More give a better recall and take longer.", &inverted_candidates, kDefaultCandidates, 1,
					   kMostCandidates, PGC_USERSET, GUC_EXPLAIN, nullptr, nullptr, nullptr);
	pg::define_setting(DefineCustomRealVariable, "inverted.effort", "Sets how far a search of dense vectors goes.",
					   "It misses about one in so many of the nearest rows.", &inverted_effort, kDefaultEffort, 1,
					   kMostEffort, PGC_USERSET, GUC_EXPLAIN, nullptr, nullptr, nullptr);
	pg::define_setting(DefineCustomRealVariable, "inverted.target_recall",
					   "Sets the mean recall that searches of dense vectors aim at.",
					   "0 leaves it to the index's option, or to inverted.effort.", &inverted_target_recall, 0, 0, 1,
					   PGC_USERSET, GUC_EXPLAIN, nullptr, nullptr, nullptr);
	MarkGUCPrefixReserved("inverted");
	inverted_kind = add_reloption_kind();
	add_int_reloption(inverted_kind, "pending_limit", "Number of rows that wait before they are merged into a segment",
					  kUnsetBacklog, 0, kLargestBacklog, ShareUpdateExclusiveLock);
	add_int_reloption(inverted_kind, "lists_per_row", "Number of lists that each dense vector is stored in",
					  kDefaultListsPerRow, 1, 2, ShareUpdateExclusiveLock);
	add_real_reloption(inverted_kind, "target_recall", "Mean recall that searches of dense vectors aim at", 0, 0, 1,
					   ShareUpdateExclusiveLock);
	add_enum_reloption(inverted_kind, "share_statistics", "Who may use the statistics without seeing all rows",
					   sharing_choices, static_cast<int>(Sharing::kOff),
					   R"(Valid values are "off", "on" and "public".)", AccessExclusiveLock);
	add_bool_reloption(inverted_kind, "normalized",
					   "Whether all vectors have length 1, so that inner products give cosines", false,
					   ShareUpdateExclusiveLock);
	add_string_reloption(inverted_kind, "synonyms", "Table with the synonyms of typed words", nullptr,
						 check_synonyms_option, ShareUpdateExclusiveLock);
	add_string_reloption(inverted_kind, kLanguageOption, "Language of the texts of a new index", nullptr,
						 check_language, ShareUpdateExclusiveLock);
	pages::add_placement_option(inverted_kind);
}

bytea *inverted_parse_options(Datum reloptions, bool validate)
{
	relopt_parse_elt fields[8] = {};
	fields[0].optname = "pending_limit";
	fields[0].opttype = RELOPT_TYPE_INT;
	fields[0].offset = offsetof(InvertedOptions, pending_limit);
	fields[1].optname = pages::kPlacementOption;
	fields[1].opttype = RELOPT_TYPE_ENUM;
	fields[1].offset = offsetof(InvertedOptions, placement);
	fields[2].optname = "share_statistics";
	fields[2].opttype = RELOPT_TYPE_ENUM;
	fields[2].offset = offsetof(InvertedOptions, sharing);
	fields[3].optname = "lists_per_row";
	fields[3].opttype = RELOPT_TYPE_INT;
	fields[3].offset = offsetof(InvertedOptions, lists_per_row);
	fields[4].optname = "target_recall";
	fields[4].opttype = RELOPT_TYPE_REAL;
	fields[4].offset = offsetof(InvertedOptions, target_recall);
	fields[5].optname = "normalized";
	fields[5].opttype = RELOPT_TYPE_BOOL;
	fields[5].offset = offsetof(InvertedOptions, normalized);
	fields[6].optname = "synonyms";
	fields[6].opttype = RELOPT_TYPE_STRING;
	fields[6].offset = offsetof(InvertedOptions, synonyms);
	fields[7].optname = kLanguageOption;
	fields[7].opttype = RELOPT_TYPE_STRING;
	fields[7].offset = offsetof(InvertedOptions, language);
	auto *options = static_cast<InvertedOptions *>(
		build_reloptions(reloptions, validate, inverted_kind, sizeof(InvertedOptions), fields, lengthof(fields)));
	if (validate && options != nullptr)
		pages::place_at_commit(options->placement);
	return reinterpret_cast<bytea *>(options);
}

std::optional<uint64> option_pending_limit(Relation index)
{
	const auto *options = reinterpret_cast<const InvertedOptions *>(index->rd_options);
	if (options == nullptr || options->pending_limit == kUnsetBacklog)
		return std::nullopt;
	return options->pending_limit;
}

uint32 option_lists_per_row(Relation index)
{
	const auto *options = reinterpret_cast<const InvertedOptions *>(index->rd_options);
	return options != nullptr ? options->lists_per_row : kDefaultListsPerRow;
}

double search_effort(Relation index)
{
	const auto *options = reinterpret_cast<const InvertedOptions *>(index->rd_options);
	const double target =
		inverted_target_recall > 0 || options == nullptr ? inverted_target_recall : options->target_recall;
	if (pages::exact_search)
		return HUGE_VAL;
	if (target == 0)
		return inverted_effort;
	const double asked = pg::is_set_explicitly("inverted.effort") ? inverted_effort : 0;
	return target < 1 ? std::max(1 / (1 - target), asked) : HUGE_VAL;
}

bool serves_cosine(Relation index)
{
	const auto *options = reinterpret_cast<const InvertedOptions *>(index->rd_options);
	if (options == nullptr || !options->normalized)
		return false;
	const OpclassTraits traits = opclass_traits(index);
	return is_dense(traits.kind) && traits.similarity == postings::Similarity::kInnerProduct;
}

Sharing option_sharing(Relation index)
{
	const auto *options = reinterpret_cast<const InvertedOptions *>(index->rd_options);
	return options != nullptr ? options->sharing : Sharing::kOff;
}

const char *option_synonyms(Relation index)
{
	return string_option(index, &InvertedOptions::synonyms);
}

const char *option_language(Relation index)
{
	return string_option(index, &InvertedOptions::language);
}

OpclassTraits opclass_traits(Relation index)
{
	OpclassTraits traits = {};
	pages::checked_traits_function(index_getprocid(index, 1, kTraitsProc), "inverted");
	FunctionCall1(index_getprocinfo(index, 1, kTraitsProc), PointerGetDatum(&traits));
	return traits;
}

OpclassTraits opclass_traits(const IndexOptInfo *index)
{
	return opclass_traits(index->opfamily[0], index->opcintype[0]);
}

OpclassTraits opclass_traits(Oid family, Oid type)
{
	OpclassTraits traits = {};
	const Oid function = get_opfamily_proc(family, type, type, kTraitsProc);
	OidFunctionCall1(pages::checked_traits_function(function, "inverted"), PointerGetDatum(&traits));
	return traits;
}

std::string_view text_parameters(Relation index)
{
	return parameters_in(RelationGetIndexAttOptions(index, false)[0]);
}

bm25::FieldWeights field_weights(Relation index)
{
	return weights_in(RelationGetIndexAttOptions(index, false)[0]);
}

void check_element_type(Relation index)
{
	const Oid type = getBaseType(TupleDescAttr(RelationGetDescr(index), 0)->atttypid);
	if (type_is_array(type) && type != TEXTARRAYOID && type != VARCHARARRAYOID)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
				 errmsg("index \"%s\" cannot take type %s", RelationGetRelationName(index), format_type_be(type)),
				 errhint("The elements of an array must have type text or varchar. Cast them.")));
}

void check_text_fields(Relation index)
{
	const bool has_arrays = opclass_traits(index).kind == ValueKind::kTextArray;
	check_element_type(index);
	if (field_weights(index).count > 0 && !has_arrays)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("index \"%s\" has weights but only one field", RelationGetRelationName(index)),
						errhint("Index an array, such as (ARRAY[title, body]), with text_array_bm25_ops.")));
}

bool fits_query(Relation index, const bm25::TextQuery &query)
{
	return options_fit(RelationGetIndexAttOptions(index, false)[0], query);
}

bool fits_query(const IndexOptInfo *index, const bm25::TextQuery &query)
{
	return options_fit(index->opclassoptions != nullptr ? index->opclassoptions[0] : nullptr, query);
}

VECEXT_FUNCTION(inverted_text_options)
{
	auto *options = reinterpret_cast<local_relopts *>(PG_GETARG_POINTER(0));
	init_local_reloptions(options, sizeof(TextClassOptions));
	add_local_string_reloption(options, kParametersOption, "How texts are cut into tokens, as a JSON object", nullptr,
							   check_text_parameters, nullptr, offsetof(TextClassOptions, parameters));
	add_local_string_reloption(options, "weights", "How much each element of an array counts, as a JSON array", nullptr,
							   check_weights_option, nullptr, offsetof(TextClassOptions, weights));
	PG_RETURN_VOID();
}

VECEXT_FUNCTION(inverted_text_traits)
{
	return tell_traits(fcinfo, ValueKind::kText, postings::Similarity::kBm25);
}

VECEXT_FUNCTION(inverted_text_array_traits)
{
	return tell_traits(fcinfo, ValueKind::kTextArray, postings::Similarity::kBm25);
}

VECEXT_FUNCTION(inverted_sparsevec_ip_traits)
{
	return tell_traits(fcinfo, ValueKind::kSparse, postings::Similarity::kInnerProduct);
}

VECEXT_FUNCTION(inverted_sparsevec_cosine_traits)
{
	return tell_traits(fcinfo, ValueKind::kSparse, postings::Similarity::kCosine);
}

VECEXT_FUNCTION(inverted_multivec_ip_traits)
{
	return tell_traits(fcinfo, ValueKind::kMultivector, postings::Similarity::kInnerProduct);
}

VECEXT_FUNCTION(inverted_multivec_cosine_traits)
{
	return tell_traits(fcinfo, ValueKind::kMultivector, postings::Similarity::kCosine);
}

VECEXT_FUNCTION(inverted_vector_l2_traits)
{
	return tell_traits(fcinfo, ValueKind::kDense, postings::Similarity::kL2);
}

VECEXT_FUNCTION(inverted_vector_ip_traits)
{
	return tell_traits(fcinfo, ValueKind::kDense, postings::Similarity::kInnerProduct);
}

VECEXT_FUNCTION(inverted_vector_cosine_traits)
{
	return tell_traits(fcinfo, ValueKind::kDense, postings::Similarity::kCosine);
}

VECEXT_FUNCTION(inverted_halfvec_l2_traits)
{
	return tell_traits(fcinfo, ValueKind::kHalfDense, postings::Similarity::kL2);
}

VECEXT_FUNCTION(inverted_halfvec_ip_traits)
{
	return tell_traits(fcinfo, ValueKind::kHalfDense, postings::Similarity::kInnerProduct);
}

VECEXT_FUNCTION(inverted_halfvec_cosine_traits)
{
	return tell_traits(fcinfo, ValueKind::kHalfDense, postings::Similarity::kCosine);
}

} /* namespace vecext::inverted */
