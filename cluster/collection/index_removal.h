/*
 * index_removal.h: drops indexes without making searches queue behind an application's open transaction.
 */
#pragma once

#include <string>

#include "postgres/connection.h"

namespace vecext::collection {

/* Drops the index if it exists, once the transactions that use its table have ended. Call it outside a transaction.
 * `index` has its schema. */
void drop_index(postgres::Connection &connection, const std::string &index,
				model::Deadline deadline = model::kNoDeadline);

/* The same within a transaction. Each try for the table's lock delays other statements by at most 1.5 seconds. */
std::string drop_index_script(const std::string &index);

} /* namespace vecext::collection */
