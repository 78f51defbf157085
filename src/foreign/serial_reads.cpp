/*
 * serial_reads.cpp: see serial_reads.h.
 */
#include <algorithm>
#include <new>

#include "foreign/remote_row.h"

#include "foreign/serial_reads.h"

extern "C" {
#include "access/xact.h"
}

#include "foreign/aliases.h"
#include "foreign/own_tables.h"
#include "foreign/reservations.h"
#include "foreign/row_log.h"
#include "foreign/serial_commits.h"
#include "foreign/transaction.h"
#include "pg/arena.h"

namespace vecext::foreign {

/* The transaction overwrites it, and had other answers of its collection before it read it. */
struct LatePoint {
	IdBytes id;
	int64 first_read;
};

struct SerialTable {
	Oid table, user;
	RemoteTable remote;
	std::string_view key_column;
	ArenaVector<StoredVersion> found; /* by searches */
	int64 first_answer;               /* the place in the log of the first that need not stay */
	ArenaVector<LatePoint> late;
	int64 end_of_doubt; /* the latest first read of those */
	SerialTable *next;
};

namespace {

constexpr size_t kPointsAtOnce = 3000;

/* In the log, the path with its terminator and then the body follow it. */
struct LoggedRead {
	const SerialTable *table;
	uint64 digest;
	int fields, bytes;
	bool is_aggregate;
	bool must_stay; /* any change counts, whatever the transaction writes */
};

/* All in TopTransactionContext. */
struct SerialReads {
	SerialTable *tables;
	RowLog log;
	int scans;
	bool has_read;
} serial;

/* Replicas may return their groups in different orders. */
uint64 digest_of_answer(std::string_view answer, int fields)
{
	rows::Reader in(answer);
	uint64 sum = 2 * in.number();
	sum += in.field() ? 1 : 0;
	for (RemoteRow row{}; read_row(in, fields, &row);)
		sum += std::hash<std::string_view>()(row.whole);
	return sum;
}

[[noreturn]] void refuse_changed_read(const SerialTable &table)
{
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("the result of a read of collection \"%s\" has changed during the transaction",
						   table.remote.collection),
					errhint("Try the transaction again.")));
}

bool has_late_point(const LoggedRead &read, int64 place, std::string_view answer)
{
	rows::Reader in(answer);
	in.number();
	in.field();
	for (RemoteRow row{}; read_row(in, read.fields, &row);)
		for (const LatePoint &point : std::ranges::equal_range(read.table->late, row.name.id, {}, &LatePoint::id))
			if (point.first_read > place)
				return true;
	return false;
}

/* Returns the place of the next one. */
int64 repeat_read_at(int64 place)
{
	LoggedRead read{};
	serial.log.read(place, reinterpret_cast<char *>(&read), sizeof(read));
	const int64 start = place + static_cast<int64>(sizeof(read));
	if (!read.must_stay && place >= read.table->end_of_doubt)
		return start + read.bytes;
	char *path = static_cast<char *>(palloc(read.bytes));
	serial.log.read(start, path, read.bytes);
	const Request request = {"POST", path, std::string_view(path, read.bytes).substr(strlen(path) + 1)};
	const std::string_view answer = send_request(read.table->remote.endpoint, request);
	if (digest_of_answer(answer, read.fields) != read.digest &&
		(read.must_stay || read.is_aggregate || has_late_point(read, place, answer)))
		refuse_changed_read(*read.table);
	return start + read.bytes;
}

/* A point that is not stored now holds no change that a write could lose. */
void keep_stored_late_points(SerialTable *table, size_t first, size_t *kept)
{
	const std::span<const LatePoint> points(table->late.begin() + first,
											Min(kPointsAtOnce, table->late.size() - first));
	const std::span ids(static_cast<IdBytes *>(palloc(sizeof(IdBytes) * points.size())), points.size());
	std::ranges::transform(points, ids.begin(), &LatePoint::id);
	const std::span<const StoredVersion> stored =
		StoredVersions(table->remote, table->key_column, sorted_once(ids)).sorted();
	for (const LatePoint &point : points)
		if (std::ranges::binary_search(stored, point.id, {}, &StoredVersion::id)) {
			table->end_of_doubt = Max(table->end_of_doubt, point.first_read);
			table->late[(*kept)++] = point;
		}
}

/* Runs one request's work in memory of its own, while the commit holds its reservations. */
template <class Work> void run_step(const Work &work)
{
	MemoryContext memory = AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw answer", ALLOCSET_DEFAULT_SIZES);
	MemoryContext before = MemoryContextSwitchTo(memory);
	require_reservations();
	work();
	MemoryContextSwitchTo(before);
	MemoryContextDelete(memory);
}

