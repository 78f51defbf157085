/* leaves_neon.cpp: the leaf kernels for ARM without dot products. */
#include "core/batch/leaves_neon.h"

namespace vecext::batch {

constinit const LeafKernels kNeonLeafKernels = LeafLoops<NeonLeaves>::table();

} /* namespace vecext::batch */
