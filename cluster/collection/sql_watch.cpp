/*
 * sql_watch.cpp: see sql_watch.h.
 */
#include "collection/sql_watch.h"

#include "collection/attached/schema.h"
#include "collection/table_of_content.h"
#include "postgres/fail_fast.h"
#include "shard/attached/table.h"

namespace vecext::collection {

namespace {

postgres::PoolSettings one_connection(const std::string &conninfo)
{
	postgres::PoolSettings settings;
	settings.conninfo = conninfo;
	settings.size = 1;
	return settings;
}

} /* namespace */

/* Under the node's name, this session would keep a successor from taking the database over. */
SqlWatch::SqlWatch(TableOfContent &toc, const std::string &node_id)
	: toc_(toc), pool_(one_connection(toc.pool().conninfo()))
{
	pool_.check_sessions([node_id](postgres::Connection &connection) {
		connection.configure({{"application_name", "vecextd watch"}});
		require_ownership(connection, node_id);
	});
	task_.start({"sql watch", std::chrono::seconds(1)}, [this] { step(); });
}

void SqlWatch::step()
{
	const postgres::FailFast fail_fast;
	try {
		follow_attachments();
		fold_writes();
	} catch (const postgres::ConnectionLost &) {
		/* Requests and probes report that. */
	}
}

postgres::Result SqlWatch::ask(const char *sql)
{
	constexpr std::chrono::seconds kLongestLook{30};
	return pool_.execute(std::chrono::steady_clock::now() + kLongestLook, sql, postgres::Parameters({}));
}

void SqlWatch::follow_attachments()
{
	const postgres::Result rows =
		ask("SELECT number, name, description, estimate FROM qdrant_storage.describe_attachments(NULL)");
	std::set<std::string> unseen;
	for (const auto &entry : toc_.state().collections)
		if (entry.second->number >= kFirstAttachment)
			unseen.insert(entry.first);
	bool has_new = false;
	for (int row = 0; row < rows.rows(); row++) {
		const std::shared_ptr<Collection> open = toc_.find(rows.text(row, 1));
		has_new |= !open;
		if (!open || open->number() != static_cast<uint64_t>(rows.integer(row, 0)) || open->is_dropped())
			continue;
		unseen.erase(open->name());
		open->state()->shards.find_local(0)->set_counters(0, rows.integer(row, 3));
		if (open->state()->stored.attached->description != rows.bytes(row, 2))
			open->remap();
	}
	if (has_new || !unseen.empty())
		toc_.follow_attachments();
	/* The list may be busy for long, but a detached table must not be served meanwhile. */
	for (const std::string &name : unseen)
		if (const auto open = toc_.find(name); open && open->number() >= kFirstAttachment)
			open->remap();
}

void SqlWatch::fold_writes()
{
	constexpr std::chrono::milliseconds kWaitForShard{200};
	const postgres::Result rows =
		ask("SELECT name, shard::bigint FROM qdrant_storage.collections,"
			" (SELECT DISTINCT collection, shard FROM qdrant_storage.sql_writes) AS written WHERE number = collection");
	for (int row = 0; row < rows.rows(); row++) {
		const std::shared_ptr<Collection> open = toc_.find(rows.text(row, 0));
		if (!open || open->is_dropped() || open->number() >= kFirstAttachment)
			continue;
		open->settle_doubts();
		const auto until = std::chrono::steady_clock::now() + kWaitForShard;
		if (const auto columns = open->hold_columns(until))
			if (const auto table = open->state()->shards.find_local(rows.integer(row, 1)))
				table->fold_sql_writes(until);
	}
}

} /* namespace vecext::collection */
