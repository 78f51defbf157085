/*
 * snapshots.h: the APIs' door to snapshots.
 *
 * All calls may come from any thread, and throw model::Error. The APIs have checked the caller's access.
 * A scope's collection may be an alias. Creations and recoveries run as tasks. A call throws what it can
 * check at once. A later failure is logged, and thrown to a caller that waits.
 */
#pragma once

#include "base/files/file.h"
#include "snapshot/context.h"
#include "snapshot/last_successes.h"
#include "snapshot/priority.h"
#include "snapshot/store/store.h"
#include "snapshot/tar_index.h"
#include "snapshot/task_queue.h"

namespace vecext::snapshot {

class NewArchive;

namespace backup {
class Schedule;
class Service;
}

struct Recovery {
	Scope into;                              /* the whole storage for a backup */
	files::BytesPtr upload{};                /* or else: */
	std::string location{};                  /* a file, http or https URL, or the name of a stored snapshot of `into` */
	std::string checksum{};                  /* "" for the stored one, if any; passes is_checksum() */
	std::string api_key{};                   /* for the server of the URL */
	Priority priority = Priority::kSnapshot; /* means nothing on a single node */
};

/* A caller that waits holds a worker of its API, which updates need too. So beyond Context::most_waiting,
 * it gets kRateLimited. An upload that has arrived is never refused for that. */
enum class Wait : uint8_t { kNo, kUntilDone };

/* The refusal of the flags that recover at the start. */
model::Error recovery_in_cluster();

class Snapshots {
public:
	/* Removes what a crash left unfinished. A store that cannot be used is a warning here, and an error
	 * of the calls that need it. */
	explicit Snapshots(Context context);
	~Snapshots(); /* drain the network first */

	/* All collections of all peers at one moment (backup/README.md). It is stored as a full snapshot.
	 * Its name has `prefix` before the time, and `tag` after it. */
	std::optional<Description> back_up(Wait wait, const std::string &prefix = "backup-", const std::string &tag = "");
	void start_schedule(); /* once; it does nothing unless the settings have one */

	std::optional<Description> create(const Scope &scope, Wait wait); /* unset with Wait::kNo */
	std::vector<Description> list(const Scope &scope);
	StoredSnapshot open(const Scope &scope, const std::string &name);
	void remove(const Scope &scope, const std::string &name);

	/* A shard's snapshot that is made while it is read, and stored nowhere. */
	struct Stream {
		std::string name;
		std::unique_ptr<files::Source> source;
	};
	Stream stream(const Scope &scope);

	/* Takes the body of an upload. Refuses one that could not be restored, or has no room. */
	std::shared_ptr<files::File> upload_file(const Scope &into, std::optional<uint64_t> length);
	void recover(Recovery recovery, Wait wait);

	/* Takes over Qdrant's files (takeover.h). Then restores `wanted`, which must be empty on a peer. */
	void recover_at_start(const config::StartupSnapshots &wanted);

	Activity activity() const;

	/* For good. Tasks fail soon, and leave nothing behind. */
	void stop();
	bool wait_until_idle(std::chrono::seconds timeout);

private:
	using NameOf = std::function<std::string(const std::string &stamp)>;
	using Write = std::function<void(const std::string &stamp, NewArchive *)>;

	Store &store() const;
	std::shared_ptr<void> place_to_wait() const;
	Scope resolved(const Scope &scope) const;
	Scope recoverable(const Scope &scope) const;
	void restore(const Entry &archive, const Scope &into, Priority priority, Task &task) const;
	std::optional<Description> submit_creation(const Scope &scope, Wait wait,
											   const std::function<Description(Task &)> &work);
	Description create_stored(const Scope &scope, Task &task, const NameOf &name_of, const Write &write);
	void count_created(const std::string &collection);

	const Context context_;
	const std::shared_ptr<std::atomic<bool>> is_stopped_ = std::make_shared<std::atomic<bool>>(false);
	mutable std::atomic<size_t> waiting_ = 0;
	std::atomic<uint64_t> schedule_failures_ = 0;
	std::unique_ptr<Store> store_;
	std::optional<model::Error> store_problem_; /* in place of store_ */
	std::mutex saving_;                         /* of last_success_; taken before mutex_ */
	mutable std::mutex mutex_;
	std::map<std::string, uint64_t> created_;
	SuccessTimes last_success_;
	/* Last: the threads of each use the members before it. */
	const std::unique_ptr<backup::Service> backups_;
	TaskQueue tasks_;
	std::unique_ptr<backup::Schedule> schedule_;
};

} /* namespace vecext::snapshot */
