/* tree.h: walks the static trees above the dictionary and the row map. */
#pragma once

#include <algorithm>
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

/* A tree whose keys are the numbers of its leaves, at most 2^32. All branches but the last ones are full. */
inline Subtree numbered_tree(Block root, uint64_t pages)
{
	uint32_t height = 0;
	for (uint64_t leaves = 1; leaves < pages; leaves *= BranchPage::kCapacity)
		height++;
	return {root, height, 0, pages};
}

inline Subtree row_map_tree(const Segment &segment)
{
	return numbered_tree(segment.row_map, row_map_pages(segment));
}

/* Finds a leaf of such a tree without searching or copying, or the branch at some height above it. */
inline bool find_numbered_page(Source &source, const Subtree &tree, uint64_t page, Block &block, uint32_t height = 0)
{
	uint64_t leaves = 1; /* below each child */
	for (uint32_t level = 1; level < tree.height; level++)
		leaves *= BranchPage::kCapacity;
	const auto descend = [&](const uint8_t *content) {
		const auto &branch = *reinterpret_cast<const BranchPage *>(content);
		const uint64_t child = page / leaves % BranchPage::kCapacity;
		if (child >= branch.count || branch.entries[child].first != page - page % leaves)
			return source.corrupt(block, "a branch lacks a page");
		block = branch.entries[child].block;
		return true;
	};
	block = tree.block;
	for (uint32_t level = height; level < tree.height; level++, leaves /= BranchPage::kCapacity)
		if (!source.with_page(block, PageKind::kBranch, descend))
			return false;
	return true;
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

/* The last child from `first` on that begins at or before the key; else `first`. */
inline uint32_t child_for(const BranchPage &branch, uint32_t first, uint64_t key)
{
	if (first + 1 >= branch.count || branch.entries[first + 1].first > key)
		return first;
	const auto begins_before = [key](const Child &child) { return child.first <= key; };
	return static_cast<uint32_t>(std::partition_point(branch.begin() + first + 1, branch.end(), begins_before) -
								 branch.begin() - 1);
}

/* Calls at_leaf(subtree) in the order of keys. Skips each subtree for which enter(subtree) is
 * false. It holds no page during either call. `next_key` may name a key before which nothing is
 * wanted, and at_leaf may raise it. */
template <class Enter, class AtLeaf>
bool walk_tree(Source &source, const Subtree &tree, const Enter &enter, const AtLeaf &at_leaf,
			   const uint64_t &next_key = 0)
{
	if (tree.first == tree.end || !enter(tree))
		return true;
	if (tree.height == 0)
		return at_leaf(tree);
	BranchPage branch;
	branch.count = 0;
	if (!copy_branch(source, tree, branch))
		return false;
	for (uint32_t i = 0; (i = child_for(branch, i, next_key)) < branch.count; i++) {
		const Subtree child = {branch.entries[i].block, tree.height - 1, branch.entries[i].first,
							   i + 1 < branch.count ? branch.entries[i + 1].first : tree.end};
		if (child.first >= child.end || child.end > tree.end)
			return source.corrupt(tree.block, "the keys of a branch are out of order");
		if (child.height == 0 ? enter(child) && !at_leaf(child) : !walk_tree(source, child, enter, at_leaf, next_key))
			return false;
	}
	return true;
}

template <class AtLeaf> bool for_each_leaf(Source &source, const Subtree &tree, const AtLeaf &at_leaf)
{
	const auto always = [](const Subtree &) { return true; };
	return walk_tree(source, tree, always, at_leaf);
}

inline bool visit_tree(Source &source, const Subtree &root, PageKind leaf_kind, PageVisitor &visitor)
{
	const auto visit = [&](const Subtree &tree) {
		visitor.visit(tree.block, tree.height == 0 ? leaf_kind : PageKind::kBranch);
		return true;
	};
	return walk_tree(source, root, visit, [](const Subtree &) { return true; });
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

/* The same while it holds no page, until `use` returns false. */
template <class Use> bool for_each_copied_row(Source &source, const Use &use)
{
	return for_each_row_map_page(source, [&](uint32_t page, Block block) {
		uint8_t copy[kPageBytes];
		const auto take_copy = [&](const uint8_t *content) { return memcpy(copy, content, kPageBytes) != nullptr; };
		if (!source.with_page(block, PageKind::kRowMap, take_copy))
			return false;
		for (uint32_t slot = 0; slot < rows_on_page(source.segment(), page); slot++)
			if (!use(page * kRowsPerPage + slot, read_row(copy, slot)))
				return false;
		return true;
	});
}

} /* namespace vecext::postings */
