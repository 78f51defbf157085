/*
 * embedding_stamp.cpp: the stamp that ties a row's vector to its model and its text (docs/reference/embedded-columns.md).
 *
 * Stamps are stored in users' tables, and partial indexes depend on them. So neither the input nor the hash may change.
 */
#include <optional>
#include <string_view>

#include "pg/compat.h"

extern "C" {
#include "common/hashfn.h"
#include "nodes/supportnodes.h"
#include "utils/array.h"
#include "utils/builtins.h"
}

#include "pg/error.h"

namespace vecext::types {

namespace {

/* The sources that are neither NULL nor empty, with a newline between them. */
std::string_view embedding_input(FunctionCallInfo fcinfo, int argument)
{
	StringInfoData input;
	initStringInfo(&input);
	Datum source = 0;
	bool is_null = false;
	ArrayIterator sources =
		PG_ARGISNULL(argument) ? nullptr : array_create_iterator(PG_GETARG_ARRAYTYPE_P(argument), 0, nullptr);
	while (sources && array_iterate(sources, &source, &is_null)) {
		const text *part = is_null ? nullptr : DatumGetTextPP(source);
		if (!part || VARSIZE_ANY_EXHDR(part) == 0)
			continue;
		if (input.len > 0)
			appendStringInfoChar(&input, '\n');
		appendBinaryStringInfo(&input, VARDATA_ANY(part), static_cast<int>(VARSIZE_ANY_EXHDR(part)));
	}
	return {input.data, static_cast<size_t>(input.len)};
}

/* Hash partitioning depends on this hash too, so PostgreSQL keeps it. */
uint64 chained_hash(std::string_view bytes, uint64 seed)
{
	return hash_bytes_extended(reinterpret_cast<const unsigned char *>(bytes.data()), static_cast<int>(bytes.size()),
							   seed);
}

std::string_view bytes_of_argument(FunctionCallInfo fcinfo, int argument)
{
	const varlena *value = PG_ARGISNULL(argument) ? nullptr : PG_DETOAST_DATUM_PACKED(PG_GETARG_DATUM(argument));
	return value ? std::string_view(VARDATA_ANY(value), VARSIZE_ANY_EXHDR(value)) : std::string_view("");
}

/* The arguments from `model` on are a model, a vector or halfvec, and the sources. A row without text and vector has
 * no stamp, so it needs no work. */
std::optional<uint64> stamp_of_arguments(FunctionCallInfo fcinfo, int model)
{
	const std::string_view input = embedding_input(fcinfo, model + 2);
	if (input.empty() && PG_ARGISNULL(model + 1))
		return std::nullopt;
	return chained_hash(
		input, chained_hash(bytes_of_argument(fcinfo, model + 1), chained_hash(bytes_of_argument(fcinfo, model), 0)));
}

} /* namespace */

VECEXT_FUNCTION(vecext_embedding_input)
{
	const std::string_view input = embedding_input(fcinfo, 0);
	PG_RETURN_TEXT_P(cstring_to_text_with_len(input.data(), static_cast<int>(input.size())));
}

VECEXT_FUNCTION(vecext_embedding_stamp)
{
	const std::optional<uint64> stamp = stamp_of_arguments(fcinfo, 0);
	if (!stamp)
		PG_RETURN_NULL();
	PG_RETURN_UINT64(*stamp);
}

VECEXT_FUNCTION(vecext_embedding_is_stale)
{
	const std::optional<uint64> stamp = stamp_of_arguments(fcinfo, 1);
	PG_RETURN_BOOL(PG_ARGISNULL(0) ? stamp.has_value() : stamp != DatumGetUInt64(PG_GETARG_DATUM(0)));
}

/* Few rows are stale, except at first. By its default guess, the planner would scan the table for them. */
VECEXT_FUNCTION(vecext_embedding_is_stale_support)
{
	constexpr Selectivity kStaleShare = 1e-4;
	auto *request = reinterpret_cast<Node *>(PG_GETARG_POINTER(0));
	if (!IsA(request, SupportRequestSelectivity))
		PG_RETURN_POINTER(nullptr);
	castNode(SupportRequestSelectivity, request)->selectivity = kStaleShare;
	PG_RETURN_POINTER(request);
}

} /* namespace vecext::types */
