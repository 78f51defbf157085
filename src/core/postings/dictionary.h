/* dictionary.h: finds the lists of given terms, or reads whole pages of lists. */
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <span>

#include "core/postings/format.h"
#include "core/postings/source.h"
#include "core/postings/tree.h"

namespace vecext::postings {

/* Checks an entry, and that it follows the one before it. */
inline bool check_list(Source &source, const Subtree &leaf, const DictionaryPage &page, const List *list)
{
	if (list->key < leaf.first || list->key >= leaf.end || (list != page.begin() && list[-1].id() >= list->id()))
		return source.corrupt(leaf.block, "the keys of the dictionary are out of order");
	if (list->sign > Sign::kUnbounded || list->layout > Layout::kBareRuns || list->documents == 0 ||
		list->documents > source.segment().documents || !std::isfinite(list->greatest) || list->greatest <= 0)
		return source.corrupt(leaf.block, "an entry of the dictionary is invalid");
	return true;
}

template <class Use> bool with_dictionary_page(Source &source, const Subtree &leaf, const Use &use)
{
	return source.with_page(leaf.block, PageKind::kDictionary, [&](const uint8_t *content) {
		const auto &page = *reinterpret_cast<const DictionaryPage *>(content);
		return page.has_valid_count() ? use(page) : source.corrupt(leaf.block, "the number of entries is invalid");
	});
}

/* Checks a whole leaf and returns it, or null. The source must read through a CopyingReader. */
inline const DictionaryPage *read_dictionary_page(Source &source, const Subtree &leaf)
{
	const DictionaryPage *copy = nullptr;
	const bool ok = with_dictionary_page(source, leaf, [&](const DictionaryPage &page) {
		copy = &page;
		return std::all_of(page.begin(), page.end(),
						   [&](const List &list) { return check_list(source, leaf, page, &list); });
	});
	return ok ? copy : nullptr;
}

/* Calls use(list) in order until it fails. The source must read through a CopyingReader. */
template <class Use> bool for_each_list(Source &source, const Use &use)
{
	return for_each_leaf(source, dictionary_tree(source.segment()), [&](const Subtree &leaf) {
		const DictionaryPage *page = read_dictionary_page(source, leaf);
		return page != nullptr && std::all_of(page->begin(), page->end(), use);
	});
}

/* Calls found(i, list) for each list of keys[i], in order, while it holds a page. Keys ascend. A
 * key has at most kSigns lists, all on one leaf. No page is read twice. */
template <class Found> bool find_lists(Source &source, const uint32_t *keys, uint32_t count, const Found &found)
{
	uint32_t i = 0;
	uint64_t next_key = count > 0 ? keys[0] : UINT64_MAX;
	const auto has_next_key = [&](const Subtree &tree) { return next_key < tree.end; };
	const auto at_leaf = [&](const Subtree &leaf) {
		return with_dictionary_page(source, leaf, [&](const DictionaryPage &page) {
			for (const List *list = page.begin(); has_next_key(leaf); next_key = ++i < count ? keys[i] : UINT64_MAX) {
				list = std::partition_point(list, page.end(), [&](const List &other) { return other.key < keys[i]; });
				for (; list != page.end() && list->key == keys[i]; list++) {
					if (!check_list(source, leaf, page, list))
						return false;
					found(i, *list);
				}
			}
			return true;
		});
	};
	return walk_tree(source, dictionary_tree(source.segment()), has_next_key, at_leaf, next_key);
}

/* The same, but it holds no page during use(i, list), which returns false on failure. */
template <class Use> bool for_each_list_of(Source &source, std::span<const uint32_t> keys, const Use &use)
{
	constexpr size_t kKeysAtOnce = 64;
	for (size_t first = 0; first < keys.size(); first += kKeysAtOnce) {
		struct {
			size_t term;
			List list;
		} found[kKeysAtOnce * kSigns];
		size_t count = 0;
		const auto keep = [&](uint32_t i, const List &list) { found[count++] = {first + i, list}; };
		if (!find_lists(source, &keys[first], static_cast<uint32_t>(std::min(kKeysAtOnce, keys.size() - first)), keep))
			return false;
		for (size_t i = 0; i < count; i++)
			if (!use(found[i].term, found[i].list))
				return false;
	}
	return true;
}

} /* namespace vecext::postings */
