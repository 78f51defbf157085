/*
 * mixed_kernels.h: kernels of one instruction set with the float sums of another.
 *
 * Float distances and norms are the only kernels whose results depend on the set. A program
 * that stores such results keeps their set fixed, whichever set runs the other kernels.
 */
#pragma once

#include "vecext/kernels.h"

namespace vecext {

/* Like select_kernels(set), but float distances and norms are those of `float_sums`. False,
 * and nothing changes, if the CPU lacks either set. Tables handed out before stay valid. */
bool select_mixed_kernels(InstructionSet set, InstructionSet float_sums) noexcept;

/* The set whose float distances kernels() has. */
InstructionSet float_sums_set() noexcept;

} /* namespace vecext */
