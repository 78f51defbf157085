/* middle.h: where a sample of rows has its middle, and whether a centre lies near enough to that. Both can throw. */
#pragma once

#include <span>
#include <vector>

namespace vecext::ivf {

constexpr size_t kFewestRowsToJudge = 8;

/* The rows whose mean is the middle, in their order. Copies count once, and outliers not at all. */
std::vector<float> usual_rows(std::span<const float> rows, size_t dimensions);

/* See Coder::misfit(). Squared distances below `least_square` count as equal. */
double misfit_of(std::span<const float> rows, std::span<const float> centre, double least_square);

} /* namespace vecext::ivf */
