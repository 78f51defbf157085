/*
 * first_reads.cpp: see first_reads.h.
 */
#include <new>

#include "foreign/first_reads.h"

extern "C" {
#include "access/parallel.h"
#include "access/xact.h"
#include "utils/hsearch.h"
#include "utils/lsyscache.h"
}

#include "foreign/aliases.h"
#include "foreign/pending_writes.h"
#include "foreign/serial_commits.h"
#include "foreign/shard_snapshots.h"
#include "foreign/transaction.h"
#include "pg/arena.h"
#include "pg/settings.h"

namespace vecext::foreign {

struct ReadTable {
	Oid table, user;
	RemoteTable remote;
	std::string_view key_column;
	HTAB *ids;         /* of ReadId */
	bool has_lost_ids; /* for lack of room */
	ReadTable *next;
};

namespace {

constexpr long kMostReadIds = 1'000'000;

struct ReadPoint {
	StoredVersion seen;
	int64 moment;
	const ReadPoint *next; /* under another shard key */
};

struct ReadId {
	IdBytes id;
	int64 looked_up; /* the moment from which it is known that the id has no other points */
	const ReadPoint *points;

	bool is_complete() const { return looked_up != PG_INT64_MAX; }

	const ReadPoint *find(const PointName &name) const
	{
		const ReadPoint *point = points;
		while (point && point->seen.point != name)
			point = point->next;
		return point;
	}
};

ReadTable *read_tables; /* in TopTransactionContext */

bool is_full(const ReadTable &table)
{
	return hash_get_num_entries(table.ids) >= kMostReadIds;
}

/* A table whose reads have failed is not compared, because its server may be down. */
bool has_read(const ReadTable &read, const RemoteTable &collection)
{
	return hash_get_num_entries(read.ids) > 0 && is_same_collection(read.remote, collection);
}

const ReadId *find_read_id(const ReadTable &table, const IdBytes &id)
{
	return static_cast<const ReadId *>(hash_search(table.ids, &id, HASH_FIND, nullptr));
}

/* Null if there is no room for it. */
ReadId *enter_read_id(ReadTable *table, const IdBytes &id)
{
	bool is_known = false;
	auto *own =
		static_cast<ReadId *>(hash_search(table->ids, &id, is_full(*table) ? HASH_FIND : HASH_ENTER, &is_known));
	if (own && !is_known)
		*own = {id, PG_INT64_MAX, nullptr};
	table->has_lost_ids = table->has_lost_ids || !own;
	return own;
}

void note_lookup(ReadTable *table, const IdsUnderKeys &named, std::span<const StoredVersion> found)
{
	for (const StoredVersion &point : found)
		note_read(table, point, open_scans());
	if (named.keys)
		return;
	for (const IdBytes &id : named.ids)
		if (ReadId *own = enter_read_id(table, id))
			own->looked_up = Min(own->looked_up, open_scans());
}

void require_as_read(const ReadTable &table, const IdsUnderKeys &named, std::span<const StoredVersion> now)
{
	for (const IdBytes &id : named.ids) {
		const ReadId *own = find_read_id(table, id);
		for (const ReadPoint *point = own ? own->points : nullptr; point; point = point->next) {
			const StoredVersion &seen = point->seen;
			const auto same = std::ranges::equal_range(now, seen.rank(), {}, &StoredVersion::rank);
			if (named.has_key(seen.point.key_hash) && std::ranges::count(same, seen.point, &StoredVersion::point) == 0)
				refuse_changed_point(table.remote, id);
		}
	}
}

} /* namespace */

/* A savepoint's READ ONLY ends with it. */
bool remembers_reads()
{
	return IsolationUsesXactSnapshot() && (!XactReadOnly || end_of_pending_rows() > 0 || is_checked_as_writer() ||
										   pg::was_off_in_outer_level("transaction_read_only"));
}

ReadTable *read_table(Oid table, Oid user, std::string_view key_column)
{
	if (IsParallelWorker())
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_TRANSACTION_STATE),
				 errmsg("cannot read table \"%s\" in a parallel worker at this isolation level", get_rel_name(table)),
				 errhint("Declare the function PARALLEL RESTRICTED.")));
	user = OidIsValid(user) ? user : GetUserId();
	for (ReadTable *known = read_tables; known; known = known->next)
		if (known->table == table && known->user == user)
			return known;
	follow_transaction();
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	HASHCTL ids{};
	ids.keysize = sizeof(IdBytes);
	ids.entrysize = sizeof(ReadId);
	ids.hcxt = TopTransactionContext;
	read_tables = new (palloc(sizeof(ReadTable)))
		ReadTable{table,
				  user,
				  remote_table(table, user),
				  bytes_of(bytea_of(key_column)),
				  hash_create("vecext_fdw read points", 64, &ids, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT),
				  false,
				  read_tables};
	MemoryContextSwitchTo(before);
	return read_tables;
}

