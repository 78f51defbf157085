/* walk_neon_dot.cpp: the walk's kernels for ARM with dot products. */
#include "core/packed/walk_neon.h"

namespace vecext::packed {

constinit const WalkKernels kNeonDotWalkKernels = kNeonWalkLoops;

} /* namespace vecext::packed */
