/* middle.h: the rule by which lists judge and learn their centre, for other codes that have one. */
#pragma once

#include <span>

#include "vecext/status.h"

namespace vecext::ivf {

/* How many times as far the rows typically lie from `centre` as from their middle, in squared distances. It leaves out
 * what chance explains, and is 1 for too few different rows. */
Result<double> misfit_of_centre(std::span<const float> rows, std::span<const float> centre) noexcept;

/* Moves the rows whose mean is the middle to the front, and returns their number. It leaves out copies and outliers. */
Result<size_t> keep_usual_rows(std::span<float> rows, size_t dimensions) noexcept;

} /* namespace vecext::ivf */
