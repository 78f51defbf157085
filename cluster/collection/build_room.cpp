/*
 * build_room.cpp: see build_room.h.
 */
#include "collection/build_room.h"

#include "collection/index_removal.h"
#include "model/error.h"
#include "postgres/disk_room.h"
#include "postgres/sql_text.h"

namespace vecext::collection {

namespace {

constexpr std::chrono::minutes kRecentShortage{1};

} /* namespace */

/* A build that loses its connection runs again. If it has crashed the server, it would do so for ever. */
void require_no_recent_shortage()
{
	if (postgres::had_disk_shortage(kRecentShortage))
		throw model::Error(model::ErrorKind::kInsufficientStorage,
						   "The disk is almost full, so the index does not fit.");
}

void require_room_for_build(postgres::Connection &connection, const std::string &index)
{
	if (!postgres::had_disk_shortage(kRecentShortage) && !postgres::is_disk_full())
		return;
	if (!connection.command("SELECT to_regclass(" + postgres::quote_literal(index) + ")").is_null(0, 0)) {
		drop_index(connection, index);
		require_no_recent_shortage();
	}
	postgres::require_disk_room();
}

} /* namespace vecext::collection */
