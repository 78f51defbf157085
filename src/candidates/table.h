/*
 * table.h: the searched table and the search's filter, as a source of candidates sees them.
 *
 * Rows are the heads of HOT chains. A test or an indexed expression may run any code, so a source must hold no
 * page lock and no pointer into a packed copy when it calls one.
 */
#pragma once

#include <span>

#include "candidates/candidate.h"

namespace vecext::candidates {

enum class Verdict : uint8 {
	kPasses,
	kRejected,  /* by the filter */
	kInvisible, /* to the snapshot */
	kDead,      /* to every snapshot */
};

class Table {
public:
	/* The most rows for one call of prefetch_values(). */
	static constexpr uint32 kMostValuesAhead = 64;

	Relation relation = nullptr;
	Snapshot snapshot = nullptr;           /* an MVCC one: VACUUM may reuse the place of a row that was found */
	MemoryContext value_context = nullptr; /* for what is made of a value; see value_of() */
	NullOrder order = {};
	double row_bytes = kInfinity; /* the table's size for each row, without TOAST */

	/* Whether values of this size probably lie in TOAST. */
	bool is_toasted(double value_bytes) const
	{
		constexpr double kToastFrom = 2000;
		return value_bytes > std::fmin(row_bytes, kToastFrom);
	}

	/* False if a bitmap rules the row out. It reads no page and runs no code of a user. */
	virtual bool may_pass(const ItemPointerData & /*tid*/) const { return true; }
	/* With `recheck`, it also tests the conditions that the source has already applied as far as it can. */
	virtual Verdict test(const ItemPointerData &tid, bool recheck) = 0;
	/* The indexed value, detoasted. It is NULL for an invisible row too. The value and the contents of
	 * value_context last until the next call of test() or value_of(). */
	virtual NullableDatum value_of(const ItemPointerData &tid) = 0;

	/* Hints. The first overlaps waits for memory, and the second overlaps reads from the disk. */
	virtual void prefetch_rows(std::span<const ItemPointerData> /*tids*/) {}
	virtual void prefetch_values(std::span<const ItemPointerData> tids) = 0;

protected:
	~Table() = default;
};

} /* namespace vecext::candidates */
