/*
 * charged_rows.cpp: see charged_rows.h.
 */
#include "postgres/charged_rows.h"

#include <algorithm>
#include <new>

#include "base/scheduling/memory_account.h"

namespace vecext::postgres {

namespace {

size_t bytes_of_row(const PGresult *row)
{
	size_t bytes = 0;
	for (int column = 0; column < PQnfields(row); column++)
		bytes += static_cast<size_t>(PQgetlength(row, 0, column));
	return bytes;
}

void append_row(const PGresult *row, PGresult *all)
{
	const int place = PQntuples(all);
	for (int column = 0; column < PQnfields(row); column++) {
		const int length = PQgetisnull(row, 0, column) != 0 ? -1 : PQgetlength(row, 0, column);
		if (PQsetvalue(all, place, column, PQgetvalue(row, 0, column), length) == 0)
			throw std::bad_alloc();
	}
}

} /* namespace */

/* The first row's result takes the others. Rows without columns cannot be appended, so they count as one. */
Result receive_charged_rows(PGconn *connection, const std::function<Result()> &next_result, size_t *largest_row)
{
	PQsetSingleRowMode(connection);
	for (Result all(nullptr);;) {
		Result next = next_result();
		const ExecStatusType status = PQresultStatus(next.get());
		if (status == PGRES_TUPLES_OK && all.get() != nullptr)
			return all;
		if (status != PGRES_SINGLE_TUPLE)
			return next;
		const size_t bytes = bytes_of_row(next.get());
		*largest_row = std::max(*largest_row, bytes);
		scheduling::charge_answer(scheduling::kFoundRowBytes + (scheduling::kFoundCopies * bytes));
		if (all.get() != nullptr)
			append_row(next.get(), const_cast<PGresult *>(all.get()));
		else
			all = std::move(next);
	}
}

} /* namespace vecext::postgres */
