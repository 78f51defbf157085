/*
 * remote_row.h: a row of an answer in vecext/row_format.h.
 */
#pragma once

#include "foreign/values.h"

namespace vecext::foreign {

/* It points into the answer. */
struct RemoteRow {
	enum Kind : uint8_t { kPoint, kGroup, kCount };

	Kind kind = kPoint;
	PointName name{}; /* with the server's hash of the shard key */
	uint64 stamp = 0, count = 0;
	std::optional<double> distance{};
	std::string_view values{}, whole{};

	/* It reads all fields before that one. */
	rows::Field field(int place) const;
};

/* False at the end. */
bool read_row(rows::Reader &in, int fields, RemoteRow *row);

/* The row's bytes up to its fields. */
void put_row_head(const Message &out, const IdBytes &id, uint64 stamp, std::optional<double> distance);

[[noreturn]] void refuse_answer();

} /* namespace vecext::foreign */
