/*
 * select.cpp: which kernel table is in use.
 *
 * The choice is made once, at the first call: the best set that the CPU runs
 * and whose registers the operating system saves. This file is compiled for the
 * baseline, so it may run on any CPU. Relies on __builtin_cpu_supports of GCC
 * and clang, which reads CPUID and XCR0. On ARM, Linux names the features in HWCAP.
 */
#include "core/kernels/sets.h"
#include "vecext/mixed_kernels.h"
#include "vecext/platform.h"

#include <atomic>
#include <initializer_list>
#include <iterator>

#if defined(__x86_64__)
#include <cpuid.h>
#endif

namespace vecext {
namespace {

#if defined(__x86_64__)

/* __builtin_cpu_supports knows "f16c" in GCC only. The XCR0 bits it needs are
 * those of AVX2, which callers ask for as well. */
bool cpu_has_f16c() noexcept
{
	unsigned eax, ebx, ecx, edx;
	return __get_cpuid(1, &eax, &ebx, &ecx, &edx) && (ecx & bit_F16C) != 0;
}

bool cpu_runs_avx2() noexcept
{
	return __builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma") && cpu_has_f16c();
}

bool cpu_runs_avx512() noexcept
{
	return cpu_runs_avx2() && __builtin_cpu_supports("avx512f") && __builtin_cpu_supports("avx512bw") &&
		   __builtin_cpu_supports("avx512dq") && __builtin_cpu_supports("avx512vl") &&
		   __builtin_cpu_supports("avx512cd") && __builtin_cpu_supports("avx512vnni") &&
		   __builtin_cpu_supports("avx512vpopcntdq") && __builtin_cpu_supports("avx512bitalg");
}

#endif

/* Null until the first call of kernels() or select_kernels(). */
std::atomic<const Kernels *> in_use{nullptr};

Kernels with_float_sums(Kernels table, const Kernels &sums) noexcept
{
	table.l2_squared_f32 = sums.l2_squared_f32;
	table.inner_product_f32 = sums.inner_product_f32;
	table.cosine_f32 = sums.cosine_f32;
	table.l1_f32 = sums.l1_f32;
	table.norm_squared_f32 = sums.norm_squared_f32;
	table.l2_squared_f16 = sums.l2_squared_f16;
	table.inner_product_f16 = sums.inner_product_f16;
	table.cosine_f16 = sums.cosine_f16;
	table.l1_f16 = sums.l1_f16;
	table.norm_squared_f16 = sums.norm_squared_f16;
	return table;
}

/* A table for each pair of sets that the CPU runs. */
struct MixedTables {
	static constexpr int kSets = static_cast<int>(InstructionSet::kNeonDot) + 1;
	Kernels of[kSets][kSets] = {};

	MixedTables() noexcept
	{
		for (int i = 0; i < kSets; i++)
			for (int j = 0; j < kSets; j++) {
				const Kernels *table = kernels_for(static_cast<InstructionSet>(i));
				const Kernels *sums = kernels_for(static_cast<InstructionSet>(j));
				if (table != nullptr && sums != nullptr)
					of[i][j] = with_float_sums(*table, *sums);
			}
	}
};

} /* namespace */

const Kernels *kernels_for(InstructionSet set) noexcept
{
	switch (set) {
	case InstructionSet::kPortable:
		return &kPortableKernels;
#if defined(__x86_64__)
	case InstructionSet::kAvx2:
		return cpu_runs_avx2() ? &kAvx2Kernels : nullptr;
	case InstructionSet::kAvx512:
		return cpu_runs_avx512() ? &kAvx512Kernels : nullptr;
#elif defined(__aarch64__)
	case InstructionSet::kNeon:
		return &kNeonKernels;
	case InstructionSet::kNeonDot:
		return platform::has_arm_dot_products() ? &kNeonDotKernels : nullptr;
#endif
	default:
		return nullptr;
	}
}

InstructionSet best_instruction_set() noexcept
{
	for (size_t i = std::size(kInstructionSets) - 1; i > 0; i--)
		if (kernels_for(kInstructionSets[i]) != nullptr)
			return kInstructionSets[i];
	return InstructionSet::kPortable;
}

const Kernels &kernels() noexcept
{
	const Kernels *table = in_use.load(std::memory_order_acquire);
	if (table == nullptr) {
		table = kernels_for(best_instruction_set());
		in_use.store(table, std::memory_order_relaxed);
	}
	return *table;
}

bool select_kernels(InstructionSet set) noexcept
{
	const Kernels *table = kernels_for(set);
	if (table == nullptr)
		return false;
	in_use.store(table, std::memory_order_relaxed);
	return true;
}

bool select_mixed_kernels(InstructionSet set, InstructionSet float_sums) noexcept
{
	if (set == float_sums)
		return select_kernels(set);
	if (kernels_for(set) == nullptr || kernels_for(float_sums) == nullptr)
		return false;
	static const MixedTables tables;
	in_use.store(&tables.of[static_cast<int>(set)][static_cast<int>(float_sums)], std::memory_order_release);
	return true;
}

InstructionSet float_sums_set() noexcept
{
#if defined(__x86_64__)
	for (const Kernels *table : {&kAvx512Kernels, &kAvx2Kernels})
		if (kernels().inner_product_f32 == table->inner_product_f32)
			return table->set;
#elif defined(__aarch64__)
	for (const Kernels *table : {&kNeonDotKernels, &kNeonKernels})
		if (kernels().inner_product_f32 == table->inner_product_f32)
			return table->set;
#endif
	return InstructionSet::kPortable;
}

} /* namespace vecext */
