/* beam_test.cpp: a beam that stretches beyond ef. */
#include "vecext/hnsw/search.h"

#include <gtest/gtest.h>

#include <vector>

namespace vecext::hnsw {
namespace {

/* A beam with ef 3 and room for 6, which was offered the distances 1 to 8. */
class StretchedBeam : public testing::Test {
protected:
	void SetUp() override
	{
		beam.init(memory.arena());
		beam.reset(3, 6);
		Candidate dropped;
		for (uint32_t id = 8; id >= 1; id--)
			beam.insert(static_cast<float>(id), id, &dropped);
	}
	std::vector<uint32_t> cut(uint32_t k, float margin)
	{
		std::vector<uint32_t> ids;
		beam.cut(k, margin, [&](const Candidate &dropped) { ids.push_back(dropped.id); });
		return ids;
	}

	MallocArena memory;
	Beam beam;
};

TEST_F(StretchedBeam, KeepsWhatIsWithinTheMargin)
{
	EXPECT_EQ(cut(2, 2.5f), (std::vector<uint32_t>{6, 5}));
	EXPECT_EQ(beam.threshold(), 4.5f);
}

TEST_F(StretchedBeam, StaysBetweenEfAndItsRoom)
{
	EXPECT_TRUE(cut(1, 100).empty());
	EXPECT_EQ(beam.threshold(), 6);
	EXPECT_EQ(cut(1, 0).size(), 3u);
	EXPECT_EQ(beam.threshold(), 3);
}

TEST_F(StretchedBeam, DropsOnlyWhatWaits)
{
	Candidate best;
	for (int i = 0; i < 5; i++)
		ASSERT_TRUE(beam.pop(&best));
	EXPECT_EQ(cut(1, 0), std::vector<uint32_t>{6});
	EXPECT_FALSE(beam.pop(&best));
}

} /* namespace */
} /* namespace vecext::hnsw */
