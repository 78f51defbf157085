/*
 * graph_watch.cpp: see graph_watch.h.
 */
#include "collection/graph_watch.h"

#include <spdlog/spdlog.h>

#include "collection/table_of_content.h"

namespace vecext::collection {

GraphWatch::GraphWatch(const TableOfContent &toc, Apply apply) : toc_(toc), apply_(std::move(apply))
{
	task_.start({"graph watch", std::chrono::seconds(1), logging::Failures::kExpected}, [this] { look(); });
}

void GraphWatch::look()
{
	constexpr std::chrono::seconds kTimeout{2}, kPauseAfterFailure{30};
	DiskGraphs graphs;
	uint64_t operations = 0;
	for (const std::string &name : toc_.names()) {
		const std::shared_ptr<Collection> collection = toc_.find(name);
		const StatePtr now = collection ? collection->state() : nullptr;
		for (DiskGraph &graph : now ? disk_graphs(*now) : DiskGraphs()) {
			graphs.push_back(std::move(graph));
			for (const auto &table : now->shards.local())
				operations += table->operations();
		}
	}
	if (graphs == fitting_ && operations == operations_)
		return;
	const DiskGraphs too_large = graphs_without_room(toc_.pool(), graphs);
	if (too_large.empty()) {
		fitting_ = std::move(graphs);
		operations_ = operations;
		return;
	}
	const DiskGraph &largest = too_large.back();
	task_.set_next_pause(kPauseAfterFailure);
	if (!apply_(EditCollection{largest.collection, ChooseLists{largest.vector}}, kTimeout).changed)
		return;
	spdlog::info("collection {}: vector \"{}\" gets lists, because its graph of {} MB is too large for the memory",
				 largest.collection, largest.vector, largest.bytes >> 20);
	task_.set_next_pause({});
}

} /* namespace vecext::collection */
