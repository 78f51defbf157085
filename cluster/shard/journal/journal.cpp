/*
 * journal.cpp: see journal.h.
 */
#include "shard/journal/journal.h"

#include <utility>

#include "shard/sql/update_statement.h"

namespace vecext::shard {

using postgres::Parameters;
using postgres::Result;
using postgres::Statement;
using replica::Position;

namespace {

constexpr int kWantedIds = 20'000;
constexpr int kPrunedAtOnce = 20'000; /* more than a segment of retention.h has */

/* OFFSET 0 leaves the planner only the index of requests. */
std::string request_entries_sql(const ReplicaTables &tables, const std::vector<RequestId> &requests,
								Parameters *parameters)
{
	std::string list;
	for (const RequestId &request : requests)
		push_value(&list, std::string(request.begin(), request.end()));
	return fmt::format("(SELECT * FROM qdrant_storage.journal WHERE request = ANY ({}) OFFSET 0) AS j WHERE {}",
					   add_list(parameters, list, "uuid"), add_own(parameters, tables));
}

std::optional<model::PointId> optional_id_at(const Result &result, int column)
{
	return result.is_null(0, column) ? std::nullopt : std::optional(postgres::read_point_id(result.bytes(0, column)));
}

} /* namespace */

Journal::Journal(std::shared_ptr<postgres::Pool> pool, std::shared_ptr<LocalShard> shard, ReplicaTables tables,
				 const model::WalConfig &wal)
	: pool_(std::move(pool)), shard_(std::move(shard)), tables_(std::move(tables)), retention_(wal)
{
}

const replica::Status &Journal::status()
{
	if (const uint64_t failovers = pool_->failovers(); std::exchange(failovers_, failovers) != failovers) {
		in_doubt_ = true;
		writes_ = 0;
	}
	if (in_doubt_)
		settle();
	return status_;
}

/* The operations of a single node have no entries, so the journal begins after them. */
void Journal::settle()
{
	enum { kWrites, kPromised, kPoints, kCopyFrom, kBase, kLast = kBase + 2 };
	const Result row = update_shard_row(
		{.sql = "UPDATE qdrant_storage.shards SET writes = writes + 1,"
				" base_operation = coalesce(base_operation, operation) WHERE " +
				tables_.row +
				" RETURNING writes, promised, points, copy_from, base_epoch, base_operation, epoch, operation"});
	const Position last = position_at(row, 0, kLast);
	shard_->set_counters(last.operation, unsigned_at(row, 0, kPoints));
	if (writes_ == 0 || unsigned_at(row, 0, kWrites) != writes_ + 1) {
		writes_ = 0;
		load_history(position_at(row, 0, kBase), last);
		load_backlog(row.bytes(0, kCopyFrom));
	}
	status_.promised = unsigned_at(row, 0, kPromised);
	writes_ = unsigned_at(row, 0, kWrites);
	in_doubt_ = false;
}

/* A journal that has lost entries is still good after the last gap. */
void Journal::load_history(Position base, Position last)
{
	Statement select;
	select.sql = fmt::format(
		"SELECT epoch, operation, weight FROM qdrant_storage.journal WHERE {} AND operation > {} ORDER BY operation",
		tables_.own, add_unsigned(&select.parameters, base.operation));
	const Result entries = run({transaction_settings(kLockPatience), select});
	replica::History &history = status_.history = {base, {}};
	retention_.clear();
	for (int row = 0; row < entries.rows(); row++) {
		const Position next = position_at(entries, row, 0);
		if (next.operation == history.last().operation + 1)
			history.add(next);
		else
			history = {next, {}};
		retention_.add(next.operation, unsigned_at(entries, row, 2));
	}
	if (history.last() != last)
		history = {last, {}};
	retention_.forget_through(history.base.operation);
}

void Journal::load_backlog(std::string_view copy_from)
{
	const std::string sql = fmt::format("SELECT count(*), ARRAY(SELECT id FROM {0} ORDER BY id LIMIT {1}) FROM {0}",
										"qdrant_storage.backlog WHERE " + tables_.own, kWantedIds);
	const Result backlog = run({transaction_settings(kLockPatience), {.sql = sql}});
	journal::Wanted wanted;
	wanted.mutable_copy_from()->assign(copy_from);
	wanted.mutable_ids()->assign(list_of(backlog.bytes(0, 1)));
	status_.backlog = unsigned_at(backlog, 0, 0);
	status_.is_copying = !copy_from.empty();
	status_.wanted = wanted.SerializeAsString();
}

/* A promise only rises, so a repeated or late one does no harm. */
void Journal::promise(replica::Epoch epoch)
{
	if (status().promised >= epoch)
		return;
	Statement update;
	update.sql =
		fmt::format("UPDATE qdrant_storage.shards SET promised = greatest(promised, {}) WHERE {} RETURNING promised",
					add_unsigned(&update.parameters, epoch), add_row(&update.parameters, tables_));
	in_doubt_ = true;
	status_.promised = unsigned_at(update_shard_row(std::move(update)), 0, 0);
	in_doubt_ = false;
}

RequestProgress Journal::progress_of(const RequestId &request)
{
	Statement select;
	select.sql = "SELECT operation, missing, resume FROM " +
				 request_entries_sql(tables_, {request}, &select.parameters) + " ORDER BY operation DESC LIMIT 1";
	const Result last = run({transaction_settings(kLockPatience), select});
	if (last.rows() == 0)
		return {};
	return {{unsigned_at(last, 0, 0), optional_id_at(last, 1)}, optional_id_at(last, 2)};
}

Journal::Transaction Journal::begin(uint64_t acknowledged) const
{
	return begin_with(kLockPatience, {.sql = "false"}, acknowledged);
}

Journal::Transaction Journal::begin_request(uint64_t acknowledged, std::span<const UpdateRequest> requests,
											const RequestProgress &known) const
{
	std::vector<RequestId> ids;
	for (const UpdateRequest &request : requests)
		ids.push_back(request.id);
	Statement repeated;
	const std::string entries = request_entries_sql(tables_, ids, &repeated.parameters);
	repeated.sql = fmt::format("EXISTS (SELECT FROM {} AND operation > {})", entries,
							   add_unsigned(&repeated.parameters, known.outcome.operation.value_or(0)));
	return begin_with(std::chrono::seconds(0), std::move(repeated), acknowledged);
}

/* It locks the table of points before the shard's row, as a drop of the collection does. */
Journal::Transaction Journal::begin_with(std::chrono::seconds lock_timeout, Statement objection,
										 uint64_t acknowledged) const
{
	Statement guard{std::move(objection.parameters)};
	guard.sql = fmt::format(
		"WITH claimed AS (UPDATE qdrant_storage.shards SET writes = writes + 1 WHERE {} AND writes = {} RETURNING 1)"
		" SELECT qdrant_storage.fail('{}', 'a repeated or outdated write was refused')"
		" WHERE NOT EXISTS (TABLE claimed) OR {}",
		add_row(&guard.parameters, tables_), add_unsigned(&guard.parameters, writes_), kStaleState, objection.sql);
	Transaction transaction;
	transaction.statements.push_back(transaction_settings(lock_timeout));
	transaction.statements.push_back({.sql = "WITH locked AS (TABLE " + tables_.points + ") SELECT"});
	transaction.statements.push_back(std::move(guard));
	const std::optional<uint64_t> surplus = retention_.surplus(acknowledged);
	if (const std::optional<Position> base = surplus ? status_.history.at(*surplus) : std::nullopt) {
		transaction.statements.push_back(prune(*base));
		transaction.pruned = surplus;
	}
	return transaction;
}

/* Entries up to the base stay while their requests may be repeated. The scan ends at the first of those. */
Statement Journal::prune(Position base) const
{
	Statement statement;
	const std::string epoch = add_unsigned(&statement.parameters, base.epoch);
	statement.sql = fmt::format(
		"WITH moved AS (UPDATE qdrant_storage.shards SET base_epoch = {1}, base_operation = {2} WHERE {5}),"
		" oldest AS (SELECT operation, written FROM qdrant_storage.journal WHERE {0} ORDER BY operation LIMIT {3})"
		" DELETE FROM qdrant_storage.journal WHERE {0} AND operation <= least({2}, coalesce("
		"(SELECT operation - 1 FROM oldest WHERE written > now() - interval '{4} s' LIMIT 1),"
		" (SELECT max(operation) FROM oldest)))",
		tables_.own, epoch, add_unsigned(&statement.parameters, base.operation), kPrunedAtOnce, kRequestMemory.count(),
		in_last_lap(tables_.own));
	return statement;
}

Result Journal::commit(const Transaction &transaction, std::vector<Result> *earlier)
{
	in_doubt_ = true;
	return run(transaction.statements, earlier);
}

void Journal::advance(const Transaction &committed, std::span<const journal::Entry *const> entries, uint64_t points)
{
	for (const journal::Entry *entry : entries) {
		status_.history.add(decode_position(entry->position()));
		retention_.add(entry->position().operation(), entry->weight());
	}
	if (committed.pruned) {
		status_.history.forget_through(*committed.pruned);
		retention_.forget_through(*committed.pruned);
	}
	shard_->set_counters(status_.history.last().operation, points);
	writes_++;
	in_doubt_ = false;
}

Result Journal::update_shard_row(Statement update)
{
	Result row = run({transaction_settings(kLockPatience), std::move(update)});
	if (row.rows() == 0)
		throw replica_busy("the catalog has no shard for " + tables_.points);
	return row;
}

Result Journal::run(const Statements &statements, std::vector<Result> *earlier)
{
	return pool_->updates().run(model::kNoDeadline, [&](postgres::Connection &connection) {
		return connection.execute_all(statements, model::kNoDeadline, earlier);
	});
}

Statement transaction_settings(std::chrono::seconds lock_timeout)
{
	return {.sql = fmt::format("{}, set_config('lock_timeout', '{}s', true),"
							   " CASE current_setting('synchronous_commit') WHEN 'off' THEN "
							   "set_config('synchronous_commit', 'local', true) END",
							   kPreferIndexes, lock_timeout.count())};
}

/* The ids of all entries lie in one array, of which each takes its slice. */
Statement insert_entries(const ReplicaTables &tables, std::span<const journal::Entry *const> entries)
{
	std::string operations, epochs, ages, weights, firsts, lasts, requests, missing, resumes, ids;
	for (const journal::Entry *entry : entries) {
		push_integer(&operations, entry->position().operation());
		push_integer(&epochs, entry->position().epoch());
		push_integer(&ages, entry->age_ms());
		push_integer(&weights, entry->weight());
		push_integer(&firsts, count_ids(ids) + 1);
		push_integer(&lasts, count_ids(ids.append(entry->ids())));
		push_value(&requests, entry->request());
		push_value(&missing, entry->missing());
		push_value(&resumes, entry->resume());
	}
	Statement insert;
	std::vector arrays{add_list(&insert.parameters, requests, "uuid")};
	for (const std::string *list : {&operations, &epochs, &ages, &weights, &firsts, &lasts})
		arrays.push_back(add_list(&insert.parameters, *list, "bigint"));
	for (const std::string *list : {&missing, &resumes})
		arrays.push_back(add_list(&insert.parameters, *list, "point_id"));
	insert.sql =
		fmt::format("INSERT INTO qdrant_storage.journal SELECT {}, {}, operation, epoch, request,"
					" clock_timestamp() - age * interval '1 ms', weight, ({})[first : last], missing, resume"
					" FROM {} AS u (request, operation, epoch, age, weight, first, last, missing, resume)",
					add_unsigned(&insert.parameters, tables.collection), add_unsigned(&insert.parameters, tables.shard),
					add_list(&insert.parameters, ids, "point_id"), elements_sql(arrays, entries.size()));
	return insert;
}

} /* namespace vecext::shard */
