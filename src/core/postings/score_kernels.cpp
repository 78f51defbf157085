/* score_kernels.cpp: picks the table of the instruction set in use. */
#include "core/postings/score_kernels.h"

#include "vecext/kernels.h"

namespace vecext::postings {

const ScoreKernels &score_kernels() noexcept
{
#if defined(__x86_64__)
	/* No other kernel needs VBMI2, and a hypervisor may hide it. */
	if (kernels().set == InstructionSet::kAvx512 && __builtin_cpu_supports("avx512vbmi2"))
		return kAvx512ScoreKernels;
	if (kernels().set != InstructionSet::kPortable)
		return kAvx2ScoreKernels;
#elif defined(__aarch64__)
	if (kernels().set != InstructionSet::kPortable)
		return kNeonScoreKernels;
#endif
	return kPortableScoreKernels;
}

} /* namespace vecext::postings */
