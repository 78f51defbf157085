/*
 * catalog_presence.h: tells other sidecars that one behind a pooler is using the database.
 *
 * Such a sidecar has no sessions by which it could be seen, so it writes the time into the catalog
 * every second. That only keeps a second one from starting. Safety rests on the check of the owner
 * in each transaction (require_ownership() in catalog.h).
 */
#pragma once

#include <memory>
#include <string>

#include "base/scheduling/periodic_task.h"
#include "postgres/connection.h"

namespace vecext::collection {

class Presence {
public:
	/* Renews the note while this node owns the database, and removes it at the end. */
	Presence(std::string conninfo, std::string node_id);
	~Presence();

	static void note(postgres::Connection &connection, model::Deadline deadline = model::kNoDeadline);

	/* Whether there is a recent note. The catalog need not exist. */
	static bool is_noted(postgres::Connection &connection);

private:
	void tell(bool is_present);

	const std::string conninfo_, node_id_;
	std::unique_ptr<postgres::Connection> connection_; /* of its own, since the pool may be busy */
	scheduling::PeriodicTask task_;
};

} /* namespace vecext::collection */
