/*
 * bulk_merge.cpp: see bulk_merge.h.
 */
#include "hnsw/write/bulk_merge.h"

extern "C" {
#include "storage/lmgr.h"
}

#include "hnsw/pages/pending.h"
#include "hnsw/write/back_edges.h"
#include "hnsw/write/merge_plan.h"
#include "pages/merge_room.h"
#include "pg/injection.h"

namespace vecext::hnsw {

namespace {

/* The rows that this process last tried to merge in bulk. It does not try them again, so that a plan which
 * fails or gives way is paid for once. */
struct {
	Oid file;
	uint64 first, end;
} last_attempt;

/* Picks the rows that are inserted as usual. Only they get edges beyond the nearest groups, so it picks more while
 * rows arrive group by group. */
class RowSample {
public:
	bool takes(int level)
	{
		constexpr uint32 kStepInGroups = 8;
		row_++;
		const bool taken = level > 0 || (row_ < grouped_until_ && row_ - last_taken_ >= kStepInGroups);
		if (taken)
			last_taken_ = row_;
		return taken;
	}

	/* In a group, a new node's first edge often leads to the node that was inserted just before it. */
	void look_for_groups(NeighbourSearch &search, std::span<const PendingEntry> entries)
	{
		constexpr uint32 kRowsPerSign = 256;
		uint32 ids[LayerSearch::kMaxSlots];
		for (const PendingEntry &entry : entries) {
			if (entry.state != PendingState::kMerged)
				continue;
			if (search.copy_ids(entry.node, ids) > 0 && ids[0] == last_node_)
				grouped_until_ = row_ + kRowsPerSign;
			last_node_ = entry.node;
		}
	}

private:
	uint32 row_ = 0, last_taken_ = 0, grouped_until_ = 0;
	uint32 last_node_ = kNoNode;
};

class BulkMerge {
public:
	BulkMerge(Merge &merge, bool gives_way) : merge_(merge), giving_way_(gives_way ? merge.index : nullptr)
	{
		entries_.init(pg::context_arena(CurrentMemoryContext), 0);
		sources_.init(pg::context_arena(CurrentMemoryContext), 0);
	}

	void run(BlockNumber head, uint64 end)
	{
		if (!insert_sample(head, end))
			return;
		PAUSE_POINT("plan");
		plan_ = MergePlan::make(merge_.writer.graph(), entries_, giving_way_);
		if (plan_ == nullptr)
			return;
		BackEdgeBatch back_edges(merge_.writer, *plan_);
		while (done_ < entries_.size() && merge_slice(back_edges)) {
		}
		ereport(DEBUG1, (errmsg_internal("placed %u of %u rows by a plan", placed_, entries_.size())));
	}

private:
	/* Also lists the other rows. False if they should get no plan. */
	bool insert_sample(BlockNumber head, uint64 end)
	{
		const IndexFormat &format = merge_.handle->format;
		PendingCopy &page = merge_.page;
		RowSample sample;
		for (BlockNumber block = head;
			 block != InvalidBlockNumber && copy_pending_page(format, merge_.index, block, &page) &&
			 page.header.first_number < end;
			 block = page.next) {
			/* What an earlier merge left half done may be out of reach, and must get its edges first. */
			const std::span entries(page.entries, page.count);
			if (std::ranges::count(entries, PendingState::kWritten, &PendingEntry::state) > 0 ||
				giving_way_.is_time() || !pages::has_room_to_merge())
				return false;
			for (uint32 i = 0; i < page.count && page.header.first_number + i < end; i++) {
				if (!is_waiting(entries[i]))
					continue;
				if (sample.takes(level_of_row(entries[i].row, format.m))) {
					merge_entry(merge_, block, page, i);
				} else {
					entries_.push_back(entries[i]);
					sources_.push_back({block, i});
				}
			}
			mark_merged(merge_, block, page.count);
			if (copy_pending_page(format, merge_.index, block, &page))
				sample.look_for_groups(merge_.writer.search(), {page.entries, page.count});
		}
		/* After an UPDATE of other columns, most rows only join their old nodes. */
		return 2 * merge_.new_nodes >= merge_.merged;
	}

