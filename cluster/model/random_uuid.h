/*
 * random_uuid.h: a name that no other run, peer or thread has.
 */
#pragma once

#include <string>

namespace vecext::model {

/* Version 4 of RFC 9562, in lower-case hex with hyphens. Any thread may call it. */
std::string random_uuid();

} /* namespace vecext::model */
