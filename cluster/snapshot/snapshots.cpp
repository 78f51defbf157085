/*
 * snapshots.cpp: see snapshots.h.
 */
#include "snapshot/snapshots.h"

#include <spdlog/spdlog.h>

#include <ctime>

#include "collection/table_of_content.h"
#include "base/files/pipe.h"
#include "collection/attached/refusals.h"
#include "model/names.h"
#include "snapshot/backup/coordinator.h"
#include "snapshot/backup/schedule.h"
#include "snapshot/checksum.h"
#include "snapshot/creation.h"
#include "snapshot/origin.h"
#include "snapshot/peer_recovery.h"
#include "snapshot/recovery.h"
#include "snapshot/refusals.h"
#include "snapshot/takeover.h"

namespace vecext::snapshot {

namespace {

constexpr int kBackupAttempts = 5;

std::unique_ptr<Store> open_store(const Context &context, const std::shared_ptr<const std::atomic<bool>> &stop)
{
	const config::SnapshotSettings &settings = context.settings;
	if (settings.storage == "s3")
		return s3_store(settings, context.storage_path + "/tmp", stop);
	if (settings.storage != "local")
		throw model::internal("storage.snapshots_config.snapshots_storage is `" + settings.storage +
							  "`, but must be local or s3");
	return local_store(settings.path, context.toc->peer_id());
}

model::Error snapshot_not_found(const std::string &name)
{
	return model::not_found("Snapshot " + printable(name) + " not found");
}

/* Without attached tables, which no snapshot has. */
std::map<std::string, uint64_t> collection_numbers(const collection::TableOfContent &toc)
{
	std::map<std::string, uint64_t> numbers;
	for (const std::string &name : toc.names())
		if (const auto found = toc.find(name); found && !found->state()->stored.attached)
			numbers[name] = found->number();
	return numbers;
}

Description naming_attached_tables(Description backup, const collection::TableOfContent &toc)
{
	for (const std::string &name : toc.names())
		if (const auto found = toc.find(name); found && found->state()->stored.attached) {
			spdlog::warn("the backup leaves out collection {}, which is an attached table", name);
			backup.left_out.push_back(name);
		}
	return backup;
}

/* A peer that is cut off would write an old replica as if it were active. */
void confirm_tables(const Context &context, const Scope &scope)
{
	if (context.cluster)
		context.cluster->confirm_tables(scope.collection, scope.shard);
}

} /* namespace */

model::Error recovery_in_cluster()
{
	return {
		model::ErrorKind::kUnsupported,
		"--snapshot and --storage-snapshot are not supported in a cluster. Start the peer without them, and upload "
		"each collection's snapshot to /collections/NAME/snapshots/upload, or a backup to /cluster/snapshots/upload"};
}

Snapshots::Snapshots(Context context)
	: context_(std::move(context)), backups_(std::make_unique<backup::Service>(context_))
{
	last_success_ = read_success_times(context_.storage_path);
	try {
		store_ = open_store(context_, is_stopped_);
		store_->remove_unfinished();
	} catch (const model::Error &error) {
		spdlog::warn("the store of snapshots cannot be used now: {}", error.what());
		store_problem_ = error;
	}
}

Snapshots::~Snapshots()
{
	stop();
}

Store &Snapshots::store() const
{
	if (!store_ && store_problem_)
		throw model::Error(*store_problem_);
	return *store_;
}

void Snapshots::stop()
{
	*is_stopped_ = true;
	tasks_.stop();
	backups_->tasks().stop();
}

bool Snapshots::wait_until_idle(std::chrono::seconds timeout)
{
	return tasks_.wait_until_empty(timeout) && backups_->tasks().wait_until_empty(timeout);
}

std::shared_ptr<void> Snapshots::place_to_wait() const
{
	const bool has_room = waiting_++ < context_.most_waiting;
	std::shared_ptr<void> place(nullptr, [this](void *) { waiting_--; });
	if (has_room)
		return place;
	constexpr double retry_seconds = 5;
	model::Error error(model::ErrorKind::kRateLimited,
					   fmt::format("{} requests are waiting for snapshots. Try again later, or use wait=false",
								   context_.most_waiting));
	error.retry_after_seconds = retry_seconds;
	throw model::Error(error);
}

Scope Snapshots::resolved(const Scope &scope) const
{
	if (scope.collection.empty())
		return scope;
	const std::shared_ptr<collection::Collection> collection = context_.toc->get(scope.collection);
	collection::refuse_snapshot_of_table(collection->state()->stored);
	if (scope.shard && !collection->state()->placement().contains(*scope.shard))
		throw shard_not_found(*scope.shard);
	return {collection->name(), scope.shard};
}

/* ---- stored snapshots ---- */

std::optional<Description> Snapshots::create(const Scope &scope, Wait wait)
{
	confirm_tables(context_, scope);
	const Scope own = resolved(scope);
	require_no_migration(context_, own.collection);
	const auto name_of = [this, own](const std::string &stamp) {
		return snapshot_name(own, context_.toc->peer_id(), stamp, context_.settings.storage == "s3");
	};
	return submit_creation(own, wait, [this, own, name_of](Task &task) {
		return create_stored(own, task, name_of, [&](const std::string &stamp, NewArchive *sink) {
			if (own.collection.empty())
				write_storage_snapshot(context_, stamp, task, sink);
			else
				write_snapshot(context_, *context_.toc->get(own.collection), resolved(own).shard, task, sink);
		});
	});
}

std::optional<Description> Snapshots::back_up(Wait wait, const std::string &prefix, const std::string &tag)
{
	for (const auto &named : backup::newest_state(context_).collections)
		require_no_migration(context_, named.first);
	const auto name_of = [this, prefix, tag](const std::string &stamp) {
		return fmt::format("{}{}{}-{}{}", prefix, stamp, tag, context_.toc->peer_id(), kSnapshotSuffix);
	};
	return submit_creation({}, wait, [this, name_of](Task &task) {
		const auto write = [&](const std::string &stamp, NewArchive *sink) {
			backup::write(*backups_, stamp, task, sink);
		};
		for (int attempt = 1;; attempt++) {
			try {
				return naming_attached_tables(create_stored({}, task, name_of, write), *context_.toc);
			} catch (const backup::Disturbed &error) {
				if (attempt == kBackupAttempts)
					throw;
				spdlog::warn("the backup starts again: {}", error.what());
			}
			task.pause(std::chrono::seconds(attempt));
		}
	});
}

void Snapshots::start_schedule()
{
	if (context_.settings.backups.interval.count() == 0)
		return;
	const auto make = [this](const std::string &prefix, const std::string &tag) {
		return back_up(Wait::kUntilDone, prefix, tag).value_or(Description()).name;
	};
	schedule_ = std::make_unique<backup::Schedule>(
		context_, backup::Schedule::Actions{[this]() -> Store & { return store(); }, make,
											[this] { count_created(""); }, [this] { schedule_failures_++; }});
}

std::optional<Description> Snapshots::submit_creation(const Scope &scope, Wait wait,
													  const std::function<Description(Task &)> &work)
{
	store();
	const std::shared_ptr<void> place = wait == Wait::kNo ? nullptr : place_to_wait();
	const auto description = std::make_shared<Description>();
	std::future<void> done = tasks_.submit(std::make_shared<Task>(TaskKind::kCreation, scope.collection),
										   [work, description](Task &task) { *description = work(task); });
	if (wait == Wait::kNo)
		return std::nullopt;
	done.get();
	return *description;
}

/* Names tell the time in seconds. A second snapshot within one waits, so that it replaces no other. */
Description Snapshots::create_stored(const Scope &scope, Task &task, const NameOf &name_of, const Write &write)
{
	std::string stamp, name;
	for (;; task.pause(std::chrono::milliseconds(200))) {
		task.require_wanted();
		stamp = stamp_of(std::time(nullptr));
		name = name_of(stamp);
		if (!store().open(scope, name))
			break;
	}
	NewArchive archive(store().create(scope, name, task.stop().get()), context_.settings.temp_path, task);
	write(stamp, &archive);
	task.begin_step("storing " + name);
	Description description = archive.commit();
	count_created(scope.collection);
	return description;
}

std::vector<Description> Snapshots::list(const Scope &scope)
{
	return store().list(resolved(scope));
}

StoredSnapshot Snapshots::open(const Scope &scope, const std::string &name)
{
	const Scope own = resolved(scope);
	if (std::optional<StoredSnapshot> found = is_snapshot_name(name) ? store().open(own, name) : std::nullopt)
		return *std::move(found);
	throw snapshot_not_found(name);
}

void Snapshots::remove(const Scope &scope, const std::string &name)
{
	const Scope own = resolved(scope);
	if (!is_snapshot_name(name) || !store().remove(own, name))
		throw snapshot_not_found(name);
	spdlog::info("deleted the snapshot {}{}", folder_of(own), printable(name));
}

Snapshots::Stream Snapshots::stream(const Scope &scope)
{
	confirm_tables(context_, scope);
	const Scope own = resolved(scope);
	const std::shared_ptr<collection::Collection> collection = context_.toc->get(own.collection);
	require_no_migration(context_, own.collection);
	require_active_replica(context_, *collection, own.shard.value_or(0));
	const auto task = std::make_shared<Task>(TaskKind::kCreation, own.collection);
	const auto pipe = std::make_shared<files::Pipe>(task->stop());
	tasks_.submit(task, [this, own, collection, pipe, place = place_to_wait()](Task &running) {
		try {
			write_snapshot(context_, *collection, own.shard, running, pipe.get());
		} catch (...) {
			pipe->close(std::current_exception());
			throw;
		}
		count_created(own.collection);
		pipe->close(nullptr);
	});
	return {snapshot_name(own, context_.toc->peer_id(), stamp_of(std::time(nullptr))), files::Pipe::reader_of(pipe)};
}

/* ---- recovery ---- */

/* A collection's snapshot may create its collection. */
Scope Snapshots::recoverable(const Scope &scope) const
{
	context_.toc->write_gate().require_open();
	if (scope.collection.empty())
		return scope;
	if (scope.shard || context_.toc->exists(scope.collection)) {
		if (context_.cluster) /* or the old target of an alias could be overwritten */
			context_.cluster->confirm_name(scope.collection);
		Scope own = resolved(scope);
		require_no_migration(context_, own.collection);
		return own;
	}
	if (const std::optional<std::string> problem = model::name_problem(scope.collection, model::kMaxCollectionName))
		throw model::Error(model::ErrorKind::kValidation,
						   "Validation error in path parameters: [collection_name: " + *problem + "]");
	return scope;
}

std::shared_ptr<files::File> Snapshots::upload_file(const Scope &into, std::optional<uint64_t> length)
{
	recoverable(into);
	context_.toc->quota()->check_growth();
	std::shared_ptr<files::File> file = files::File::temporary(context_.settings.temp_path);
	files::require_room(context_.settings.temp_path, length.value_or(0), "The upload");
	return file;
}

void Snapshots::recover(Recovery recovery, Wait wait)
{
	const Scope into = recoverable(recovery.into);
	if (into.collection.empty() && recovery.priority == Priority::kReplica)
		throw model::bad_request("A backup replaces the points of all replicas, so its priority cannot be `replica`");
	const std::shared_ptr<void> place = wait == Wait::kNo || recovery.upload ? nullptr : place_to_wait();
	Origin origin;
	if (recovery.upload)
		origin = [upload = std::move(recovery.upload)](Task &) { return FetchedArchive{upload}; };
	else if (!is_snapshot_name(recovery.location))
		origin = url_origin(context_, recovery.location, recovery.api_key);
	else if (const std::optional<StoredSnapshot> stored = store().open(into, recovery.location))
		origin = stored_origin(context_, *stored, recovery.location, store().checksum(into, recovery.location));
	else
		throw snapshot_not_found(recovery.location);
	auto work = [this, into, origin = std::move(origin), checksum = recovery.checksum,
				 priority = recovery.priority](Task &task) {
		task.require_wanted();
		restore({"", verified(origin(task), checksum, task)}, into, priority, task);
	};
	std::future<void> done =
		tasks_.submit(std::make_shared<Task>(TaskKind::kRecovery, into.collection), std::move(work));
	if (wait == Wait::kUntilDone)
		done.get();
}

void Snapshots::restore(const Entry &archive, const Scope &into, Priority priority, Task &task) const
{
	if (into.collection.empty())
		backup::restore(*backups_, archive, task);
	else if (context_.cluster && into.shard)
		recover_shard_on_peer(context_, archive, into.collection, *into.shard, priority, task);
	else if (context_.cluster)
		recover_collection_on_peer(context_, archive, into.collection, priority, task);
	else if (into.shard)
		recover_shard(context_, archive, into.collection, *into.shard, task);
	else
		recover_collection(context_, archive, into.collection, task);
}

void Snapshots::recover_at_start(const config::StartupSnapshots &wanted)
{
	take_over_qdrant_files(context_);
	if (wanted.is_empty())
		return;
	const auto work = [&](Task &task) { snapshot::recover_at_start(context_, wanted, task); };
	tasks_.submit(std::make_shared<Task>(TaskKind::kRecovery, ""), work).get();
}

/* ---- activity ---- */

void Snapshots::count_created(const std::string &collection)
{
	const std::lock_guard saving(saving_);
	std::unique_lock lock(mutex_);
	std::erase_if(created_, [this](const auto &count) { return !context_.toc->exists(count.first); });
	if (!collection.empty())
		created_[collection]++;
	SuccessTimes times;
	for (const auto &[name, number] : collection_numbers(*context_.toc))
		if (collection.empty() || name == collection)
			times[number] = std::time(nullptr);
		else if (last_success_.contains(number))
			times[number] = last_success_.at(number);
	last_success_ = times;
	lock.unlock(); /* metrics must not wait for the disk */
	write_success_times(context_.storage_path, times);
}

Activity Snapshots::activity() const
{
	Activity now{tasks_.running(), {}};
	std::ranges::copy(backups_->tasks().running(), std::back_inserter(now.running));
	const std::lock_guard lock(mutex_);
	now.created = created_;
	now.schedule_failures = schedule_failures_;
	for (const auto &[name, number] : collection_numbers(*context_.toc))
		if (last_success_.contains(number))
			now.last_success[name] = last_success_.at(number);
	return now;
}

} /* namespace vecext::snapshot */
