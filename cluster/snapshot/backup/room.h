/*
 * room.h: checks that each node has room for its share of a restore, before anything changes.
 *
 * A new collection needs room at all its replicas, and keeps it. An existing one needs room at its leaders, until
 * they exchange their tables. The sizes are low estimates, so a restore that passes can still fill a disk.
 */
#pragma once

#include "snapshot/backup/service.h"
#include "snapshot/contents.h"

namespace vecext::snapshot::backup {

class RoomCheck {
public:
	RoomCheck(Service &service, Task &task) : service_(service), task_(task) {}

	/* In the order of the restore. `planned` is the collection as the restore will prepare it. */
	void add(const CollectionContents &contents, model::CollectionMetadata planned);

	/* Throws kInsufficientStorage, naming the peer. One that does not answer passes, since it will lead no shard. */
	void ask_all() const;

private:
	Service &service_;
	Task &task_;
	std::map<model::PeerId, uint64_t> kept_bytes_, peak_bytes_;
};

} /* namespace vecext::snapshot::backup */
