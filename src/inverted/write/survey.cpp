/*
 * survey.cpp: see survey.h.
 */
#include <algorithm>
#include <cmath>

#include "inverted/write/survey.h"

#include "inverted/pages/segment_reader.h"
#include "inverted/write/table_rows.h"
#include "pg/error.h"
#include "vecext/ivf/inspect.h"

namespace vecext::inverted {

namespace {

/* A new centre costs as much as a build. From this misfit on, searches take about a quarter more. */
constexpr double kMostMisfit = 1.4;

ivf::CodeSample draw_sample(Relation index, const MetaPage &meta, Coders coders)
{
	const Arena arena = pg::context_arena(CurrentMemoryContext);
	const double share = rows_to_sample(meta.dimensions) / static_cast<double>(rows_with_vectors(meta));
	ivf::CodeSample sample;
	sample.rows.init(arena, 0);
	sample.codes.init(arena, 0);
	SegmentReader reader(index, meta);
	for (const Segment &segment : meta.segments.all())
		if (const ivf::Coder *coder = coders.of(meta, segment); coder != nullptr) {
			const double count = std::round(share * (segment.documents - segment.nulls - segment.empties));
			const auto draws = static_cast<uint32>(std::min<double>(count, segment.documents));
			raise_if_damaged(index, ivf::sample_codes(arena, reader, segment, *coder, draws, sample));
		}
	return sample;
}

void keep_staying_rows(TableRows &table, ivf::CodeSample &sample, Size code_bytes)
{
	uint32 kept = 0;
	for (uint32 i = 0; i < sample.rows.size(); i++)
		if (table.stays(sample.rows[i])) {
			memmove(&sample.codes[kept * code_bytes], &sample.codes[i * code_bytes], code_bytes);
			sample.rows[kept++] = sample.rows[i];
		}
	sample.rows.resize(kept);
	sample.codes.resize(kept * code_bytes);
}

/* The rows themselves have the last word, because a poor centre blurs the codes. */
std::span<const uint8> learn_better_centre(TableRows &table, const ivf::CodeSample &sample, const ivf::Coder &coder)
{
	const uint32 dimensions = coder.dimensions();
	auto *first = static_cast<float *>(palloc(sizeof(float) * dimensions * sample.rows.size())), *end = first;
	for (const postings::Row row : sample.rows)
		if (IndexedValue value = {};
			table.read(row, &value) && value.dimensions == dimensions && value.dense.kind == ivf::RowKind::kCoded)
			end = std::ranges::copy(value.dense.values, end).out;
	if (!(pg::value_or_raise(coder.misfit({first, end})) > kMostMisfit))
		return {};
	const std::span centre(static_cast<uint8 *>(palloc(ivf::centre_bytes(dimensions))), ivf::centre_bytes(dimensions));
	pg::raise_if_error(ivf::learn_centre(coder.metric(), dimensions, {first, end}, centre.data()));
	return centre;
}

} /* namespace */

uint32 rows_to_sample(uint32 dimensions)
{
	constexpr uint32 kMostRows = 256, kMostValues = 1 << 20;
	return std::min(kMostRows, kMostValues / dimensions);
}

Survey take_survey(Relation index)
{
	MetaPage meta = read_meta(index);
	if (rows_with_vectors(meta) == 0)
		return {};
	const Coders coders = read_coders(index, meta);
	ivf::CodeSample sample = draw_sample(index, meta, coders);
	TableRows table(index);
	const double drawn = sample.rows.size();
	keep_staying_rows(table, sample, ivf::fine_code_bytes(meta.dimensions));
	Survey survey = {.staying_share = drawn > 0 ? sample.rows.size() / drawn : 1};
	survey.misfits = !meta.has_former_centre() && coders.current != nullptr &&
					 pg::value_or_raise(coders.current->misfit_of_codes(sample.codes)) > kMostMisfit;
	if (survey.misfits && TableRows::can_read(index)) {
		survey.better_centre = learn_better_centre(table, sample, *coders.current);
		survey.misfits = !survey.better_centre.empty();
	}
	table.close();
	return survey;
}

} /* namespace vecext::inverted */
