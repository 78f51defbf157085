/*
 * graph_method.cpp: connects the plan node to the search of an hnsw index (filtered_search.h).
 */
#include "search/run/explain_lines.h"
#include "search/run/filtered_search.h"

namespace vecext::search {

namespace {

void begin_graph(FilteredSearch *search, Relation index)
{
	if (!IsMVCCSnapshot(search->plan.snapshot))
		elog(ERROR, "non-MVCC snapshots are not supported with hnsw");
	search->plan.index = hnsw::create_search(index);
	search->plan.index->reader.by_examples = search->plan.examples;
	search->plan.index->reader.by_cosine = search->plan.by_cosine;
}

void end_graph(FilteredSearch *search)
{
	end_table_scan(search);
	hnsw::destroy_search(search->plan.index);
}

bool distance_from_graph(const FilteredSearch &search, double *distance)
{
	if (search.plan.by_cosine && search.batch.coverage.odd_query != 0)
		return false; /* the search may have used another query */
	return distance_of_returned(search.plan, search.query, search.returned, distance);
}

void explain_ways(uint32 ways, ExplainState *es)
{
	StringInfoData text;
	initStringInfo(&text);
	for (int i = 0; ways >> i != 0; i++)
		if (ways >> i & 1)
			appendStringInfo(&text, "%s%s", text.len > 0 ? "; " : "", graph_way_text(static_cast<hnsw::GraphWay>(i)));
	ExplainPropertyText("Graph", text.data, es);
}

/* What was looked at on the way to the rows that passed. */
void explain_graph_effort(const FilteredSearch &search, ExplainState *es)
{
	const FilteredCounters &counters = search.counters;
	explain_ways(counters.ways, es);
	explain_bitmap(counters, es);
	if (search.bitmap.listed >= pg::Listed::kByPart)
		ExplainPropertyText("Bitmap", "read directly from payload indexes", es);
	explain_count("Nodes Visited", counters.nodes_visited, es);
	if (counters.codes > 0)
		explain_count("Codes Scored", counters.codes, es);
	explain_count("Distances Computed", counters.distances, es);
	if (counters.rescored > 0)
		explain_count("Rows Rescored", counters.rescored, es);
	explain_checked_rows(search, es);
	explain_count("Pending Rows Scanned", counters.pending_rows, es);
}

void explain_graph(FilteredSearch *search, ExplainState *es)
{
	count_stream(search);
	explain_strategies(search->counters, strategy_name, es);
	explain_count("ef", search->counters.ef, es);
	if (!search->plan.guarded)
		explain_graph_effort(*search, es);
	explain_count("Searches", search->counters.batches, es);
}

} /* namespace */

const SearchMethod kGraphMethod = {
	.begin = begin_graph,
	.end = end_graph,
	.forget_query = restart_search,
	.next_row = next_filtered_row,
	.distance = distance_from_graph,
	.explain = explain_graph,
};

} /* namespace vecext::search */
