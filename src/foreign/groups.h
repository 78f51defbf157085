/*
 * groups.h: merges the groups of the shards, and single rows, into those of the statement.
 *
 * The parts are sorted by their keys, within work_mem and then in a temporary file.
 */
#pragma once

#include "foreign/aggregates.h"
#include "foreign/local_row.h"
#include "pg/arena.h"

extern "C" {
#include "utils/sortsupport.h"
}

namespace vecext::foreign {

/* It lasts as long as its scan, and an error may jump over it. */
class GroupMerger {
public:
	/* `keys` are expressions, and `aggregates` Aggrefs, on the table's columns. It adds those columns to `read`. */
	GroupMerger(PlanState *node, TupleDesc table, List *keys, List *aggregates, ReadColumns *read);

	/* Of a group in an answer. */
	int fields() const { return static_cast<int>(fields_.size()); }

	/* A pass lives in the memory context in which it begins. */
	void begin();
	void add(const RemoteRow &row);
	void end();

	/* No add() may follow. Gives the keys and then the aggregates, which last until the next call. */
	bool next(Datum *values, bool *nulls);

private:
	/* A key, or a part of an aggregate. */
	struct GroupField {
		std::optional<PartialAggregate::Kind> kind;
		Oid type;
		int16 length;
		bool by_value;
		ExprState *value, *filter; /* of a single row; each may be null */
		ValueDecoder *decoder;
		SortSupportData order;
	};

	void add_field(std::optional<PartialAggregate::Kind> kind, Expr *value, Expr *filter, Oid type, Oid collation,
				   bool is_id);
	NullableDatum part_of_point(const GroupField &field) const;
	void restart_sum();
	bool has_keys_of_sum() const;
	void add_to_sum();
	NullableDatum combined(GroupField &field, NullableDatum sum, NullableDatum part) const;

	LocalRow row_;
	int keys_;
	List *part_counts_ = NIL; /* of each aggregate */
	ArenaVector<GroupField> fields_{};
	TupleTableSlot *part_;
	NullableDatum *sum_;

	Tuplesortstate *sort_ = nullptr; /* null without keys */
	MemoryContext sum_memory_ = nullptr;
	bool is_reading_ = false, has_part_ = false;
};

} /* namespace vecext::foreign */
