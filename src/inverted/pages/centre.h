/*
 * centre.h: the centre that all codes of an index of dense vectors refer to.
 *
 * The first segment with vectors brings it, and it never changes. Until then, pending rows hold floats.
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

/* In the current memory context. Null if the index has no centre. Damage gives ErrorKind::kCorruption. */
Result<const ivf::Coder *> try_read_coder(Relation index, const MetaPage &meta);
/* The same, but damage raises an error. */
const ivf::Coder *read_coder(Relation index, const MetaPage &meta);

/* Writes the centre among the pages of a new segment. The caller stores the result when it publishes that. */
CentrePlace write_centre(postings::PageWriter &writer, uint64 segment, std::span<const uint8> centre);

uint32 centre_pages(const MetaPage &meta);

} /* namespace vecext::inverted */
