/* walk_neon.cpp: the walk's kernels for any 64-bit ARM. */
#include "core/packed/walk_neon.h"

namespace vecext::packed {

constinit const WalkKernels kNeonWalkKernels = kNeonWalkLoops;

} /* namespace vecext::packed */
