/*
 * input_memory.cpp: see input_memory.h.
 */
#include "api/common/input_memory.h"

namespace vecext::api {

namespace {

/* In the model, the statement and libpq, and in the backend's message, elements and array. */
constexpr uint64_t kInputCopies = 6;
constexpr uint64_t kItemBytes = 256, kClauseBytes = 4096;

/* An embedding service tells the size only when the request can no longer wait. */
constexpr uint64_t kAssumedDimensions = 1536;

uint64_t element_count(const model::Vector &vector)
{
	if (const auto *dense = std::get_if<model::DenseVector>(&vector))
		return dense->size();
	if (const auto *sparse = std::get_if<model::SparseVector>(&vector))
		return sparse->indices.size() + sparse->values.size();
	if (const auto *multi = std::get_if<model::MultiVector>(&vector))
		return multi->values.size();
	return kAssumedDimensions;
}

} /* namespace */

scheduling::RequestKind request_kind(auth::Need need)
{
	using enum scheduling::RequestKind;
	if (need == auth::Need::kRead)
		return kRead;
	return need == auth::Need::kPointsWrite ? kUpdate : kOther;
}

void charge_items(size_t count)
{
	scheduling::charge_input(kItemBytes * count);
}

void charge_clause()
{
	scheduling::charge_input(kClauseBytes);
}

void charge_vector(const model::Vector &vector)
{
	scheduling::charge_input(kItemBytes + (kInputCopies * sizeof(float) * element_count(vector)));
}

void write_charged_float(double value, model::JsonWriter &out)
{
	constexpr size_t kUsualBytes = 32;
	const size_t before = out.size();
	out.payload_float(value);
	if (const size_t bytes = out.size() - before; bytes > kUsualBytes)
		scheduling::charge_input(2 * bytes); /* the text doubles as it grows */
}

std::string charged_json(model::JsonWriter &whole)
{
	std::string json = whole.take();
	scheduling::charge_input(kInputCopies * json.size());
	scheduling::charge_json_tree(json);
	return json;
}

} /* namespace vecext::api */
