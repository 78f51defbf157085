/*
 * shard_laps.h: gives the catalog the laps of shard/sql/shard_row.h.
 *
 * The storage keeps its format, because older versions work with the result. So a peer can still go back.
 */
#pragma once

namespace vecext::collection {

/* For the transaction of an upgrade, after its migrations. It locks nothing once the laps are there.
 *
 * The check of a foreign key would walk through all versions of the shard's row. A trigger takes over the cascade.
 * Nothing can add entries for a deleted shard, because each transaction of a replica first updates that row. */
inline constexpr char kAddShardLaps[] = R"sql(
DO $$ BEGIN
	IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = 'qdrant_storage.shards'::regclass::oid AND attname = 'lap') THEN
		RETURN;
	END IF;
	LOCK TABLE qdrant_storage.shards;
	ALTER TABLE qdrant_storage.journal DROP CONSTRAINT IF EXISTS journal_collection_shard_fkey;
	ALTER TABLE qdrant_storage.backlog DROP CONSTRAINT IF EXISTS backlog_collection_shard_fkey;
	ALTER TABLE qdrant_storage.shards ADD COLUMN lap bigint NOT NULL DEFAULT 0,
		DROP CONSTRAINT shards_pkey, ADD PRIMARY KEY (collection, shard, lap);
	CREATE FUNCTION qdrant_storage.forget_shard() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp
	AS 'BEGIN
		DELETE FROM qdrant_storage.journal WHERE collection = OLD.collection AND shard = OLD.shard;
		DELETE FROM qdrant_storage.backlog WHERE collection = OLD.collection AND shard = OLD.shard;
		RETURN NULL;
	END';
	CREATE TRIGGER forget_shard AFTER DELETE ON qdrant_storage.shards
		FOR EACH ROW EXECUTE FUNCTION qdrant_storage.forget_shard();
	EXECUTE format('ALTER FUNCTION qdrant_storage.forget_shard OWNER TO %s',
		(SELECT relowner::regrole FROM pg_class WHERE oid = 'qdrant_storage.shards'::regclass::oid));
END $$)sql";

} /* namespace vecext::collection */
