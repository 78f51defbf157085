/* leaves_neon_dot.cpp: the leaf kernels for ARM with dot products. */
#include "core/batch/leaves_neon.h"

namespace vecext::batch {

constinit const LeafKernels kNeonDotLeafKernels = LeafLoops<NeonLeaves>::table();

} /* namespace vecext::batch */
