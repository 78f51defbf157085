/*
 * commit_queue.h: the updates that wait to write one shard's table, in the order of their arrival.
 *
 * The first update's thread may take the small updates right behind it into its transaction, as in the group commit
 * of LevelDB's writers. A group never waits to grow, so a single client loses nothing. If a group fails, its members
 * return to the front and run alone. So a bad update fails only itself. All calls may come from any thread.
 */
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <span>

#include "shard/local_replicas.h"

namespace vecext::shard {

class CommitQueue {
public:
	/* One update's stay. Only its own thread calls it. The arguments outlive it. */
	class Member {
	public:
		Member(CommitQueue &queue, const UpdateRequest &update, const LeaderCall &leader_call);
		~Member() { end_turn(); }

		Member(const Member &) = delete;
		Member &operator=(const Member &) = delete;

		/* False if the deadline came first, or if another member has committed this one and set `outcome`. */
		bool await_turn(model::Deadline deadline);

		/* With the turn. Returns this member and those that share its commit. They name different points, and
		 * `admits` holds for the others. They wait until end_turn(). The caller sets all outcomes or none. */
		std::span<Member *const> gather(const std::function<bool(const Member &)> &admits);

		/* Lets the next update write, while the group waits for other replicas. */
		void pass_turn();

		/* Passes the turn, and releases the others. Each call of await_turn() first does this. */
		void end_turn();

		const UpdateRequest &request;
		const LeaderCall &call;
		UpdateOutcome outcome;
		bool is_repeated = false; /* it then goes alone; its earlier group may have been committed */

	private:
		/* With the mutex held. */
		void release_group();
		void release_turn();

		CommitQueue &queue_;
		std::vector<model::PointId> ids_; /* sorted; empty if it cannot share a commit */
		std::vector<Member *> group_;
		bool is_gathered_ = false;
		std::condition_variable called_;
	};

	using Group = std::span<Member *const>;

	static model::Deadline::Time first_deadline(Group group);

private:
	std::mutex mutex_;
	const Member *writer_ = nullptr; /* that has the turn */
	std::deque<Member *> waiting_;
};

} /* namespace vecext::shard */
