/*
 * bm25_fuzz.cpp: the options of BM25 on the first line, then a text. Whatever is accepted
 * becomes a valid sparse vector.
 */
#include <algorithm>

#include "fuzz_target.h"
#include "vecext/bm25.h"
#include "vecext/sparse_limits.h"

using namespace vecext;
using namespace vecext::fuzz;

namespace {

void encode(const bm25::Options &options, bm25::Role role, std::string_view text, Arena arena)
{
	bm25::Encoder encoder(options, role, text, arena);
	while (!encoder.done())
		if (const Status status = encoder.advance(); !status.is_ok())
			return require_input_error(status);

	std::vector<uint32_t> indices(encoder.size());
	std::vector<float> weights(encoder.size());
	if (const Status status = encoder.write(indices.data(), weights.data()); !status.is_ok())
		return require_input_error(status);
	require(check_sparse_element_count(encoder.size(), kWideSparseDimensions).is_ok(), "the count is possible");
	require(check_sparse_indices(indices.data(), indices.size(), kWideSparseDimensions).is_ok(), "indices ascend");
	require(check_sparse_values(weights.data(), weights.size()).is_ok(), "weights are finite");
	require(std::ranges::all_of(weights, [](float weight) { return weight > 0; }), "weights are positive");
}

} /* namespace */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string_view input(reinterpret_cast<const char *>(data), size);
	const std::string_view json = input.substr(0, input.find('\n'));
	MallocArena memory;
	bm25::Options options;
	const Status status = bm25::read_options(json, bm25::UnknownOptions::kRefuse, memory.arena(), &options);
	if (!status.is_ok()) {
		require(status.kind() == ErrorKind::kInvalidParameter, "bad options are invalid parameters");
		return 0;
	}
	for (const bm25::Role role : {bm25::Role::kDocument, bm25::Role::kQuery})
		encode(options, role, input.substr(json.size()), memory.arena());
	return 0;
}
