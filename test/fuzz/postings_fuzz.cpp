/*
 * postings_fuzz.cpp: segments of the inverted index. The first byte chooses one of two tests.
 *
 * Damaged pages must be refused or read within their bounds, and what verifies must be usable.
 * Vectors of arbitrary floats must get bounds that the operator's distances keep.
 */
#include <fuzzer/FuzzedDataProvider.h>

#include <bit>

#include "../unit/postings/corpus.h"
#include "fuzz_target.h"
#include "segment_damage.h"
#include "vecext/postings/verify.h"

namespace vecext::postings {
namespace {

using fuzz::require;

/* A small segment with every kind of page, and with branches in both trees. */
Corpus make_intact()
{
	std::vector<OwnedVector> vectors(2'800, {{0}, {1}});
	for (uint32_t key = 1; key < 420; key++)
		vectors[key * 5].add(key, key % 2 == 0 ? 2 : -2);
	vectors[1] = {};
	vectors[2] = {{}, {}, true};
	Corpus corpus;
	corpus.add_segment(vectors);
	corpus.vectors.clear();
	require(corpus.segments[0].columns == 1 && corpus.segments[0].dictionary_height == 1, "all kinds of pages exist");
	return corpus;
}

void read_damaged(FuzzedDataProvider &input, Similarity similarity)
{
	static const Corpus intact = make_intact();
	Corpus corpus = intact;
	corpus.similarity = similarity;
	const OwnedVector query = {{0, 1, 2, 419}, {input.ConsumeBool() ? 1.0f : -1.0f, 1, 2, -3}};
	damage(input, corpus.store.pages, corpus.segments[0]);

	const auto verifies = [&] {
		return verify_segment(corpus.store.arena(), corpus.store, corpus.segments[0], corpus.similarity).is_ok();
	};
	const bool is_sound = verifies();
	const TextTerm terms[] = {{419, 3}, {6, 2}, {0, 1}};
	const OwnedVector keys = {{0, 6, 419}, {1, 1, 1}};
	Search &search = input.ConsumeBool() ? corpus.search(query) : corpus.search({terms, 0.3f, 0.1f}, keys.view());
	Candidate candidate{};
	for (int left = 20; left > 0 && search.next(&candidate);)
		left--;
	require(!is_sound || search.status().is_ok(), "a verified segment can be searched");
	const bool merges = corpus.merge().is_ok();
	require(!is_sound || (merges && verifies()), "a verified segment merges into a sound one");
	corpus.store.check_idle();
}

OwnedVector consume_vector(FuzzedDataProvider &input)
{
	OwnedVector vector;
	for (unsigned keys = input.ConsumeIntegral<uint8_t>(); keys != 0; keys &= keys - 1) {
		const auto value = std::bit_cast<float>(input.ConsumeIntegral<uint32_t>());
		if (std::isfinite(value) && value != 0)
			vector.add(std::countr_zero(keys), value);
	}
	return vector;
}

void check_bounds(FuzzedDataProvider &input, Similarity similarity)
{
	Corpus corpus;
	corpus.similarity = similarity;
	const OwnedVector query = consume_vector(input);
	for (int i = 0; i < 2; i++)
		corpus.add_segment({consume_vector(input), consume_vector(input)});
	require(corpus.merge().is_ok(), "built segments merge");

	const std::vector<Candidate> candidates = read_all(corpus.search(query));
	require(candidates.size() == corpus.vectors.size(), "every document is returned");
	for (const Candidate &candidate : candidates)
		require(is_at_most(candidate.bound, corpus.distance(candidate.row.block, query)), "the bound holds");
}

} /* namespace */
} /* namespace vecext::postings */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	namespace postings = vecext::postings;
	if (size == 0)
		return 0;
	FuzzedDataProvider input(data + 1, size - 1);
	const auto similarity = static_cast<postings::Similarity>(data[0] & 1);
	if ((data[0] & 2) == 0)
		postings::read_damaged(input, similarity);
	else
		postings::check_bounds(input, similarity);
	return 0;
}
