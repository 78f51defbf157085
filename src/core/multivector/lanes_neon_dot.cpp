/* lanes_neon_dot.cpp: the lane kernels for ARM with dot products. */
#include "core/multivector/lanes_neon.h"

namespace vecext::multivector {

constinit const LaneKernels kNeonDotLaneKernels = LaneLoops<NeonLanes>::table();

} /* namespace vecext::multivector */
