/*
 * id_tracker.h: the ids and versions of a segment's points. A point's offset is its number in the segment.
 *
 * A finished segment:
 *   id_tracker.mappings    u64 count, then for each offset: 00 u64 id | 01 UUID, and u32 offset
 *   id_tracker.versions    u64 for each offset
 *   id_tracker.deleted     a bit for each offset
 * A growing segment:
 *   mutable_id_tracker.mappings    a log: 01 u64 id | 02 UUID, and u32 offset; 03 u64 id | 04 UUID to delete
 *   mutable_id_tracker.versions    u64 for each offset
 */
#pragma once

#include <functional>

#include "model/point_id.h"
#include "snapshot/qdrant/spool.h"
#include "snapshot/tar_index.h"

namespace vecext::snapshot::qdrant {

/* Leaves room for later operations in PostgreSQL's bigint. */
inline constexpr uint64_t kMaxVersion = uint64_t{1} << 62;

struct SegmentPoint {
	model::PointId id;
	uint32_t offset = 0;
	uint64_t version = 0;
};

/* Qdrant writes no files for a segment that never had a point. */
bool has_id_tracker(const Folder &segment);

/* The points that are not deleted, by ascending offset. A log takes 32 bytes of memory for each entry. */
void for_each_point(const Folder &segment, const std::function<void(const SegmentPoint &)> &visit);

/* Writes the growing form. */
class IdTrackerWriter {
public:
	explicit IdTrackerWriter(Output *output) : mappings_(output), versions_(output) {}

	void add(const SegmentPoint &point); /* offsets count from 0 */
	void finish(const std::string &segment);

private:
	Spool mappings_, versions_;
};

} /* namespace vecext::snapshot::qdrant */
