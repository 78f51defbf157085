/*
 * index_removal.cpp: see index_removal.h.
 */
#include "collection/index_removal.h"

#include <fmt/core.h>

#include "postgres/sql_error.h"

namespace vecext::collection {

namespace {

constexpr char kNotFirstAction[] = "0A000";

/* A running autovacuum gives way after a second. After a failed try, it waits for the holders without queueing. */
constexpr char kDropIndexInTries[] = R"sql(
DO $$
DECLARE
	indexed oid := (SELECT indrelid FROM pg_index WHERE indexrelid = to_regclass('{0}'));
	holders text[];
BEGIN
	SET LOCAL lock_timeout = '1500ms';
	WHILE indexed IS NOT NULL LOOP
		BEGIN
			DROP INDEX IF EXISTS {0};
			RETURN;
		EXCEPTION WHEN lock_not_available THEN
			holders := ARRAY(SELECT virtualtransaction FROM pg_locks WHERE relation = indexed AND mode <> 'ShareUpdateExclusiveLock');
		END;
		LOOP
			PERFORM pg_sleep(0.5);
			EXIT WHEN NOT EXISTS (SELECT FROM pg_locks WHERE relation = indexed AND virtualtransaction = ANY (holders));
		END LOOP;
	END LOOP;
END $$;
)sql";

} /* namespace */

/* PostgreSQL refuses the concurrent form once an event trigger has written a row. */
void drop_index(postgres::Connection &connection, const std::string &index, model::Deadline deadline)
{
	try {
		connection.command("DROP INDEX CONCURRENTLY IF EXISTS " + index, deadline);
	} catch (const postgres::SqlError &error) {
		if (error.sqlstate() != kNotFirstAction)
			throw;
		connection.command(drop_index_script(index), deadline);
	}
}

std::string drop_index_script(const std::string &index)
{
	return fmt::format(kDropIndexInTries, index);
}

} /* namespace vecext::collection */
