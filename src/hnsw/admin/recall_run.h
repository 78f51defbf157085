/*
 * recall_run.h: pages/recall.h for a graph. A sampled row is hidden from its own search (hnsw/recall/README.md).
 */
#pragma once

#include "hnsw/pages/options.h"
#include "hnsw/pages/page_graph.h"
#include "pages/recall.h"
#include "vecext/batch/pair_screen.h"

namespace vecext::hnsw {

class GraphRecallRun final : public pages::RecallRun {
public:
	/* `give_way` is called often, with no page locked. It may be null. */
	explicit GraphRecallRun(const pages::InspectedIndex &inspected, void (*give_way)() = nullptr);

	/* Whether find_nearest() takes little more time for many queries than for few. */
	bool can_screen() const;
	/* A small table's few groups may be near copies, or topics that queries fall into too. */
	enum class FewGroups : uint8 { kHideAll, kHideIfTight };
	/* After sample_rows(). */
	void hide_sampled_rows(FewGroups few_groups);
	/* After that: whether many rows have near copies, which are hidden with them. */
	bool hides_groups() const { return hides_groups_; }
	/* After that: find_nearest(), which begins with walks of this ef that hide nothing. */
	void find_nearest_by_walks(uint32 wide_ef);
	/* After that: turns the share of k rows that were missed into the share that new queries would miss. */
	double corrected(double misses, uint32 k) const;

	uint32 ef = 0;                                 /* of all searches; 0 leaves it to the settings */
	IterativeScan iteration = IterativeScan::kOff; /* applies together with ef */

private:
	struct Hole;
	struct RowToHide {
		uint64 key; /* pg::row_at() */
		uint32 query;
	};

	void prepare_scan(IndexScanDesc scan, uint32 query, uint32 k) override;
	bool is_indexed(Datum value) override;
	void compare(std::span<const Row> rows) override;
	void poll() override;

	bool may_have_twins(ConstNodeRecord record);
	std::span<const pages::NearRow> group_of(uint32 query, FewGroups few_groups, std::span<pages::NearRow> room);
	bool find_groups(FewGroups few_groups, ArenaVector<RowToHide> &rows);
	void find_nodes(std::span<const RowToHide> rows, std::span<Hole> holes);
	void add_node(Hole &hole, uint32 node, ConstNodeRecord record);
	void prepare_screen();

	void (*give_way_)();
	Arena arena_;
	MetaPage meta_;
	IndexFormat table_format_; /* the index's, but values keep the precision that they have in the table */
	PageGraph graph_;
	std::span<const uint32> *hidden_ = nullptr; /* for each query: the records of its hole */
	double unknown_ = 0;                        /* share of the nearest rows */
	bool hides_groups_ = false;
	CodeSpace space_ = {};
	batch::PairScreen screen_;
};

} /* namespace vecext::hnsw */
