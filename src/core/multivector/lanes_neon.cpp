/* lanes_neon.cpp: the lane kernels for any 64-bit ARM. */
#include "core/multivector/lanes_neon.h"

namespace vecext::multivector {

constinit const LaneKernels kNeonLaneKernels = LaneLoops<NeonLanes>::table();

} /* namespace vecext::multivector */
