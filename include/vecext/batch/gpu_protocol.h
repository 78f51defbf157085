/*
 * gpu_protocol.h: what a build and the program vecext-gpu say to each other. leaves.h has the terms.
 *
 * The build runs `vecext-gpu --serve VERSION FILTER LOCK_FOLDER` with a stream socket as its standard input.
 * The program first replies kReady, with the description of its device. Then it serves one call at a time:
 *
 *   call       followed by                                                   replies
 *   kLoad      Load, first_panel[cells + 1], the panels                      kReady
 *   kNearest   Nearest, cells[count][probes], count * (bytes, GuestTail)     kLists, until all guests have theirs
 *
 * It can reply kFailed with a reason at any time, and then ends. It also ends when the socket closes.
 */
#pragma once

#include "vecext/batch/leaves.h"

namespace vecext::gpu {

/* Raise it when this file or a format of leaves.h changes. */
constexpr const char *kProtocolVersion = "1";

enum class Call : uint32_t { kLoad, kNearest };

struct Load {
	uint32_t dims, cells;
};

struct Nearest {
	uint32_t count, probes, k, measure;
};

struct GuestTail {
	float unit, bias;
	int32_t excess;
	uint32_t end; /* the guest wants only lower row numbers */
};

struct Reply {
	enum Kind : uint32_t { kReady, kLists, kFailed };
	static constexpr uint32_t kMostText = 2000;

	Kind kind;
	uint32_t bytes; /* that follow: NearRow for kLists, else text */
};

} /* namespace vecext::gpu */
