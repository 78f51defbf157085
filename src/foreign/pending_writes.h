/*
 * pending_writes.h: the rows that a transaction has written, until commit.h sends them.
 *
 * They wait in a row_log.h. A rollback discards them, also one to a savepoint. The first read after a write makes an
 * index of them, which takes about 100 bytes of memory for each. Tables share their rows if is_same_collection()
 * of aliases.h holds. All that is returned lasts until the transaction ends, unless a comment says less.
 */
#pragma once

#include "foreign/values.h"

#include "foreign/options.h"
#include "vecext/arena.h"

namespace vecext::foreign {

/* What the rows of one statement have in common. */
struct WriteForm {
	rows::Write kind;
	std::string_view columns;    /* as in vecext/row_format.h, without their number */
	std::string_view key_column; /* the name of the shard key; empty for none */
	bool replaces = false;       /* an update that clears all other columns; only the COMMIT makes one */

	bool operator==(const WriteForm &) const = default;
	bool is_guarded() const { return kind == rows::Write::kUpdate || kind == rows::Write::kDelete; }
};

struct WrittenCollection;

struct WriteTarget {
	Oid table, user;
	RemoteTable remote;
	WriteForm form;
	std::string_view head; /* of a message */
	WrittenCollection *collection;
	uint32 number, collection_number; /* in the order of their first use */
	SubTransactionId subtransaction;  /* of that use; its rollback forgets the target */
};

const WriteTarget *write_target(Oid table, Oid user, const WriteForm &form);
const WriteTarget *write_target_like(const WriteTarget &model, const WriteForm &form);
std::span<const WriteTarget *const> all_write_targets();

/* `row` is one of a write in vecext/row_format.h. */
void add_pending_row(const WriteTarget *target, std::string_view row);

/* Whether a command before that one has written to the table's collection. InvalidCommandId follows all. */
bool has_pending_writes(Oid table, CommandId command);
bool has_pending_writes(const WriteTarget &target, CommandId command);

/* ---- rows by their places in the log ---- */

/* It points into the current memory context. */
struct PendingRow {
	const WriteTarget *target;
	CommandId command;
	CommandId statement; /* its scan saw the commands before this one */
	int64 next;          /* the place of the following row */
	std::string_view bytes;

	/* The parts of `bytes`: */
	IdBytes id;
	rows::Field key;
	uint64 version, stamp;
	std::string_view values;
};

PendingRow pending_row_at(int64 place); /* the first is at 0 */
int64 end_of_pending_rows();

/* ---- points ---- */

struct Assignment {
	std::string_view column, type;
	rows::Field value;
};

/* The sum of a point's writes. It points into the current memory context. */
struct PointState {
	rows::Write kind; /* kDelete; kUpdate if other columns keep their stored values; else kInsert */
	rows::Field key;
	ArenaVector<Assignment> assignments;

	const Assignment *find(std::string_view column) const;
};

/* The points of a collection as the commands before a given one have written them. */
class WrittenPoints {
public:
	WrittenPoints(const RemoteTable &table, CommandId command);

	bool is_empty() const { return collection_ == nullptr; }
	bool contains(const PointName &point) const;
	std::optional<PointState> state_of(const PointName &point) const;

	/* By ascending id, in the current memory context. With `among`, the time depends only on its length. */
	std::span<PointName> names(std::optional<std::span<const IdBytes>> among) const;

private:
	WrittenCollection *collection_ = nullptr;
	CommandId command_;
};

/* The first and the last write of a point. */
struct PointHistory {
	PointName name;
	int64 first, last; /* their places */
	const WriteTarget *first_target, *last_target;
};

/* Of all points, in the current memory context. Unless `is_needed`, it is empty if no read has followed a write. */
std::span<PointHistory> point_histories(bool is_needed);

/* Rows that were added after that call do not count. */
PointState final_state_of(const PointHistory &point);

/* ---- for transaction.h ---- */

void discard_pending_rows(SubTransactionId from);
void end_pending_writes(bool is_abort);

} /* namespace vecext::foreign */
