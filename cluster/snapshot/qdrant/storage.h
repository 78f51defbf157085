/*
 * storage.h: the storage folder of a Qdrant server. It is only read.
 *
 *   raft_state.json      peer_address_by_id lists the peers of its cluster
 *   aliases/data.json    {"ALIAS": "COLLECTION"}
 *   collections/NAME/    like a collection's snapshot, but each segment is a folder
 *
 * Errors are std::exception.
 */
#pragma once

#include "snapshot/tar_index.h"

namespace vecext::snapshot::qdrant {

struct Storage {
	std::map<std::string, Folder> collections;
	std::map<std::string, std::string> aliases; /* to names of collections */
};

/* Whether it has collections or other peers. Files that cannot be read count as such. Never throws. */
bool storage_has_data(const std::string &path);

/* Differs after Qdrant has written to a collection. Never throws. */
std::string storage_stamp(const std::string &path);

/* Refuses a peer of a larger cluster, and files that a running Qdrant has locked. */
Storage open_storage(const std::string &path);

} /* namespace vecext::snapshot::qdrant */
