/*
 * explain_lines.h: lines of EXPLAIN ANALYZE that both search methods show.
 */
#pragma once

#include "search/run/search_method.h"

namespace vecext::search {

template <class Number> void explain_count(const char *label, Number count, ExplainState *es)
{
	ExplainPropertyFloat(label, nullptr, static_cast<double>(count), 0, es);
}

inline void explain_strategies(const FilteredCounters &counters, const char *(*name_of)(Strategy), ExplainState *es)
{
	StringInfoData text;
	initStringInfo(&text);
	for (int i = 0; i <= static_cast<int>(Strategy::kTable); i++)
		if (counters.strategies >> i & 1)
			appendStringInfo(&text, "%s%s", text.len > 0 ? "; " : "", name_of(static_cast<Strategy>(i)));
	ExplainPropertyText("Strategy", text.data, es);
}

inline void explain_bitmap(const FilteredCounters &counters, ExplainState *es)
{
	if (counters.members >= 0)
		explain_count("Rows in Bitmap", counters.members, es);
}

inline void explain_checked_rows(const FilteredSearch &search, ExplainState *es)
{
	if (search.plan.quals == nullptr)
		return;
	explain_count("Rows Checked", search.counters.rows_checked, es);
	explain_count("Rows Matched", search.counters.rows_checked - search.counters.rows_rejected, es);
}

} /* namespace vecext::search */
