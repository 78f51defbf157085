/*
 * charged_rows.h: the result of a read, charged to its request while it arrives.
 *
 * libpq collects a result of any size before anybody sees it. Its single-row mode would make a long scroll a third
 * dearer. So a growing result is charged for the bytes that leave the socket, and a whole one for its rows.
 */
#pragma once

#include <libpq-fe.h>

#include <cstddef>
#include <cstdint>

namespace vecext::postgres {

/* For one result, on its request's thread. Both calls throw what scheduling::charge_answer() throws. */
class ChargedRows {
public:
	/* PQconsumeInput(). After an exception, the connection is of no further use. */
	bool consume_input(PGconn *connection);

	/* Returns the bytes of the largest row. */
	size_t finish(const PGresult *result) const;

private:
	uint64_t charged_ = 0;
};

} /* namespace vecext::postgres */
