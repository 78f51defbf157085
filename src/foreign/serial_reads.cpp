/*
 * serial_reads.cpp: see serial_reads.h.
 */
#include <algorithm>
#include <new>
#include <utility>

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
#include "foreign/shard_keys.h"
#include "foreign/shard_snapshots.h"
#include "foreign/transaction.h"
#include "pg/arena.h"

namespace vecext::foreign {

struct SerialTable {
	Oid table, user;
	RemoteTable remote;
	std::string_view key_column;
	ArenaVector<StoredVersion> found; /* by searches */
	SerialTable *next;
	bool is_listed = false; /* among those that were read */
	SerialTable *next_read = nullptr;
	TouchedPoints touched{};
};

namespace {

constexpr size_t kPointsAtOnce = 3000;

/* In the log, the path with its terminator and then the body follow it. */
struct LoggedRead {
	const SerialTable *table;
	uint64 digest;
	AnswerShape shape;
	int bytes;
};

/* All in TopTransactionContext. */
struct SerialReads {
	SerialTable *tables;
	SerialTable *read; /* without those whose reads have failed: their server may be down */
	RowLog log;
	int scans;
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

std::span<PointName> points_in_answer(std::string_view answer, const AnswerShape &shape)
{
	rows::Reader in(answer);
	in.number();
	in.field();
	ArenaVector<PointName> points;
	points.init(pg::context_arena(CurrentMemoryContext), 0);
	for (RemoteRow row{}; read_row(in, shape.fields, &row);)
		points.push_back(
			remembered_point(row.name.id, shape.key_place < 0 ? std::nullopt : row.field(shape.key_place)));
	return {points.begin(), points.end()};
}

/* Returns the place of the next one. */
int64 repeat_read_at(int64 place)
{
	LoggedRead read{};
	serial.log.read(place, reinterpret_cast<char *>(&read), sizeof(read));
	const int64 start = place + static_cast<int64>(sizeof(read));
	char *path = static_cast<char *>(palloc(read.bytes));
	serial.log.read(start, path, read.bytes);
	const Request request = {"POST", path, std::string_view(path, read.bytes).substr(strlen(path) + 1)};
	const std::string_view answer = send_request(read.table->remote.endpoint, request);
	if (digest_of_answer(answer, read.shape.fields) != read.digest) {
		if (!read.shape.is_search)
			refuse_changed_read(*read.table);
		check_found_again(read.table->table, read.table->user, points_in_answer(answer, read.shape));
	}
	return start + read.bytes;
}

void check_found_points(const SerialTable &table, std::span<const StoredVersion> found)
{
	const std::span points(static_cast<PointName *>(palloc(sizeof(PointName) * found.size())), found.size());
	std::ranges::transform(found, points.begin(), &StoredVersion::point);
	const std::span<const StoredVersion> stored =
		StoredVersions(table.remote, table.key_column, ids_under_keys(points)).sorted();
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
	auto *added = new (palloc(sizeof(SerialTable)))
		SerialTable{table, user, remote_table(table, user), bytes_of(bytea_of(key_column)), {}, serial.tables};
	added->found.init(pg::context_arena(TopTransactionContext), 0);
	serial.tables = added;
	MemoryContextSwitchTo(before);
	return serial.tables;
}

void note_serial_read(SerialTable *table)
{
	if (!std::exchange(table->is_listed, true))
		table->next_read = std::exchange(serial.read, table);
}

void note_answer(SerialTable *table, const Request &request, std::span<const IdBytes> ids, AnswerShape shape,
				 std::string_view answer)
{
	table->touched.is_all = table->touched.is_all || ids.empty();
	for (const IdBytes &id : ids)
		table->touched.add(id);
	const Message sent;
	sent.append(request.path, strlen(request.path) + 1);
	sent.append(request.body);
	const LoggedRead head = {table, digest_of_answer(answer, shape.fields), shape, sent.text->len};
	serial.log.append({reinterpret_cast<const char *>(&head), sizeof(head)}, sent.bytes());
	note_serial_read(table);
}

void note_found(SerialTable *table, const StoredVersion &seen)
{
	table->found.push_back(seen);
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
	for (const SerialTable *table = serial.read; table; table = table->next_read)
		if (!has_written_own_tables(table->remote))
			want_as_read(table->remote);
}

void await_turns_of_reads()
{
	for (const SerialTable *table = serial.read; table; table = table->next_read)
		await_turn(table->remote);
}

void declare_serial_reads()
{
	const SerialTable *own = serial.read;
	while (own && !is_on_own_node(own->remote))
		own = own->next_read;
	if (own || (serial.read && has_read_views()))
		refuse_overwritten_reads();
	for (const SerialTable *table = serial.read; table; table = table->next_read) {
		declare_touch(table->table, table->remote, Touch::kRead, table->touched);
		if (hold_on(table->remote) == Hold::kNothing)
			declare_read_through(own_tables_of(table->remote));
	}
}

void repeat_serial_reads()
{
	for (int64 place = 0; place < serial.log.size();)
		run_while_reserved([&] { place = repeat_read_at(place); });
	for (const SerialTable *table = serial.read; table; table = table->next_read)
		for (size_t first = 0; first < table->found.size(); first += kPointsAtOnce)
			run_while_reserved([&] {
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
