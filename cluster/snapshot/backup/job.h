/*
 * job.h: the coordinator's view of the leaders' parts, in one backup or in the restore of one collection.
 * All calls run in the coordinator's task, and throw model::Error.
 */
#pragma once

#include "snapshot/backup/service.h"

namespace vecext::snapshot::backup {

/* A leader failed or the cluster changed. Another attempt may succeed. */
class Disturbed : public model::Error {
public:
	explicit Disturbed(const std::string &why) : Error(model::ErrorKind::kUnavailable, why) {}
};

/* With every change that was committed before the call. Throws kUnavailable without a majority, and
 * kBadRequest while a peer runs 0.2.0. */
model::ClusterState newest_state(const Context &context);

/* Replaces the collection's leaders that do not answer. Throws kUnavailable if one has no successor, and
 * kBadRequest during a migration. */
void find_leaders(const Context &context, const std::string &name, const Task &task);

/* The coordinator of a restore offers a job of this name from its beginning to its end. */
inline constexpr char kRestoreJob[] = "restore";

/* Throws kUnavailable if a node that answers coordinates a restore. */
void require_no_restore(Service &service, std::optional<model::PeerId> except = std::nullopt);

class Job {
public:
	using Peers = std::set<model::PeerId>;

	/* A restore has the collection's archive, and a backup has null. */
	Job(Service &service, const Task &task, const files::BytesPtr &archive);
	~Job(); /* ends all parts */

	Job(const Job &) = delete;
	Job &operator=(const Job &) = delete;

	/* Gives each shard to its leader, or to this peer if it has no replica. Returns those peers. */
	Peers assign(const model::CollectionMetadata &collection);

	/* Starts the parts in the order of the peers, each after the last has reached the stage. */
	void start(Method method, pb::Stage stage);
	void await_all(pb::Stage stage);
	void call_all(Method method); /* side by side */
	pb::Reply call(model::PeerId peer, Method method, pb::Request request = {});

private:
	bool has_reached(model::PeerId peer, pb::Stage stage);

	Service &service_;
	const Task &task_;
	const std::string id_;
	const uint64_t archive_bytes_;
	const std::shared_ptr<void> offered_;
	std::map<model::PeerId, pb::Request> assigned_;
	std::vector<model::PeerId> started_;
};

} /* namespace vecext::snapshot::backup */
