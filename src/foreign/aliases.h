/*
 * aliases.h: tells which collection a foreign table means if it names an alias.
 *
 * A name is resolved when a transaction first reads it or compares it with another, by at most one request. Writes
 * under that name then get 40001 if the alias has moved. Reads get it too, once the transaction has written or has
 * compared the name. A server before 0.4.0 resolves nothing, so each name then stands for itself.
 */
#pragma once

#include "foreign/client.h"

namespace vecext::foreign {

/* What the server tells about the collection, by one request. Null if it is unknown or forbidden. Each of the
 * `parameters` begins with "&". */
const JsonbValue *description_of(const RemoteTable &table, const char *parameters = "");

/* Whether both name one collection of one deployment (deployments.h). Equal names on one server are not resolved. */
bool is_same_collection(const RemoteTable &a, const RemoteTable &b);

/* Of the collection behind an alias. Null if the key may not see it. */
const char *collection_name_of(const RemoteTable &table);

/* The view in this database that has the collection's name, or InvalidOid. It may be that of another deployment. */
Oid view_named_as(const RemoteTable &table);

/* Before several requests that must all reach one collection. Returns its identity. */
uint64 hold_to_collection(const RemoteTable &table);

/* The route of the collection's rows. Its query string has begun. */
char *rows_path(const RemoteTable &table);

/* The same for a read. It notes the collection, so that no write that follows from the read goes to another. */
char *rows_path_to_read(const RemoteTable &table);

/* Call it when a read gets 40001. True if the read may be repeated with a new path. Writes under that name then fail,
 * even if the alias moves back. */
bool follow_moved_alias(const RemoteTable &table);

/* For transaction.h. */
void forget_aliases(bool is_abort);

} /* namespace vecext::foreign */
