/* text.cpp: the lengths of texts, and the statistics of a segment of them. See vecext/postings/text.h. */
#include "vecext/postings/text.h"

#include <algorithm>

#include "core/postings/dictionary.h"
#include "core/postings/list_cursor.h"
#include "core/postings/text_lengths.h"

namespace vecext::postings {
namespace {

/* Calls use(document, code) for each posting of the key. */
template <class Use> bool for_each_posting_of(Source &source, uint32_t key, List &list, const Use &use)
{
	list.documents = 0;
	return find_lists(source, &key, 1, [&](uint32_t, const List &found) { list = found; }) &&
		   (list.documents == 0 || for_each_posting(source, list, use));
}

bool count_chosen(Source &source, std::span<const uint32_t> keys, const bool *counted, uint64_t *frequencies,
				  TextTotals *totals)
{
	List list{};
	for (uint32_t key = 0; key < kLengthKeys; key++) {
		const auto add = [&](uint32_t document, uint8_t code) {
			totals->documents += counted[document] && key == 0 ? 1 : 0;
			totals->tokens += counted[document] ? tokens_of_codes(list, code) : 0;
		};
		if (!for_each_posting_of(source, key, list, add))
			return false;
	}
	for (size_t i = 0; i < keys.size(); i++) {
		const auto add = [&](uint32_t document, uint8_t) { frequencies[i] += counted[document] ? 1 : 0; };
		if (!for_each_posting_of(source, keys[i], list, add))
			return false;
	}
	return true;
}

} /* namespace */

uint32_t write_length(uint32_t length, uint32_t *keys, float *values) noexcept
{
	uint32_t count = 0;
	for (uint32_t key = 0; length > 0 && key < kLengthKeys; key++) {
		const uint32_t digit = key == 0 ? (length - 1) % kGreatestCount + 1 : length % kGreatestCount;
		length = (length - digit) / kGreatestCount;
		keys[count] = key;
		values[count] = static_cast<float>(digit);
		count += digit > 0 ? 1 : 0;
	}
	return count;
}

uint32_t length_of(VectorView text) noexcept
{
	uint32_t length = 0;
	for (uint32_t i = 0; i < text.count && text.keys[i] < kLengthKeys; i++)
		length += whole_count(text.values[i]) * tokens_per_digit(text.keys[i]);
	return length;
}

float TextScoring::bound(VectorView text) const noexcept
{
	const float text_norm = norm(length_of(text));
	const uint32_t *const end = text.keys + text.count;
	float score = 0;
	for (const TextTerm &term : terms)
		if (const uint32_t *at = std::lower_bound(text.keys, end, term.key); at != end && *at == term.key)
			score += term_score(term.weight, greatest_count(text.values[at - text.keys]), text_norm);
	return score;
}

Status add_text_counts(PageReader &reader, const Segment &segment, std::span<const uint32_t> keys, const bool *counted,
					   uint64_t *frequencies, TextTotals *totals)
{
	if (counted == nullptr) {
		totals->documents += segment.documents - segment.nulls - segment.empties;
		totals->tokens += segment.tokens;
		return add_document_frequencies(reader, segment, keys.data(), static_cast<uint32_t>(keys.size()), frequencies);
	}
	Status status;
	Source source(reader, segment, status);
	if (source.check_counts())
		count_chosen(source, keys, counted, frequencies, totals);
	return status;
}

} /* namespace vecext::postings */
