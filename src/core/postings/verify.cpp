/*
 * verify.cpp: reads a whole segment, recounts it, and sums a hash of each document's postings.
 *
 * A code depends only on the value and the list's step, however often it was merged. So the same
 * sum can be computed from the table's vector, without sorting the postings by document.
 */
#include "vecext/postings/verify.h"

#include <algorithm>
#include <new>

#include "core/postings/dictionary.h"
#include "core/postings/elements.h"
#include "core/postings/list_cursor.h"
#include "core/postings/segment_writer.h"
#include "core/postings/text_lengths.h"

namespace vecext::postings {
namespace {

/* The low 16 bits are 1, so a sum of these also counts the postings. */
uint64_t hash_posting(uint64_t list, uint8_t code)
{
	uint64_t hash = (list << 8 | code) * 0x9e3779b97f4a7c15;
	hash = (hash ^ hash >> 32) * 0xd6e8feb86659fd93;
	return (hash ^ hash >> 32) << 16 | 1;
}

class PostingSums final : public Digest {
public:
	PostingSums(Arena arena, uint32_t documents) : sums_(arena.allocate<uint64_t>(documents)), documents_(documents)
	{
		std::fill_n(sums_, documents, 0);
		lists_.init(arena, 0);
	}

	bool add_list(Source &source, const List &list)
	{
		const uint64_t id = list.id();
		lists_.push_back({id, list.greatest});
		return for_each_posting(source, list, [&](uint32_t document, uint8_t code) {
			sums_[document] += hash_posting(id, code);
			tokens_ += list.key < kLengthKeys ? tokens_of_codes(list, code) : 0;
		});
	}

	uint64_t tokens() const { return tokens_; }

	uint16_t length(uint32_t document) const { return static_cast<uint16_t>(sums_[document]); }

	bool matches(uint32_t document, Similarity similarity, VectorView vector) const override
	{
		const Elements elements(similarity, vector);
		const Known *list = lists_.begin();
		uint64_t sum = 0;
		for (uint32_t i = 0; i < vector.count; i++) {
			const uint64_t id = list_id(vector.keys[i], elements.sign(i));
			list = std::partition_point(list, lists_.end(), [&](const Known &other) { return other.id < id; });
			if (list == lists_.end() || list->id != id || elements.magnitude(i) > list->greatest)
				return false;
			sum += hash_posting(id, code_of(elements.magnitude(i), 1 / step_of(list->greatest)));
		}
		return document < documents_ && sum == sums_[document];
	}

private:
	struct Known {
		uint64_t id;
		float greatest;
	};

	uint64_t *sums_;
	uint32_t documents_;
	uint64_t tokens_ = 0;
	ArenaVector<Known> lists_;
};

bool verify_lists(Source &source, Similarity similarity, PostingSums &sums)
{
	Segment found{};
	ListTotals totals;
	const auto add = [&](const List &list) {
		totals.add(list, found);
		return sums.add_list(source, list);
	};
	if (!for_each_list(source, add))
		return false;
	const Segment &segment = source.segment();
	if (found.terms != segment.terms || found.columns != segment.columns)
		return source.corrupt("the number of terms or columns is wrong");
	const bool sum_matches =
		similarity == Similarity::kBm25 ? sums.tokens() == segment.tokens : found.squares == segment.squares;
	if (found.postings != segment.postings || !sum_matches)
		return source.corrupt("the number of postings is wrong");
	return found.flags == (segment.flags & ~Segment::kVocabulary) ||
		   source.corrupt("the flag for extreme norms is wrong");
}

bool verify_rows(Source &source, const PostingSums &sums)
{
	uint32_t nulls = 0, empties = 0;
	uint16_t longest = 0;
	bool flags_match = true;
	const auto add = [&](uint32_t document, RowEntry entry) {
		nulls += entry.is_null() ? 1 : 0;
		empties += entry.is_empty() ? 1 : 0;
		longest = std::max(longest, sums.length(document));
		flags_match = flags_match && (sums.length(document) == 0) == (entry.is_null() || entry.is_empty());
	};
	if (!for_each_row(source, add))
		return false;
	if (!flags_match)
		return source.corrupt("the flags of a row do not match its postings");
	if (nulls != source.segment().nulls || empties != source.segment().empties)
		return source.corrupt("the number of NULL or empty vectors is wrong");
	return longest <= source.segment().longest || source.corrupt("a document has too many postings");
}

struct PageCounter final : PageVisitor {
	uint64_t pages = 0;
	void visit(Block, PageKind) override { pages++; }
};

} /* namespace */

Result<const Digest *> verify_segment(Arena arena, PageReader &reader, const Segment &segment, Similarity similarity)
{
	PageCounter counter;
	Status status = visit_pages(reader, segment, counter);
	CopyingReader copies(reader);
	Source source(copies, segment, status);
	if (status.is_ok() && counter.pages != segment.pages)
		source.corrupt("the number of pages is wrong");
	if (!status.is_ok())
		return status;

	auto *sums = new (arena.allocate<PostingSums>(1)) PostingSums(arena, segment.documents);
	if (!verify_lists(source, similarity, *sums) || !verify_rows(source, *sums) ||
		(segment.has_vocabulary() && !verify_vocabulary(arena, source)))
		return status;
	return sums;
}

} /* namespace vecext::postings */
