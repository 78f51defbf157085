/*
 * merge_size.h: what a merge will read and write, and whether there is room for that.
 *
 * An error cannot be caught in a parallel VACUUM, so merges ask before they begin.
 */
#pragma once

#include "inverted/pages/pages.h"

namespace vecext::inverted {

/* The oldest pending rows, which a flush takes. */
struct PendingPart {
	uint64 rows, pages;
};

/* In pages. The estimates err on the high side. */
struct MergeSize {
	uint64 read, written, temporary;
};

MergeSize size_of_merge(Relation index, const MetaPage &meta, const SegmentList &inputs, PendingPart pending = {});

enum class Shortage : uint8 { kNone, kTempFileLimit, kDisk };

Shortage find_shortage(Relation index, const MergeSize &size);

/* Says that a merge was left out. `level` is below ERROR. */
void report_shortage(int level, Relation index, const MergeSize &size, Shortage shortage);

} /* namespace vecext::inverted */
