/*
 * bm25_fuzz.cpp: the options of BM25 on the first line, then a text. Whatever is accepted
 * becomes a valid sparse vector. The first line may also be a textquery, which must survive
 * printing, and whose score no index may underestimate.
 */
#include <algorithm>
#include <cmath>

#include "fuzz_target.h"
#include "vecext/bm25.h"
#include "vecext/sparse_limits.h"
#include "vecext/textquery.h"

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

void score(std::string_view json, std::string_view text, Arena arena)
{
	const Result<bm25::TextQuery> query = bm25::parse_query(json, arena);
	filter::TextOptions tokens;
	if (!query.is_ok() || !bm25::read_parameters(query.value().parameters, arena, &tokens).is_ok())
		return;
	const std::string_view printed = bm25::print_query(query.value(), arena);
	const Result<bm25::TextQuery> again = bm25::parse_query(printed, arena);
	require(again.is_ok() && bm25::print_query(again.value(), arena) == printed, "a query survives printing");

	bm25::TextScorer scorer(query.value(), tokens, arena);
	scorer.add(text);
	require(std::isfinite(scorer.score()), "a score is finite");
	require(scorer.score() > 0 ? !scorer.common_terms().empty() || !query.value().synonyms.empty()
							   : scorer.common_terms().empty(),
			"only a term or a synonym gives a score, and each term does");
	bm25::TextVector counts(tokens, arena);
	postings::VectorView vector{};
	if (counts.add(text).is_ok() && counts.finish(&vector).is_ok())
		require(scorer.scoring().bound(vector) >= scorer.score(), "the bound holds");
}

} /* namespace */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string_view input(reinterpret_cast<const char *>(data), size);
	const std::string_view json = input.substr(0, input.find('\n'));
	MallocArena memory;
	score(json, input.substr(json.size()), memory.arena());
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
