/*
 * bundle.h: the tree of the tarball or the wheel, if this program runs from one.
 */
#pragma once

#include <string>

namespace vecext::process {

/* The folder that holds bin/vecextd and lib/vecext. Empty for any other installation. */
std::string bundle_directory();

} /* namespace vecext::process */
