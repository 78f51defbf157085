/*
 * update.h: operations that change points, and how they are to be carried out.
 */
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "model/deadline.h"
#include "model/error.h"
#include "model/filter.h"
#include "model/payload_index.h"
#include "model/point.h"

namespace vecext::model {

enum class WriteOrdering : uint8_t { kWeak, kMedium, kStrong };
enum class UpdateMode : uint8_t { kUpsert, kInsertOnly, kUpdateOnly };
enum class UpdateStatus : uint8_t { kAcknowledged, kCompleted, kWaitTimeout };

/* Seconds: Qdrant's pace for changes that are waited for. */
inline constexpr uint32_t kDefaultUpdateTimeout = 60;

struct UpdateParams {
	bool wait = false;
	WriteOrdering ordering = WriteOrdering::kWeak;
	std::optional<uint64_t> timeout_seconds; /* kDefaultUpdateTimeout when unset */
	std::optional<Deadline::Time> arrival{}; /* from which the timeout counts; unset: from now */

	std::chrono::seconds timeout() const;
	Deadline::Time begin_until() const;
};

/* The error of an update that has not begun. */
Error update_timed_out(const UpdateParams &params);

struct UpdateResult {
	std::optional<uint64_t> operation_id;
	UpdateStatus status = UpdateStatus::kCompleted;
};

/* Ids, a filter, or both; the codecs refuse neither. */
struct PointSelection {
	std::vector<PointId> ids;
	std::optional<Filter> filter;
	bool has_ids = false; /* an empty list was sent */
};

/* Of an UPDATE, a DELETE or a DO NOTHING from SQL. A shard changes nothing unless all of its points are as they were read, and
 * reports one that is not as missing. The parts of an operation share the guard. */
struct RowGuard {
	struct Seen {
		uint64_t version = 0, stamp = 0;
		bool operator==(const Seen &) const = default;
	};
	std::map<PointId, Seen> read;

	/* An upsert replaces only these. */
	bool sets_payload = false;
	std::vector<std::string> vectors;

	bool are_new = false; /* The points were found missing, and an upsert inserts them. `read` has only their ids. */
};

struct UpsertPoints {
	std::vector<Point> points;
	std::optional<Filter> update_filter;
	UpdateMode mode = UpdateMode::kUpsert;
	std::optional<ShardKeySelector> shard_key;
	std::shared_ptr<const RowGuard> guard{};
	uint64_t commit = 0; /* the COMMIT from SQL that has reserved the points; 0 for none */
};

struct DeletePoints {
	PointSelection selection;
	std::optional<ShardKeySelector> shard_key;
	std::shared_ptr<const RowGuard> guard{};
	uint64_t commit = 0; /* as in UpsertPoints */
};

struct SetPayload {
	Payload payload;
	PointSelection selection;
	std::optional<std::string> key;
	std::optional<ShardKeySelector> shard_key;
};

struct OverwritePayload {
	Payload payload;
	PointSelection selection;
	std::optional<ShardKeySelector> shard_key;
};

struct DeletePayload {
	std::vector<std::string> keys; /* paths */
	PointSelection selection;
	std::optional<ShardKeySelector> shard_key;
};

struct ClearPayload {
	PointSelection selection;
	std::optional<ShardKeySelector> shard_key;
};

struct UpdateVectors {
	struct PointVectors {
		PointId id;
		NamedVectors vectors;
	};
	std::vector<PointVectors> points;
	std::optional<Filter> update_filter;
	std::optional<ShardKeySelector> shard_key;
};

struct DeleteVectors {
	PointSelection selection;
	std::vector<std::string> names;
	std::optional<ShardKeySelector> shard_key;
};

using UpdateOperation = std::variant<UpsertPoints, DeletePoints, SetPayload, OverwritePayload, DeletePayload,
									 ClearPayload, UpdateVectors, DeleteVectors>;

const RowGuard *guard_of(const UpdateOperation &operation); /* null without one */
bool selects_by_filter(const UpdateOperation &operation);   /* it may change other points than named_ids() */
std::vector<PointId> named_ids(const UpdateOperation &operation);

/* Only upserts and deletions of points have a commit. */
uint64_t commit_of(const UpdateOperation &operation);
void set_commit(UpdateOperation *operation, uint64_t commit);

} /* namespace vecext::model */
