/* neon.cpp: the kernels for any 64-bit ARM. */
#include "core/kernels/neon_kernels.h"

namespace vecext {

constinit const Kernels kNeonKernels = with_byte_kernels(float_kernels(InstructionSet::kNeon, "neon", "NEON"));

} /* namespace vecext */
