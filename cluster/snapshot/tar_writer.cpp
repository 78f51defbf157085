/*
 * tar_writer.cpp: see tar_writer.h.
 */
#include "snapshot/tar_writer.h"

#include <algorithm>

#include "snapshot/tar_format.h"

namespace vecext::snapshot {

namespace {

void put_text(tar::Block *header, tar::Field field, std::string_view text)
{
	text.copy(header->data() + field.at, field.length);
}

void put_number(tar::Block *header, tar::Field field, uint64_t number)
{
	char *const digits = header->data() + field.at;
	if (number >> 3 * (field.length - 1) == 0) {
		for (size_t i = field.length - 1; i-- > 0; number >>= 3)
			digits[i] = static_cast<char>('0' + (number & 7));
		return;
	}
	for (size_t i = field.length; i-- > 0; number >>= 8)
		digits[i] = static_cast<char>(number);
	digits[0] = '\x80';
}

} /* namespace */

/* Qdrant's reader needs whole blocks in every piece but the last, which is the empty one at the end. */
void TarWriter::add(const std::string &name, const files::Bytes &start, uint64_t size)
{
	const uint64_t stored_size = std::min(tar::padded(start.size()), size);
	sink_->append(headers(name, stored_size, size));
	files::copy(start, sink_);
	add_zeros(tar::padded(stored_size) - start.size());
}

void TarWriter::add(const std::string &name, std::string text)
{
	const files::BytesPtr bytes = files::bytes_of(std::move(text));
	add(name, *bytes, bytes->size());
}

void TarWriter::finish()
{
	add_zeros(2 * tar::kBlockBytes);
}

std::string TarWriter::padding_of(uint64_t size)
{
	std::string zeros(tar::padded(size) - size, '\0');
	return zeros;
}

std::string TarWriter::headers(const std::string &name, uint64_t stored_size, uint64_t size) const
{
	std::string long_name;
	if (const size_t length = name.size() + 1; name.size() > tar::kName.length)
		long_name = header_block("././@LongLink", tar::kLongName, length, length) + name + '\0' + padding_of(length);
	return long_name + header_block(name, stored_size < size ? tar::kSparse : tar::kFile, stored_size, size);
}

std::string TarWriter::header_block(const std::string &name, char type, uint64_t stored_size, uint64_t size) const
{
	tar::Block header{};
	put_text(&header, tar::kName, name);
	put_number(&header, tar::kMode, 0644);
	put_number(&header, tar::kOwner, 0);
	put_number(&header, tar::kGroup, 0);
	put_number(&header, tar::kSize, stored_size);
	put_number(&header, tar::kTime, static_cast<uint64_t>(time_));
	header[tar::kTypeAt] = type;
	put_text(&header, tar::kMagic, "ustar  ");
	if (type == tar::kSparse) {
		size_t piece = 0;
		if (stored_size > 0) {
			put_number(&header, tar::kMapInHeader.offset(piece), 0);
			put_number(&header, tar::kMapInHeader.length(piece++), stored_size);
		}
		put_number(&header, tar::kMapInHeader.offset(piece), size);
		put_number(&header, tar::kMapInHeader.length(piece), 0);
		put_number(&header, tar::kRealSize, size);
	}
	put_number(&header, tar::kChecksum, tar::checksum_of(header));
	return {header.data(), header.size()};
}

void TarWriter::add_zeros(uint64_t count)
{
	if (count > 0)
		sink_->append(std::string(count, '\0'));
}

} /* namespace vecext::snapshot */
