/* statistics.h: counts and samples the documents of a segment, so that dead ones can be left out of a score. */
#pragma once

#include <cstdint>
#include <span>

#include "vecext/postings/row_map.h"
#include "vecext/postings/text.h"

namespace vecext::postings {

/* A set of documents takes so many words. Document d has the bit d % 64 of the word d / 64. */
size_t document_set_words(const Segment &segment) noexcept;

/* As add_document_frequencies(), without the documents of a set. It reads the lists of the keys. */
Status add_frequencies_without(PageReader &reader, const Segment &segment, std::span<const uint32_t> keys,
							   const uint64_t *set, uint64_t *frequencies);

/* The sum of the lengths of a set of texts. */
Result<uint64_t> count_tokens(PageReader &reader, const Segment &segment, const uint64_t *set);

/* Takes ascending positions among the postings of a key, and replaces each by its document. */
Status find_documents(PageReader &reader, const Segment &segment, uint32_t key, std::span<uint32_t> positions);

/* Adds the length of each of these texts, which ascend, to its place in `lengths`. */
Status add_lengths(PageReader &reader, const Segment &segment, std::span<const uint32_t> documents, uint32_t *lengths);

Status find_rows(PageReader &reader, const Segment &segment, std::span<const uint32_t> documents, RowEntry *rows);

} /* namespace vecext::postings */
