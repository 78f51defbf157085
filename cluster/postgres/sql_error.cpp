/*
 * sql_error.cpp: from SQLSTATE to the kind of an error.
 */
#include "postgres/sql_error.h"

#include <string_view>

#include "postgres/disk_room.h"

namespace vecext::postgres {

namespace {

struct Row {
	std::string_view sqlstate; /* or its class */
	model::ErrorKind kind;
};

/* The first row whose code begins the SQLSTATE counts. */
constexpr Row kKinds[] = {
	{"57014", model::ErrorKind::kTimeout},             /* query_canceled */
	{"55P03", model::ErrorKind::kTimeout},             /* lock_not_available */
	{"22", model::ErrorKind::kWrongInput},             /* data exceptions: values out of a type's range */
	{"54", model::ErrorKind::kWrongInput},             /* limits of a statement or type */
	{"2BP01", model::ErrorKind::kBadRequest},          /* dependent_objects_still_exist */
	{"53100", model::ErrorKind::kInsufficientStorage}, /* disk_full */
	{"", model::ErrorKind::kInternal},
};

model::ErrorKind kind_of(std::string_view sqlstate)
{
	for (const Row &row : kKinds)
		if (sqlstate.substr(0, row.sqlstate.size()) == row.sqlstate)
			return row.kind;
	return model::ErrorKind::kInternal;
}

constexpr char kLockSetting[] = "max_locks_per_transaction";

/* Its own text says no more than that shared memory is out. */
bool is_table_of_locks_full(const std::string &sqlstate, std::string_view hint)
{
	return sqlstate == "53200" && hint.find(kLockSetting) != std::string_view::npos;
}

} /* namespace */

SqlError::SqlError(const std::string &sqlstate, const std::string &message)
	: SqlError(sqlstate, kind_of(sqlstate), message)
{
}

SqlError::SqlError(std::string sqlstate, model::ErrorKind kind, const std::string &message)
	: Error(Error(kind, message).with_sqlstate(std::move(sqlstate)))
{
}

SqlError sql_error(const std::string &sqlstate, const std::string &message, std::string_view hint)
{
	if (is_table_of_locks_full(sqlstate, hint))
		return {
			sqlstate, model::ErrorKind::kInsufficientStorage,
			std::string("PostgreSQL's table of locks is full. A change of all shards of a collection takes some for "
						"each shard, and for each vector and index of it. Raise PostgreSQL's setting ") +
				kLockSetting + ", for the embedded server postgres.settings." + kLockSetting};
	/* PostgreSQL does not say who has cancelled a statement. */
	if (sqlstate == "57014" && had_disk_shortage(std::chrono::seconds(5)))
		return {"53100", "The disk is almost full, so the work was stopped. Help: Delete collections or snapshots, or "
						 "enlarge the disk."};
	return {sqlstate, message};
}

bool is_connection_failure(const std::string &sqlstate)
{
	const std::string_view state = sqlstate;
	return state.substr(0, 2) == "08" || state == "57P01" || state == "57P02" || state == "57P03" ||
		   state == "25006"; /* read-only while recovering */
}

} /* namespace vecext::postgres */
