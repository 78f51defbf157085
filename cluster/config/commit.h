/*
 * commit.h: the Git commit that this program was built from. cmake/commit.cmake writes the definition.
 */
#pragma once

#include <string_view>

namespace vecext::config {

/* Empty for a build outside of a clone. */
std::string_view commit();

} /* namespace vecext::config */
