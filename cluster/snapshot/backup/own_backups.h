/*
 * own_backups.h: tells this node's scheduled backups from those of a copy of its storage.
 *
 * A copy has the same peer id. So each backup has a random tag in its name, and the node keeps its tags in a file.
 * A copy that was made file by file starts without tags. A clone of the disk has the tags from before the cloning.
 * For one thread at a time.
 */
#pragma once

#include <string>
#include <vector>

#include "model/cluster_state.h"

namespace vecext::snapshot::backup {

class OwnBackups {
public:
	OwnBackups(const std::string &storage_path, model::PeerId peer);

	/* Whether the name has this node's id, but none of its tags. */
	bool is_foreign(const std::string &name) const;

	/* Call it before the backup is made. It forgets the tags that no `stored` name has. A failure to write the file
	 * is only logged, since the backup matters more. */
	std::string new_tag(const std::vector<std::string> &stored);

private:
	const std::string folder_, ending_;
	std::vector<std::string> tags_;
};

} /* namespace vecext::snapshot::backup */
