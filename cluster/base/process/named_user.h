/*
 * named_user.h: runs programs that insist on a user name, such as initdb, under any user id.
 */
#pragma once

#include "base/process/child.h"

namespace vecext::process {

/* Like run(), with our environment. If the system has no name for the user, nss_wrapper supplies one from a
 * temporary file in the child's directory. Throws std::runtime_error if that library is needed and missing. */
Outcome run_with_user_name(ChildSpec spec);

} /* namespace vecext::process */
