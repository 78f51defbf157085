/*
 * manifest.h: vecext/manifest.json in a collection's snapshot has what Qdrant's files cannot say.
 * Qdrant ignores it. This is format 1:
 *
 *   {"format": 1, "written_by": "vecextd 0.2.0", "turbo4": ["NAME"], "turbo8": [], "turbo16": [],
 *    "ef_construct_follows_effort": true,
 *    "original_ring": {"shard_number": 2, "segments": {"UUID": 0}}}
 */
#pragma once

#include "model/cluster_state.h"
#include "snapshot/tar_index.h"

namespace vecext::snapshot {

inline constexpr char kManifestFile[] = "vecext/manifest.json";

struct Manifest {
	/* Qdrant would look for the points of such a collection in other shards. So it sees only one.
	 * With custom sharding the shards stay apart, and there are no `segments`. */
	struct OriginalRing {
		uint32_t shard_number = 0;
		std::map<std::string, model::ShardId> segments; /* all lie in the folder of shard 0 */
	};

	std::map<std::string, model::Datatype> turbo; /* by vector; the segments have floats */
	bool ef_construct_follows_effort = false;     /* config.json has it anyway, for Qdrant before 1.21 */
	std::optional<OriginalRing> original_ring;
};

std::string manifest_json(const Manifest &manifest);

/* Refuses a newer format. */
Manifest read_manifest(const Entry &file);

} /* namespace vecext::snapshot */
