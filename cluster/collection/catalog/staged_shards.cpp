/*
 * staged_shards.cpp: see staged_shards.h.
 */
#include "collection/catalog/staged_shards.h"

#include <spdlog/spdlog.h>

#include <random>
#include <utility>

#include "postgres/lock_holders.h"
#include "postgres/sql_error.h"
#include "postgres/transaction.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

namespace {

/* One at a time, since the locks of many tables may not fit the lock table. A table that stays only
 * takes space, and the next start tries again. */
void drop_staged_table(postgres::Pool &pool, const std::string &name)
{
	pool.run(model::kNoDeadline, [&](postgres::Connection &connection) {
		connection.command("SET LOCAL lock_timeout = '10s'; DROP TABLE IF EXISTS qdrant_storage." + name);
	});
}

} /* namespace */

model::CollectionMetadata amended(model::CollectionMetadata collection, const Amendment &amendment,
								  const ChangeRules &rules)
{
	/* Strict mode limits new indexes, not those that the collection had. */
	const auto strict_mode = std::exchange(collection.config.strict_mode, std::nullopt);
	for (const auto &field : amendment.fields)
		if (!collection.fields.contains(field.first))
			apply_edit(CreateFieldIndex{field.first, field.second}, rules, &collection);
	collection.config.strict_mode = strict_mode;
	model::UpdateCollection update;
	update.params = amendment.params;
	apply_edit(update, rules, &collection);
	for (const std::string &vector : amendment.lists)
		apply_edit(ChooseLists{vector}, rules, &collection);
	collection.ring = amendment.ring.value_or(collection.ring);
	return collection;
}

StoredCollection with_lists_of(StoredCollection definition, const model::CollectionMetadata &now)
{
	for (StoredVector &vector : definition.vectors) {
		const auto own = definition.config.vectors.find(vector.name);
		const auto other = now.config.vectors.find(vector.name);
		if (own == definition.config.vectors.end() || other == now.config.vectors.end() || !other->second.has_lists ||
			!shard::allows_lists(own->second, vector_column(definition.config, vector).hnsw))
			continue;
		own->second.has_lists = true;
		if (!vector.index.empty())
			vector.index = shard::index_sql(vector_column(definition.config, vector), {}).value_or(vector.index);
	}
	return definition;
}

StagedShards::StagedShards(std::shared_ptr<postgres::Pool> pool, StoredCollection definition,
						   const std::vector<model::ShardId> &shards)
	: pool_(std::move(pool)), definition_(std::move(definition))
{
	std::random_device random;
	const uint64_t token = std::uniform_int_distribution<uint64_t>()(random);
	std::string script;
	for (const model::ShardId shard : shards) {
		tables_[shard].name = fmt::format("staged_{:016x}_s{}", token, shard);
		script += columns_script(definition_, tables_[shard].name);
	}
	postgres::run_once(*pool_, [&](postgres::Connection &connection) { connection.command(script); });
}

StagedShards::~StagedShards()
{
	try {
		for (const auto &table : tables_)
			drop_staged_table(*pool_, table.second.name);
	} catch (const std::exception &error) {
		spdlog::warn("collection {}: the tables of its recovery stay until the next start: {}", definition_.name,
					 error.what());
	}
}

std::string StagedShards::table(model::ShardId shard) const
{
	return std::string(shard::kStorageSchema) + "." + tables_.at(shard).name;
}

/* Duplicates are rare, so they are only looked for after the key has met one. A publication allows
 * the deletion only with a replica identity. */
void StagedShards::add_primary_key(postgres::Connection &connection, model::ShardId shard) const
{
	const std::string add_key = primary_key_script(tables_.at(shard).name);
	try {
		connection.command(add_key);
	} catch (const postgres::SqlError &error) {
		if (error.sqlstate() != postgres::kUniqueViolation)
			throw;
		connection.command(
			fmt::format("ALTER TABLE {0} REPLICA IDENTITY FULL;"
						" DELETE FROM {0} WHERE ctid IN (SELECT ctid FROM (SELECT ctid, row_number() OVER "
						"(PARTITION BY id ORDER BY version DESC) AS n FROM {0}) AS ranked WHERE n > 1);"
						" ALTER TABLE {0} REPLICA IDENTITY DEFAULT",
						table(shard)));
		connection.command(add_key);
	}
}

void StagedShards::index_payloads(postgres::Connection &connection, model::ShardId shard) const
{
	connection.command(payload_indexes_script(definition_, tables_.at(shard).name));
}

void StagedShards::index_vectors(postgres::Connection &connection, model::ShardId shard) const
{
	connection.command(vector_indexes_script(definition_, tables_.at(shard).name));
}

/* Without statistics, the first searches would get poor plans. */
void StagedShards::finish(postgres::Connection &connection, model::ShardId shard, uint64_t operation)
{
	const postgres::Result count =
		connection.command(fmt::format("ANALYZE {0}; SELECT count(*) FROM {0}", table(shard)));
	tables_.at(shard).points = std::stoull(count.text(0, 0));
	tables_.at(shard).operation = operation;
}

bool StagedShards::follow_lists(postgres::Connection &connection, const model::CollectionMetadata &now)
{
	StoredCollection next = with_lists_of(definition_, now), changed = next;
	std::erase_if(changed.vectors, [&](const StoredVector &vector) {
		return find_column(definition_, vector.column)->index == vector.index;
	});
	for (const auto &[shard, staged] : tables_) {
		if (connection.command("SELECT to_regclass('" + table(shard) + "')").is_null(0, 0))
			continue;
		for (const StoredVector &vector : changed.vectors)
			connection.command("DROP INDEX " + vector_index_name(table(shard), vector));
		connection.command(vector_indexes_script(changed, staged.name));
	}
	definition_ = std::move(next);
	return !changed.vectors.empty();
}

bool StagedShards::fit(const StoredCollection &wanted) const
{
	return whole_definition(wanted) == whole_definition(definition_);
}

std::vector<shard::ShardState> StagedShards::counters_after(std::vector<shard::ShardState> before) const
{
	for (shard::ShardState &state : before)
		if (const auto staged = tables_.find(state.shard); staged != tables_.end()) {
			state.operation = std::max(state.operation + 1, staged->second.operation);
			state.points = staged->second.points;
		}
	return before;
}

void drop_abandoned_tables(postgres::Pool &pool)
{
	const postgres::Result names = pool.run(model::kNoDeadline, [](postgres::Connection &connection) {
		return connection.command("SELECT relname FROM pg_class WHERE relnamespace = 'qdrant_storage'::regnamespace"
								  " AND relkind = 'r' AND relname ~ '^staged_[0-9a-f]{16}_s[0-9]+$'");
	});
	for (int row = 0; row < names.rows(); row++) {
		try {
			if (const postgres::LockHolders holders(pool, {{"qdrant_storage." + names.text(row, 0)}}); !holders.empty())
				throw postgres::SqlError(postgres::kLockNotAvailable, "the start does not wait for " + holders.first());
			drop_staged_table(pool, names.text(row, 0));
			spdlog::info("dropped the table {} of an interrupted recovery", names.text(row, 0));
		} catch (const postgres::SqlError &error) {
			spdlog::warn("the table {} of an interrupted recovery stays: {}", names.text(row, 0), error.what());
		}
	}
}

} /* namespace vecext::collection */
