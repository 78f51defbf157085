/*
 * filtered_table.h: the table of a Vector Search with the plan's conditions: does the snapshot see a row, does it pass,
 * and what is its vector. The conditions keep the planner's order, which is the order of their security levels.
 */
#pragma once

#include "candidates/source.h"
#include "pages/heap_values.h"
#include "pg/filter_rows.h"
#include "pg/heap_reader.h"

extern "C" {
#include "common/pg_prng.h"
#include "executor/executor.h"
}

namespace vecext::search {

class FilteredTable final : public candidates::Table {
public:
	/* It lives in the executor's memory, and counts the rows that it tests. */
	FilteredTable(Relation heap, Relation index, EState *estate, candidates::SearchStats &stats);
	void close();
	void unpin();

	/* For the next source: the conditions of test() without and with a recheck. Each may be null. */
	void set_filter(ExprState *filter, ExprState *recheck);
	/* The bitmap of may_pass(), or null. It can be given while a source runs. */
	void steer(pg::FilterRows *steering);

	bool may_pass(const ItemPointerData &tid) const override
	{
		stats_.bitmap_lookups += steering_ != nullptr;
		return steering_ == nullptr || steering_->may_have(pg::row_at(tid));
	}
	candidates::Verdict test(const ItemPointerData &tid, bool recheck) override;
	NullableDatum value_of(const ItemPointerData &tid) override;
	void prefetch_rows(std::span<const ItemPointerData> tids) override;
	void prefetch_values(std::span<const ItemPointerData> tids) override;

	/* The rest is for callers that read rows themselves. */
	bool passes(ExprState *conditions, TupleTableSlot *slot)
	{
		stats_.rows_checked++;
		if (conditions == nullptr)
			return true;
		context->ecxt_scantuple = slot;
		const bool passed = ExecQualAndReset(conditions, context);
		stats_.rows_rejected += !passed;
		return passed;
	}
	/* Tries to put a random row of the first `blocks` into `probe`. It fails unless the table is a heap. */
	bool draw_row(BlockNumber blocks);
	/* The indexed column or expression, as it is stored. Both allocate in the current context. */
	NullableDatum stored_value(TupleTableSlot *slot);
	Datum detoasted(Datum value);

	pg::HeapReader reader;
	pg_prng_state random = {}; /* each query begins with the same seed */
	TupleTableSlot *probe;     /* the row that is tested or measured */
	ExprContext *context;      /* of conditions and values */
	AttrNumber column;         /* that is indexed; 0: an expression */
	/* Beyond shared buffers, rows that are only measured go through a ring, so that they do not evict the index. */
	bool is_large = false;

private:
	bool load(const ItemPointerData &tid, bool *all_dead);
	pages::HeapValues *ring_values();

	Relation index_;
	candidates::SearchStats &stats_;
	ExprState *expression_ = nullptr;
	ExprState *filter_ = nullptr, *recheck_ = nullptr;
	const pg::FilterRows *steering_ = nullptr;
	ItemPointerData loaded_ = {}, loaded_version_ = {}; /* into `probe`, unless a caller has used that since */
	pg::ToastValues *toast_ = nullptr;                  /* opened at first use */
	pages::HeapValues *ring_values_ = nullptr;          /* likewise */
};

} /* namespace vecext::search */
