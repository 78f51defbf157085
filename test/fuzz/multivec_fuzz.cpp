/*
 * multivec_fuzz.cpp: the text parser of `multivec`, and what is done with its values. It stays within
 * the room that it asks for. What it accepts is finite and has valid codes.
 */
#include <cmath>

#include "fuzz_target.h"
#include "vecext/multivector/codes.h"
#include "vecext/multivector/max_sim.h"
#include "vecext/multivector/pool.h"
#include "vecext/multivector/text.h"

namespace vecext::multivector {
namespace {

using fuzz::require;

void use_rows(const RowsView &view)
{
	MallocArena memory;
	for (const Similarity similarity : {Similarity::kInnerProduct, Similarity::kCosine}) {
		const CodedRows codes = encode_rows(memory.arena(), view, similarity);
		require(are_valid_codes(codes), "codes are valid");
		require(!std::isnan(CodedQuery::create(memory.arena(), view, similarity, nullptr)->estimate(codes)),
				"estimates can be sorted");
	}
	require(ExactQuery(memory.arena(), view, Metric::kL1, nullptr).distance(view) == 0, "each row matches itself");
	const double cosine = ExactQuery(memory.arena(), view, Metric::kCosine, nullptr).distance(view);
	require(cosine >= 0 && cosine <= view.rows, "no row is farther from itself than a row of zeros");
	std::vector<float> pooled(size_t{(view.rows + 1) / 2} * view.dimensions);
	pool_rows(memory.arena(), view, (view.rows + 1) / 2, pooled.data(), nullptr);
	require(check_finite(kTypeName, pooled.data(), pooled.size()).is_ok(), "means are finite");
}

template <class Element> void parse_as(const char *text)
{
	std::vector<Element> elements(room_for_text(text));
	const Result<RowsView> parsed = parse_rows(text, elements.data());
	if (!parsed.is_ok())
		return fuzz::require_input_error(parsed.status());
	const RowsView &view = parsed.value();
	require(check_shape(view.rows, view.dimensions).is_ok() && view.size() == elements.size(), "the shape is right");
	require(check_finite(kTypeName, elements.data(), view.size()).is_ok(), "elements are finite");
	if (view.rows <= 64)
		use_rows(view);
}

} /* namespace */
} /* namespace vecext::multivector */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::vector<char> text = vecext::fuzz::as_text(data, size);
	vecext::multivector::parse_as<float>(text.data());
	vecext::multivector::parse_as<uint16_t>(text.data());
	return 0;
}
