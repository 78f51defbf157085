/*
 * connection.h: one connection to PostgreSQL, used by one thread at a time.
 *
 * execute() prepares each SQL text once and keeps the statements in a list of bounded
 * length and size, least recently used first out, since each backend keeps them, too;
 * long texts are not prepared. Values go and come in binary. What has to be sent
 * before the statement (a setting, its preparation) travels in the same pipeline,
 * so that a call is one round trip. A call that passes its deadline, or that nobody
 * waits for any more, is cancelled on the server and throws kTimeout. If the server does not
 * confirm the cancel, the connection is closed, so no later statement can be hit. Errors are
 * SqlError and ConnectionLost. Each call is a span of the thread's trace (statement_span.h).
 *
 * Behind a pooler, each transaction may get another session, which other clients use too. There
 * nothing is prepared, and each transaction begins by making the settings for itself and checking
 * the guards. So callers must leave nothing in a session: no plain SET, PREPARE, temporary table or
 * session lock may outlive its transaction.
 */
#pragma once

#include <libpq-fe.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <list>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "model/deadline.h"
#include "postgres/binary.h"

namespace vecext::postgres {

using model::Deadline;
using model::kNoDeadline;

class Result {
public:
	explicit Result(PGresult *result) : result_(result, PQclear) {}

	const PGresult *get() const { return result_.get(); }
	int rows() const { return PQntuples(result_.get()); }
	bool is_null(int row, int column) const { return PQgetisnull(result_.get(), row, column); }
	std::string_view bytes(int row, int column) const
	{
		return {PQgetvalue(result_.get(), row, column), static_cast<size_t>(PQgetlength(result_.get(), row, column))};
	}
	std::string text(int row, int column) const { return std::string(bytes(row, column)); }
	int64_t integer(int row, int column) const { return read_int64(bytes(row, column)); }
	bool boolean(int row, int column) const { return bytes(row, column) != std::string_view("\0", 1); }

private:
	std::unique_ptr<PGresult, void (*)(PGresult *)> result_;
};

/* Sessions search no schema in which other roles can create objects. own_names.h writes the names of the extension. */
inline constexpr char kCatalogPath[] = "pg_catalog, pg_temp";

/* What a database has of the extension. */
struct Extension {
	TypeOids types;
	bool reads_indexes = false;  /* it has payload_count() and the rest of 0.3.0, and tables are heaps */
	bool aims_at_recall = false; /* both its SQL and its library have the recall curves of 0.4.0 */
	bool has_lists = false;      /* both have the inverted index of dense vectors */
	bool by_code_point = false;  /* the database's collation orders texts so */
	bool maps_unicode = false;   /* that collation changes the case of all letters, by no language's own rules */
	bool switches_paths = false; /* the library has vecext.application_search_path, as from 0.5.0 on */
};

struct Statement {
	Parameters parameters{TypeOids()};
	std::string sql{};
};

enum class Isolation : uint8_t { kReadCommitted, kRepeatableRead };

/* A plain session knows nothing of the extension or of poolers, so it also suits other people's servers. */
enum class Session : uint8_t { kOfStorage, kPlain };

class Connection {
public:
	using Settings = std::map<std::string, std::string>;

	/* Throws ConnectionLost. Once `ending`, if given, is set, by any thread, calls that
	 * take long are cancelled as if their deadline had passed; it outlives the connection. */
	Connection(const std::string &conninfo, Deadline deadline, const std::atomic<bool> *ending = nullptr,
			   Session session = Session::kOfStorage);

	Connection(const Connection &) = delete;
	Connection &operator=(const Connection &) = delete;

	Result execute(const std::string &sql, const Parameters &parameters, Deadline deadline);

	/* One transaction in one round trip. Returns the last statement's result. `earlier`, if given, then ends in
	 * the results of the other statements that return rows. Within a caller's transaction, the level stays the default. */
	Result execute_all(std::span<const Statement> statements, Deadline deadline, std::vector<Result> *earlier = nullptr,
					   Isolation isolation = Isolation::kReadCommitted);

	/* Statements that cannot be prepared or run in a transaction; several may be
	 * separated by semicolons. Results are in text. A BEGIN must come first in its text. Behind a
	 * pooler, VACUUM and what is done CONCURRENTLY get no settings, not even the search_path. */
	Result command(const std::string &sql, Deadline deadline = kNoDeadline);

	/* The steps of COPY; copy.h uses them. After an error, the connection is of no further use. */
	void begin_copy(const std::string &sql);
	void send_copy_data(std::string_view bytes);
	void end_copy_in();
	/* Valid until the next call. Empty at the end of the statement. */
	std::string_view receive_copy_data();

	/* The session's setting for the calls that follow; sent with the next when it changes. */
	void set(const std::string &setting, const std::string &value);

	/* A setting that the server reports, such as TimeZone. */
	bool has_setting(const char *name, std::string_view value) const;

	/* Settings for the rest of its life, also for commands. Not within a transaction. */
	void configure(const Settings &settings, Deadline deadline = kNoDeadline);