	/* Slices grow with the graph, so that each changed page gets several edges. False if the merge is to end. */
	bool merge_slice(BackEdgeBatch &back_edges)
	{
		constexpr uint32 kFewestRows = 256, kMostRows = 8192, kNodesPerRow = 2;
		const uint32 first = done_,
					 rows = std::clamp((plan_->old_nodes() + done_) / kNodesPerRow, kFewestRows, kMostRows);
		const uint64 changed =
			Min(uint64{rows} * merge_.writer.search().neighbours_at_first(0), plan_->old_nodes() + done_);
		if (!pages::has_room_to_merge(rows + changed))
			return false;
		for (; done_ < entries_.size(); done_++) {
			if (begins_page(done_) && (done_ - first >= rows || giving_way_.is_time()))
				break;
			place(done_, back_edges);
		}
		back_edges.write();
		for (uint32 i = first; i < done_; i++)
			if (i + 1 == done_ || begins_page(i + 1))
				mark_merged(merge_, sources_[i].block, sources_[i].entry + 1);
		return drop_pages_before(sources_[Min(done_, entries_.size() - 1)].block);
	}

	bool begins_page(uint32 i) const { return i == 0 || sources_[i].block != sources_[i - 1].block; }

	void place(uint32 i, BackEdgeBatch &back_edges)
	{
		uint32 ids[LayerSearch::kMaxSlots];
		const std::span neighbours(ids, plan_->neighbours_of(i, ids));
		if (neighbours.empty())
			return;
		const PendingEntry &entry = entries_[i];
		const IndexedValue value = value_to_merge(merge_, entry, sources_[i]);
		const uint32 node =
			place_row(merge_.writer, entry.row, value, {entry.value_block, entry.value_item}, sources_[i], neighbours);
		plan_->note_node(i, node);
		back_edges.add(node, neighbours);
		merge_.merged++;
		merge_.new_nodes++;
		placed_++;
	}

	bool drop_pages_before(BlockNumber kept)
	{
		while (!giving_way_.is_time()) {
			const BlockNumber head = read_meta(merge_.index).state.pending_head;
			if (head == kept || !merge_page(merge_, head))
				return head == kept;
		}
		return false;
	}

	Merge &merge_;
	GivingWay giving_way_;
	ArenaVector<PendingEntry> entries_; /* of level 0, in the order of the chain */
	ArenaVector<PendingSource> sources_;
	MergePlan *plan_ = nullptr;
	uint32 done_ = 0, placed_ = 0; /* entries */
};

} /* namespace */

bool merge_in_bulk(Merge &merge, bool gives_way)
{
	const MetaPage meta = read_meta(merge.index);
	const uint64 first = meta.state.pending_head_number;
	const uint64 rows =
		rows_worth_a_plan(merge.index, meta, *merge.handle, pending_rows(merge.index, meta.state, meta.format));
	const Oid file = merge.index->rd_rel->relfilenode;
	if (rows == 0 || (last_attempt.file == file && first >= last_attempt.first && first < last_attempt.end))
		return false;
	/* The last page stays for the ordinary merge, which must not hinder the next attempt. */
	last_attempt = {file, first, first + rows - Min(rows, pending_capacity(meta.format))};
	merge.max_rows = PG_UINT64_MAX;
	merge.until = DT_NOEND;
	merge.writer.search().count_deleted();
	MemoryContext context = AllocSetContextCreate(CurrentMemoryContext, "hnsw bulk merge", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(context);
	LockPage(merge.index, kBulkMergeLock, ExclusiveLock);
	BulkMerge(merge, gives_way).run(meta.state.pending_head, first + rows);
	UnlockPage(merge.index, kBulkMergeLock, ExclusiveLock);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(context);
	return true;
}

} /* namespace vecext::hnsw */
