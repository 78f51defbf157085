/* lane_kernels.cpp: picks the table of an instruction set. */
#include "core/multivector/lane_kernels.h"

#include "vecext/mixed_kernels.h"

namespace vecext::multivector {
namespace {

const LaneKernels &lane_kernels_of([[maybe_unused]] InstructionSet set) noexcept
{
#if defined(__x86_64__)
	if (set == InstructionSet::kAvx512)
		return kAvx512LaneKernels;
	if (set == InstructionSet::kAvx2)
		return kAvx2LaneKernels;
#elif defined(__aarch64__)
	if (set == InstructionSet::kNeonDot)
		return kNeonDotLaneKernels;
	if (set == InstructionSet::kNeon)
		return kNeonLaneKernels;
#endif
	return kPortableLaneKernels;
}

} /* namespace */

const LaneKernels &code_lane_kernels() noexcept
{
	return lane_kernels_of(kernels().set);
}

const LaneKernels &float_lane_kernels() noexcept
{
	return lane_kernels_of(float_sums_set());
}

} /* namespace vecext::multivector */
