/* walk_kernels.cpp: picks the table of the instruction set in use. */
#include "vecext/packed/kernels.h"

namespace vecext::packed {

const WalkKernels &walk_kernels() noexcept
{
#if defined(__x86_64__)
	if (kernels().set == InstructionSet::kAvx512)
		return kAvx512WalkKernels;
	if (kernels().set == InstructionSet::kAvx2)
		return kAvx2WalkKernels;
#elif defined(__aarch64__)
	if (kernels().set == InstructionSet::kNeonDot)
		return kNeonDotWalkKernels;
	if (kernels().set == InstructionSet::kNeon)
		return kNeonWalkKernels;
#endif
	return kPortableWalkKernels;
}

} /* namespace vecext::packed */
