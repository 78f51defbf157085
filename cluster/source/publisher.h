/*
 * publisher.h: the source's side. It reads the source's catalog, and changes nothing there but our slot.
 *
 * For one thread at a time. All functions throw model::Error, whose text names a remedy and never the password.
 */
#pragma once

#include <optional>

#include "config/settings.h"
#include "postgres/connection.h"
#include "postgres/conninfo.h"

namespace vecext::source {

using Lsn = uint64_t;

/* Where the source is, with the password. It reads source.password_file anew. */
postgres::ConnectionOptions source_options(const config::SourceSettings &settings);

struct SlotState {
	Lsn position = 0;    /* up to which the source has flushed its WAL */
	std::string started; /* it changes with each start of the source */
	bool exists = false, is_usable = false;
	std::optional<uint64_t> retained_bytes;
};

struct Publication {
	std::string description; /* JSON, as table_script.cpp reads it */
	std::string fault;       /* why one of its tables cannot be copied, or "" */
};

class Publisher {
public:
	/* `ending` cancels its calls, and outlives it. */
	Publisher(postgres::ConnectionOptions options, const std::atomic<bool> *ending);

	const postgres::ConnectionOptions &options() const { return options_; }
	bool is_usable() { return connection_->is_usable(); }

	/* The source's settings through which a replica can harm it. */
	std::vector<std::string> warnings();

	SlotState look_at(const std::string &slot);
	Lsn position_at_start();                 /* 0 if the source cannot tell any more */
	void drop_slot(const std::string &slot); /* if it exists */

	/* It waits at most a second for a migration, and then throws a lock failure (postgres/retry_on_lock.h). */
	Publication describe(const std::string &publication);

	/* A session that can create a slot, and read under its snapshot. */
	std::unique_ptr<postgres::Connection> connect_for_copy(const std::atomic<bool> *ending) const;

	struct Waits {
		bool blocks_others = false;
		std::string awaited; /* process ids, or "" */
	};
	Waits waits_of(int backend);

private:
	postgres::Result ask(const std::string &sql);

	const postgres::ConnectionOptions options_;
	std::unique_ptr<postgres::Connection> connection_;
};

} /* namespace vecext::source */
