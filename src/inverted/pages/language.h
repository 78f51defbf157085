/*
 * language.h: the option `language`, which is short for the best parameters of a text index.
 *
 * The catalog never keeps the option. A new index gets the parameters in its place, as if its statement had spelled
 * them out. So whatever reads, copies or dumps an index sees one definition, and no later version can change it.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "utils/rel.h"
}

namespace vecext::inverted {

constexpr char kLanguageOption[] = "language";

/* Raises an error that lists the known languages. Null passes. */
void check_language(const char *spelling);

/* For an index that the current command has entered into the catalog, and has not yet built. It advances the command
 * counter. Raises an error if the option does not suit the index. */
void expand_language(Relation index);

/* Call it for each relation that a command has altered. Raises an error if an inverted index got the option. */
void refuse_later_language(Oid id);

} /* namespace vecext::inverted */
