/*
 * portable_kernels.cpp: stands in for the choice of an instruction set, so that
 * what is fuzzed links with the portable kernels only.
 */
#include "core/kernels/sets.h"
#include "core/multivector/lane_kernels.h"
#include "core/postings/score_kernels.h"
#include "core/quantizer/level_kernels.h"
#include "core/rabitq/code_tables.h"
#include "vecext/packed/kernels.h"

const vecext::Kernels &vecext::kernels() noexcept
{
	return kPortableKernels;
}

const vecext::CodeKernels &vecext::code_kernels() noexcept
{
	return kPortableCodeKernels;
}

const vecext::LevelKernels &vecext::level_kernels() noexcept
{
	return kPortableLevelKernels;
}

const vecext::postings::ScoreKernels &vecext::postings::score_kernels() noexcept
{
	return kPortableScoreKernels;
}

const vecext::packed::WalkKernels &vecext::packed::walk_kernels() noexcept
{
	return kPortableWalkKernels;
}

const vecext::multivector::LaneKernels &vecext::multivector::code_lane_kernels() noexcept
{
	return kPortableLaneKernels;
}

const vecext::multivector::LaneKernels &vecext::multivector::float_lane_kernels() noexcept
{
	return kPortableLaneKernels;
}
