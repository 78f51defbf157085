/*
 * table_script.h: the functions in qdrant_storage that make the local tables match a description of the publication.
 */
#pragma once

#include <string>

namespace vecext::source {

/* For each start of a node that has a source. */
std::string table_script();

} /* namespace vecext::source */
