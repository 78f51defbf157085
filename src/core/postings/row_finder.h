/* row_finder.h: finds the rows of a search's documents, and decides whether the caller wants them. */
#pragma once

#include <cstdint>
#include <cstring>

#include "core/postings/segment_query.h"
#include "vecext/postings/row_map.h"
#include "vecext/postings/search.h"

namespace vecext::postings {

class RowFinder {
public:
	RowFinder(Arena arena, const SearchOptions &options, SearchCounters &counters)
		: arena_(arena), options_(&options), counters_(&counters)
	{
	}

	/* For documents in any order. */
	bool find(SegmentQuery &query, uint32_t document, RowEntry &entry)
	{
		counters_->rows_looked_up++;
		return with_map_page(query, document,
							 [&](const uint8_t *content) { entry = read_row(content, document % kRowsPerPage); });
	}

	/* For ascending documents. It keeps a copy of the page. */
	bool find_next(SegmentQuery &query, uint32_t document, RowEntry &entry)
	{
		counters_->rows_looked_up++;
		if (copied_query_ != &query || copied_page_ != document / kRowsPerPage) {
			if (!with_map_page(query, document, [&](const uint8_t *content) { memcpy(copy_, content, kPageBytes); }))
				return false;
			copied_query_ = &query;
			copied_page_ = document / kRowsPerPage;
		}
		entry = read_row(copy_, document % kRowsPerPage);
		return true;
	}

	void forget_copy() { copied_query_ = nullptr; }

	bool is_wanted(RowEntry entry)
	{
		if (entry.is_removed() || (entry.is_killed() && !options_->include_killed))
			return false;
		if (options_->accept == nullptr || options_->accept(options_->context, entry.row()))
			return true;
		counters_->rows_refused++;
		return false;
	}

private:
	template <class Use> bool with_map_page(SegmentQuery &query, uint32_t document, const Use &use)
	{
		const Block block = query.row_map_block(arena_, document);
		return block != kNoBlock && query.source().with_page(block, PageKind::kRowMap, [&](const uint8_t *content) {
			use(content);
			return true;
		});
	}

	Arena arena_;
	const SearchOptions *options_;
	SearchCounters *counters_;
	const SegmentQuery *copied_query_ = nullptr;
	uint32_t copied_page_ = 0;
	uint8_t copy_[kPageBytes];
};

} /* namespace vecext::postings */
