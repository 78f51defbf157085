/*
 * dense_text.cpp: parser of [x,y,...] for both dense types, and of lists of them for multivectors.
 *
 * The order of the checks is part of the contract: where a text has several
 * faults, the first one met from the left is reported.
 */
#include "vecext/dense_text.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "core/text/cursor.h"
#include "core/text/float_token.h"
#include "vecext/kernels.h"
#include "vecext/multivector/text.h"

namespace vecext {

namespace {

/* How a float read from text becomes an element. `store` returns false when the
 * number is finite but too large for the type. */
struct VectorElements {
	using Element = float;
	static constexpr const char *kTypeName = kVectorTypeName;

	static bool store(float value, float *element) noexcept
	{
		*element = value;
		return true;
	}
};

struct HalfvecElements {
	using Element = uint16_t;
	static constexpr const char *kTypeName = kHalfvecTypeName;

	static bool store(float value, uint16_t *element) noexcept
	{
		kernels().f32_to_f16(&value, element, 1);
		return !is_half_infinite(*element) || std::isinf(value);
	}
};

template <class Elements> struct RowElements : Elements {
	static constexpr const char *kTypeName = multivector::kTypeName;
};

template <class Type> Status syntax_error() noexcept
{
	return Status::error(ErrorKind::kInvalidText, "invalid input syntax for type %s", Type::kTypeName);
}

template <class Type> Status range_error(const char *number, const char *end) noexcept
{
	return Status::error(ErrorKind::kOutOfRange, "\"%.*s\" is out of range for type %s", quoted_length(number, end),
						 number, Type::kTypeName);
}

/* A Status is large, so the common case returns none. */
template <class Type> bool read_element(Cursor *cursor, typename Type::Element *element, Status *status) noexcept
{
	skip_space(cursor);
	const FloatToken number = read_float(cursor->at, cursor->limit);
	if (number.end == cursor->at)
		*status = syntax_error<Type>();
	else if (number.overflow || !Type::store(number.value, element))
		*status = range_error<Type>(cursor->at, number.end);
	else if (!std::isfinite(number.value))
		*status = check_finite(Type::kTypeName, &number.value, 1);
	cursor->at = number.end;
	return status->is_ok();
}

/* The elements from behind "[" to behind "]". */
template <class Type> Status read_elements(Cursor *cursor, typename Type::Element *elements, int *dimensions) noexcept
{
	Status status;
	*dimensions = 0;
	if (read_char(cursor, ']'))
		return check_dense_dimensions(Type::kTypeName, 0);
	do {
		if (*dimensions == kMaxDenseDimensions)
			return check_dense_dimensions(Type::kTypeName, *dimensions + 1);
		if (!read_element<Type>(cursor, &elements[(*dimensions)++], &status))
			return status;
	} while (read_char(cursor, ','));
	return read_char(cursor, ']') ? status : syntax_error<Type>();
}

template <class Type> Result<int> parse(const char *text, typename Type::Element *elements) noexcept
{
	Cursor cursor = {text, text + strlen(text)};
	if (!read_char(&cursor, '['))
		return syntax_error<Type>().detail("Vector contents must start with \"[\".");
	int dimensions;
	const Status status = read_elements<Type>(&cursor, elements, &dimensions);
	if (!status.is_ok())
		return status;
	if (!at_end(&cursor))
		return syntax_error<Type>().detail("Junk after closing right brace.");
	return dimensions;
}

/* Reads one more row, and counts it in `view`. */
template <class Type>
Status read_row(Cursor *cursor, typename Type::Element *elements, multivector::RowsView *view) noexcept
{
	if (!read_char(cursor, '['))
		return syntax_error<Type>().detail("Row %u must start with \"[\".", view->rows + 1);
	int dimensions = 0;
	const Status status = read_elements<Type>(cursor, elements + view->size(), &dimensions);
	if (!status.is_ok())
		return status;
	if (view->rows++ > 0 && view->dimensions != static_cast<uint32_t>(dimensions))
		return multivector::uneven_row(view->rows, dimensions, view->dimensions);
	view->dimensions = static_cast<uint32_t>(dimensions);
	return multivector::check_shape(view->rows, dimensions);
}

template <class Type>
Result<multivector::RowsView> parse_list(const char *text, typename Type::Element *elements,
										 ElementType element) noexcept
{
	Cursor cursor = {text, text + strlen(text)};
	if (!read_char(&cursor, '['))
		return syntax_error<Type>().detail("Multivector contents must start with \"[\".");
	if (read_char(&cursor, ']'))
		return multivector::check_shape(0, 0);
	multivector::RowsView view = {elements, 0, 0, element};
	do {
		const Status status = read_row<Type>(&cursor, elements, &view);
		if (!status.is_ok())
			return status;
	} while (read_char(&cursor, ','));
	if (!read_char(&cursor, ']'))
		return syntax_error<Type>().detail("Row %u must be followed by \",\" or \"]\".", view.rows);
	if (!at_end(&cursor))
		return syntax_error<Type>().detail("Junk after closing right brace.");
	return view;
}

} /* namespace */

Result<int> parse_vector(const char *text, float *elements) noexcept
{
	return parse<VectorElements>(text, elements);
}

Result<int> parse_halfvec(const char *text, uint16_t *elements) noexcept
{
	return parse<HalfvecElements>(text, elements);
}

/* A comma comes before each element but the first. The row that passes the limit is the last one read. */
size_t multivector::room_for_text(const char *text) noexcept
{
	const ptrdiff_t commas = std::count(text, text + strlen(text), ',');
	return static_cast<size_t>(std::min<int64_t>(commas + 1, kMaxElements + kMaxDenseDimensions));
}

Result<multivector::RowsView> multivector::parse_rows(const char *text, float *elements) noexcept
{
	return parse_list<RowElements<VectorElements>>(text, elements, ElementType::kFloat32);
}

Result<multivector::RowsView> multivector::parse_rows(const char *text, uint16_t *elements) noexcept
{
	return parse_list<RowElements<HalfvecElements>>(text, elements, ElementType::kFloat16);
}

} /* namespace vecext */
