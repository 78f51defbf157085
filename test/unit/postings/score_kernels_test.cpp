/* score_kernels_test.cpp: each instruction set of this CPU computes what score_kernels.h says, within its arrays. */
#include <gtest/gtest.h>

#include <random>
#include <vector>

#include "core/postings/score_kernels.h"
#include "guarded_array.h"
#include "vecext/kernels.h"

namespace vecext::postings {
namespace {

std::vector<const ScoreKernels *> runnable_score_kernels()
{
	const InstructionSet before = kernels().set;
	std::vector<const ScoreKernels *> tables;
	for (const InstructionSet set : kInstructionSets)
		if (select_kernels(set))
			tables.push_back(&score_kernels());
	select_kernels(before);
	return tables;
}

/* The same random postings in both layouts. */
struct KernelCase {
	std::vector<uint16_t> scores, places;
	std::vector<uint64_t> words;
	std::vector<uint8_t> codes;
	uint16_t weight;

	explicit KernelCase(uint32_t seed) : words(seed % 23)
	{
		std::mt19937 random(seed);
		weight = seed % 7 == 0 ? UINT16_MAX : static_cast<uint16_t>(random() % 65'536 >> seed % 17);
		for (uint32_t place = 0; place < words.size() * kWordBits; place++) {
			scores.push_back(static_cast<uint16_t>(random()));
			if (random() % 64 >= seed % 65)
				continue;
			words[place / kWordBits] |= uint64_t{1} << place % kWordBits;
			places.push_back(static_cast<uint16_t>(place));
			codes.push_back(static_cast<uint8_t>(1 + random() % 255));
		}
	}

	std::vector<uint16_t> expected(bool adds, int extra) const
	{
		std::vector<uint16_t> result = scores;
		for (size_t i = 0; i < places.size(); i++)
			result[places[i]] += adds ? codes[i] * weight / 256 + extra : -((codes[i] - 1) * weight / 256);
		return result;
	}

	/* Gives the kernel only `count` codes, and returns how many it claims. */
	size_t apply_column(decltype(ScoreKernels::add_column) kernel, size_t count)
	{
		codes.resize(count + kCodeOverread, 0xff);
		GuardedArray<uint8_t> guarded(codes, Guard::kAtEnd);
		const ColumnSlice slice = {words.data(), guarded.data(), guarded.data() + count,
								   static_cast<uint32_t>(words.size())};
		return kernel(slice, weight, scores.data()) - slice.codes;
	}
};

TEST(ScoreKernels, ApplyColumns)
{
	for (const ScoreKernels *table : runnable_score_kernels())
		for (uint32_t seed = 0; seed < 400; seed++) {
			KernelCase test(seed);
			const bool adds = seed % 2 == 0;
			const auto kernel = adds ? table->add_column : table->subtract_column;
			const std::vector<uint16_t> expected = test.expected(adds, 0);
			const size_t count = test.places.size();
			ASSERT_EQ(test.apply_column(kernel, count), count) << seed;
			ASSERT_EQ(test.scores, expected) << seed;
			ASSERT_TRUE(count == 0 || test.apply_column(kernel, count / 2) > count / 2) << seed;
		}
}

TEST(ScoreKernels, ApplyRuns)
{
	for (const ScoreKernels *table : runnable_score_kernels())
		for (uint32_t seed = 0; seed < 400; seed++) {
			KernelCase test(seed);
			const bool adds = seed % 2 == 0;
			const std::vector<uint16_t> expected = test.expected(adds, 1);
			GuardedArray<uint8_t> codes(test.codes, Guard::kAtEnd);
			const postings::Run run = {test.places.data(), codes.data(), static_cast<uint32_t>(test.places.size())};
			(adds ? table->add_run : table->subtract_run)(run, test.weight, test.scores.data());
			ASSERT_EQ(test.scores, expected) << seed;
		}
}

TEST(ScoreKernels, FindScores)
{
	const std::vector<uint16_t> scores = KernelCase(22).scores;
	const auto end = static_cast<uint32_t>(scores.size());
	for (const ScoreKernels *table : runnable_score_kernels())
		for (const uint16_t least : std::vector<uint16_t>{0, 1, 32'767, 32'768, 65'000, 65'535, scores.back()}) {
			std::vector<uint16_t> expected, found(end);
			for (uint32_t place = kWordBits; place < end; place++)
				if (scores[place] >= least)
					expected.push_back(static_cast<uint16_t>(place));
			found.resize(table->find_scores(scores.data(), kWordBits, end, least, found.data()));
			ASSERT_EQ(found, expected) << least;
		}
}

} /* namespace */
} /* namespace vecext::postings */
