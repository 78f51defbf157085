/*
 * ivf_segment_fuzz.cpp: damaged segments of dense vectors must be refused or read within their bounds, and what
 * verifies must be usable.
 */
#include "../unit/ivf/dense_rows.h"
#include "fuzz_target.h"
#include "segment_damage.h"

namespace vecext::ivf {
namespace {

using fuzz::require;

void read_damaged(FuzzedDataProvider &input)
{
	static std::vector<Values> rows = draw_vectors(520, 5, 10, 1);
	static DenseRows index(Metric::kCosine, rows);
	if (index.segments.empty()) {
		rows.insert(rows.end(), {{}, Values(5, 0), Values(5, 1e20F)});
		require(index.add_segment(rows).is_ok() && index.segments[0].terms > 1, "there are several lists");
	}
	static const std::vector<postings::MemoryPages::Page> intact_pages = index.store.pages;
	static const postings::Segment intact = index.segments[0];
	index.store.pages = intact_pages;
	index.segments = {intact};
	const bool merges = input.ConsumeIntegral<uint8_t>() < 16;
	postings::damage(input, index.store.pages, index.segments[0]);

	const bool is_sound = index.verify().is_ok();
	std::vector<double> found;
	require(index.search(rows[1], {.wanted = 10, .nulls_first = true}, found).is_ok() || !is_sound,
			"a verified segment can be searched");
	if (merges)
		require(index.add_segment({}, {}, true).is_ok() || !is_sound, "a verified segment merges");
	index.store.check_idle();
}

} /* namespace */
} /* namespace vecext::ivf */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	FuzzedDataProvider input(data, size);
	vecext::ivf::read_damaged(input);
	return 0;
}
