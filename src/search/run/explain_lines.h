/*
 * explain_lines.h: lines of EXPLAIN ANALYZE that all search methods show.
 */
#pragma once

#include "search/run/search_state.h"

namespace vecext::search {

template <class Number> void explain_count(const char *label, Number count, ExplainState *es)
{
	ExplainPropertyFloat(label, nullptr, static_cast<double>(count), 0, es);
}

/* `index_part` is what the strategies read that are not exact, such as "graph". */
inline void explain_strategies(const FilteredSearch &search, const char *index_part, ExplainState *es)
{
	constexpr const char *kNames[] = {"",
									  ", filter evaluated on rows met",
									  ", steered by bitmap",
									  ", among matching rows",
									  "exact over bitmap",
									  "exact over table"};
	StringInfoData text;
	initStringInfo(&text);
	for (int i = 0; i <= static_cast<int>(Strategy::kTable); i++)
		if (search.strategies >> i & 1)
			appendStringInfo(&text, "%s%s%s", text.len > 0 ? "; " : "",
							 is_exact(static_cast<Strategy>(i)) ? "" : index_part, kNames[i]);
	ExplainPropertyText("Strategy", text.data, es);
}

inline void explain_bitmap(const PlanBitmap &bitmap, ExplainState *es)
{
	if (bitmap.last_count >= 0)
		explain_count("Rows in Bitmap", bitmap.last_count, es);
	if (bitmap.listed >= pg::Listed::kByPart)
		ExplainPropertyText("Bitmap", "read directly from payload indexes", es);
}

inline void explain_rows_read(const FilteredSearch &search, ExplainState *es)
{
	const candidates::SearchStats &stats = search.stats;
	explain_count("Distances Computed", stats.distances, es);
	if (stats.rescored > 0)
		explain_count("Rows Rescored", stats.rescored, es);
	if (search.plan.quals != nullptr) {
		explain_count("Rows Checked", stats.rows_checked, es);
		explain_count("Rows Matched", stats.rows_checked - stats.rows_rejected, es);
	}
	explain_count("Pending Rows Scanned", stats.pending_rows, es);
}

} /* namespace vecext::search */
