/*
 * centre.h: the centre that the codes of an index of dense vectors refer to.
 *
 * The first segment with vectors brings it. Until then, pending rows hold floats. When it no longer fits the rows, a
 * merge replaces it. The former centre stays until all its codes are replaced too.
 */
#pragma once

#include "inverted/pages/pages.h"
#include "vecext/ivf/codes.h"

namespace vecext::inverted {

/* With fewer rows the centre could be a poor one, so they stay pending. */
constexpr uint64 kFewestRowsForCentre = 64;

inline Metric dense_metric(postings::Similarity similarity)
{
	if (similarity == postings::Similarity::kL2)
		return Metric::kL2;
	return similarity == postings::Similarity::kCosine ? Metric::kCosine : Metric::kInnerProduct;
}

struct Coders {
	const ivf::Coder *current, *former; /* null if the index has no such centre */

	const ivf::Coder *of(const MetaPage &meta, const Segment &segment) const
	{
		return meta.has_former_codes(segment) ? former : current;
	}
};

/* In the current memory context. A merge may have freed the pages, and then postings::is_missing_page() holds. */
Result<Coders> try_read_coders(Relation index, const MetaPage &meta);
/* The same, but it raises an error after damage, and renews `meta` after such a merge. */
Coders read_coders(Relation index, MetaPage &meta);

/* Writes the centre among the pages of a merge. The caller stores the result when it publishes that. */
CentrePlace write_centre(postings::PageWriter &writer, uint64 segment, std::span<const uint8> centre);

/* Of both centres. */
uint32 centre_pages(const MetaPage &meta);

/* Of the segments, dead ones included. */
uint64 rows_with_vectors(const MetaPage &meta);

/* Whether so many rows have come since the last survey that the centre may no longer fit. `appended` counts all rows
 * that were ever pending. */
bool is_survey_due(const MetaPage &meta, uint64 appended);

} /* namespace vecext::inverted */
