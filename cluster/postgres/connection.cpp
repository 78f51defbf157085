/*
 * connection.cpp: see connection.h. The connection is non-blocking and in libpq's
 * pipeline mode within execute().
 */
#include "postgres/connection.h"

#include <fmt/core.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <thread>
#include <utility>

#include "base/scheduling/caller.h"
#include "base/scheduling/memory_account.h"
#include "postgres/charged_rows.h"
#include "postgres/hosts.h"
#include "postgres/own_names.h"
#include "postgres/session_wait.h"
#include "postgres/sql_error.h"
#include "postgres/sql_text.h"
#include "postgres/statement_span.h"
#include "postgres/wanted_while.h"
#include "tracing/trace.h"

namespace vecext::postgres {

namespace {

using Clock = std::chrono::steady_clock;

constexpr size_t kMaxStatements = 128;
constexpr size_t kMaxStatementBytes = 512 * 1024; /* of all texts; a backend takes many times as much */
constexpr size_t kLongestPrepared = 16 * 1024;    /* longer texts hardly come again */
constexpr auto kCancelPatience = std::chrono::seconds(4);

constexpr char kServerStart[] = "extract(epoch FROM pg_postmaster_start_time())";

/* A pooler tells its clients a process id of its own making, since it has to route their cancels.
 * It keeps the three settings here apart for each client. But our name would stay on its idle
 * sessions, where the next start would take it for a running sidecar.
 *
 * The last column allocates and frees 500 kB, which makes glibc keep 1 MB of free memory instead of 128 kB. Otherwise
 * each update would get its executor's memory from the kernel anew, and could cost nearly twice as much. */
constexpr char kGreeting[] = R"(SET standard_conforming_strings = on; SET client_encoding = 'UTF8';
SET LOCAL search_path = pg_catalog, pg_temp;
SELECT CASE WHEN pg_backend_pid() <> {} THEN set_config('application_name', '', false) END, {}, home,
	to_regtype(home || '.point_id')::oid, to_regtype(home || '.vector')::oid,
	to_regtype(home || '.sparsevec')::oid, to_regtype(home || '.multivec')::oid,
	nullif(current_setting('default_table_access_method') = 'heap', false),
	CASE WHEN to_regtype(home || '.vector(1)') IS NOT NULL -- the modifier loads the library, which may be older
		THEN current_setting('hnsw.raise_ef_search', true) END,
	CASE WHEN to_regtype(home || '.vector(1)') IS NOT NULL THEN current_setting('inverted.effort', true) END,
	nullif(datlocprovider = 'b' OR datlocprovider = 'c' AND datcollate ~* '^(C|POSIX|C\.UTF-?8)$', false),
	nullif(datlocprovider = 'c' AND datctype ~* '^(C|en_..)\.UTF-?8$', false),
	CASE WHEN to_regtype(home || '.vector(1)') IS NOT NULL THEN current_setting('vecext.application_search_path', true) END,
	CASE WHEN to_regtype(home || '.vector(1)') IS NOT NULL THEN current_setting('vecext.refuse_untrusted_overloads', true) END,
	octet_length(repeat(repeat('x', 1000), 500))
FROM (SELECT * FROM pg_database WHERE datname = current_database()) AS own LEFT JOIN (SELECT extnamespace::regnamespace::text AS home FROM pg_extension e
	WHERE extname IN ('vecext', 'vector') -- the name that requires the other one has no objects
	ORDER BY EXISTS (SELECT FROM pg_depend WHERE (classid, objid, refclassid) = (e.tableoid, e.oid, e.tableoid))
	LIMIT 1) AS extension ON true)";

/* How often a call looks whether it is still wanted: seldom enough to cost nothing. */
constexpr int64_t kGlanceMilliseconds = 30;

/* How long to poll before the deadline must be looked at, or `glances` at flags. */
int milliseconds_towards(Deadline deadline, bool glances)
{
	if (deadline.time == kNoDeadline.time)
		return glances ? static_cast<int>(kGlanceMilliseconds) : -1; /* poll's word for no limit */
	const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline.time - Clock::now()).count();
	return static_cast<int>(std::clamp<int64_t>(left, 0, glances ? kGlanceMilliseconds : 1'000'000'000));
}

/* Keepalives pause while data is unacknowledged, and the kernel resends it for 15 minutes. A default for
 * tcp_user_timeout would also end a connection whose backend stops reading because it waits for a lock. */
bool has_host_vanished(int socket)
{
	constexpr int kMostRetransmits = 7; /* in a row, which takes at least 25 seconds */
	tcp_info state{};
	socklen_t size = sizeof(state);
	return getsockopt(socket, IPPROTO_TCP, TCP_INFO, &state, &size) == 0 && state.tcpi_retransmits >= kMostRetransmits;
}

bool is_failure(const PGresult *result)
{
	const ExecStatusType status = PQresultStatus(result);
	return status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE;
}

} /* namespace */

Connection::Connection(const std::string &conninfo, Deadline deadline, const std::atomic<bool> *ending, Session session)
	: connection_(nullptr, PQfinish), ending_(ending)
{
	const tracing::Within hidden({}); /* the pool counts this as a wait */
	const SessionWait wait(conninfo);
	try_hosts(conninfo, deadline, std::bind_front(&Connection::open, this));
	if (const char *name = PQparameterStatus(connection_.get(), "application_name"))
		own_name_ = name;
	if (session == Session::kPlain)
		configure({{"search_path", kCatalogPath},
				   {"standard_conforming_strings", "on"},
				   {"client_encoding", "UTF8"},
				   {"jit", "off"}},
				  deadline);
	else
		prepare_session(deadline);
}

void Connection::open(const std::string &conninfo, Deadline deadline)
{
	has_lost_server_ = false;
	connection_.reset(PQconnectStart(conninfo.c_str()));
	if (!connection_ || PQstatus(connection_.get()) == CONNECTION_BAD)
		lost();
	PostgresPollingStatusType status = PGRES_POLLING_WRITING;
	while (status != PGRES_POLLING_OK) {
		if (!wait_for(status == PGRES_POLLING_WRITING ? POLLOUT : POLLIN, deadline))
			throw ConnectionLost(fmt::format("PostgreSQL does not answer at {}, port {}", PQhost(connection_.get()),
											 PQport(connection_.get())));
		status = PQconnectPoll(connection_.get());
		if (status == PGRES_POLLING_FAILED)
			lost();
	}
	PQsetnonblocking(connection_.get(), 1);
	PQsetNoticeProcessor(
		connection_.get(), [](void *, const char *) {}, nullptr);
}

void Connection::prepare_session(Deadline deadline)
{
	const Result found = command(fmt::format(kGreeting, backend(), kServerStart), deadline);
	is_pooled_ = !found.is_null(0, 0);
	guard(fmt::format("{} = {}", kServerStart, found.text(0, 1)));
	const auto oid = [&](int column) {
		return found.is_null(0, column) ? 0 : static_cast<uint32_t>(std::stoul(found.text(0, column)));
	};
	const bool has_extension = oid(3) != 0;
	if (is_pooled_) {
		configured_["search_path"] = kCatalogPath; /* for the guard, which precedes each command */
		require_transactions(deadline);
	}
	if (has_extension)
		learn_own_names(*this, found.text(0, 2), oid(3), deadline);
	extension_ = {{.point_id = oid(3), .vector = oid(4), .sparsevec = oid(5), .multivec = oid(6)},
				  has_extension && !found.is_null(0, 7) && has_own("payload_json(jsonb)"),
				  has_extension && !found.is_null(0, 8) && has_own("hnsw_recall_curve(regclass)"),
				  has_extension && !found.is_null(0, 9) && has_own("inverted_vector_l2_traits(internal)"),
				  !found.is_null(0, 10),
				  !found.is_null(0, 11),
				  !found.is_null(0, 12)};
	Settings settings = {{"plan_cache_mode", "force_generic_plan"}, {"jit", "off"}, {"bytea_output", "hex"}};
	if (extension_.reads_indexes)
		settings["vecext.hot_payload_updates"] = "on";
	if (has_extension) {
		settings.merge(path_settings("pg_vecext_functions", "qdrant_storage, " + found.text(0, 2)));
		/* A pooler's other sessions must load the library too. */
		guard("to_regtype(" + quote_literal(found.text(0, 2) + ".vector(1)") + ") IS NOT NULL");
	} else {
		settings["search_path"] = kCatalogPath;
	}
	if (!extension_.switches_paths && !found.is_null(0, 13))
		settings["vecext.refuse_untrusted_overloads"] = "on";
	if (is_pooled_) /* quoting must not depend on a pooler's care */
		settings.insert({{"standard_conforming_strings", "on"}, {"client_encoding", "UTF8"}});
	else
		settings["default_transaction_isolation"] = "read committed";
	configure(settings, deadline);
}

/* With an older library, the application's code works only if the whole session has its path. */
Connection::Settings Connection::path_settings(const std::string &marker, const std::string &application_path) const
{
	if (!extension_.switches_paths)
		return {{"search_path", application_path}};
	return {{"search_path", "pg_catalog, " + marker + ", pg_temp"},
			{"vecext.application_search_path", application_path}};
}

/* SET would take a quoted search_path for one name. */
std::string Connection::assignments(const char *verb, const Settings &settings)
{
	std::string sql;
	for (const auto &[name, value] : settings)
		sql += fmt::format("{} {} = {};", verb, name, name == "search_path" ? value : quote_literal(value));
	return sql;
}

void Connection::configure(const Settings &settings, Deadline deadline)
{
	if (is_pooled_)
		for (const auto &[name, value] : settings)
			configured_[name] = value;
	else
		command(assignments("SET", settings), deadline);
}

/* The backend looks for its client now and then. Otherwise it would go on with an index build after
 * our death, and hold the locks that the next start needs. */
void Connection::configure_for_long_work(const std::string &application)
{
	Settings settings = {{"application_name", application}, {"client_connection_check_interval", "1s"}};
	const Result timeouts = command(
		"SELECT name FROM pg_settings WHERE name IN ('statement_timeout', 'lock_timeout', 'transaction_timeout', "
		"'idle_in_transaction_session_timeout', 'idle_session_timeout')");
	for (int row = 0; row < timeouts.rows(); row++)
		settings[timeouts.text(row, 0)] = "0";
	configure(settings);
}

Result Connection::execute(const std::string &sql, const Parameters &parameters, Deadline deadline)
{
	tracing::SpanRef ended;
	Result result(nullptr);
	{
		const StatementSpan span(sql, backend());
		begin_pipeline(deadline, Isolation::kReadCommitted);
		send(sql, parameters);
		result = span.with_rows(receive_pipeline());
		ended = span;
	}
	explain_if_wanted(ended, *this, sql, parameters, deadline);
	return result;
}

Result Connection::execute_all(std::span<const Statement> statements, Deadline deadline, std::vector<Result> *earlier,
							   Isolation isolation)
{
	const StatementSpan span(statements.empty() ? std::string_view() : statements.back().sql, backend());
	if (statements.size() > 1)
		span.set_number(tracing::kDbBatchSize, static_cast<int64_t>(statements.size()));
	begin_pipeline(deadline, isolation);
	make_room(0);
	for (const Statement &statement : statements)
		send(statement.sql, statement.parameters);
	return span.with_rows(receive_pipeline(earlier));
}

/* The server reports the name whenever it changes, so a SET that was rolled back is noticed. */
std::string Connection::renaming()
{
	if (is_pooled_ || (!is_renamed_ && !tracing::trace_for_postgres()))
		return "";
	const char *present = PQparameterStatus(connection_.get(), "application_name");
	if (!present)
		return "";
	const std::string wanted = session_name(own_name_, present);
	is_renamed_ = wanted != own_name_ || present != own_name_;
	return wanted == present ? "" : "SET application_name = " + quote_literal(wanted);
}

void Connection::begin_call(Deadline deadline)
{
	deadline_ = deadline;
	cancelled_ = false;
	interrupted_ = false;
}

void Connection::begin_pipeline(Deadline deadline, Isolation isolation)
{
	begin_call(deadline);
	queued_ = 0;
	preparing_.clear();
	sent_bytes_ = 0;
	has_statement_ = false;
	const bool needs_transaction = is_pooled_ && is_idle();
	if (!PQenterPipelineMode(connection_.get()))
		lost();
	if (needs_transaction)
		queue_own_transaction(isolation);
	else if (isolation == Isolation::kRepeatableRead) /* it ends with the transaction */
		queue_command("SET transaction_isolation = 'repeatable read'");
	for (const std::string &command : waiting_commands_)
		queue_command(command);
	waiting_commands_.clear();
	if (const std::string rename = renaming(); !rename.empty())
		queue_command(rename);
	if (passes_claims_ && !scheduling::Caller::claims().empty()) {
		Parameters claims(types());
		claims.add(std::string(scheduling::Caller::claims()), "text");
		make_room(0);
		send("SELECT FROM set_config('request.jwt.claims', $1::text, true)", claims);
	}
}

void Connection::pass_claims()
{
	configure({{"request.jwt.claims", "{}"}});
	passes_claims_ = true;
}

void Connection::set(const std::string &setting, const std::string &value)
{
	std::string &known = settings_[setting];
	if (known == value)
		return;
	known = value;
	waiting_commands_.push_back((is_pooled_ ? "SET LOCAL " : "SET ") + setting + " = " + quote_literal(value));
}

bool Connection::has_setting(const char *name, std::string_view value) const
{
	const char *reported = PQparameterStatus(connection_.get(), name);
	return reported != nullptr && reported == value;
}

bool Connection::is_usable()
{
	if (!connection_)
		return false;
	pollfd socket = {PQsocket(connection_.get()), POLLIN, 0};
	if (poll(&socket, 1, 0) > 0 && !PQconsumeInput(connection_.get()))
		return false;
	return PQstatus(connection_.get()) == CONNECTION_OK;
}

void Connection::queue_command(const std::string &sql)
{
	if (!PQsendQueryParams(connection_.get(), sql.c_str(), 0, nullptr, nullptr, nullptr, nullptr, 1))
		lost();
	queued_++;
}

const std::string &Connection::prepared_name(const std::string &sql)
{
	if (const auto found = by_sql_.find(sql); found != by_sql_.end()) {
		statements_.splice(statements_.begin(), statements_, found->second);
		return found->second->name;
	}
	if (!has_statement_) /* whose failure would skip the DEALLOCATE */
		make_room(sql.size());
	statements_.push_front({sql, "s" + std::to_string(next_statement_++)});
	by_sql_.emplace(statements_.front().sql, statements_.begin());
	statement_bytes_ += sql.size();
	if (!PQsendPrepare(connection_.get(), statements_.front().name.c_str(), sql.c_str(), 0, nullptr))
		lost();
	preparing_[++queued_] = statements_.begin();
	return statements_.front().name;
}

void Connection::make_room(size_t bytes)
{
	while (statements_.size() >= kMaxStatements || statement_bytes_ + bytes > kMaxStatementBytes) {
		queue_command("DEALLOCATE " + statements_.back().name);
		drop_statement(std::prev(statements_.end()));
	}
}

void Connection::drop_statement(std::list<Prepared>::iterator statement)
{
	by_sql_.erase(statement->sql);
	statement_bytes_ -= statement->sql.size();
	statements_.erase(statement);
}

void Connection::send(const std::string &sql, const Parameters &parameters)
{
	const size_t n = parameters.size();
	std::vector<const char *> values(n);
	std::vector<int> lengths(n), formats(n, 1);
	for (size_t i = 0; i < n; i++) {
		values[i] = parameters.value(i).data();
		lengths[i] = static_cast<int>(parameters.value(i).size());
		sent_bytes_ += parameters.value(i).size();
	}
	most_sent_bytes_ = std::max(most_sent_bytes_, sent_bytes_);
	const auto count = static_cast<int>(n);
	const bool is_sent = is_pooled_ || sql.size() > kLongestPrepared
							 ? PQsendQueryParams(connection_.get(), sql.c_str(), count, nullptr, values.data(),
												 lengths.data(), formats.data(), 1)
							 : PQsendQueryPrepared(connection_.get(), prepared_name(sql).c_str(), count, values.data(),
												   lengths.data(), formats.data(), 1);
	if (!is_sent)
		lost();
	has_statement_ = true;
	queued_++;
}

/* The last command's result. The pipeline is read to its end before the first
 * failure is thrown. */
Result Connection::receive_pipeline(std::vector<Result> *earlier)
{
	const size_t wanted = queued_;
	if (has_own_transaction_)
		queue_command("COMMIT");
	if (!PQpipelineSync(connection_.get()))
		lost();
	flush();
	Result last(nullptr), failure(nullptr);
	for (size_t command = 1; command <= queued_; command++) {
		const bool is_charged = command == wanted && !failure.get() && scheduling::MemoryAccount::charges_answer();
		for (Result result = is_charged ? next_charged_result() : next_result(); result.get(); result = next_result()) {
			if (const auto prepared = preparing_.extract(command);
				prepared && PQresultStatus(result.get()) != PGRES_COMMAND_OK)
				drop_statement(prepared.mapped());
			if (is_failure(result.get()) && !failure.get())
				failure = std::move(result);
			else if (command == wanted)
				last = std::move(result);
			else if (earlier && PQresultStatus(result.get()) == PGRES_TUPLES_OK)
				earlier->push_back(std::move(result));
		}
	}
	if (Result commit = receive_sync(); !failure.get())
		failure = std::move(commit);
	await_cancel();
	if (!failure.get()) {
		has_own_transaction_ = false;
		return last;
	}
	settings_.clear(); /* rolled back */
	throw_error(failure.get());
}

/* The transaction commits at the sync. Returns the commit's failure, if any. Versions of libpq
 * differ in what follows such a failure, so the connection is closed then. */
Result Connection::receive_sync()
{
	Result result = next_result();
	if (!result.get())
		lost();
	if (is_failure(result.get())) {
		connection_.reset();
		return result;
	}
	PQexitPipelineMode(connection_.get());
	return Result(nullptr);
}

Result Connection::command(const std::string &sql, Deadline deadline)
{
	begin_call(deadline);
	cancelled_ = sql.empty(); /* it has nothing to cancel, so it ends at its deadline */
	const CommandSpan span(sql, backend());
	if (is_pooled_ && is_idle())
		return pooled_command(sql);
	/* On its own, since some commands refuse to share a transaction. */
	if (const std::string rename = is_idle() && !sql.empty() ? renaming() : ""; !rename.empty()) {
		exchange(rename);
		if (std::exchange(cancelled_, false))
			deadline_ = deadline;
	}
	return exchange(sql);
}

Result Connection::exchange(const std::string &sql)
{
	if (!PQsendQuery(connection_.get(), sql.c_str()))
		lost();
	return receive_command();
}

Result Connection::receive_command()
{
	flush();
	Result last(nullptr), failure(nullptr);
	while (true) {
		Result result = next_result();
		if (!result.get())
			break;
		if (PQresultStatus(result.get()) == PGRES_COPY_IN) /* libpq would repeat it for ever */
			lost();
		(is_failure(result.get()) ? failure : last) = std::move(result);
	}
	await_cancel();
	if (failure.get())
		throw_error(failure.get());
	return last;
}

void Connection::begin_copy(const std::string &sql)
{
	begin_call(kNoDeadline);
	if (is_pooled_ && is_idle())
		begin_own_transaction();
	if (!PQsendQuery(connection_.get(), sql.c_str()))
		lost();
	flush();
	const Result started = next_result();
	if (is_failure(started.get()))
		throw_error(started.get());
}

/* A COPY whose data keeps flowing never waits, so it would not notice `ending`. */
void Connection::require_wanted()
{
	if (cancelled_ || (ending_ && *ending_)) {
		connection_.reset();
		throw model::Error(model::ErrorKind::kTimeout, "COPY was cancelled");
	}
}

void Connection::send_copy_data(std::string_view bytes)
{
	require_wanted();
	if (PQputCopyData(connection_.get(), bytes.data(), static_cast<int>(bytes.size())) != 1) {
		receive_command(); /* throws the server's reason */
		lost();
	}
	flush();
}

void Connection::end_copy_in()
{
	const bool is_sent = PQputCopyEnd(connection_.get(), nullptr) == 1;
	receive_command();
	if (!is_sent)
		lost();
	commit_own_transaction();
}

std::string_view Connection::receive_copy_data()
{
	for (;;) {
		require_wanted();
		char *data = nullptr;
		const int length = PQgetCopyData(connection_.get(), &data, 1);
		copy_data_.reset(data);
		if (length > 0)
			return {data, static_cast<size_t>(length)};
		if (length == -1) {
			receive_command();
			commit_own_transaction();
			return {};
		}
		if (length == 0 && !wait_for(POLLIN, deadline_))
			on_timeout();
		if (length < 0 || !PQconsumeInput(connection_.get()))
			lost();
	}
}

/* What counts as lost is closed, though the server may have kept it open, within a
 * transaction even. */
void Connection::throw_error(const PGresult *result)
{
	const char *state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
	const char *message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
	std::string sqlstate = state ? state : "08006"; /* libpq's own errors: the connection */
	if (sqlstate == "08P01" && PQresultErrorField(result, PG_DIAG_CONTEXT))
		sqlstate = "22P03"; /* a parameter is too short, which is no fault of the connection */
	const std::string text = message ? message : PQresultErrorMessage(result);
	note_sqlstate(sqlstate);
	if (is_connection_failure(sqlstate)) {
		connection_.reset();
		throw ConnectionLost(text);
	}
	abort_own_transaction();
	if (is_guard_alarm(sqlstate, text)) {
		connection_.reset();
		throw ConnectionLost("the server behind the pooler, or the owner of its database, has changed");
	}
	if (const char *dependents = PQresultErrorField(result, PG_DIAG_MESSAGE_DETAIL); dependents && sqlstate == "2BP01")
		throw SqlError(sqlstate, text + ": " + dependents);
	const char *hint = PQresultErrorField(result, PG_DIAG_MESSAGE_HINT);
	const char *origin = PQresultErrorField(result, PG_DIAG_SOURCE_FUNCTION);
	SqlError error = sql_error(sqlstate, text, hint ? hint : "");
	error.is_from_raise = origin && std::string_view(origin) == "exec_stmt_raise";
	throw SqlError(std::move(error));
}

/* Until all is sent; what the server sends meanwhile is taken in. */
void Connection::flush()
{
	for (;;) {
		const int left = PQflush(connection_.get());
		if (left == 0)
			return;
		if (left < 0)
			lost();
		if (!wait_for(POLLIN | POLLOUT, deadline_))
			on_timeout();
		if (!PQconsumeInput(connection_.get()))
			lost();
	}
}

Result Connection::next_result()
{
	while (PQisBusy(connection_.get())) {
		if (!wait_for(POLLIN, deadline_))
			on_timeout();
		if (!PQconsumeInput(connection_.get()))
			lost();
	}
	Result result(PQgetResult(connection_.get()));
	if (!result.get() && PQstatus(connection_.get()) == CONNECTION_BAD)
		lost();
	return result;
}

Result Connection::next_charged_result()
{
	try {
		ChargedRows charged;
		while (PQisBusy(connection_.get())) {
			if (!wait_for(POLLIN, deadline_))
				on_timeout();
			if (!charged.consume_input(connection_.get()))
				lost();
		}
		Result result = next_result();
		most_sent_bytes_ = std::max(most_sent_bytes_, charged.finish(result.get()));
		return result;
	} catch (...) {
		connection_.reset();
		throw;
	}
}

/* Asks the server to cancel, which then answers with an error; one that does not
 * answer is given up. */
void Connection::on_timeout()
{
	if (cancelled_) {
		has_lost_server_ = true;
		connection_.reset();
		throw model::Error(model::ErrorKind::kTimeout, "PostgreSQL did not answer in time");
	}
	cancelled_ = true;
	deadline_ = Deadline(Clock::now() + kCancelPatience);
	send_cancel();
}

/* PQcancel() waits for the server without a limit, and nothing can interrupt it. So it runs in a thread that nobody
 * joins. A connection has at most one such thread. */
void Connection::send_cancel()
{
	if (cancel_.valid() && cancel_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
		return;
	std::packaged_task<void()> task([key = std::shared_ptr<PGcancel>(PQgetCancel(connection_.get()), PQfreeCancel)] {
		char message[256];
		PQcancel(key.get(), message, sizeof(message));
	});
	cancel_ = task.get_future();
	try {
		std::thread(std::move(task)).detach();
	} catch (const std::system_error &) {
		cancel_ = {}; /* the same as a cancel that the statement has missed */
	}
}

/* The statement has ended, perhaps by itself. A cancel that is still on its way would hit the next one. */
void Connection::await_cancel()
{
	if (!cancel_.valid())
		return;
	const auto give_up = cancelled_ ? deadline_.time : Clock::now() + kCancelPatience;
	if (std::exchange(cancel_, {}).wait_until(give_up) != std::future_status::ready)
		connection_.reset();
}

/* False when the deadline is over first. */
bool Connection::wait_for(short events, Deadline deadline)
{
	pollfd socket = {PQsocket(connection_.get()), events, 0};
	const bool can_end = ending_ && !cancelled_; /* then it waits for the end of the cancelled call */
	for (;;) {
		const int ready = poll(&socket, 1, milliseconds_towards(deadline, deadline.gone || can_end));
		if (ready > 0)
			return true;
		if ((ready < 0 && errno != EINTR) || has_host_vanished(socket.fd))
			lost();
		if (deadline.is_over() || (can_end && *ending_))
			return false;
		if (WantedWhile::has_ended()) {
			if (is_open())
				send_cancel();
			connection_.reset();
			throw Unwanted();
		}
		if (interrupted_.exchange(false))
			send_cancel();
	}
}

void Connection::lost()
{
	const std::string message = connection_ ? PQerrorMessage(connection_.get()) : "";
	has_lost_server_ = true;
	connection_.reset();
	throw ConnectionLost(message.empty() ? "the connection to PostgreSQL was lost" : message);
}

} /* namespace vecext::postgres */
