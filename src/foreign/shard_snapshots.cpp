/*
 * shard_snapshots.cpp: see shard_snapshots.h. The SQL functions that the shards call for it are here too.
 */
#include <algorithm>
#include <new>

#include "foreign/remote_row.h"

#include "foreign/shard_snapshots.h"

extern "C" {
#include "access/transam.h"
#include "access/xact.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"
}

#include "foreign/aliases.h"
#include "foreign/client.h"
#include "foreign/first_reads.h"
#include "foreign/reservations.h"
#include "foreign/shard_keys.h"
#include "foreign/transaction.h"
#include "pg/arena.h"

namespace vecext::foreign {

namespace {

struct ShardSnapshot {
	uint64 key_hash;        /* the server's, of the shard's key */
	std::string_view bytes; /* as in vecext/row_format.h */
};

struct ScannedTable {
	Oid table, user;
	RemoteTable remote;
	std::string_view key_column;
	int64 first_scan;
	ArenaVector<ShardSnapshot> snapshots{}; /* sorted by key; each key has those of its first scan */
	ArenaVector<PointName> overwritten{};
	std::optional<uint64> first_new_shard{}; /* after the first scan; unset if the server has not answered */
	bool lacks_snapshot = false;             /* because its request has failed */
	bool has_asked = false;                  /* a cancel leaves it false */
	ScannedTable *next = nullptr;

	bool can_check() const { return lacks_snapshot || first_new_shard; } /* a server before 0.5.0 has neither */

