/*
 * part.h: what a leader's task and the coordinator's calls share during one backup or restore.
 * All calls may come from any thread.
 */
#pragma once

#include <condition_variable>
#include <deque>

#include "backups.pb.h"
#include "base/files/bytes.h"
#include "snapshot/context.h"
#include "snapshot/task.h"

namespace vecext::snapshot::backup {

class Part final : public files::Sink {
public:
	Part(TaskKind kind, model::PeerId coordinator) : task_(std::make_shared<Task>(kind, "")), coordinator_(coordinator)
	{
	}

	const std::shared_ptr<Task> &task() const { return task_; }
	model::PeerId coordinator() const { return coordinator_; }
	void reach(pb::Stage stage);

	/* For the task. Its waits throw when it is stopped. */
	void cut(
		const std::function<void()> &take); /* calls `take` at CUTTING; throws if the hold had ended by its return */
	void append(std::string_view bytes) override;
	void end_collection(pb::Reply summary);
	void fail(const std::exception_ptr &failure);

	/* For the coordinator. These wait for at most a second, and throw the task's failure. */
	void hold(const ClusterCalls &cluster);
	bool await(pb::Stage stage);
	pb::Reply pull();

private:
	using Lock = std::unique_lock<std::mutex>;

	Lock wait_in_task(const std::function<bool()> &condition);
	Lock wait_in_call(const std::function<bool()> &condition);
	void send(pb::Reply block);

	const std::shared_ptr<Task> task_;
	const model::PeerId coordinator_;
	std::string unsent_; /* only the task uses it */

	std::mutex mutex_;
	std::condition_variable changed_;
	pb::Stage stage_ = pb::STARTED;
	std::exception_ptr failure_;
	std::deque<pb::Reply> blocks_;
	std::shared_ptr<void> hold_;
	Task::Clock::time_point held_until_ = Task::Clock::time_point::max(); /* a single node needs no hold */
};

} /* namespace vecext::snapshot::backup */
