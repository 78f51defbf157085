/* levels_neon.cpp: the level kernels for any 64-bit ARM. */
#include "core/quantizer/levels_neon.h"

namespace vecext {

constinit const LevelKernels kNeonLevelKernels = kNeonLevelLoops;

} /* namespace vecext */
