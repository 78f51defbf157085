/*
 * inspection.h: the health and the recall of a collection's indexes, and the digests of its rows.
 * Each replica has its own report.
 */
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "model/error.h"
#include "model/placement.h"
#include "model/point_id.h"

namespace vecext::model {

struct IndexesRequest {
	bool with_stats = false; /* reads each graph in full */
};

struct RecallRequest {
	static constexpr uint32_t kMaxSample = 1000, kMaxLimit = 1000, kMaxEf = 1000, kMaxEfs = 16;

	std::string vector;
	uint32_t sample = 20; /* points of each shard that serve as queries */
	uint32_t limit = 10;
	std::vector<uint32_t> efs = {16, 32, 64, 128, 256};
};

/* A replica's last operation. */
struct HistoryPosition {
	uint64_t epoch = 0, operation = 0;
	auto operator<=>(const HistoryPosition &) const = default;
};

/* Asks for the rows with `ids`, or without any for the next page. */
struct DigestRequest {
	static constexpr size_t kPage = 1024; /* rows of an answer, at most */

	std::vector<std::string> columns{}; /* of the vectors */
	std::optional<PointId> after{};
	std::vector<PointId> ids{};
	HistoryPosition since{};
};

struct RowDigests {
	HistoryPosition position{};
	Stamp stamp = 0; /* of the table */
	std::map<PointId, uint64_t> rows{};
	std::vector<PointId> touched{}; /* those of the request's ids that may have been updated after `since` */
};

using Inspection = std::variant<IndexesRequest, RecallRequest, DigestRequest>;

/* Peers exchange both enums by number, so new values go at the end. */
enum class IndexKind : uint8_t { kDense, kMultivector, kSparse, kPayload, kBm25 };
inline constexpr std::string_view kIndexKindNames[] = {"dense", "multivector", "sparse", "payload", "bm25"};

enum class IndexState : uint8_t {
	kReady,
	kQueued,
	kBuilding, /* on this shard, or on another one of the same peer */
	kFailed,
	kMissing, /* somebody has dropped it in SQL */
	kInvalid, /* PostgreSQL does not use it */
	kNone,    /* the configuration asks for no index */
};
inline constexpr std::string_view kIndexStateNames[] = {"ready",   "queued",  "building", "failed",
														"missing", "invalid", "none"};

/* An index as PostgreSQL has it. */
struct BuiltIndex {
	std::string name, method, definition;
	uint64_t bytes = 0, scans = 0;
	bool is_valid = false;
	std::optional<uint64_t> pending_rows; /* only of a valid hnsw or inverted index */
	std::optional<std::string> stats;     /* likewise; a JSON object */
	std::optional<std::string> recall{};  /* only of a measured hnsw index; a JSON object */
};

struct BuildProgress {
	std::string phase;
	uint64_t done = 0, total = 0; /* rows or blocks, as the phase counts them */
};

struct IndexHealth {
	IndexKind kind = IndexKind::kDense;
	std::string name; /* of the vector or the payload field */
	IndexState state = IndexState::kNone;
	std::optional<std::string> build_error;
	std::optional<BuildProgress> progress;
	std::optional<BuiltIndex> built; /* during a rebuild, the old index */
	bool is_searched = false;        /* only of vectors */

	bool is_of_vector() const { return kind != IndexKind::kPayload && kind != IndexKind::kBm25; }
};

struct ReplicaReport {
	ShardId shard = 0;
	PeerId peer = 0;
	ReplicaState state = ReplicaState::kActive;
	std::optional<Error> error; /* if set, the members below are empty */

	uint64_t points = 0;
	std::string table; /* this and the next two answer an IndexesRequest */
	uint64_t table_bytes = 0;
	std::vector<IndexHealth> indexes;
	std::vector<double> recall; /* for each ef; NaN if no point has the vector */
	RowDigests digests{};
};

struct RecallReport {
	std::vector<double> recall; /* as in a ReplicaReport, over all shards */
	std::vector<ReplicaReport> replicas;
};

} /* namespace vecext::model */
