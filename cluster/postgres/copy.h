/*
 * copy.h: COPY in PostgreSQL's binary format, row by row and with little memory.
 *
 * Values are in the form of binary.h. After any exception, the connection is of no further use.
 */
#pragma once

#include <functional>
#include <optional>

#include "postgres/connection.h"

namespace vecext::postgres {

/* One statement. Nothing is stored unless finish() returns. */
class CopyIn {
public:
	/* `target` is a table, with its columns if the rows do not have all. */
	CopyIn(Connection &connection, const std::string &target);

	void begin_row(size_t columns);
	void add(std::string_view value);
	void add_integer(int64_t value);
	void add_null();

	/* Room for a value, which the caller fills before the next call. */
	char *add_space(size_t bytes);

	void finish();

private:
	Connection &connection_;
	std::string buffer_;
};

/* The values are valid during the call. NULL is unset. */
using CopiedRow = std::vector<std::optional<std::string_view>>;
void copy_out(Connection &connection, const std::string &query, const std::function<void(const CopiedRow &)> &visit);

} /* namespace vecext::postgres */
