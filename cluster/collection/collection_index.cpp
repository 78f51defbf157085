/*
 * collection_index.cpp: indexes of a collection: those of payload fields, which are
 * built at once, and those of vectors, which a changed configuration rebuilds in
 * the background while searches use the old one. Payload indexes with keys of an
 * earlier version are rebuilt in the same way.
 */
#include <spdlog/spdlog.h>

#include <algorithm>

#include "collection/collection.h"
#include "collection/collection_template.h"
#include "collection/strict_mode.h"
#include "model/error.h"
#include "postgres/sql_text.h"
#include "shard/vector_sql.h"

namespace vecext::collection {

using postgres::Connection;
using postgres::kNoDeadline;

namespace {

std::string wanted_index(const StoredCollection &stored, const StoredVector &vector)
{
	return shard::index_sql(vector_column(stored.config, vector), stored.config.quantization).value_or("");
}

/* So many are kept to be told of. */
constexpr size_t kMaxCompletedTasks = 256;

std::string in_storage(const std::string &name)
{
	return std::string(shard::kStorageSchema) + "." + name;
}

std::string payload_index_name(uint64_t collection, uint32_t shard, const shard::PayloadIndex &index)
{
	return shard::shard_table(collection, shard) + "_" + index.suffix;
}

/* Of an index while it is built to replace another. */
std::string next_name(const std::string &index)
{
	return index + "_next";
}

/* Tasks of vectors go by the vector's name. */
std::string payload_task_name(const shard::PayloadIndex &index)
{
	return "payload index " + index.suffix;
}

} /* namespace */

/* ---- payload fields ---- */

model::UpdateResult Collection::create_field_index(const std::string &path, const model::PayloadFieldSchema &schema,
												   const model::UpdateParams &params)
{
	context_.quota->check_growth();
	const std::lock_guard lock(changing_);
	require_alive();
	adopt_catalog();
	const StatePtr before = state();
	StoredCollection stored = before->stored;
	const auto found = stored.payload_indexes.find(path);
	if (found != stored.payload_indexes.end() && found->second.schema == schema)
		return changed(params);
	if (found == stored.payload_indexes.end())
		StrictMode(stored.config, before->schema).check_new_index(stored.payload_indexes.size());
	const turns::TableTurns::Turn turn = turns_.for_change();
	const shard::PayloadIndex index{schema, context_.catalog->next_index_suffix(number_)};
	build_payload_index(path, index);
	in_catalog([&] { context_.catalog->save_payload_index(number_, path, index); });
	if (found != stored.payload_indexes.end())
		drop_payload_index(found->second);
	stored.payload_indexes[path] = index;
	set_state(std::move(stored));
	context_.issues->resolve(name_, path);
	return changed(params);
}

model::UpdateResult Collection::delete_field_index(const std::string &path, const model::UpdateParams &params)
{
	const std::lock_guard lock(changing_);
	require_alive();
	adopt_catalog();
	StoredCollection stored = this->stored();
	const auto found = stored.payload_indexes.find(path);
	if (found == stored.payload_indexes.end())
		return changed(params);
	const turns::TableTurns::Turn turn = turns_.for_change();
	const shard::PayloadIndex index = found->second;
	stored.payload_indexes.erase(found);
	in_catalog([&] { context_.catalog->delete_payload_index(number_, path); });
	set_state(std::move(stored));
	drop_payload_index(index);
	return changed(params);
}

/* On all shards or, if that can be had, on none. */
void Collection::build_payload_index(const std::string &path, const shard::PayloadIndex &index)
{
	try {
		on_local_shards([&](shard::LocalShard &shard) {
			shard.change_table("CREATE INDEX " + payload_index_name(number_, shard.id(), index) + " ON " +
							   shard.table() + " " + payload_index_definition(path, index.schema));
		});
	} catch (const model::Error &) {
		try {
			drop_payload_index(index);
		} catch (const model::Error &) { /* the first says more */
		}
		throw;
	}
}

void Collection::drop_payload_index(const shard::PayloadIndex &index)
{
	on_local_shards([&](shard::LocalShard &shard) {
		const std::string name = in_storage(payload_index_name(number_, shard.id(), index));
		shard.change_table("DROP INDEX IF EXISTS " + name + ", " + next_name(name));
	});
	const std::lock_guard lock(tasks_mutex_);
	task_errors_.erase(payload_task_name(index));
}

bool Collection::has_outdated_index(const std::string &path) const
{
	const StatePtr now = state();
	const auto found = now->stored.payload_indexes.find(path);
	return !dropped_ && found != now->stored.payload_indexes.end() && found->second.key_version < shard::kKeyVersion;
}

/* The index may be deleted or replaced between two shards. The catalog is told last, so a
 * crash makes the next start begin again. */
void Collection::rebuild_payload_index(Connection &connection, const std::string &path)
{
	const StatePtr before = state();
	for (const auto &shard : before->shards.local()) {
		const turns::TableTurns::Turn turn = turns_.for_build();
		if (!has_outdated_index(path))
			return;
		const shard::PayloadIndex &index = before->stored.payload_indexes.at(path);
		replace_index(connection, *shard, payload_index_name(number_, shard->id(), index),
					  payload_index_definition(path, index.schema));
	}
	const std::lock_guard lock(changing_);
	adopt_catalog();
	if (!has_outdated_index(path))
		return;
	StoredCollection changed = stored();
	shard::PayloadIndex &index = changed.payload_indexes.at(path);
	index.key_version = shard::kKeyVersion;
	in_catalog([&] { context_.catalog->save_payload_index(number_, path, index); });
	set_state(std::move(changed));
}

/* ---- builds in the background ---- */

void Collection::resume_index_builds()
{
	submit_index_builds();
}

/* A task for each vector whose index is not what the configuration asks for, and for each
 * payload index with old keys. */
void Collection::submit_index_builds()
{
	const StatePtr now = state();
	for (const StoredVector &vector : now->stored.vectors)
		if (vector.index != wanted_index(now->stored, vector))
			submit_task(vector.name, "vector \"" + vector.name + "\"",
						[this, name = vector.name](Connection &connection) { build_vector_index(connection, name); });
	for (const auto &[path, index] : now->stored.payload_indexes)
		if (index.key_version < shard::kKeyVersion)
			submit_task(payload_task_name(index), "payload field \"" + path + "\"",
						[this, field = path](Connection &connection) { rebuild_payload_index(connection, field); });
}

/* `build` is called only while the collection lives. `subject` is for the log. */
void Collection::submit_task(const std::string &name, const std::string &subject, IndexWorker::Job build)
{
	uint64_t number;
	{
		const std::lock_guard lock(tasks_mutex_);
		number = ++last_task_;
		model::Optimization &task = tasks_.emplace_back();
		task.number = number;
		task.vector = name;
		task_errors_.erase(name);
	}
	context_.worker->submit(this, [self = weak_from_this(), number, subject, build](Connection &connection) {
		if (const auto collection = self.lock())
			collection->run_task(number, subject, [&] { build(connection); });
	});
}

void Collection::run_task(uint64_t number, const std::string &subject, const std::function<void()> &build)
{
	begin_task(number);
	std::optional<std::string> error;
	try {
		build();
	} catch (const postgres::ConnectionLost &) {
		throw; /* the worker runs the task again */
	} catch (const std::exception &failure) {
		error = failure.what();
	}
	if (is_ending())
		error.reset();
	if (error)
		spdlog::error("collection {}: the index of {} could not be built; searches use what was there before: {}",
					  name_, subject, *error);
	end_task(number, error);
}

/* With the collection, or with the process, which cancels what is built. */
bool Collection::is_ending() const
{
	return dropped_ || context_.worker->is_stopping();
}

/* As the configuration asks for when the task begins; a later change has a task of
 * its own. */
void Collection::build_vector_index(Connection &connection, const std::string &vector)
{
	const StatePtr now = state();
	for (const StoredVector &stored : now->stored.vectors) {
		const std::string wanted = stored.name == vector ? wanted_index(now->stored, stored) : stored.index;
		if (dropped_ || wanted == stored.index)
			continue;
		for (const auto &shard : now->shards.local()) {
			const turns::TableTurns::Turn turn = turns_.for_build();
			replace_index(connection, *shard, vector_index_name(shard::shard_table(number_, shard->id()), stored),
						  wanted);
		}
		const std::lock_guard lock(changing_);
		adopt_catalog();
		StoredCollection changed = this->stored();
		for (StoredVector &place : changed.vectors)
			if (place.name == vector) {
				place.index = wanted;
				in_catalog([&] { context_.catalog->save_vector_index(number_, place); });
			}
		set_state(std::move(changed));
	}
}

/* The new index takes the name of the old in one transaction. */
void Collection::replace_index(Connection &connection, const shard::LocalShard &shard, const std::string &name,
							   const std::string &definition)
{
	if (dropped_)
		return;
	const std::string next = next_name(name);
	connection.command("DROP INDEX CONCURRENTLY IF EXISTS " + in_storage(next));
	if (definition.empty()) {
		connection.command("DROP INDEX CONCURRENTLY IF EXISTS " + in_storage(name));
		return;
	}
	try {
		connection.command("CREATE INDEX CONCURRENTLY " + next + " ON " + shard.table() + " " + definition);
		connection.command("DROP INDEX IF EXISTS " + in_storage(name) + "; ALTER INDEX " + in_storage(next) +
						   " RENAME TO " + name);
	} catch (const postgres::SqlError &) {
		if (!is_ending())
			drop_unfinished_index(connection, next);
		throw;
	}
}

/* PostgreSQL keeps an index whose build failed, and every update would go on filling it.
 * Who holds the table for long keeps us from dropping it: then the next build does. */
void Collection::drop_unfinished_index(Connection &connection, const std::string &index)
{
	try {
		connection.command("SET lock_timeout = '10s'");
		connection.command("DROP INDEX CONCURRENTLY IF EXISTS " + in_storage(index));
	} catch (const postgres::SqlError &error) {
		spdlog::warn("collection {}: the invalid index {} stays: {}", name_, in_storage(index), error.what());
	}
}

/* One that lost its connection begins again, where it began first. */
void Collection::begin_task(uint64_t number)
{
	const std::lock_guard lock(tasks_mutex_);
	for (model::Optimization &task : tasks_)
		if (task.number == number && !task.started)
			task.started = std::chrono::system_clock::now();
}

void Collection::end_task(uint64_t number, std::optional<std::string> error)
{
	const std::lock_guard lock(tasks_mutex_);
	const auto task =
		std::find_if(tasks_.begin(), tasks_.end(), [&](const auto &known) { return known.number == number; });
	if (task == tasks_.end())
		return;
	if (error)
		task_errors_[task->vector] = *error;
	task->finished = std::chrono::system_clock::now();
	task->error = std::move(error);
	task->done = task->total = points();
	completed_.push_front(std::move(*task));
	tasks_.erase(task);
	if (completed_.size() > kMaxCompletedTasks)
		completed_.pop_back();
}

void Collection::describe_builds(model::CollectionInfo *info)
{
	const std::lock_guard lock(tasks_mutex_);
	info->running_builds = static_cast<uint64_t>(
		std::count_if(tasks_.begin(), tasks_.end(), [](const auto &task) { return task.started.has_value(); }));
	if (!tasks_.empty())
		info->status = model::CollectionStatus::kYellow;
	info->failed_builds = task_errors_.size();
	for (const auto &[vector, error] : task_errors_) {
		info->status = model::CollectionStatus::kRed;
		info->optimizer_error = error;
	}
}

model::Optimizations Collection::optimizations()
{
	require_alive();
	model::Optimizations all;
	all.shards = local_shards();
	{
		const std::lock_guard lock(tasks_mutex_);
		for (const model::Optimization &task : tasks_)
			(task.started ? all.running : all.queued).push_back(task);
		all.completed.assign(completed_.begin(), completed_.end());
	}
	for (model::Optimization &task : all.running) {
		task.total = points();
		task.done = std::min(points_indexed_so_far(), task.total);
	}
	return all;
}

/* By the statement that builds an index now. The worker runs one at a time. */
uint64_t Collection::points_indexed_so_far()
{
	postgres::Parameters none(context_.pool->types());
	const postgres::Result progress = context_.pool->execute(
		kNoDeadline,
		"SELECT coalesce(sum(greatest(tuples_done, 0)), 0)::bigint FROM pg_stat_progress_create_index "
		"WHERE relid = to_regclass('" +
			in_storage(shard::shard_table(number_, 0)) + "')",
		none);
	return static_cast<uint64_t>(progress.integer(0, 0));
}

} /* namespace vecext::collection */