void drop_absent_late_points(SerialTable *table)
{
	std::ranges::sort(table->late, {}, &LatePoint::id);
	size_t kept = 0;
	for (size_t first = 0; first < table->late.size(); first += kPointsAtOnce)
		run_step([&] { keep_stored_late_points(table, first, &kept); });
	table->late.resize(kept);
}

/* The tables whose reads must all stay as they were. */
const SerialTable *serializable_tables()
{
	return IsolationIsSerializable() ? serial.tables : nullptr;
}

void check_found_points(const SerialTable &table, std::span<const StoredVersion> found)
{
	ArenaVector<IdBytes> ids;
	ids.init(pg::context_arena(CurrentMemoryContext), found.size());
	for (const StoredVersion &seen : found)
		ids.push_back(seen.id());
	const std::span<const StoredVersion> stored =
		StoredVersions(table.remote, table.key_column, sorted_once(ids)).sorted();
	for (const StoredVersion &seen : found)
		if (std::ranges::count(std::ranges::equal_range(stored, seen.rank(), {}, &StoredVersion::rank), seen) == 0)
			refuse_changed_read(table);
}

} /* namespace */

SerialTable *serial_table(Oid table, Oid user, std::string_view key_column)
{
	follow_transaction();
	user = OidIsValid(user) ? user : GetUserId();
	for (SerialTable *known = serial.tables; known; known = known->next)
		if (known->table == table && known->user == user)
			return known;
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	auto *added = new (palloc(sizeof(SerialTable))) SerialTable{
		table, user, remote_table(table, user), bytes_of(bytea_of(key_column)), {}, PG_INT64_MAX, {}, 0, serial.tables};
	added->found.init(pg::context_arena(TopTransactionContext), 0);
	added->late.init(pg::context_arena(TopTransactionContext), 0);
	serial.tables = added;
	MemoryContextSwitchTo(before);
	return serial.tables;
}

void note_answer(SerialTable *table, const Request &request, int fields, rows::Read kind, std::string_view answer)
{
	const bool is_aggregate = kind == rows::Read::kGroups || kind == rows::Read::kCount;
	const bool must_stay = IsolationIsSerializable() && kind != rows::Read::kNearest;
	if (!must_stay)
		table->first_answer = Min(table->first_answer, serial.log.size());
	const Message sent;
	sent.append(request.path, strlen(request.path) + 1);
	sent.append(request.body);
	const LoggedRead head = {table, digest_of_answer(answer, fields), fields, sent.text->len, is_aggregate, must_stay};
	serial.log.append({reinterpret_cast<const char *>(&head), sizeof(head)}, sent.bytes());
	serial.has_read = true;
}

void note_found(SerialTable *table, const StoredVersion &seen)
{
	table->found.push_back(seen);
	serial.has_read = true;
}

int64 end_of_noted_answers()
{
	return serial.log.size();
}

bool note_overwritten(const RemoteTable &table, const IdBytes &id, int64 first_read)
{
	bool is_late = false;
	for (SerialTable *read = serial.tables; read; read = read->next)
		if (read->first_answer < first_read && is_same_collection(read->remote, table)) {
			read->late.push_back({id, first_read});
			is_late = true;
		}
	return is_late;
}

void count_serial_scan()
{
	serial.scans += IsolationIsSerializable() ? 1 : 0;
}

int serial_scans()
{
	return serial.scans;
}

/* If a node's transaction counted as the reader of tables that this one has written, the two would conflict. */
void want_turns_of_reads()
{
	for (const SerialTable *table = serializable_tables(); table; table = table->next)
		if (!has_written_own_tables(table->remote))
			want_as_read(table->remote);
}

void await_turns_of_reads()
{
	if (!serial.has_read)
		return;
	for (const SerialTable *table = serializable_tables(); table; table = table->next)
		await_turn(table->remote);
}

void declare_unreserved_reads()
{
	for (const SerialTable *table = serializable_tables(); table; table = table->next)
		if (hold_on(table->remote) == Hold::kNothing)
			declare_read_through(table->table, own_tables_of(table->remote));
}

void repeat_serial_reads()
{
	for (SerialTable *table = serial.tables; table; table = table->next)
		drop_absent_late_points(table);
	for (int64 place = 0; place < serial.log.size();)
		run_step([&] { place = repeat_read_at(place); });
	for (const SerialTable *table = serializable_tables(); table; table = table->next)
		for (size_t first = 0; first < table->found.size(); first += kPointsAtOnce)
			run_step([&] {
				check_found_points(*table,
								   {table->found.begin() + first, Min(kPointsAtOnce, table->found.size() - first)});
			});
}

/* After an abort, the transaction's resource owner closes the file. */
void end_serial_reads(bool is_abort)
{
	if (!is_abort)
		serial.log.close();
	serial = {};
}

} /* namespace vecext::foreign */
