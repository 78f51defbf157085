/*
 * context.h: what creations and recoveries work with. It never changes.
 */
#pragma once

#include <memory>

#include "config/settings.h"
#include "model/cluster_state.h"
#include "snapshot/codec.h"
#include "web/client.h"

namespace vecext::collection {
class TableOfContent;
}

namespace vecext::postgres {
class Pool;
}

namespace vecext::snapshot {

/* The application_name of their sessions in PostgreSQL. */
inline constexpr char kApplicationName[] = "vecextd snapshots";

/* Of one task. Three tasks then fit the connections that the embedded server has beside its pools. */
inline constexpr size_t kMaxConnections = 4;

struct Context {
	std::shared_ptr<collection::TableOfContent> toc;
	std::shared_ptr<postgres::Pool> pool;
	Codec codec;
	config::SnapshotSettings settings;
	std::string storage_path;
	bool has_own_postgres = false; /* its data lies below storage_path */
	bool is_peer = false;
	unsigned cores = 1;
	size_t most_waiting = 1;        /* callers that wait for a task */
	web::Certificates certificates; /* for downloads */
};

} /* namespace vecext::snapshot */
