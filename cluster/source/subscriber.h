/*
 * subscriber.h: this node's side: the subscription, and the row of qdrant_storage.source.
 *
 * For one thread at a time. All functions throw model::Error.
 */
#pragma once

#include "postgres/data_directory.h"
#include "postgres/pool.h"
#include "source/publisher.h"

namespace vecext::source {

inline constexpr char kLocallyLocked[] = "a local transaction keeps a table from being altered. End it.";

/* A session that may write the followed tables. `ending` cancels its calls, and outlives it. */
std::unique_ptr<postgres::Connection> connect_as_replica(const std::string &conninfo, const std::atomic<bool> *ending);

/* The subscription's connection string. The password and the files of TLS are stored where the server can read them,
 * outside its catalog and its data directory. */
std::string store_credentials(postgres::ConnectionOptions options, const postgres::DataDirectory &files);
void remove_credentials(const postgres::DataDirectory &files);

/* It fails if the server cannot reach the source as a subscriber, and changes nothing. */
std::string trial_script(const std::string &conninfo, const std::string &publication);

/* The statements that end a resync, within its transaction. `age` is that of the copy's snapshot. */
std::string subscribe_script(const std::string &conninfo, const std::string &publication, const std::string &slot,
							 std::chrono::duration<double> age);

/* For an external server, which cannot follow a source. It makes the tables of a restored replica writable. */
void forget_source(postgres::Pool &pool);

/* What users have asked for. */
struct Orders {
	std::string slot;
	std::string request; /* "resync", "leave" or "" */
	int64_t number = 0;  /* of the last request */
	bool is_awaited = false, has_left = false, has_problem = false;
};

struct SubscriptionState {
	bool exists = false;
	bool is_whole = false; /* enabled, and with all tables unless a resync is due anyway */
	bool is_running = false;
	std::string conninfo;
	uint64_t errors = 0;
	Lsn applied = 0; /* every commit before it is in the tables */
};

struct Migration {
	std::string due; /* why a resync is needed, or "" */
	bool is_going_on = false;
};

class Subscriber {
public:
	Subscriber(const std::string &conninfo, const std::atomic<bool> *ending);

	bool is_usable() { return connection_->is_usable(); }

	/* At each start. False if the node has no source, and has never had one. */
	bool set_up(const config::SourceSettings &settings);

	Orders orders();
	void begin_look();

	/* Marks the request as served. `problem` is "" for none. */
	void end_look(const Orders &served, const std::string &problem);

	SubscriptionState subscription();
	void set_conninfo(const std::string &conninfo);
	void require_resync(const std::string &reason); /* it also ends a leave */
	void unsubscribe(const std::string &reason);    /* it leaves the slot, and requires a resync */
	void leave();
	bool try_to_drop_with_slot(); /* through the subscription's own connection string */

	/* Creates and renames tables and columns. It loses no data. */
	Migration follow(const Publication &publication);

	/* Why local tables do not keep up with the followed ones, or "". */
	std::string local_fault();

	void note_copying(const std::string &problem);
	SlotState last_seen(); /* only its position and its start */
	void note_seen(const SlotState &state);
	void note_applied(); /* the source has had those commits too, although no poll may have seen them */
	void note_level(std::chrono::duration<double> age);

private:
	postgres::Result run(const std::string &sql);
	void update(const std::string &assignments);

	const std::string conninfo_;
	std::unique_ptr<postgres::Connection> connection_;
};

} /* namespace vecext::source */
