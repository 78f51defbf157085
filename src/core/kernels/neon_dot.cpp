/* neon_dot.cpp: the kernels for ARM with dot products: Graviton from 2, Ampere, Apple from M1. */
#include "core/kernels/neon_kernels.h"

namespace vecext {

constinit const Kernels kNeonDotKernels =
	with_byte_kernels(float_kernels(InstructionSet::kNeonDot, "neon_dot", "NEON, DotProd"));

} /* namespace vecext */