	auto snapshots_of(uint64 key_hash) const
	{
		return std::ranges::equal_range(snapshots, key_hash, {}, &ShardSnapshot::key_hash);
	}
};

/* All in TopTransactionContext. */
struct OpenScans {
	ScannedTable *tables;
	int64 count;
} scanned;

/* A read must not wait long for a leader that only a later write would need. */
constexpr int kSnapshotSeconds = 5;
constexpr size_t kWritersAtOnce = 3000;

/* Transaction ids can be compared only within one run of one server. */
uint64 own_server()
{
	return static_cast<uint64>(PgStartTime);
}

bool is_old_server(const Reply &failure)
{
	return failure.body.ends_with(rows::kUnknownSnapshotVersion) || failure.body.ends_with(rows::kUnknownVersion);
}

bool shows_writer(std::string_view snapshot, std::string_view writer)
{
	rows::Reader in(snapshot), of_row(writer);
	if (in.number() != of_row.number())
		return false;
	const auto xid = static_cast<TransactionId>(of_row.number());
	bool is_shown = TransactionIdPrecedes(xid, static_cast<TransactionId>(in.number()));
	while (is_shown && !in.rest().empty())
		is_shown = in.number() != xid;
	if (in.has_failed() || of_row.has_failed())
		refuse_answer();
	return is_shown;
}

ScannedTable *find_scanned_table(Oid table, Oid user)
{
	ScannedTable *known = scanned.tables;
	while (known && (known->table != table || known->user != user))
		known = known->next;
	return known;
}

ScannedTable *add_scanned_table(Oid table, Oid user, std::string_view key_column)
{
	follow_transaction();
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	auto *added = new (palloc(sizeof(ScannedTable)))
		ScannedTable{table, user, remote_table(table, user), bytes_of(bytea_of(key_column)), scanned.count};
	added->snapshots.init(pg::context_arena(TopTransactionContext), 0);
	added->overwritten.init(pg::context_arena(TopTransactionContext), 0);
	added->next = std::exchange(scanned.tables, added);
	MemoryContextSwitchTo(before);
	return added;
}

/* The scan's conditions spare the shards of other keys. */
std::span<const uint64> take_snapshots(ScannedTable *table, const ReadRequest &scan)
{
	ReadColumns columns;
	Reply failure{};
	ReadRequest request = {
		.table = table->remote, .columns = &columns, .has_key = scan.has_key, .kind = rows::Read::kSnapshot};
	if (scan.has_key) {
		columns.add(table->key_column, "jsonb");
		request.conditions = scan.conditions;
		request.join_keys = scan.join_keys;
	}
	request.table.endpoint.timeout = Min(request.table.endpoint.timeout, kSnapshotSeconds);
	request.failure = &failure;
	RemoteRead read(request);
	ArenaVector<ShardSnapshot> fresh;
	fresh.init(pg::context_arena(CurrentMemoryContext), 0);
	ArenaVector<PointName> keys;
	keys.init(pg::context_arena(CurrentMemoryContext), 0);
	for (RemoteRow row{}; read.next(&row);) {
		keys.push_back(remembered_point({}, scan.has_key ? row.field(1) : std::nullopt));
		if (table->snapshots_of(row.name.key_hash).empty())
			fresh.push_back({row.name.key_hash, row.field(0).value_or("")});
	}
	if (failure.sqlstate == ERRCODE_UNDEFINED_OBJECT || failure.sqlstate == ERRCODE_INSUFFICIENT_PRIVILEGE)
		raise_failure(failure); /* the scan would fail in the same way */
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	for (const ShardSnapshot &snapshot : fresh)
		table->snapshots.push_back({snapshot.key_hash, bytes_of(bytea_of(snapshot.bytes))});
	MemoryContextSwitchTo(before);
	if (!fresh.empty())
		std::ranges::sort(table->snapshots, {}, &ShardSnapshot::key_hash);
	if (failure.sqlstate == 0 && !table->first_new_shard)
		table->first_new_shard = read.count();
	table->lacks_snapshot = table->lacks_snapshot || (failure.sqlstate != 0 && !is_old_server(failure));
	table->has_asked = true;
	return *ids_under_keys(keys).keys;
}

/* The points are sorted by id. One under a key that the scans have left out needs no snapshot. All points of a shard
 * that is newer than the first scan are newer too. */
void check_writers(const ScannedTable &table, std::span<const PointName> points)
{
	const bool has_key = !table.key_column.empty();
	ReadColumns columns;
	if (has_key)
		columns.add(table.key_column, "jsonb");
	ReadRequest request = read_of_points(table.remote, table.key_column, ids_under_keys(points));
	request.columns = &columns;
	request.kind = rows::Read::kWriters;
	request.limit = kWritersAtOnce;
	RemoteRead read(request);
	for (RemoteRow row{}; read.next(&row);) {
		const PointName point = {row.name.id, has_key ? row.field(1) : std::nullopt};
		if (std::ranges::count(std::ranges::equal_range(points, point.id, {}, &PointName::id), point) == 0)
			continue;
		const std::string_view writer = row.field(0).value_or("");
		const auto shows_row = [&](const ShardSnapshot &own) { return shows_writer(own.bytes, writer); };
		const auto snapshots = table.snapshots_of(row.name.key_hash);
		if (table.lacks_snapshot || row.stamp >= table.first_new_shard ||
			(!snapshots.empty() && std::ranges::none_of(snapshots, shows_row)))
			refuse_changed_point(table.remote, row.name.id);
	}
}

} /* namespace */

std::span<const uint64> begin_open_scan(Oid table, Oid user, std::string_view key_column, const ReadRequest &scan)
{
	user = OidIsValid(user) ? user : GetUserId();
	ScannedTable *known = find_scanned_table(table, user);
	known = known ? known : add_scanned_table(table, user, key_column);
	scanned.count++;
	return !known->has_asked || scan.has_key ? take_snapshots(known, scan) : std::span<const uint64>();
}

int64 open_scans()
{
	return scanned.count;
}

std::span<const uint64> leaders_of(const RemoteTable &table)
{
	const ReadColumns columns;
	Reply failure{};
	RemoteRead read(
		{.table = table, .columns = &columns, .has_key = false, .kind = rows::Read::kSnapshot, .failure = &failure});
	ArenaVector<uint64> leaders;
	leaders.init(pg::context_arena(CurrentMemoryContext), 0);
	for (RemoteRow row{}; read.next(&row);)
		if (const uint64 run = rows::Reader(row.field(0).value_or("")).number(); std::ranges::count(leaders, run) == 0)
			leaders.push_back(run);
	if (failure.sqlstate != 0 && !is_old_server(failure))
		raise_failure(failure);
	std::ranges::sort(leaders);
	return {leaders.begin(), leaders.end()};
}

bool note_overwritten(const RemoteTable &table, const PointName &point, int64 first_read)
{
	bool is_noted = false;
	for (ScannedTable *read = scanned.tables; read; read = read->next)
		if (read->first_scan < first_read && read->can_check() && is_same_collection(read->remote, table)) {
			read->overwritten.push_back(point);
			is_noted = true;
		}
	return is_noted;
}

void check_overwritten_points()
{
	for (ScannedTable *table = scanned.tables; table; table = table->next) {
		std::ranges::sort(table->overwritten, {}, &PointName::id);
		const std::span<const PointName> points = table->overwritten;
		for (size_t first = 0; first < points.size(); first += kWritersAtOnce)
			run_while_reserved(
				[&] { check_writers(*table, points.subspan(first, Min(kWritersAtOnce, points.size() - first))); });
	}
}

void check_found_again(Oid table, Oid user, std::span<PointName> points)
{
	const ScannedTable *known = find_scanned_table(table, user);
	std::ranges::sort(points, {}, &PointName::id);
	for (size_t first = 0; known && known->can_check() && first < points.size(); first += kWritersAtOnce)
		check_writers(*known, points.subspan(first, Min(kWritersAtOnce, points.size() - first)));
}

void end_shard_snapshots()
{
	scanned = {};
}

/* ---- on the shards ---- */

/* A snapshot lists only a few subtransactions of each transaction. The others can be found only while they run. */
VECEXT_FUNCTION(vecext_shard_snapshot)
{
	Snapshot snapshot = GetActiveSnapshot();
	const Message out;
	out.number(own_server());
	out.number(snapshot->xmax);
	if (snapshot->suboverflowed) {
		for (TransactionId xid = snapshot->xmin; xid != snapshot->xmax; xid++) {
			CHECK_FOR_INTERRUPTS();
			if (TransactionIdIsNormal(xid) && XidInMVCCSnapshot(xid, snapshot))
				out.number(xid);
		}
	} else {
		for (const TransactionId xid : std::span(snapshot->xip, snapshot->xcnt))
			out.number(xid);
		for (const TransactionId xid : std::span(snapshot->subxip, snapshot->subxcnt))
			out.number(xid);
	}
	PG_RETURN_DATUM(bytea_of(out.bytes()));
}

/* A frozen row keeps its xmin, which seems to lie in the future two billion transactions later. */
VECEXT_FUNCTION(vecext_row_writer)
{
	const TransactionId xid = PG_GETARG_TRANSACTIONID(0);
	const Message out;
	out.number(own_server());
	out.number(TransactionIdPrecedes(xid, GetActiveSnapshot()->xmax) ? xid : FrozenTransactionId);
	PG_RETURN_DATUM(bytea_of(out.bytes()));
}

} /* namespace vecext::foreign */
