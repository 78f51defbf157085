/*
 * flags.h: a bit for each offset, which says that the point lacks a vector.
 *
 *   status.dat     u64 count, u64 0; or 1 in old files, whose bits are in flags_b.dat
 *   flags_a.dat    the bits
 */
#pragma once

#include "snapshot/qdrant/cursor.h"
#include "snapshot/qdrant/spool.h"

namespace vecext::snapshot::qdrant {

class Flags {
public:
	/* `count` bits from byte `start` on. */
	Flags(Entry file, uint64_t start, uint64_t count) : bits_(std::move(file)), start_(start), count_(count) {}

	static Flags of_folder(const Folder &folder)
	{
		Cursor status(folder.file("status.dat"));
		const bool uses_b = status.size() > sizeof(uint64_t) && status.number<uint64_t>(sizeof(uint64_t)) == 1;
		return {folder.file(uses_b ? "flags_b.dat" : "flags_a.dat"), 0, status.number<uint64_t>(0)};
	}

	bool is_set(uint32_t offset) { return offset < count_ && bits_.bit(start_, offset); }

private:
	Cursor bits_;
	uint64_t start_, count_;
};

class FlagsWriter {
public:
	void add(bool is_set)
	{
		if (count_ % 8 == 0)
			bits_ += '\0';
		bits_.back() = static_cast<char>(bits_.back() | (is_set ? 1 << count_ % 8 : 0));
		count_++;
	}

	void finish(Output *output, const std::string &folder) const
	{
		constexpr uint64_t least_bytes = 1 << 20; /* what Qdrant maps */
		std::string status;
		append_number(&status, count_);
		append_number(&status, uint64_t{0});
		output->add_text(folder + "/status.dat", status);
		output->add(folder + "/flags_a.dat", files::bytes_of(bits_),
					std::max(std::bit_ceil(bits_.size()), least_bytes));
	}

private:
	std::string bits_;
	uint64_t count_ = 0;
};

} /* namespace vecext::snapshot::qdrant */
