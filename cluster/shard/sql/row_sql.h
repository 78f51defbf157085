/*
 * row_sql.h: the statements of a read from SQL on one shard.
 *
 * Early attempts take shortcuts through payload indexes. A row without an id says that the shortcut has failed, and
 * that the next attempt must run. After the last one, it says that the shard declines the read.
 */
#pragma once

#include "shard/sql/row_indexes.h"

namespace vecext::shard {

struct RowStatement {
	postgres::Statement statement; /* selects a count; or the id, the distance and the fields of each row */
	bool is_last;
};

/* Attempts count from 0. Throws wrong_input for a column or a value that does not fit. */
RowStatement row_statement(const OwnTarget &target, const RowRead &read, const RowIndexes &indexes, unsigned attempt);

} /* namespace vecext::shard */
