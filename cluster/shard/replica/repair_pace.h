/*
 * repair_pace.h: makes a repair end even if updates outrun it.
 *
 * After five steps that did not shrink the backlog, updates wait whenever the backlog is not
 * below its lowest point since then. So it falls, and updates still get their turns.
 */
#pragma once

#include "shard/replica/storage.h"

namespace vecext::replica {

class RepairPace {
public:
	void note_step(const Status &status)
	{
		if (status.is_copying || status.backlog == 0) {
			*this = {};
			return;
		}
		const bool has_shrunk = status.backlog < mark_;
		holds_updates_ = stalls_ == kMostStalls && !has_shrunk;
		if (holds_updates_)
			return;
		stalls_ += has_shrunk ? 0 : 1;
		mark_ = status.backlog;
	}

	bool holds_updates() const { return holds_updates_; }

private:
	static constexpr int kMostStalls = 5;

	uint64_t mark_ = UINT64_MAX;
	int stalls_ = 0;
	bool holds_updates_ = false;
};

} /* namespace vecext::replica */
