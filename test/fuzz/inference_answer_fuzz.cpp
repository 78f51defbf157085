/*
 * inference_answer_fuzz.cpp: any answer of an inference service is refused, or has a valid vector for each input.
 */
#include <simdjson.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "fuzz_target.h"
#include "inference/protocols.h"
#include "model/error.h"

namespace {

using namespace vecext;
using fuzz::require;

void check_vector(const model::Vector &vector)
{
	if (const auto *sparse = std::get_if<model::SparseVector>(&vector)) {
		require(sparse->indices.size() == sparse->values.size(), "each index has a value");
		require(std::ranges::adjacent_find(sparse->indices, std::greater_equal()) == sparse->indices.end(),
				"indices ascend");
	} else if (const auto *multi = std::get_if<model::MultiVector>(&vector)) {
		require(multi->rows() > 0 && multi->rows() * multi->dimension == multi->values.size(), "rows are whole");
	} else {
		const auto &dense = std::get<model::DenseVector>(vector);
		require(!dense.empty() && std::ranges::all_of(dense, [](float x) { return std::isfinite(x); }),
				"it has finite numbers");
	}
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string body(data, data + size);
	const model::InferenceInput input;
	const std::array batch{&input, &input};
	for (const auto read : {inference::read_qdrant_answer, inference::read_openai_answer}) {
		try {
			const inference::Embeddings embeddings = read(body, batch);
			require(embeddings.vectors.size() == batch.size(), "each input has a vector");
			std::ranges::for_each(embeddings.vectors, check_vector);
		} catch (const model::Error &error) {
			require(error.kind() == model::ErrorKind::kInternal, "the client is not blamed");
		}
	}
	const std::string complaint = inference::complaint_in(body, "key");
	require(simdjson::validate_utf8(complaint) && complaint.find("key") == std::string::npos,
			"a complaint can be shown");
	return 0;
}
