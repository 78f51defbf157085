/*
 * extension_update.h: vecext's SQL objects follow its installed files.
 */
#pragma once

#include <string>

namespace vecext::postgres {

/* Updates vecext and vecext_fdw, if the database has them, to the version that is
 * installed. One that cannot be updated stays as it is, with a warning. */
void update_extension(const std::string &conninfo);

} /* namespace vecext::postgres */
