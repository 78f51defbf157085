/*
 * aliases.h: tells which collection a foreign table means if it names an alias.
 *
 * A name is resolved when a transaction first needs that, by at most one request. Its later requests under that name
 * get 40001 if the alias has moved. A server before 0.4.0 resolves nothing, so each name then stands for itself.
 */
#pragma once

#include "foreign/options.h"

namespace vecext::foreign {

/* Whether both have one server, and names of one collection. Equal names are not resolved. */
bool is_same_collection(const RemoteTable &a, const RemoteTable &b);

/* The collection's view in this database. InvalidOid if it has none, or if the server is not kOwnServer. */
Oid view_of_collection(const RemoteTable &table);

/* The route of the collection's rows. Its query string has begun. */
char *rows_path(const RemoteTable &table);

/* For transaction.h. */
void forget_aliases();

} /* namespace vecext::foreign */
