/*
 * publications.h: keeps our tables fit for the publications that an application has in the same database.
 */
#pragma once

#include <string>

namespace vecext::collection {

/* Gives a replica identity to the catalog's tables that have no primary key. Without one, PostgreSQL refuses to
 * update or delete the rows of a published table. It locks only the tables that it changes. */
std::string replica_identities_script();

/* Run it in the transaction that drops `table` and gives its name to `successor`. Subscribers get a truncation and
 * the successor's rows, and the successor joins the table's publications. It does nothing to an unpublished table. */
std::string republish_script(const std::string &table, const std::string &successor);

} /* namespace vecext::collection */
