/*
 * aliases.h: tells which collection a foreign table means if it names an alias.
 */
#pragma once

#include "foreign/options.h"

namespace vecext::foreign {

/* Asks a server once in a transaction, and raises its failure. The result lasts as long as `table`, or else until the
 * transaction ends. */
const char *resolved_name(const RemoteTable &table);

/* Whether both have one server, and names of one collection. Equal names need no request. */
bool is_same_collection(const RemoteTable &a, const RemoteTable &b);

/* For transaction.h. */
void forget_aliases();

} /* namespace vecext::foreign */
