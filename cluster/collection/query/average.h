/*
 * average.h: the vector that the recommendation strategy average_vector searches for.
 */
#pragma once

#include <vector>

#include "model/vector.h"

namespace vecext::collection::queries {

/* The mean of the positive examples, moved away from the mean of the negative ones. The examples
 * are all sparse, or all dense and of one size. Throws wrong_input without positive ones. */
model::Vector average_target(const std::vector<model::Vector> &positive, const std::vector<model::Vector> &negative);

} /* namespace vecext::collection::queries */
