/*
 * resync.cpp: see resync.h.
 */
#include "source/resync.h"

#include <spdlog/spdlog.h>

#include "postgres/retry_on_lock.h"
#include "postgres/sql_text.h"

namespace vecext::source {

namespace {

constexpr std::chrono::milliseconds kWatchPeriod{200};
constexpr std::chrono::seconds kTrialPatience{30};
constexpr size_t kCopyBufferBytes = size_t{128} << 10;

constexpr char kListTables[] = R"sql(
SELECT format('%I.%I', t ->> 'schema', t ->> 'name'), t ->> 'query', t
FROM qdrant_storage.source, jsonb_array_elements(description -> 'tables') t)sql";

} /* namespace */

Resync::Resync(Publisher &publisher, Subscriber &subscriber, ResyncPlan plan)
	: publisher_(publisher), subscriber_(subscriber), plan_(std::move(plan))
{
}

void Resync::run()
{
	try {
		run_steps();
	} catch (const model::Error &) {
		from_.reset();
		watcher_.stop();
		if (why_given_up_)
			std::rethrow_exception(why_given_up_);
		throw;
	}
}

/* Both connections are tried first, so that a refusal leaves a working subscription alone. */
void Resync::run_steps()
{
	from_ = publisher_.connect_for_copy(&given_up_);
	to_ = connect_as_replica(plan_.local_conninfo, &given_up_);
	to_->command(trial_script(plan_.source_conninfo, plan_.publication),
				 std::chrono::steady_clock::now() + kTrialPatience);
	spdlog::info("copying the source's tables, because {}", plan_.reason);
	subscriber_.unsubscribe(plan_.reason);
	publisher_.drop_slot(plan_.slot);
	subscriber_.note_copying("");
	const postgres::Result rows = to_->command(kListTables);
	for (int row = 0; row < rows.rows(); row++)
		tables_.push_back({rows.text(row, 0), rows.text(row, 1), postgres::quote_literal(rows.text(row, 2))});
	reader_ = from_->backend();
	watcher_.start({"source watch", kWatchPeriod}, [this] { watch(); });
	take_snapshot();
	has_copied_ = true;
	for (Table &table : tables_) {
		try {
			copy(&table);
		} catch (const postgres::SqlError &error) {
			throw model::Error(error.kind(), "the copy of " + table.name + " has failed: " + model::bare_text(error));
		}
	}
	from_.reset();
	{
		const std::lock_guard lock(mutex_);
		reader_ = 0;
	}
	std::erase_if(tables_, [](const Table &table) { return !table.needs_merge; });
	for (const Table &table : tables_)
		to_->command(
			fmt::format("SELECT qdrant_storage.check_source_table({}, {})", table.argument, plan_.is_requested));
	for (const Table &table : tables_)
		call_when_unlocked(fmt::format("SELECT qdrant_storage.reshape_source_table({}, false)", table.argument));
	merge();
}

/* Without a look at the source's locks, the copy could hold up a migration unseen. So any failure ends it. */
void Resync::watch()
{
	const std::lock_guard lock(mutex_);
	if (given_up_)
		return;
	try {
		plan_.require_wanted();
		const Publisher::Waits waits = reader_ != 0 ? publisher_.waits_of(reader_) : Publisher::Waits();
		if (waits.blocks_others)
			throw GaveWay();
		if (std::exchange(awaited_, waits.awaited) != waits.awaited)
			subscriber_.note_copying(
				awaited_.empty() ? "" : "the resync waits for the transaction of the source's process " + awaited_);
	} catch (...) {
		why_given_up_ = std::current_exception();
		given_up_ = true;
	}
}

/* A table that is rewritten or truncated after the snapshot looks empty to it. So the tables are locked, and must
 * still be as they were before the snapshot. */
void Resync::take_snapshot()
{
	began_ = std::chrono::steady_clock::now();
	from_->command("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ");
	from_->command(fmt::format("CREATE_REPLICATION_SLOT {} LOGICAL pgoutput (SNAPSHOT 'use')",
							   postgres::quote_identifier(plan_.slot)));
	try {
		for (const Table &table : tables_)
			from_->command(table.query + " LIMIT 0");
		const std::lock_guard lock(mutex_);
		if (publisher_.describe(plan_.publication).description != plan_.description)
			throw GaveWay();
	} catch (const postgres::SqlError &error) {
		if (postgres::is_lock_failure(error) || error.sqlstate() == postgres::kUndefinedTable ||
			error.sqlstate() == postgres::kUndefinedColumn)
			throw GaveWay();
		throw;
	}
}

void Resync::copy(Table *table)
{
	const postgres::Result staged =
		call_when_unlocked(fmt::format("SELECT * FROM qdrant_storage.stage_source_table({})", table->argument));
	table->needs_merge = staged.text(0, 1) == "t";
	to_->begin_copy("COPY " + staged.text(0, 0) + " FROM STDIN");
	from_->begin_copy("COPY (" + table->query + ") TO STDOUT");
	std::string buffer;
	uint64_t rows = 0;
	for (std::string_view row; !(row = from_->receive_copy_data()).empty(); rows++) {
		buffer += row;
		if (buffer.size() >= kCopyBufferBytes) {
			to_->send_copy_data(buffer);
			buffer.clear();
		}
	}
	to_->send_copy_data(buffer);
	to_->end_copy_in();
	spdlog::info("read {} rows of {} from the source", rows, table->name);
}

/* The embedder locks rows too, so the transaction can lose a deadlock. */
void Resync::merge()
{
	std::vector<std::string> reports;
	const auto attempt = [&] {
		reports.clear();
		to_->command(to_->is_idle() ? "BEGIN" : "ROLLBACK; BEGIN");
		for (const Table &table : tables_) {
			const postgres::Result counts =
				to_->command(fmt::format("SELECT * FROM qdrant_storage.merge_source_table({})", table.argument));
			reports.push_back(fmt::format("the resync deleted {} rows of {}, and wrote {}", counts.text(0, 0),
										  table.name, counts.text(0, 1)));
		}
		to_->command(subscribe_script(plan_.source_conninfo, plan_.publication, plan_.slot,
									  std::chrono::steady_clock::now() - began_));
		to_->command("COMMIT");
	};
	if (!postgres::retry_on_lock(model::kNoDeadline, attempt, {.most = 5}))
		throw model::Error(model::ErrorKind::kTimeout, kLocallyLocked);
	for (const std::string &report : reports)
		spdlog::info("{}", report);
}

/* Searches queue behind a waiting ALTER TABLE, so it gives up now and then. */
postgres::Result Resync::call_when_unlocked(const std::string &sql)
{
	postgres::Result result(nullptr);
	const auto attempt = [&] { result = to_->command(sql); };
	if (!postgres::retry_on_lock(std::chrono::steady_clock::now() + std::chrono::minutes(1), attempt,
								 scheduling::every(std::chrono::seconds(2))))
		throw model::Error(model::ErrorKind::kTimeout, kLocallyLocked);
	return result;
}

} /* namespace vecext::source */
