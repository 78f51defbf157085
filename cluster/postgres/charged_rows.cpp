/*
 * charged_rows.cpp: see charged_rows.h.
 */
#include "postgres/charged_rows.h"

#include <sys/ioctl.h>

#include <algorithm>

#include "base/scheduling/memory_account.h"

namespace vecext::postgres {

namespace {

int unread_bytes(const PGconn *connection)
{
	int bytes = 0;
	return ioctl(PQsocket(connection), FIONREAD, &bytes) == 0 ? bytes : 0;
}

} /* namespace */

/* Bytes that arrive during a read hide as many that were taken. But libpq always has room for kLeastRead. */
bool ChargedRows::consume_input(PGconn *connection)
{
	constexpr uint64_t kUnmeasuredReads = 8; /* most results are whole by then */
	constexpr int kLeastRead = 8192;
	if (++reads_ <= kUnmeasuredReads)
		return PQconsumeInput(connection) != 0;
	const int before = unread_bytes(connection);
	if (PQconsumeInput(connection) == 0)
		return false;
	const int taken = before <= kLeastRead ? before : std::max(before - unread_bytes(connection), kLeastRead);
	const uint64_t bytes = scheduling::kFoundCopies * static_cast<uint64_t>(taken);
	charged_ += bytes;
	scheduling::charge_answer(bytes);
	return true;
}

size_t ChargedRows::finish(const PGresult *result) const
{
	const int rows = PQntuples(result), columns = PQnfields(result);
	uint64_t total = 0;
	size_t largest = 0;
	for (int row = 0; row < rows; row++) {
		size_t bytes = 0;
		for (int column = 0; column < columns; column++)
			bytes += static_cast<size_t>(PQgetlength(result, row, column));
		largest = std::max(largest, bytes);
		total += scheduling::kFoundRowBytes + (scheduling::kFoundCopies * bytes);
	}
	scheduling::charge_answer(total - std::min(total, charged_));
	return largest;
}

} /* namespace vecext::postgres */
