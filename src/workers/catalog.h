/*
 * catalog.h: the databases and indexes that rounds and sweeps visit.
 */
#pragma once

#include <span>

#include "pg/compat.h"

namespace vecext::workers {

struct Database {
	Oid id;
	bool allows_connections;
	bool is_template;
};

/* Connects the launcher to the shared catalogs, unless this process is connected. pg_stat_activity shows it from then
 * on. It connects this late so that a script which ends all sessions does not usually drop the packed copies. */
void connect_launcher();

/* All databases, sorted by OID, in the current memory context. Outside a transaction it runs one. */
std::span<Database> list_databases();

/* The indexes of this database whose access method comes from an extension, without temporary ones. They are sorted by
 * OID, and in the current memory context. */
std::span<Oid> list_indexes();

} /* namespace vecext::workers */
