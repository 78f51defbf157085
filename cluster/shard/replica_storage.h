/*
 * replica_storage.h: a local shard as a replica: what followers need, and the leader's statement.
 *
 * The rules of shard/replica/storage.h hold for all calls. ReplicaService::open_storage() makes one.
 */
#pragma once

#include "shard/replica/storage.h"
#include "shard/local_replicas.h"

namespace vecext::shard {

struct Leadership {
	replica::Epoch epoch = 0;
	uint64_t acknowledged = 0;     /* the journal keeps at least the operations after it */
	bool has_followers = false;    /* if not, changes get no body and requests are not split */
	std::function<bool()> lasts{}; /* if set, asked during long waits; false ends the call with NotLeader */
};

struct Executed {
	UpdateOutcome outcome{};                 /* without a number if it did not begin in time */
	std::optional<replica::Change> change{}; /* unset if this call committed nothing */
	bool is_last = true;                     /* of the request's operations */
};

class ReplicaStorage : public replica::Storage {
public:
	/* Commits the request's next operation. A request that selects more than 10,000 points by a
	 * filter has several, in the order of ids. What the journal has of the request is not done
	 * again, whichever leader did it. */
	virtual Executed execute(const UpdateRequest &request, const Leadership &leadership,
							 model::Deadline begin_until) = 0;

	/* Commits a group of commit_queue.h in one transaction, as one operation for each request. Throws if the journal
	 * has any of the requests, or if the group did not begin in time. */
	virtual std::vector<Executed> execute_group(std::span<const UpdateRequest> requests, const Leadership &leadership,
												model::Deadline::Time begin_until) = 0;

	/* The outcome of a request whose operations are all in the journal. Otherwise it has no number. */
	virtual UpdateOutcome recall(const RequestId &request) = 0;

	/* Somebody else has changed the replica's row in the catalog, so the next status() reads it. */
	virtual void forget_status() = 0;

	/* A table that was made for a fast copy gets its indexes in the background. Any thread may call these two. */
	virtual bool is_indexed() = 0;
	virtual void build_indexes() = 0;

	/* Empties the table, and leaves the replica in need of a full copy. */
	virtual void drop_rows() = 0;

	/* Any thread may ask these three at any time. */
	virtual bool has_room() = 0;      /* the disk and the quota allow a repair */
	virtual bool is_disk_short() = 0; /* the disk or its quota does not */
	virtual uint64_t points() = 0;

	/* Why the quota refuses operations that add data; empty if it does not. Any thread may ask these two. */
	virtual std::string over_quota() = 0;
	virtual bool adds_data(const model::UpdateOperation &operation) = 0;
};

} /* namespace vecext::shard */
