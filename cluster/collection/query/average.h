/*
 * average.h: the vector that the recommendation strategy average_vector searches for.
 */
#pragma once

#include <vector>

#include "model/vector.h"

namespace vecext::collection::queries {

/* The mean of the positive examples, moved away from the mean of the negative ones. If an example
 * is a multivector, the result has the rows of all, with the signs of the negative ones turned. The examples
 * fit one column. Throws wrong_input without positive ones. */
model::Vector average_target(const std::vector<model::Vector> &positive, const std::vector<model::Vector> &negative);

} /* namespace vecext::collection::queries */
