/*
 * row_locks.cpp: see row_locks.h.
 */
#include "foreign/row_locks.h"

extern "C" {
#include "access/xact.h"
#include "utils/hsearch.h"
}

#include "foreign/aliases.h"
#include "foreign/own_tables.h"
#include "foreign/pending_writes.h"
#include "foreign/reservations.h"
#include "foreign/shard_keys.h"
#include "foreign/transaction.h"
#include "pg/arena.h"

namespace vecext::foreign {

namespace {

struct RowLock {
	StoredVersion seen; /* it begins with the key */
	Datum shard_key;    /* a bytea, or 0 */
	SubTransactionId subtransaction;
	bool is_confirmed;
};

} /* namespace */

struct LockedTable {
	Oid table, user;
	RemoteTable remote;
	std::string_view key_column;
	HTAB *points; /* of RowLock */
	ArenaVector<RowLock *> in_order;
	LockedTable *next;
};

namespace {

LockedTable *locked_tables; /* in TopTransactionContext */

void check_locks_of(const LockedTable &table)
{
	ArenaVector<PointName> points;
	points.init(pg::context_arena(CurrentMemoryContext), table.in_order.size());
	for (const RowLock *lock : table.in_order)
		points.push_back(lock->seen.point);
	StoredVersions stored(table.remote, table.key_column, ids_under_keys(points));
	for (StoredVersion now{}; stored.next(&now); require_reservations())
		if (auto *lock = static_cast<RowLock *>(hash_search(table.points, &now.point, HASH_FIND, nullptr)))
			lock->is_confirmed = lock->seen.version == now.version && lock->seen.stamp == now.stamp;
	for (const RowLock *lock : table.in_order)
		if (!lock->is_confirmed)
			ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
							errmsg("point %s of collection \"%s\" was changed, moved or deleted after it was locked",
								   text_of_id(lock->seen.point.id), table.remote.collection),
							errhint("Try the transaction again.")));
}

} /* namespace */

LockedTable *locked_table(Oid table, Oid user, std::string_view key_column)
{
	user = OidIsValid(user) ? user : GetUserId();
	for (LockedTable *known = locked_tables; known; known = known->next)
		if (known->table == table && known->user == user)
			return known;
	follow_transaction();
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	HASHCTL points{};
	points.keysize = sizeof(PointName);
	points.entrysize = sizeof(RowLock);
	points.hcxt = TopTransactionContext;
	auto *added = static_cast<LockedTable *>(palloc(sizeof(LockedTable)));
	*added = {table,
			  user,
			  remote_table(table, user),
			  bytes_of(bytea_of(key_column)),
			  hash_create("vecext_fdw locked points", 64, &points, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT),
			  {},
			  locked_tables};
	added->in_order.init(pg::context_arena(TopTransactionContext), 0);
	MemoryContextSwitchTo(before);
	return locked_tables = added;
}

void lock_row(LockedTable *table, const StoredVersion &seen, rows::Field key)
{
	if (hash_search(table->points, &seen.point, HASH_FIND, nullptr))
		return;
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	const Datum shard_key = key ? bytea_of(*key) : 0;
	MemoryContextSwitchTo(before);
	if (table->in_order.size() == table->in_order.capacity()) /* it may fail, so it comes first */
		table->in_order.reserve(2 * table->in_order.size() + 16);
	auto *lock = static_cast<RowLock *>(hash_search(table->points, &seen.point, HASH_ENTER, nullptr));
	*lock = {seen, shard_key, GetCurrentSubTransactionId(), false};
	table->in_order.push_back(lock);
}

bool has_row_locks()
{
	return locked_tables != nullptr;
}

const StoredVersion *locked_version(const RemoteTable &table, const PointName &point)
{
	const StoredVersion *oldest = nullptr;
	for (const LockedTable *locked = locked_tables; locked; locked = locked->next) {
		const auto *lock = static_cast<const RowLock *>(hash_search(locked->points, &point, HASH_FIND, nullptr));
		if (lock && (!oldest || lock->seen.version < oldest->version) && is_same_collection(locked->remote, table))
			oldest = &lock->seen;
	}
	return oldest;
}

std::span<const LockedPoint> unwritten_locks()
{
	ArenaVector<LockedPoint> points;
	points.init(pg::context_arena(CurrentMemoryContext), 0);
	for (const LockedTable *table = locked_tables; table; table = table->next) {
		/* The server would wait for the rows that this transaction has locked through a view. */
		if (has_written_own_tables(table->remote))
			continue;
		const WrittenPoints written(table->remote, InvalidCommandId);
		for (const RowLock *lock : table->in_order)
			if (!written.contains(lock->seen.point))
				points.push_back({&table->remote, &lock->seen,
								  lock->shard_key ? rows::Field(bytes_of(lock->shard_key)) : std::nullopt});
	}
	return {points.begin(), points.end()};
}

void check_row_locks()
{
	for (const LockedTable *table = locked_tables; table; table = table->next)
		check_locks_of(*table);
}

/* Later subtransactions have higher numbers. */
void discard_row_locks(SubTransactionId from)
{
	for (LockedTable *table = locked_tables; table; table = table->next)
		for (; !table->in_order.empty() && table->in_order.back()->subtransaction >= from; table->in_order.pop_back())
			hash_search(table->points, &table->in_order.back()->seen.point, HASH_REMOVE, nullptr);
}

void end_row_locks()
{
	locked_tables = nullptr;
}

} /* namespace vecext::foreign */
