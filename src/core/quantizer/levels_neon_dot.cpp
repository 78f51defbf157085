/* levels_neon_dot.cpp: the level kernels for ARM with dot products. */
#include "core/quantizer/levels_neon.h"

namespace vecext {

constinit const LevelKernels kNeonDotLevelKernels = kNeonLevelLoops;

} /* namespace vecext */
