/*
 * serial_reads.cpp: see serial_reads.h.
 */
#include <new>

#include "foreign/remote_row.h"

#include "foreign/serial_reads.h"

#include "foreign/own_tables.h"
#include "foreign/reservations.h"
#include "foreign/row_log.h"
#include "foreign/serial_commits.h"
#include "foreign/transaction.h"

namespace vecext::foreign {

struct SerialTable {
	Oid table, user;
	RemoteTable remote;
	const SerialTable *next;
};

namespace {

/* In the log, the path with its terminator and then the body follow it. */
struct LoggedRead {
	const SerialTable *table;
	uint64 digest;
	int fields, bytes;
};

/* All in TopTransactionContext. */
struct SerialReads {
	const SerialTable *tables;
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

/* Returns the place of the next one. */
int64 repeat_read_at(int64 place)
{
	LoggedRead read{};
	serial.log.read(place, reinterpret_cast<char *>(&read), sizeof(read));
	place += sizeof(read);
	char *path = static_cast<char *>(palloc(read.bytes));
	serial.log.read(place, path, read.bytes);
	const Request request = {"POST", path, std::string_view(path, read.bytes).substr(strlen(path) + 1)};
	if (digest_of_answer(send_request(read.table->remote.endpoint, request), read.fields) != read.digest)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("the result of a read of collection \"%s\" has changed during the transaction",
							   read.table->remote.collection),
						errhint("Try the transaction again.")));
	return place + read.bytes;
}

} /* namespace */

const SerialTable *serial_table(Oid table, Oid user)
{
	follow_transaction();
	serial.scans++;
	user = OidIsValid(user) ? user : GetUserId();
	for (const SerialTable *known = serial.tables; known; known = known->next)
		if (known->table == table && known->user == user)
			return known;
	MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
	serial.tables =
		new (palloc(sizeof(SerialTable))) SerialTable{table, user, remote_table(table, user), serial.tables};
	MemoryContextSwitchTo(before);
	return serial.tables;
}

void note_answer(const SerialTable *table, const Request &request, int fields, std::string_view answer)
{
	const Message sent;
	sent.append(request.path, strlen(request.path) + 1);
	sent.append(request.body);
	const LoggedRead head = {table, digest_of_answer(answer, fields), fields, sent.text->len};
	serial.log.append({reinterpret_cast<const char *>(&head), sizeof(head)}, sent.bytes());
}

int serial_scans()
{
	return serial.scans;
}

/* If a node's transaction counted as the reader of tables that this one has written, the two would conflict. */
void want_turns_of_reads()
{
	for (const SerialTable *table = serial.tables; table; table = table->next)
		if (!has_written_own_tables(table->remote))
			want_as_read(table->remote);
}

void await_turns_of_reads()
{
	if (serial.log.size() == 0)
		return;
	for (const SerialTable *table = serial.tables; table; table = table->next)
		await_turn(table->remote);
}

void declare_unreserved_reads()
{
	for (const SerialTable *table = serial.tables; table; table = table->next)
		if (hold_on(table->remote) == Hold::kNothing)
			declare_read_through(table->table, own_tables_of(table->remote));
}

void repeat_serial_reads()
{
	if (serial.log.size() == 0)
		return;
	MemoryContext memory = AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw answer", ALLOCSET_DEFAULT_SIZES);
	MemoryContext before = MemoryContextSwitchTo(memory);
	for (int64 place = 0; place < serial.log.size(); MemoryContextReset(memory)) {
		require_reservations();
		place = repeat_read_at(place);
	}
	MemoryContextSwitchTo(before);
	MemoryContextDelete(memory);
}

/* After an abort, the transaction's resource owner closes the file. */
void end_serial_reads(bool is_abort)
{
	if (!is_abort)
		serial.log.close();
	serial = {};
}

} /* namespace vecext::foreign */
