/*
 * source_state.h: the tables and functions in qdrant_storage that say how well this node follows its source.
 *
 * cluster/source does the work, and sql/fdw gives them their names in qdrant_admin.
 */
#pragma once

#include <string>

namespace vecext::collection {

/* A part of attachments_script(). It defines stall_of(table or view). */
std::string source_state_script();

} /* namespace vecext::collection */
