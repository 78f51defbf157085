/*
 * publications.cpp: see publications.h.
 */
#include "collection/catalog/publications.h"

#include <fmt/core.h>

namespace vecext::collection {

namespace {

constexpr char kReplicaIdentities[] = R"sql(
DO $$
DECLARE
	keyless text;
BEGIN
	FOR keyless IN SELECT relname FROM pg_class WHERE relnamespace = 'qdrant_storage'::regnamespace::oid
		AND relname IN ('format', 'owner', 'sql_writes') AND relreplident = 'd'
	LOOP
		EXECUTE 'ALTER TABLE qdrant_storage.' || keyless || ' REPLICA IDENTITY FULL';
	END LOOP;
END $$;
)sql";

/* Logical replication knows tables by name, and sends no DDL. So the rows pass through the old table. */
constexpr char kRepublish[] = R"sql(
DO $$
DECLARE
	former oid := 'qdrant_storage.{0}'::regclass;
	item record;
BEGIN
	IF NOT EXISTS (SELECT FROM pg_publication_tables WHERE (schemaname, tablename) = ('qdrant_storage', '{0}')) THEN
		RETURN;
	END IF;
	FOR item IN SELECT pubname, pubowner, 'WHERE (' || pg_get_expr(prqual, former) || ')' AS filter,
			(SELECT '(' || string_agg(quote_ident(attname), ', ') || ')' FROM pg_attribute
				WHERE attrelid = former AND attnum = ANY (prattrs)) AS columns
		FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE prrelid = former
	LOOP
		IF NOT pg_has_role(item.pubowner, 'USAGE') THEN
			RAISE dependent_objects_still_exist USING MESSAGE = format('publication %I would lose the table'
				' qdrant_storage.{0}. Make %I its owner, or drop the table from it', item.pubname, current_user);
		END IF;
		EXECUTE format('ALTER PUBLICATION %I ADD TABLE qdrant_storage.{1} %s %s', item.pubname, item.columns, item.filter);
	END LOOP;
	IF (SELECT relreplident IN ('f', 'i') FROM pg_class WHERE oid = former) THEN
		ALTER TABLE qdrant_storage.{1} REPLICA IDENTITY FULL;
	END IF;
	FOR item IN SELECT indexrelid FROM pg_index WHERE indrelid = former AND NOT indisunique AND NOT indisexclusion LOOP
		EXECUTE format('DROP INDEX %s', item.indexrelid::regclass);
	END LOOP;
	TRUNCATE qdrant_storage.{0};
	EXECUTE format('INSERT INTO qdrant_storage.{0} (%1$s) SELECT %1$s FROM qdrant_storage.{1}',
		(SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute
			WHERE attrelid = 'qdrant_storage.{1}'::regclass AND attnum > 0));
END $$;
)sql";

} /* namespace */

std::string replica_identities_script()
{
	return kReplicaIdentities;
}

std::string republish_script(const std::string &table, const std::string &successor)
{
	return fmt::format(kRepublish, table, successor);
}

} /* namespace vecext::collection */
