/*
 * index_builder.cpp: see index_builder.h.
 */
#include "collection/index_builder.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "base/scheduling/parallel.h"
#include "collection/build_room.h"
#include "collection/catalog/catalog_script.h"
#include "collection/catalog/index_placement.h"
#include "collection/catalog/optimizer_options.h"
#include "collection/catalog/timed_change.h"
#include "collection/index_removal.h"
#include "model/error.h"
#include "postgres/disk_room.h"
#include "postgres/own_names.h"
#include "postgres/retry_on_lock.h"
#include "postgres/sql_error.h"
#include "shard/local_shard.h"
#include "shard/sql/text_sql.h"
#include "tracing/trace.h"

namespace vecext::collection {

using postgres::Connection;

namespace {

/* The end of a build places all indexes again, and reports what fails. */
void try_placing(Connection &connection, const std::string &script)
{
	try {
		if (!script.empty())
			connection.command(script);
	} catch (const postgres::SqlError &error) {
		spdlog::debug("a new index has no placement yet: {}", error.what());
	}
}

std::string in_storage(const std::string &name)
{
	return std::string(shard::kStorageSchema) + "." + name;
}

std::string index_name(uint64_t collection, const shard::LocalShard &shard, const std::string &suffix)
{
	return shard::shard_table(collection, shard.id()) + "_" + suffix;
}

/* A collection may ask for fewer threads than the server allows, but not for more. */
void limit_threads(Connection &connection, const StoredCollection &stored, const std::string &suffix)
{
	if (connection.is_pooled()) /* the setting would stay with the pooler's next client */
		return;
	const StoredVector *vector = find_column(stored, suffix);
	const model::HnswConfig config = vector ? vector_column(stored.config, *vector).hnsw : stored.config.hnsw;
	connection.command(fmt::format("SELECT set_config(name, least(reset_val::int, nullif({}, 0) - 1)::text, false)"
								   " FROM pg_settings WHERE name = 'max_parallel_maintenance_workers'",
								   config.max_indexing_threads));
}

/* The definitions of all that an index is made of, by their suffixes. Empty if its vector or field is gone. */
std::map<std::string, std::string> index_parts(const StoredCollection &stored, const std::string &suffix,
											   const std::string &definition)
{
	if (find_column(stored, suffix))
		return {{suffix, definition}};
	for (const auto &[path, index] : stored.payload_indexes)
		if (index.suffix == suffix)
			return field_indexes(path, index);
	return {};
}

std::shared_ptr<shard::LocalShard> next_table(const State &state, const shard::ShardHolder::LocalShards &done)
{
	for (const auto &table : state.shards.local())
		if (!state.is_bare(*table) && std::ranges::find(done, table) == done.end())
			return table;
	return nullptr;
}

} /* namespace */

/* ---- at once ---- */

/* On all shards or, if that can be had, on none. The catalog is told last. An index that a crash
 * leaves behind has the name of the next one, which replaces it. */
void IndexBuilder::build_at_once(const scheduling::TableTurns::Turn &, const std::string &path,
								 shard::PayloadIndex *index)
{
	const StatePtr now = host_.state();
	const auto on_local_shards = [&all = now->shards.local()](const auto &work) {
		scheduling::run_parallel(all.size(), all.size(), [&](size_t i) { work(*all[i]); });
	};
	const std::string limit = kPeerLockLimit;
	model::Deadline deadline = TimedChange::deadline();
	const auto drop = [&](shard::LocalShard &shard) {
		const std::string name = in_storage(index_name(now->stored.number, shard, index->suffix));
		shard.change_table(limit + "DROP INDEX IF EXISTS " + name + ", " + name + shard::kScoringIndex, deadline);
	};
	try {
		on_local_shards([&](shard::LocalShard &shard) {
			drop(shard);
			for (const auto &part : field_indexes(path, *index))
				shard.change_table(limit + "CREATE INDEX " + index_name(now->stored.number, shard, part.first) +
									   " ON " + shard.table() + " " + postgres::with_own_class(part.second),
								   deadline);
		});
		index->key_version = shard::kKeyVersion;
		TimedChange::allow_last_step();
	} catch (const model::Error &error) {
		TimedChange::allow_last_step();
		if (postgres::is_lock_failure(error) || (error.kind() == model::ErrorKind::kTimeout && deadline.is_over()))
			return; /* the background build replaces what some shards have got */
		deadline = TimedChange::deadline();
		try {
			on_local_shards(drop);
		} catch (const model::Error &) { /* the first says more */
		}
		if (!context_.network)
			throw;
	}
}

/* ---- in the background ---- */

void IndexBuilder::resume()
{
	for (const auto &[suffix, index] : missing_indexes(host_.state()->stored))
		if (builds_.unfinished(suffix) == 0)
			submit_build(suffix, index);
}

void IndexBuilder::follow_change(const StoredCollection &before)
{
	const auto known = missing_indexes(before), missing = missing_indexes(host_.state()->stored);
	builds_.keep_errors_if([&](const std::string &suffix) { return missing.contains(suffix); });
	for (const auto &[suffix, index] : missing)
		if (const auto old = known.find(suffix); old == known.end() || old->second.definition != index.definition)
			submit_build(suffix, index);
	const StatePtr after = host_.state();
	if (!is_placed_ || needs_placing(before, after->stored) || !have_same_options(before, after->stored))
		place();
}

void IndexBuilder::follow_scans(const State &state)
{
	for (const auto &table : state.shards.local())
		for (const auto &[suffix, definition] : table->take_partial_indexes())
			submit_partial_build(table, suffix, definition);
	for (const shard::VectorColumn &vector : state.schema.vectors) {
		const auto has_scanned = [&](const auto &table) { return table->take_scan(vector); };
		if (vector.has_index || std::ranges::count_if(state.shards.local(), has_scanned) == 0 ||
			missing_indexes(state.stored).contains(vector.column) || builds_.unfinished(vector.column) > 0 ||
			postgres::is_disk_full())
			continue;
		/* On the worker, since a read must not wait for a change. */
		submit_build(*context_.worker, vector.column, vector.name, "vector \"" + vector.name + "\"",
					 [this, column = vector.column](Connection &) { want_scan_index(column); });
	}
}

/* Nobody asked for this index. So it is not in the catalog, and the collection's status does not depend on it. */
void IndexBuilder::submit_partial_build(const std::shared_ptr<shard::LocalShard> &table, const std::string &suffix,
										const std::string &definition)
{
	const std::string key = fmt::format("{} {} {}", table->id(), table->stamp(), suffix);
	{
		const auto now = std::chrono::steady_clock::now();
		const std::lock_guard lock(partial_mutex_);
		if (now < partial_known_until_[key])
			return;
		partial_known_until_[key] = now + std::chrono::minutes(15);
	}
	context_.worker->submit(this, [=, this, host = host_.weak_from_this()](Connection &connection) {
		const auto alive = host.lock();
		if (!alive)
			return;
		const uint64_t interruptions = interruptions_;
		try {
			if (build_partial_index(connection, *table, suffix, definition))
				return;
		} catch (const postgres::ConnectionLost &) {
			throw; /* the worker runs the job again */
		} catch (const model::Error &error) {
			if (interruptions == interruptions_ && !is_ending())
				spdlog::warn("collection {}: the index {}_{} could not be built, so some filters scan the table: {}",
							 host_.state()->stored.name, table->table(), suffix, error.what());
		}
		const std::lock_guard lock(partial_mutex_);
		partial_known_until_.erase(key);
	});
}

/* False if it is left to a later read. A concurrent build waits for all older snapshots, such as that of a dump.
 * Changes of the collection and all other builds would wait behind it. */
bool IndexBuilder::build_partial_index(Connection &connection, const shard::LocalShard &table,
									   const std::string &suffix, const std::string &definition)
{
	constexpr char kOldSnapshots[] =
		"SELECT FROM pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend'"
		" AND backend_xmin IS NOT NULL AND xact_start < now() - interval '5 s'";
	const std::string name = index_name(host_.state()->stored.number, table, suffix);
	if (!connection.command("SELECT to_regclass('" + in_storage(name) + "')").is_null(0, 0))
		return true;
	if (postgres::is_disk_full() || connection.command(kOldSnapshots).rows() > 0)
		return false;
	const scheduling::TableTurns::Turn turn = turns_.for_optional_build();
	const StatePtr now = host_.state();
	const std::string owner = suffix.substr(0, suffix.rfind('_'));
	if (!turn || host_.is_dropped() || !find_table(now->stored, table.id(), table.stamp()) ||
		(!find_column(now->stored, owner) && !find_payload_index(now->stored, owner)))
		return false;
	if (!connection.is_pooled()) /* the session ends with the job */
		connection.command("SET lock_timeout = '5s'");
	replace_index(connection, table, name, definition);
	return true;
}

void IndexBuilder::want_scan_index(const std::string &column)
{
	host_.amend([&](const State &now) {
		StoredCollection next = now.stored;
		for (StoredVector &vector : next.vectors)
			vector.was_scanned |= vector.column == column;
		return next;
	});
}

void IndexBuilder::place()
{
	constexpr std::chrono::seconds kPatience{10};
	constexpr std::string_view kUnknownOption = "22023";
	static std::atomic<bool> knows_of_old_library = false;
	const std::lock_guard lock(placing_);
	const StatePtr now = host_.state();
	const std::string script =
		optimizer_options_script(now->stored) +
		placing_script(now->stored, context_.settings.most_memory, context_.settings.sql.is_enabled);
	is_placed_ = true;
	if (script.empty())
		return;
	try {
		context_.pool->run(std::chrono::steady_clock::now() + kPatience,
						   [&](Connection &connection) { return connection.command(script); });
	} catch (const model::Error &error) {
		const auto *refusal = dynamic_cast<const postgres::SqlError *>(&error);
		is_placed_ = refusal && refusal->sqlstate() == kUnknownOption;
		if (!is_placed_)
			spdlog::warn("collection {}: its indexes keep their placements, and its tables their options, for now: {}",
						 now->stored.name, error.what());
		else if (!knows_of_old_library.exchange(true))
			spdlog::warn("all indexes stay cold, because the extension in PostgreSQL is older than this program");
	}
}

bool IndexBuilder::lacks_field_index(const std::string &path) const
{
	const StatePtr now = host_.state();
	const auto found = now->stored.payload_indexes.find(path);
	if (found == now->stored.payload_indexes.end())
		return false;
	if (builds_.unfinished(found->second.suffix) > 0)
		return true;
	if (const auto error = builds_.error(found->second.suffix))
		throw model::internal(
			fmt::format("peer {} could not build the index of `{}`: {}", context_.settings.peer_id, path, *error));
	return found->second.key_version == kNotBuilt;
}

bool IndexBuilder::await_field_index(const std::string &path, model::Deadline deadline) const
{
	scheduling::wait_until(deadline, [&] { return is_ending() || !lacks_field_index(path); });
	return !lacks_field_index(path);
}

void IndexBuilder::submit_build(const std::string &suffix, const MissingIndex &index)
{
	submit_build(*context_.worker, suffix, index.task, index.subject,
				 [this, suffix](Connection &connection) { build_index(connection, suffix); });
}

void IndexBuilder::submit_build(IndexWorker &worker, const std::string &key, const std::string &task,
								const std::string &subject, IndexWorker::Job build)
{
	const uint64_t number = builds_.add(key, task);
	worker.submit(
		this, [this, host = host_.weak_from_this(), number, subject, build = std::move(build)](Connection &connection) {
			if (const auto alive = host.lock())
				run_build(connection, number, subject, build);
		});
}

void IndexBuilder::run_build(Connection &connection, uint64_t number, const std::string &subject,
							 const IndexWorker::Job &build)
{
	const std::string name = host_.state()->stored.name;
	tracing::Job job("index build", name);
	job.root().set_text(tracing::kSubjectKey, subject);
	builds_.begin(number);
	std::optional<std::string> error;
	uint64_t interruptions = 0;
	do {
		interruptions = interruptions_;
		error.reset();
		try {
			build(connection);
		} catch (const postgres::ConnectionLost &) {
			throw; /* the worker runs the job again */
		} catch (const std::exception &failure) {
			if (!is_ending())
				error = failure.what();
			retry_with_more_room(failure);
		}
	} while (error && interruptions != interruptions_);
	if (error)
		spdlog::error("collection {}: the index of {} could not be built; searches use what was there before: {}", name,
					  subject, *error);
	if (error)
		job.root().fail(*error);
	builds_.end(number, host_.state()->local_points(), error);
}

void IndexBuilder::retry_with_more_room(const std::exception &failure)
{
	const auto *error = dynamic_cast<const model::Error *>(&failure);
	if (!error || error->kind() != model::ErrorKind::kInsufficientStorage)
		return;
	postgres::when_disk_room_grows([this, host = host_.weak_from_this()] {
		if (const auto alive = host.lock(); alive && !alive->is_dropped())
			resume();
	});
}

void IndexBuilder::cancel()
{
	context_.worker->cancel(this);
	context_.transfer_worker->cancel(this);
}

void IndexBuilder::interrupt()
{
	interruptions_++;
	cancel();
}

/* The exchange of two indexes sleeps while it waits; see index_removal.h. */
bool IndexBuilder::is_stalled()
{
	constexpr std::chrono::milliseconds kLookPeriod{200};
	static constexpr char kStall[] =
		"SELECT FROM pg_stat_activity a WHERE pid = {} AND (wait_event_type = 'Lock' OR wait_event = 'PgSleep')"
		" AND clock_timestamp() - interval '{} ms' > CASE wait_event WHEN 'PgSleep' THEN query_start"
		" ELSE (SELECT min(waitstart) FROM pg_locks l WHERE l.pid = a.pid) END";
	const auto now = std::chrono::steady_clock::now();
	const int backend = building_backend_;
	if (backend == 0 || now < next_look_)
		return false;
	next_look_ = now + kLookPeriod;
	const auto age = std::chrono::duration_cast<std::chrono::milliseconds>(now - building_since_.load());
	return context_.catalog->read(fmt::format(kStall, backend, std::max(age / 2, kLookPeriod).count())).rows() > 0;
}

/* With the collection, or with the process, which cancels what is built. */
bool IndexBuilder::is_ending() const
{
	return host_.is_dropped() || context_.worker->is_stopping();
}

/* As the metadata asks when the build begins; a later change has a build of its own. The catalog
 * is told last, so a crash makes the next start begin again. */
void IndexBuilder::build_index(Connection &connection, const std::string &suffix)
{
	const auto missing = missing_indexes(host_.state()->stored);
	const auto index = missing.find(suffix);
	if (index == missing.end())
		return;
	/* A table that arrives meanwhile has the old index. A bare one gets all its indexes later. */
	shard::ShardHolder::LocalShards done;
	for (;;) {
		std::shared_ptr<shard::LocalShard> next;
		host_.amend([&](const State &now) -> std::optional<StoredCollection> {
			next = next_table(now, done);
			if (next)
				return std::nullopt;
			StoredCollection built = now.stored;
			mark_as_built(suffix, index->second, &built);
			return built;
		});
		if (!next || !build_on(connection, *next, suffix, index->second.definition))
			return;
		done.push_back(next);
		/* Searches use this index already, and the other shards can take hours. */
		const std::lock_guard placing(placing_);
		try_placing(connection, placing_script(host_.state()->stored, context_.settings.most_memory,
											   context_.settings.sql.is_enabled, next->id()));
	}
}

/* False if the index is no longer wanted. A table that is gone needs none. */
bool IndexBuilder::build_on(Connection &connection, const shard::LocalShard &table, const std::string &suffix,
							const std::string &definition)
{
	const scheduling::TableTurns::Turn turn = turns_.for_build();
	const StatePtr now = host_.state();
	const auto parts = index_parts(now->stored, suffix, definition);
	if (host_.is_dropped() || parts.empty())
		return false;
	if (!find_table(now->stored, table.id(), table.stamp()))
		return true;
	limit_threads(connection, now->stored, suffix);
	for (const auto &part : parts)
		replace_index(connection, table, index_name(now->stored.number, table, part.first), part.second);
	return true;
}

/* The error of a failed build ends the transfer. That is a change, after which it can be tried again. */
void IndexBuilder::submit_table_build(const std::shared_ptr<shard::LocalShard> &table)
{
	const std::string name = "shard " + std::to_string(table->id()), key = fmt::format("{} {}", name, table->stamp());
	if (const std::optional<std::string> error = builds_.error(key))
		throw model::internal("it cannot build its indexes: " + *error);
	if (builds_.unfinished(key) > 0)
		return;
	const auto build = [this, table, has_run = false](Connection &connection) mutable {
		if (std::exchange(has_run, true))
			require_no_recent_shortage();
		index_table(connection, *table);
	};
	submit_build(*context_.transfer_worker, key, "indexes of " + name, name, build);
}

/* Other builds pass a bare table over, so this one goes on until it has their results too. Without statistics,
 * the replica's first searches would get poor plans. */
void IndexBuilder::index_table(Connection &connection, const shard::LocalShard &table)
{
	const auto is_wanted = [&] {
		const StatePtr now = host_.state();
		return !host_.is_dropped() && find_table(now->stored, table.id(), table.stamp()) && now->is_bare(table);
	};
	for (std::map<std::string, std::string> built; is_wanted();) {
		const auto wanted = table_indexes(host_.state()->stored);
		for (const auto &[suffix, definition] : wanted)
			if (!built.contains(suffix) || built.at(suffix) != definition)
				if (const scheduling::TableTurns::Turn turn = turns_.for_transfer(); is_wanted())
					build_on_bare(connection, table, suffix, definition);
		built = wanted;
		if (const scheduling::TableTurns::Turn turn = turns_.for_transfer(); is_wanted())
			connection.command("ANALYZE " + table.table());
		host_.amend([&](const State &now) {
			StoredCollection next = now.stored;
			for (shard::ShardState &shard : next.shards)
				if (shard.shard == table.id() && shard.stamp == table.stamp())
					shard.is_bare = table_indexes(now.stored) != built;
			return next;
		});
	}
}

/* A concurrent build would wait for every older snapshot in the database, such as that of a dump. */
void IndexBuilder::build_on_bare(Connection &connection, const shard::LocalShard &table, const std::string &suffix,
								 const std::string &definition)
{
	const StatePtr now = host_.state();
	limit_threads(connection, now->stored, suffix);
	for (const auto &part : index_parts(now->stored, suffix, definition)) {
		const std::string name = index_name(now->stored.number, table, part.first);
		connection.command("DROP INDEX IF EXISTS " + in_storage(name) + ", " + in_storage(name + kNextIndex));
		if (part.second.empty())
			continue;
		postgres::require_disk_room();
		connection.command("CREATE INDEX " + name + " ON " + table.table() + " " +
						   postgres::with_own_class(part.second));
	}
}

/* The new index takes the name of the old in one transaction. */
void IndexBuilder::replace_index(Connection &connection, const shard::LocalShard &shard, const std::string &name,
								 const std::string &definition)
{
	building_since_ = std::chrono::steady_clock::now();
	building_backend_ = connection.backend();
	const std::shared_ptr<void> at_end(nullptr, [this](void *) { building_backend_ = 0; });
	const std::string next = name + kNextIndex;
	if (!definition.empty())
		require_room_for_build(connection, in_storage(next));
	drop_index(connection, in_storage(next));
	if (definition.empty()) {
		drop_index(connection, in_storage(name));
		return;
	}
	try {
		/* A pooler gives this statement any search_path, so definitions qualify even the names of pg_catalog. */
		connection.command("CREATE INDEX CONCURRENTLY " + next + " ON " + shard.table() + " " +
						   postgres::with_own_class(definition));
		connection.command(drop_index_script(in_storage(name)) + "ALTER INDEX " + in_storage(next) + " RENAME TO " +
						   name);
	} catch (const postgres::SqlError &) {
		building_since_ = std::chrono::steady_clock::now(); /* no work is left to lose */
		if (!is_ending())
			drop_unfinished_index(connection, next);
		throw;
	}
}

/* PostgreSQL keeps an index whose build failed, and every update would go on filling it.
 * Who holds the table for long keeps us from dropping it: then the next build does. */
void IndexBuilder::drop_unfinished_index(Connection &connection, const std::string &index)
{
	try {
		drop_index(connection, in_storage(index), std::chrono::steady_clock::now() + std::chrono::seconds(10));
	} catch (const postgres::SqlError &error) {
		spdlog::warn("collection {}: the invalid index {} stays: {}", host_.state()->stored.name, in_storage(index),
					 error.what());
	}
}

} /* namespace vecext::collection */
