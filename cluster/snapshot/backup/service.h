/*
 * service.h: makes and answers the calls of backups.proto. A node calls itself without the network.
 * All calls may come from any thread, and throw model::Error.
 */
#pragma once

#include "base/scheduling/periodic_task.h"
#include "snapshot/backup/part.h"
#include "snapshot/task_queue.h"

namespace vecext::snapshot::backup {

/* The last two go to a coordinator. */
enum class Method : uint8_t { kSave, kLoad, kAwait, kHold, kCut, kPull, kEnd, kRoom, kWanted, kRead };

class Service {
public:
	/* The context outlives it. Drain the network before it is destroyed. */
	explicit Service(const Context &context);

	const Context &context() const { return context_; }
	pb::Reply call(model::PeerId peer, Method method, const pb::Request &request, model::Deadline deadline);

	/* Leaders go on with this node's job while the result lives. They can read `archive`, unless it is null. */
	std::shared_ptr<void> offer(const std::string &job, files::BytesPtr archive);

	TaskQueue &tasks() { return tasks_; }

private:
	pb::Reply answer(Method method, const pb::Request &request, model::PeerId caller);
	pb::Reply answer_leader(Method method, const pb::Request &request);
	void begin(TaskKind kind, const pb::Request &request, model::PeerId coordinator);
	std::shared_ptr<Part> part_of(const std::string &job);
	void end(const std::string &job);
	bool is_abandoned(const std::string &job, model::PeerId coordinator);
	void end_abandoned_parts();

	const Context &context_;
	std::mutex mutex_;
	std::map<std::string, files::BytesPtr> offers_;
	std::map<std::string, std::shared_ptr<Part>> parts_;
	TaskQueue tasks_; /* not the queue of the coordinators, which wait for these */
	scheduling::PeriodicTask watch_;
};

} /* namespace vecext::snapshot::backup */
