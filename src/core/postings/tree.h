/* tree.h: walks the static trees above the dictionary and the row map. */
#pragma once

#include <cstdint>
#include <cstring>

#include "core/postings/format.h"
#include "core/postings/source.h"
#include "vecext/postings/row_map.h"

namespace vecext::postings {

/* A page and the range of keys below it. The keys of a row map are the numbers of its pages. */
struct Subtree {
	Block block;
	uint32_t height; /* 0 for a leaf */
	uint64_t first, end;
};

inline Subtree dictionary_tree(const Segment &segment)
{
	return {segment.dictionary, segment.dictionary_height, 0, segment.terms == 0 ? 0 : uint64_t{1} << 32};
}

inline Subtree row_map_tree(const Segment &segment)
{
	uint32_t height = 0;
	for (uint64_t leaves = 1; leaves < row_map_pages(segment); leaves *= BranchPage::kCapacity)
		height++;
	return {segment.row_map, height, 0, row_map_pages(segment)};
}

inline bool copy_branch(Source &source, const Subtree &tree, BranchPage &copy)
{
	return source.with_page(tree.block, PageKind::kBranch, [&](const uint8_t *content) {
		const auto &page = *reinterpret_cast<const BranchPage *>(content);
		if (!page.has_valid_count() || page.entries[0].first != tree.first)
			return source.corrupt(tree.block, "a branch does not match its parent");
		memcpy(&copy, content, page.size());
		return true;
	});
}

/* Calls at_leaf(subtree) in the order of keys. Skips each subtree for which enter(subtree) is
 * false. It holds no page during either call. */
template <class Enter, class AtLeaf>
bool walk_tree(Source &source, const Subtree &tree, const Enter &enter, const AtLeaf &at_leaf)
{
	if (tree.first == tree.end || !enter(tree))
		return true;
	if (tree.height == 0)
		return at_leaf(tree);
	BranchPage branch;
	branch.count = 0;
	if (!copy_branch(source, tree, branch))
		return false;
	for (uint32_t i = 0; i < branch.count; i++) {
		const Subtree child = {branch.entries[i].block, tree.height - 1, branch.entries[i].first,
							   i + 1 < branch.count ? branch.entries[i + 1].first : tree.end};
		if (child.first >= child.end || child.end > tree.end)
			return source.corrupt(tree.block, "the keys of a branch are out of order");
		if (!walk_tree(source, child, enter, at_leaf))
			return false;
	}
	return true;
}

template <class AtLeaf> bool for_each_leaf(Source &source, const Subtree &tree, const AtLeaf &at_leaf)
{
	const auto always = [](const Subtree &) { return true; };
	return walk_tree(source, tree, always, at_leaf);
}

/* Calls use(page number, block) for each page of the row map. */
template <class Use> bool for_each_row_map_page(Source &source, const Use &use)
{
	return for_each_leaf(source, row_map_tree(source.segment()), [&](const Subtree &leaf) {
		if (leaf.end != leaf.first + 1 || leaf.block == kNoBlock)
			return source.corrupt("the row map lacks a page");
		return use(static_cast<uint32_t>(leaf.first), leaf.block);
	});
}

inline bool list_row_map_blocks(Source &source, Block *blocks)
{
	return for_each_row_map_page(source, [&](uint32_t page, Block block) {
		blocks[page] = block;
		return true;
	});
}

/* Calls use(document, entry) for each document, while it holds a page. */
template <class Use> bool for_each_row(Source &source, const Use &use)
{
	return for_each_row_map_page(source, [&](uint32_t page, Block block) {
		return source.with_page(block, PageKind::kRowMap, [&](const uint8_t *content) {
			for (uint32_t slot = 0; slot < rows_on_page(source.segment(), page); slot++)
				use(page * kRowsPerPage + slot, read_row(content, slot));
			return true;
		});
	});
}

} /* namespace vecext::postings */
