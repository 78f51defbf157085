/*
 * multivec_io.cpp: the text form, binary form and type modifier of multivec.
 *
 * A binary message is in network byte order:
 *
 *     0  int32   rows
 *     4  int16   dimensions
 *     6  int16   0 for float4, 1 for binary16
 *     8  elements, row after row
 */
#include "types/dense_io.h"
#include "types/multivec.h"
#include "vecext/multivector/text.h"

extern "C" {
#include "catalog/pg_type_d.h"
#include "utils/array.h"
#include "utils/builtins.h"
}

namespace vecext::types {

namespace {

template <class Element> MultiVector *parse_multivec(const char *text)
{
	auto *elements = static_cast<Element *>(palloc(multivector::room_for_text(text) * sizeof(Element)));
	const Result<multivector::RowsView> parsed = multivector::parse_rows(text, elements);
	if (!parsed.is_ok())
		raise_text_error(parsed.status(), text);
	MultiVector *value = multivec_of(parsed.value(), parsed.value().element);
	pfree(elements);
	return value;
}

template <class Element> void receive_elements(StringInfo message, MultiVector *value)
{
	const size_t count = value->view().size();
	const char *bytes = pq_getmsgbytes(message, static_cast<int>(count * sizeof(Element)));
	auto *elements = static_cast<Element *>(value->elements());
	for (size_t i = 0; i < count; i++)
		read_element(bytes + i * sizeof(Element), &elements[i]);
	pg::raise_if_error(check_finite(multivector::kTypeName, elements, count));
}

template <class Element> void send_elements(StringInfo message, const multivector::RowsView &view)
{
	for (size_t i = 0; i < view.size(); i++)
		write_element(message, static_cast<const Element *>(view.elements)[i]);
}

} /* namespace */

VECEXT_FUNCTION(vecext_multivec_in)
{
	const char *text = PG_GETARG_CSTRING(0);
	const int32 modifier = PG_GETARG_INT32(2);
	const bool is_half = modifier >= 0 && (modifier & kHalfModifier) != 0;
	PG_RETURN_POINTER(
		fit_to_modifier(is_half ? parse_multivec<uint16_t>(text) : parse_multivec<float>(text), modifier));
}

VECEXT_FUNCTION(vecext_multivec_out)
{
	const multivector::RowsView view = multivec_from(PG_GETARG_DATUM(0))->view();
	auto *buffer = static_cast<float *>(palloc(view.dimensions * sizeof(float)));
	/* Each element's length includes a zero, which leaves room for its comma. */
	auto *text = static_cast<char *>(palloc(view.size() * FLOAT_SHORTEST_DECIMAL_LEN + Size{2} * view.rows + 2));
	char *end = text;
	*end++ = '[';
	for (uint32 row = 0; row < view.rows; row++) {
		const float *elements = multivector::float_rows(view, row, 1, buffer);
		for (uint32 i = 0; i < view.dimensions; i++) {
			*end++ = i == 0 ? '[' : ',';
			end += float_to_shortest_decimal_bufn(elements[i], end);
		}
		*end++ = ']';
		*end++ = row + 1 < view.rows ? ',' : ']';
	}
	*end = '\0';
	PG_RETURN_CSTRING(text);
}

VECEXT_FUNCTION(vecext_multivec_recv)
{
	auto *message = reinterpret_cast<StringInfo>(PG_GETARG_POINTER(0));
	const auto rows = static_cast<int32>(pq_getmsgint(message, sizeof(int32)));
	const auto dimensions = static_cast<int16>(pq_getmsgint(message, sizeof(int16)));
	const auto element = static_cast<int16>(pq_getmsgint(message, sizeof(int16)));
	if (element != 0 && element != 1)
		ereport(ERROR, (errcode(ERRCODE_INVALID_BINARY_REPRESENTATION),
						errmsg("expected the element kind of multivec to be 0 or 1, not %d", element)));
	MultiVector *value = new_multivec(rows, dimensions, static_cast<ElementType>(element));
	if (value->element == ElementType::kFloat16)
		receive_elements<uint16_t>(message, value);
	else
		receive_elements<float>(message, value);
	PG_RETURN_POINTER(fit_to_modifier(value, PG_GETARG_INT32(2)));
}

VECEXT_FUNCTION(vecext_multivec_send)
{
	const MultiVector *value = multivec_from(PG_GETARG_DATUM(0));
	StringInfoData message;
	pq_begintypsend(&message);
	enlargeStringInfo(&message, static_cast<int>(VARSIZE(value)));
	pq_writeint32(&message, value->rows);
	pq_writeint16(&message, value->dimensions);
	pq_writeint16(&message, static_cast<uint16>(value->element));
	if (value->element == ElementType::kFloat16)
		send_elements<uint16_t>(&message, value->view());
	else
		send_elements<float>(&message, value->view());
	PG_RETURN_BYTEA_P(pq_endtypsend(&message));
}

VECEXT_FUNCTION(vecext_multivec_typmod_in)
{
	Datum *words = nullptr;
	int count = 0;
	deconstruct_array(PG_GETARG_ARRAYTYPE_P(0), CSTRINGOID, -2, false, TYPALIGN_CHAR, &words, nullptr, &count);
	if (count < 1 || count > 2)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("invalid type modifier"),
						errhint("Write multivec(dimensions) or multivec(dimensions, half).")));
	const int32 dimensions = pg_strtoint32(DatumGetCString(words[0]));
	check_dimensions_modifier(dimensions, multivector::kTypeName, kMaxDenseDimensions);
	if (count == 2 && pg_strcasecmp(DatumGetCString(words[1]), "half") != 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("the second modifier of multivec must be half, not \"%s\"", DatumGetCString(words[1]))));
	PG_RETURN_INT32(count == 2 ? dimensions | kHalfModifier : dimensions);
}

VECEXT_FUNCTION(vecext_multivec_typmod_out)
{
	const int32 modifier = PG_GETARG_INT32(0);
	if (modifier < 0)
		PG_RETURN_CSTRING(pstrdup(""));
	PG_RETURN_CSTRING(
		psprintf("(%d%s)", dimensions_of_modifier(modifier), (modifier & kHalfModifier) != 0 ? ",half" : ""));
}

} /* namespace vecext::types */
