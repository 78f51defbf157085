/* segment.cpp: questions about a segment that need no memory of their own. */
#include "vecext/postings/segment.h"

#include "core/postings/dictionary.h"
#include "core/postings/source.h"
#include "core/postings/tree.h"
#include "core/postings/vocabulary.h"
#include "vecext/postings/row_map.h"

namespace vecext::postings {
namespace {

/* Pages of runs, columns and words all begin with their link. */
bool visit_chain(Source &source, Block block, PageKind kind, PageVisitor &visitor)
{
	const auto follow = [&](const uint8_t *content) {
		visitor.visit(block, kind);
		block = read_as<Block>(content);
		return true;
	};
	for (uint32_t length = 0; block != kNoBlock; length++) {
		if (length == source.segment().pages)
			return source.corrupt(block, "a chain of pages does not end");
		if (!source.with_page(block, kind, follow))
			return false;
	}
	return true;
}

bool visit_chains(Source &source, PageVisitor &visitor)
{
	Block words = kNoBlock;
	if (source.segment().has_vocabulary() &&
		!(find_word_leaf(source, "", words) && visit_chain(source, words, PageKind::kWords, visitor)))
		return false;
	bool runs_visited = false;
	return for_each_list(source, [&](const List &list) {
		if (list.layout == Layout::kColumn)
			return visit_chain(source, list.block, PageKind::kColumn, visitor);
		runs_visited = runs_visited || visit_chain(source, list.block, PageKind::kRuns, visitor);
		return runs_visited;
	});
}

} /* namespace */

Status add_document_frequencies(PageReader &reader, const Segment &segment, const uint32_t *keys, uint32_t count,
								uint64_t *frequencies)
{
	Status status;
	Source source(reader, segment, status);
	if (source.check_counts())
		find_lists(source, keys, count, [&](uint32_t i, const List &list) { frequencies[i] += list.documents; });
	return status;
}

Status visit_pages(PageReader &reader, const Segment &segment, PageVisitor &visitor)
{
	Status status;
	CopyingReader copies(reader);
	Source source(copies, segment, status);
	if (source.check_counts() && visit_tree(source, row_map_tree(segment), PageKind::kRowMap, visitor) &&
		visit_tree(source, dictionary_tree(segment), PageKind::kDictionary, visitor))
		visit_chains(source, visitor);
	return status;
}

Status find_row_map_blocks(PageReader &reader, const Segment &segment, Block *blocks)
{
	Status status;
	Source source(reader, segment, status);
	if (source.check_counts())
		list_row_map_blocks(source, blocks);
	return status;
}

} /* namespace vecext::postings */
