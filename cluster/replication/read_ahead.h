/*
 * read_ahead.h: reads the next patch of a full copy while the target applies the present one, so that
 * source and target work at the same time.
 *
 * The patch is used only if the target then has the status that it was made for. It is then like
 * one that was slow on its way. Safe to use from many threads.
 */
#pragma once

#include <future>
#include <map>
#include <mutex>

#include "shard/replica/acceptor.h"

namespace vecext::replication {

class ReadAhead {
public:
	explicit ReadAhead(replica::Storage &storage) : storage_(storage) {}

	/* Reads in another thread if the call's patch has a successor. Destroying the result waits for that. */
	std::future<void> begin(const replica::Call &call);

	/* The patch that this call needs, if it has been read. */
	std::optional<replica::Patch> take(const replica::Call &call);

	void forget(model::PeerId peer);

private:
	struct Ready {
		replica::Epoch epoch = 0;
		replica::Status made_for;
		replica::Patch patch;
	};

	replica::Storage &storage_;
	std::mutex mutex_;
	std::map<model::PeerId, Ready> ready_; /* by target */
};

} /* namespace vecext::replication */
