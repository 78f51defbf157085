/*
 * stored_forms.cpp: vectors and payloads as a collection stores them. The triggers on a single node's views call these
 * functions (cluster/collection/catalog/view_writes.h).
 */
#include <charconv>

#include "types/multivec.h"
#include "types/sparsevec.h"
#include "vecext/stored_form.h"

extern "C" {
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/jsonb.h"
#include "utils/numeric.h"
}

namespace vecext::foreign {

namespace {

StoredForm stored_form_from(Datum form)
{
	const char *name = TextDatumGetCString(form);
	const auto *found = std::ranges::find(kStoredFormNames, name);
	if (found == std::end(kStoredFormNames))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("unknown form \"%s\"", name),
						errhint("Use plain, unit, bytes or float16.")));
	return static_cast<StoredForm>(found - std::begin(kStoredFormNames));
}

std::span<float> joined_pieces(ArrayType *array, int32 dimensions)
{
	Datum *pieces = nullptr;
	int count = 0;
	deconstruct_array(array, ARR_ELEMTYPE(array), -1, false, TYPALIGN_INT, &pieces, nullptr, &count);
	int64 total = 0;
	for (int i = 0; i < count; i++)
		total += types::dense_from<float>(pieces[i])->dim;
	if (total != dimensions)
		ereport(ERROR, (errcode(ERRCODE_DATA_EXCEPTION),
						errmsg("expected %d dimensions, not %lld", dimensions, static_cast<long long>(total))));
	auto *values = static_cast<float *>(palloc(total * sizeof(float)));
	float *end = values;
	for (int i = 0; i < count; i++) {
		const types::Vector *piece = types::dense_from<float>(pieces[i]);
		end = std::copy_n(piece->x, piece->dim, end);
	}
	return {values, end};
}

Datum vector_datum_of(std::span<const float> values)
{
	types::Vector *vector = types::new_dense<float>(static_cast<int>(values.size()));
	std::copy(values.begin(), values.end(), vector->x);
	return PointerGetDatum(vector);
}

template <class Integer> bool is_integer_text(std::string_view text)
{
	Integer value = 0;
	return std::from_chars(text.data(), text.data() + text.size(), value).ec == std::errc();
}

void require_readable_number(Numeric number)
{
	const char *text = DatumGetCString(DirectFunctionCall1(numeric_out, NumericGetDatum(number)));
	const bool fits = strchr(text, '.') ? std::isfinite(strtod(text, nullptr))
										: is_integer_text<int64_t>(text) || is_integer_text<uint64_t>(text);
	if (!fits)
		ereport(
			ERROR,
			(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
			 errmsg("the number that begins with %.40s is too large for a payload", text),
			 errdetail("An integer must fit 64 bits, and a number with a decimal point must fit double precision.")));
}

} /* namespace */

VECEXT_FUNCTION(vecext_stored_vector)
{
	auto *vector = reinterpret_cast<types::Vector *>(PG_DETOAST_DATUM_COPY(PG_GETARG_DATUM(0)));
	make_storable(stored_form_from(PG_GETARG_DATUM(1)), {vector->x, static_cast<size_t>(vector->dim)});
	PG_RETURN_POINTER(vector);
}

VECEXT_FUNCTION(vecext_stored_multivec)
{
	const StoredForm form = stored_form_from(PG_GETARG_DATUM(1));
	types::MultiVector *copy =
		types::multivec_of(types::multivec_from(PG_GETARG_DATUM(0))->view(), ElementType::kFloat32);
	for (size_t row = 0; row < copy->rows; row++)
		make_storable(form, {static_cast<float *>(copy->elements()) + row * copy->dimensions, copy->dimensions});
	PG_RETURN_POINTER(copy);
}

/* Searches pair the pieces of two vectors, so they are cut again at the usual places. */
VECEXT_FUNCTION(vecext_stored_pieces)
{
	constexpr size_t kPiece = 16000;
	ArrayType *array = PG_GETARG_ARRAYTYPE_P(0);
	const std::span<float> values = joined_pieces(array, PG_GETARG_INT32(2));
	make_storable(stored_form_from(PG_GETARG_DATUM(1)), values);
	ArrayBuildState *pieces = initArrayResult(ARR_ELEMTYPE(array), CurrentMemoryContext, false);
	for (size_t at = 0; at < values.size(); at += kPiece)
		accumArrayResult(pieces, vector_datum_of(values.subspan(at, std::min(kPiece, values.size() - at))), false,
						 ARR_ELEMTYPE(array), CurrentMemoryContext);
	return makeArrayResult(pieces, CurrentMemoryContext);
}

VECEXT_FUNCTION(vecext_stored_sparsevec)
{
	auto *vector = reinterpret_cast<types::SparseVector *>(PG_DETOAST_DATUM_COPY(PG_GETARG_DATUM(0)));
	vector->dim = 0; /* 2^32 */
	PG_RETURN_POINTER(vector);
}

/* The limits are those of vecextd's parser. */
VECEXT_FUNCTION(vecext_stored_payload)
{
	constexpr int kDeepest = 255;
	Jsonb *payload = PG_GETARG_JSONB_P(0);
	if (!JB_ROOT_IS_OBJECT(payload))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("a payload must be an object, not a JSON %s",
							   TextDatumGetCString(DirectFunctionCall1(jsonb_typeof, JsonbPGetDatum(payload))))));
	JsonbIterator *iterator = JsonbIteratorInit(&payload->root);
	JsonbValue value;
	int depth = 0;
	for (JsonbIteratorToken token; (token = JsonbIteratorNext(&iterator, &value, false)) != WJB_DONE;) {
		if (token == WJB_END_OBJECT || token == WJB_END_ARRAY)
			depth--;
		else if (token == WJB_BEGIN_OBJECT || token == WJB_BEGIN_ARRAY)
			depth++;
		else if (value.type == jbvNumeric)
			require_readable_number(value.val.numeric);
		if (depth > kDeepest)
			ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
							errmsg("a payload can have at most %d levels", kDeepest)));
	}
	PG_RETURN_JSONB_P(payload);
}

} /* namespace vecext::foreign */
