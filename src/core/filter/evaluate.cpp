/*
 * evaluate.cpp: the tests of evaluate.h that do not depend on the view.
 */
#include "vecext/filter/evaluate.h"

#include <cstring>

namespace vecext::filter {

/* Unlike string_view::find(), memmem() takes linear time for any two texts. */
bool contains_bytes(std::string_view text, std::string_view part) noexcept
{
	return part.empty() || (!text.empty() && memmem(text.data(), text.size(), part.data(), part.size()) != nullptr);
}

TokenSearch token_search(const Test &test)
{
	const bool set = test.kind != TestKind::kPhrase;
	const auto kind = set && test.kind == TestKind::kAnyToken ? TokenSearch::kAny : TokenSearch::kAll;
	return {*test.tokens, set ? kind : TokenSearch::kPhrase};
}

bool passes_text(const Test &test, std::string_view text)
{
	Instant time;
	switch (test.kind) {
	case TestKind::kAnyText:
		return std::binary_search(test.texts, test.texts + test.count, text);
	case TestKind::kAllTokens:
	case TestKind::kAnyToken:
	case TestKind::kPhrase:
		return token_search(test).add(text);
	case TestKind::kPrefix:
		return text.starts_with(test.text);
	case TestKind::kSubstring:
		return contains_bytes(text, test.text);
	case TestKind::kDatetimeRange:
		return read_instant(text, &time) && test.times->has(time);
	default:
		return false;
	}
}

bool passes_point(const Test &test, GeoPoint point)
{
	switch (test.kind) {
	case TestKind::kGeoBox:
		return contains(*test.box, point);
	case TestKind::kGeoCircle:
		return contains(*test.circle, point);
	default:
		return contains(*test.polygon, point);
	}
}

bool passes_indexed(const Test &test, const FieldValue &value)
{
	const std::string_view text = test.indexed_as == FieldType::kUuid ? bytes_of(value.uuid) : value.text;
	switch (test.kind) {
	case TestKind::kEqualsText:
		return text == test.text;
	case TestKind::kAnyText:
	case TestKind::kExceptText:
		return std::binary_search(test.texts, test.texts + test.count, text) == (test.kind == TestKind::kAnyText);
	case TestKind::kEqualsInteger:
		return value.integer == test.integer;
	case TestKind::kAnyInteger:
	case TestKind::kExceptInteger:
		return std::binary_search(test.integers, test.integers + test.count, value.integer) ==
			   (test.kind == TestKind::kAnyInteger);
	case TestKind::kNumberRange:
		if (test.indexed_as == FieldType::kFloat)
			return test.numbers->has({value.number, 0, false});
		return test.numbers->has({static_cast<double>(value.integer), value.integer, true});
	case TestKind::kDatetimeRange:
		return test.times->has({value.integer, 0});
	default:
		return false;
	}
}

} /* namespace vecext::filter */
