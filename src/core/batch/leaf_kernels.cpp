/* leaf_kernels.cpp: picks the table of an instruction set. */
#include "core/batch/leaf_kernels.h"

#include "vecext/kernels.h"

namespace vecext::batch {

const LeafKernels &leaf_kernels() noexcept
{
	switch (kernels().set) {
#if defined(__x86_64__)
	case InstructionSet::kAvx512:
		return kAvx512LeafKernels;
	case InstructionSet::kAvx2:
		return kAvx2LeafKernels;
#elif defined(__aarch64__)
	case InstructionSet::kNeonDot:
		return kNeonDotLeafKernels;
	case InstructionSet::kNeon:
		return kNeonLeafKernels;
#endif
	default:
		return kPortableLeafKernels;
	}
}

} /* namespace vecext::batch */