void note_read(ReadTable *table, const StoredVersion &seen, int64 moment)
{
	if (ReadId *own = enter_read_id(table, seen.point.id); own && !own->is_complete() && !own->find(seen.point))
		own->points =
			new (MemoryContextAlloc(TopTransactionContext, sizeof(ReadPoint))) ReadPoint{seen, moment, own->points};
}

void note_target(ReadTable *table, const StoredVersion &seen, int64 moment)
{
	if (!is_full(*table))
		note_read(table, seen, moment);
}

void note_named_ids(ReadTable *table, const IdsUnderKeys &named)
{
	ArenaVector<IdBytes> ids;
	ids.init(pg::context_arena(CurrentMemoryContext), 0);
	for (const IdBytes &id : named.ids)
		if (const ReadId *own = find_read_id(*table, id); !own || !own->is_complete())
			ids.push_back(id);
	const IdsUnderKeys unknown = {ids, named.keys};
	note_lookup(table, unknown, StoredVersions(table->remote, table->key_column, unknown).sorted());
}

std::span<const StoredVersion> confirm_named_ids(ReadTable *table, const IdsUnderKeys &named)
{
	const std::span<const StoredVersion> now = StoredVersions(table->remote, table->key_column, named).sorted();
	for (const ReadTable *read = read_tables; read; read = read->next)
		if (read->key_column.empty() == table->key_column.empty() && has_read(*read, table->remote))
			require_as_read(*read, named, now);
	note_lookup(table, named, now);
	return now;
}

bool has_first_reads(const RemoteTable &table)
{
	for (const ReadTable *read = read_tables; read; read = read->next)
		if (has_read(*read, table))
			return true;
	return false;
}

/* A table without the column of shard keys cannot tell which of an id's points it has read. */
FirstRead first_read_of(const RemoteTable &table, const PointName &point)
{
	FirstRead first;
	for (const ReadTable *read = read_tables; read; read = read->next) {
		if (read->key_column.empty() != (point.key_hash == 0) || !has_read(*read, table))
			continue;
		const ReadId *own = find_read_id(*read, point.id);
		if (!own && read->has_lost_ids)
			ereport(ERROR,
					(errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
					 errmsg("cannot write collection \"%s\" at this isolation level after reading %ld of its ids",
							table.collection, kMostReadIds),
					 errhint("Use smaller transactions, or READ COMMITTED.")));
		if (!own)
			continue;
		const ReadPoint *met = own->find(point);
		const StoredVersion *stored = met ? &met->seen : nullptr;
		if (stored && first.stored && *stored != *first.stored)
			refuse_changed_point(table, point.id);
		first.moment = Min(first.moment, met ? met->moment : own->looked_up);
		first.stored = stored ? stored : first.stored;
		first.was_absent = first.was_absent || (own->is_complete() && !stored);
	}
	return first;
}

void refuse_changed_point(const RemoteTable &table, const IdBytes &id)
{
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("point %s of collection \"%s\" was changed, moved or deleted after it was read",
						   text_of_id(id), table.collection),
					errhint("Try the transaction again.")));
	pg_unreachable();
}

void end_first_reads()
{
	read_tables = nullptr;
}

} /* namespace vecext::foreign */
