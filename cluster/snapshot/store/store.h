/*
 * store.h: where snapshots are kept: a local folder or an S3 bucket, laid out as Qdrant's.
 *
 *   NAME.snapshot                             of the whole storage
 *   COLLECTION/NAME.snapshot
 *   COLLECTION/shards/SHARD/NAME.snapshot
 *
 * Beside each, NAME.snapshot.checksum has its SHA-256 in hex. A snapshot is seen only when it is
 * whole. All calls may come from any thread, and throw model::Error.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <optional>
#include <vector>

#include "config/settings.h"
#include "base/files/file.h"
#include "model/cluster_state.h"

namespace vecext::snapshot {

/* Whose snapshots: the whole storage's, a collection's, or a shard's. */
struct Scope {
	std::string collection{}; /* "" for the whole storage */
	std::optional<model::ShardId> shard{};
};

struct Description {
	std::string name;
	std::chrono::system_clock::time_point creation_time;
	uint64_t size = 0;
	std::optional<std::string> checksum;
	std::vector<std::string> left_out{}; /* of a new backup: the collections that are attached tables */
};

struct StoredSnapshot {
	files::BytesPtr bytes;
	std::string version; /* differs whenever the bytes do; letters, digits and hyphens */
	size_t block_bytes;  /* a good size for one read */
	bool is_remote;
};

/* Leaves nothing behind unless it is committed. */
class NewSnapshot : public files::Sink {
public:
	/* What was appended, to read and overwrite. Null if the store has sent it away. */
	virtual files::File *draft() { return nullptr; }

	/* Durable when it returns. */
	virtual Description commit(const std::string &checksum) = 0;
};

/* Names must pass is_snapshot_name(). */
class Store {
public:
	virtual ~Store() = default;

	virtual std::vector<Description> list(const Scope &scope) = 0;
	virtual std::optional<StoredSnapshot> open(const Scope &scope, const std::string &name) = 0;
	virtual bool remove(const Scope &scope, const std::string &name) = 0; /* false if there is none */
	virtual std::optional<std::string> checksum(const Scope &scope, const std::string &name) = 0;

	/* `stop` outlives the result. */
	virtual std::unique_ptr<NewSnapshot> create(const Scope &scope, const std::string &name,
												const std::atomic<bool> *stop) = 0;

	/* Removes what this node left unfinished before its start. Call it before any create(). */
	virtual void remove_unfinished() = 0;
};

inline constexpr std::string_view kSnapshotSuffix = ".snapshot", kChecksumSuffix = ".checksum";

/* So that the checksum's file has a legal name too. */
inline constexpr size_t kMaxSnapshotNameBytes = 255 - kChecksumSuffix.size();

/* A file name that ends in .snapshot, and no path. */
bool is_snapshot_name(std::string_view name);

/* The time in a name, in UTC. Later ones sort later. */
std::string stamp_of(std::time_t time);

/* Qdrant's name for a new snapshot. A collection's name that is too long for it is cut, and gets a hash.
 * Qdrant names the peer only in a collection's snapshot. If the store `is_shared`, the others get it at their end. */
std::string snapshot_name(const Scope &scope, model::PeerId peer, const std::string &stamp, bool is_shared = false);

/* "" or a relative path with a slash at its end. It stays inside the store whatever the collection's name. */
std::string folder_of(const Scope &scope);

/* From the text of a checksum's file; unset if that has none. */
std::optional<std::string> checksum_in(std::string_view text);

/* From the checksum's file beside a local snapshot, or else beside the target of its link. */
std::optional<std::string> checksum_beside(const std::string &path);

/* Neither does any I/O. Several nodes may share a store; `peer` tells their unfinished files apart. */
std::unique_ptr<Store> local_store(const std::string &path, model::PeerId peer);
/* Throws kInternal, naming the setting, if the bucket is missing, or a key without a role. It notes its
 * unfinished uploads in `notes_path`. Calls other than create() end when `stop` is set. */
std::unique_ptr<Store> s3_store(const config::SnapshotSettings &settings, const std::string &notes_path,
								std::shared_ptr<const std::atomic<bool>> stop);

} /* namespace vecext::snapshot */
