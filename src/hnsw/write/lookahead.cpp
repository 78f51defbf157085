/*
 * lookahead.cpp: see lookahead.h.
 */
#include "hnsw/write/lookahead.h"

#include "hnsw/write/merge_helpers.h"

namespace vecext::hnsw {

void Lookahead::begin(JobBoard &board, NeighbourSearch &search, BlockNumber head)
{
	const PageGraph &graph = search.graph();
	board_ = &board;
	search_ = &search;
	context_ = CurrentMemoryContext;
	shortlisted_ = 0;
	page_ = make_pending_copy(graph.handle().format);
	copy_pending_page(graph.handle().format, graph.index(), head, &page_);
	posted_ = 0;
	std::fill_n(recent_, kMostRowsAhead, RecentNode{});
	turn_ = board.begin_turn(graph.index());
	/* The merge drops empty pages at the head before it comes to a row. */
	move_to(page_.header.first_number);
}

void Lookahead::end()
{
	board_->end_turn();
}

void Lookahead::move_to(uint64 row_number)
{
	const PageGraph &graph = search_->graph();
	for (uint64 next = 0; (next = page_.header.first_number + posted_) < row_number + board_->window();) {
		if (posted_ < page_.count) {
			const PendingEntry &entry = page_.entries[posted_++];
			if (entry.state == PendingState::kPending)
				board_->post(next, entry);
		} else if (page_.next != InvalidBlockNumber &&
				   copy_pending_page(graph.handle().format, graph.index(), page_.next, &page_)) {
			posted_ = 0;
		} else {
			return;
		}
	}
}

const Shortlist *Lookahead::shortlist_for(uint64 row_number, const Value &value)
{
	uint64 seen_until = 0;
	JobBoard::Answer answer = board_->collect(row_number, &shortlist_, &seen_until);
	for (SearchJob job = {}; answer == JobBoard::Answer::kClaimed && board_->claim(turn_, &job);) {
		do_search_job(*board_, job, *search_);
		answer = board_->collect(row_number, &shortlist_, &seen_until);
	}
	if (answer != JobBoard::Answer::kDone || shortlist_.count == 0)
		return nullptr;
	add_recent_nodes(seen_until, value);
	shortlisted_++;
	return &shortlist_;
}

void Lookahead::add_recent_nodes(uint64 seen_until, const Value &value)
{
	const GraphDistance distance = search_->graph().handle().distance();
	for (const RecentNode &node : std::span(recent_, board_->window()))
		if (node.value.data != nullptr && node.row_number >= seen_until &&
			distance(value, node.value) <= shortlist_.reach)
			shortlist_.add(node.id);
}

void Lookahead::note_node(uint64 row_number, uint32 id, const IndexedValue &value)
{
	RecentNode &node = recent_[row_number % board_->window()];
	void *copy = MemoryContextAlloc(context_, value.bytes);
	memcpy(copy, value.value.data, value.bytes);
	if (node.value.data != nullptr)
		pfree(const_cast<void *>(node.value.data));
	node = {row_number, id, {copy, value.value.norm}};
}

} /* namespace vecext::hnsw */
