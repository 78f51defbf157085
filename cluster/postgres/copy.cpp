/*
 * copy.cpp: see copy.h. The format is in PostgreSQL's manual, under COPY, "Binary Format".
 */
#include "postgres/copy.h"

#include <endian.h>

#include <algorithm>
#include <cstring>
#include <iterator>

#include "model/error.h"

namespace vecext::postgres {

namespace {

/* The signature, no flags, and no extension. */
constexpr std::string_view kCopyHeader("PGCOPY\n\377\r\n\0\0\0\0\0\0\0\0\0", 19);
constexpr uint16_t kCopyTrailer = 0xffff;
constexpr uint32_t kNullLength = 0xffffffff;

/* Less than a socket's buffer, so the server reads one block while we make the next. */
constexpr size_t kCopyBlockBytes = 64 << 10;

template <class Number> void append_raw(std::string *out, Number number)
{
	out->append(reinterpret_cast<const char *>(&number), sizeof(number));
}

std::string_view take_bytes(std::string_view *rest, size_t count)
{
	if (count > rest->size())
		throw model::internal("a row of COPY is too short");
	const std::string_view taken = rest->substr(0, count);
	rest->remove_prefix(count);
	return taken;
}

template <class Number> Number take_raw(std::string_view *rest)
{
	Number number;
	std::memcpy(&number, take_bytes(rest, sizeof(number)).data(), sizeof(number));
	return number;
}

std::optional<std::string_view> take_value(std::string_view *rest)
{
	const uint32_t length = be32toh(take_raw<uint32_t>(rest));
	if (length == kNullLength)
		return std::nullopt;
	return take_bytes(rest, length);
}

void take_row(std::string_view *rest, size_t columns, CopiedRow *row)
{
	row->clear();
	std::generate_n(std::back_inserter(*row), columns, [rest] { return take_value(rest); });
}

} /* namespace */

CopyIn::CopyIn(Connection &connection, const std::string &target) : connection_(connection), buffer_(kCopyHeader)
{
	connection_.begin_copy("COPY " + target + " FROM STDIN (FORMAT binary)");
}

void CopyIn::begin_row(size_t columns)
{
	if (buffer_.size() >= kCopyBlockBytes) {
		connection_.send_copy_data(buffer_);
		buffer_.clear();
	}
	append_raw(&buffer_, htobe16(static_cast<uint16_t>(columns)));
}

void CopyIn::add(std::string_view value)
{
	append_raw(&buffer_, htobe32(static_cast<uint32_t>(value.size())));
	buffer_.append(value);
}

void CopyIn::add_integer(int64_t value)
{
	append_raw(&buffer_, htobe32(sizeof(value)));
	append_raw(&buffer_, htobe64(static_cast<uint64_t>(value)));
}

void CopyIn::add_null()
{
	append_raw(&buffer_, kNullLength);
}

char *CopyIn::add_space(size_t bytes)
{
	append_raw(&buffer_, htobe32(static_cast<uint32_t>(bytes)));
	buffer_.resize(buffer_.size() + bytes);
	return buffer_.data() + buffer_.size() - bytes;
}

void CopyIn::finish()
{
	append_raw(&buffer_, kCopyTrailer);
	connection_.send_copy_data(buffer_);
	connection_.end_copy_in();
}

/* The server sends each row as one message, the first with the header before it. */
void copy_out(Connection &connection, const std::string &query, const std::function<void(const CopiedRow &)> &visit)
{
	connection.begin_copy("COPY (" + query + ") TO STDOUT (FORMAT binary)");
	CopiedRow row;
	std::string_view rest = connection.receive_copy_data();
	if (take_bytes(&rest, kCopyHeader.size()) != kCopyHeader)
		throw model::internal("COPY has an unknown header");
	for (; !rest.empty(); rest = connection.receive_copy_data()) {
		const uint16_t columns = be16toh(take_raw<uint16_t>(&rest));
		if (columns == kCopyTrailer)
			continue;
		take_row(&rest, columns, &row);
		visit(row);
	}
}

} /* namespace vecext::postgres */
