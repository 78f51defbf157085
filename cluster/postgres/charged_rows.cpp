/*
 * charged_rows.cpp: see charged_rows.h.
 */
#include "postgres/charged_rows.h"

#include <sys/socket.h>

#include <algorithm>

#include "base/scheduling/memory_account.h"

namespace vecext::postgres {

namespace {

thread_local uint64_t received_bytes = 0;

} /* namespace */

/* libpq does not tell how much it has read, and one call may empty the socket many times. It reads through recv(), also
 * under TLS. So this program has its own recv(), which the dynamic linker prefers to the C library's. */
[[gnu::visibility("default")]] ssize_t counting_recv(int socket, void *buffer, size_t size, int flags) __asm__("recv");

ssize_t counting_recv(int socket, void *buffer, size_t size, int flags)
{
	const ssize_t bytes = recvfrom(socket, buffer, size, flags, nullptr, nullptr);
	received_bytes += static_cast<uint64_t>(std::max<ssize_t>(bytes, 0));
	return bytes;
}

bool ChargedRows::consume_input(PGconn *connection)
{
	const uint64_t before = received_bytes;
	if (PQconsumeInput(connection) == 0)
		return false;
	const uint64_t bytes = scheduling::kFoundCopies * (received_bytes - before);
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
