/*
 * catalog_presence.cpp: see catalog_presence.h.
 */
#include "collection/catalog/catalog_presence.h"

#include <spdlog/spdlog.h>

#include "collection/catalog/catalog.h"

namespace vecext::collection {

namespace {

constexpr std::chrono::seconds kRenewalPeriod{1}, kRenewalPatience{3};

/* After a failover, the note may lie in the new server's future. */
constexpr char kRecentNote[] = "SELECT FROM qdrant_storage.settings WHERE CASE name WHEN 'presence' THEN"
							   " abs(extract(epoch FROM clock_timestamp()) - value::numeric) < 6 END";

} /* namespace */

Presence::Presence(std::string conninfo, std::string node_id)
	: conninfo_(std::move(conninfo)), node_id_(std::move(node_id))
{
	task_.start({"presence", kRenewalPeriod}, [this] { tell(true); });
}

Presence::~Presence()
{
	task_.stop();
	tell(false);
}

void Presence::note(postgres::Connection &connection, model::Deadline deadline)
{
	connection.command("INSERT INTO qdrant_storage.settings VALUES ('presence', to_jsonb(extract(epoch FROM"
					   " clock_timestamp()))) ON CONFLICT (name) DO UPDATE SET value = excluded.value",
					   deadline);
}

bool Presence::is_noted(postgres::Connection &connection)
{
	return connection.command("SELECT WHERE to_regclass('qdrant_storage.settings') IS NOT NULL").rows() > 0 &&
		   connection.command(kRecentNote).rows() > 0;
}

void Presence::tell(bool is_present)
{
	const model::Deadline deadline(std::chrono::steady_clock::now() + kRenewalPatience);
	try {
		if (!connection_) {
			connection_ = std::make_unique<postgres::Connection>(conninfo_, deadline);
			connection_->configure({{"synchronous_commit", "off"}}, deadline);
			require_ownership(*connection_, node_id_, deadline);
		}
		if (is_present)
			note(*connection_, deadline);
		else
			connection_->command("DELETE FROM qdrant_storage.settings WHERE name = 'presence'", deadline);
	} catch (const std::exception &error) {
		connection_.reset();
		spdlog::debug("the note that this vecextd uses the database stays as it is: {}", error.what());
	}
}

} /* namespace vecext::collection */
