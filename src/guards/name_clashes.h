/*
 * name_clashes.h: finds the objects of an application whose uses could go to the extension's objects instead.
 *
 * Two objects clash if they have one name that pgvector lacks, one search path has both, and PostgreSQL would
 * choose the extension's for some use that the other accepts.
 */
#pragma once

#include "pg/compat.h"

namespace vecext::guards {

/* Defines vecext.allow_name_clashes. */
void define_name_clashes();

/* Raises an error if the command that has just ended created, renamed or moved an object that clashes. */
void refuse_name_clashes(Oid extension, const Node *command);

} /* namespace vecext::guards */
