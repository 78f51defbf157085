/*
 * remote_row.cpp: see remote_row.h.
 */
#include <bit>

#include "foreign/remote_row.h"

extern "C" {
#include "port/pg_bswap.h"
}

namespace vecext::foreign {

rows::Field RemoteRow::field(int place) const
{
	rows::Reader in(values);
	for (; place > 0; place--)
		in.field();
	return in.field();
}

bool read_row(rows::Reader &in, int fields, RemoteRow *row)
{
	CHECK_FOR_INTERRUPTS();
	*row = {.whole = in.rest()};
	if (in.rest().empty())
		return false;
	const std::string_view id = in.field().value_or("");
	row->stamp = in.number();
	row->name = PointName(id_of_bytes(id), in.number());
	if (const rows::Field distance = in.field()) {
		uint64 bits = 0;
		distance->copy(reinterpret_cast<char *>(&bits), sizeof(bits));
		row->distance = std::bit_cast<double>(static_cast<uint64>(pg_ntoh64(bits)));
	}
	row->values = in.rest();
	for (int i = 0; i < fields; i++)
		in.field();
	if (in.has_failed() || id.size() != rows::kIdBytes)
		refuse_answer();
	row->whole.remove_suffix(in.rest().size());
	return true;
}

void put_row_head(const Message &out, const IdBytes &id, uint64 stamp, std::optional<double> distance)
{
	const uint64 bits = pg_hton64(std::bit_cast<uint64>(distance.value_or(0)));
	out.field(view_of_id(id));
	out.number(stamp);
	out.number(0);
	out.field(distance ? rows::Field({reinterpret_cast<const char *>(&bits), sizeof(bits)}) : std::nullopt);
}

void refuse_answer()
{
	ereport(ERROR, (errcode(ERRCODE_SYSTEM_ERROR), errmsg("the answer of the foreign server is malformed")));
	pg_unreachable();
}

} /* namespace vecext::foreign */
