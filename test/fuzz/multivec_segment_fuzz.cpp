/*
 * multivec_segment_fuzz.cpp: damaged segments of multivectors must be refused or read within their
 * bounds, and what verifies must be usable.
 */
#include "../unit/multivector/points.h"
#include "fuzz_target.h"
#include "segment_damage.h"

namespace vecext::multivector {
namespace {

using fuzz::require;

/* Little memory gives few centroids, which keeps a merge quick. */
Points make_intact()
{
	std::mt19937 random(1);
	std::vector<OwnedRows> values(270);
	for (size_t i = 0; i < values.size(); i++)
		values[i] = draw_rows(random, i % 100 == 0 ? 0 : 1 + i % 5, 3);
	Points points;
	points.add_segment(values, 1);
	points.values.clear();
	require(points.segments[0].terms > 0 && points.segments[0].pages == 8, "all kinds of pages exist");
	return points;
}

void read_damaged(FuzzedDataProvider &input)
{
	static const Points intact = make_intact();
	Points points = intact;
	const bool merges = input.ConsumeIntegral<uint8_t>() < 16;
	postings::damage(input, points.store.pages, points.segments[0]);

	const bool is_sound = points.verify().is_ok();
	Shortlist found = {};
	require(points.list({{1, -2, 3}, 3}, 10, found).is_ok() || !is_sound, "a verified segment can be searched");
	for (const ListedDocument &document : found.documents)
		require(!std::isnan(document.estimate), "estimates can be sorted");
	if (merges)
		require((points.merge().is_ok() && points.verify().is_ok()) || !is_sound, "a verified segment merges");
	points.store.check_idle();
}

} /* namespace */
} /* namespace vecext::multivector */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	FuzzedDataProvider input(data, size);
	vecext::multivector::read_damaged(input);
	return 0;
}