	/* The settings that keep our statements to pg_catalog, but give the application's code its own path.
	 * src/pg/application_path.h explains the markers. */
	Settings path_settings(const std::string &marker, const std::string &application_path) const;

	/* Names the session, and lifts the timeouts that its role or database has. Not within a transaction. */
	void configure_for_long_work(const std::string &application);

	/* From now on, execute() and execute_all() see the claims of the thread's caller (base/scheduling/caller.h)
	 * in the setting request.jwt.claims. They end with the transaction. */
	void pass_claims();

	/* Whether a pooler or a proxy stands between. Its mode cannot be known, so the worst is assumed. */
	bool is_pooled() const { return is_pooled_; }

	/* Names an SQL condition that stays true while a session lives. Behind a pooler, a transaction that
	 * finds it false has no effect and throws ConnectionLost. That the server is the same is one. */
	void guard(const std::string &condition);

	/* Asks for a cancel of the call that is running, and returns at once. Any thread may call it. The statement
	 * can miss the cancel, so callers repeat it. Only for a connection that has `ending`. */
	void interrupt() { interrupted_ = true; }

	/* Whether it was closed because the socket failed or the server stayed silent. */
	bool has_lost_server() const { return has_lost_server_; }

	/* False once a call has lost the connection. */
	bool is_open() const { return connection_ && PQstatus(connection_.get()) == CONNECTION_OK; }

	/* Open and in no transaction: another may use it. */
	bool is_idle() const { return connection_ && PQtransactionStatus(connection_.get()) == PQTRANS_IDLE; }

	/* Also false once the server has closed an idle connection. */
	bool is_usable();

	/* The parameters of its largest call. libpq never shrinks the buffer that held them. */
	size_t most_sent_bytes() const { return most_sent_bytes_; }

	const Extension &extension() const { return extension_; }
	const TypeOids &types() const { return extension_.types; }

	/* The process that serves it, on the server's machine. 0 behind a pooler. */
	int backend() const { return is_pooled_ ? 0 : PQbackendPID(connection_.get()); }

private:
	struct Prepared {
		std::string sql, name;
	};

	void open(const std::string &conninfo, Deadline deadline);
	void prepare_session(Deadline deadline);
	static std::string assignments(const char *verb, const Settings &settings);
	std::string renaming(); /* the SET that the calling thread's trace needs, or "" */
	void begin_call(Deadline deadline);
	void begin_pipeline(Deadline deadline, Isolation isolation);
	void make_room(size_t bytes);
	void queue_command(const std::string &sql);
	const std::string &prepared_name(const std::string &sql);
	void drop_statement(std::list<Prepared>::iterator statement);
	void send(const std::string &sql, const Parameters &parameters);
	Result receive_pipeline(std::vector<Result> *earlier = nullptr);
	Result receive_sync();
	Result exchange(const std::string &sql);
	Result receive_command();
	bool wait_for(short events, Deadline deadline);
	void flush();
	Result next_result();
	Result next_charged_result();
	void on_timeout();
	void send_cancel();
	void await_cancel();
	void require_wanted();
	[[noreturn]] void throw_error(const PGresult *result);
	[[noreturn]] void lost();

	/* In connection_pooled.cpp. An own transaction surrounds a call that comes outside of any. */
	void require_transactions(Deadline deadline);
	std::string guard_query() const;
	bool is_guard_alarm(std::string_view sqlstate, std::string_view message) const;
	Settings transaction_settings() const;
	void queue_own_transaction(Isolation isolation);
	void begin_own_transaction();
	void commit_own_transaction();
	void abort_own_transaction();
	Result begin_callers_transaction(const std::string &sql);
	Result pooled_command(const std::string &sql);

	std::unique_ptr<PGconn, void (*)(PGconn *)> connection_;
	Extension extension_;
	std::list<Prepared> statements_; /* most recently used first */
	std::unordered_map<std::string_view, std::list<Prepared>::iterator> by_sql_;
	Settings settings_; /* of set() */
	std::vector<std::string> waiting_commands_;
	std::string own_name_;       /* its application_name without a trace */
	bool is_renamed_ = false;    /* perhaps */
	size_t statement_bytes_ = 0; /* of their texts */
	uint64_t next_statement_ = 0;
	size_t sent_bytes_ = 0, most_sent_bytes_ = 0;
	const std::atomic<bool> *const ending_;

	bool has_lost_server_ = false;
	bool passes_claims_ = false;
	bool is_pooled_ = false;
	Settings configured_; /* only then */
	std::string guards_;

	/* Of the call that is going on. */
	Deadline deadline_ = kNoDeadline;
	bool cancelled_ = false;
	std::atomic<bool> interrupted_ = false;
	std::future<void> cancel_;                                  /* ready once the server has handled it */
	size_t queued_ = 0;                                         /* commands of the pipeline */
	std::map<size_t, std::list<Prepared>::iterator> preparing_; /* by their commands, from 1 */
	bool has_statement_ = false, has_own_transaction_ = false;
	std::unique_ptr<char, void (*)(void *)> copy_data_{nullptr, PQfreemem};
};

} /* namespace vecext::postgres */
