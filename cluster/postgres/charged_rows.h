/*
 * charged_rows.h: the result of a read, charged to its request while it arrives.
 *
 * libpq would collect a result of any size before anybody sees it. So a read takes its rows one by one.
 */
#pragma once

#include <libpq-fe.h>

#include <functional>

#include "postgres/connection.h"

namespace vecext::postgres {

/* Returns the next result of a pipeline's command that has not been read yet: all its rows, or its failure.
 * `largest_row` is raised to the bytes of each row. After an exception, the connection is of no further use. */
Result receive_charged_rows(PGconn *connection, const std::function<Result()> &next_result, size_t *largest_row);

} /* namespace vecext::postgres */
