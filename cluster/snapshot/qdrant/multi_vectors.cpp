/*
 * multi_vectors.cpp: see multi_vectors.h.
 */
#include "snapshot/qdrant/multi_vectors.h"

#include <fmt/core.h>

#include "model/vector.h"

namespace vecext::snapshot::qdrant {

namespace {

struct RowRange {
	uint32_t first, count, capacity;
};

constexpr DenseShape kRangeShape{1, sizeof(RowRange)};

} /* namespace */

MultiVectors::MultiVectors(const Folder &storage, DenseShape row)
	: path_(storage.path()), dimensions_(row.dimensions), rows_(storage.folder("vectors"), row),
	  ranges_(storage.folder("offsets"), kRangeShape), missing_(Flags::of_folder(storage.folder("deleted")))
{
}

/* The ranges may end early, since a vector name can be added to a segment that has points. */
std::string_view MultiVectors::at(uint32_t offset)
{
	if (offset >= ranges_.size() || missing_.is_set(offset))
		return {};
	const auto range = load_number<RowRange>(ranges_.items(offset, 1).data());
	if (range.count == 0)
		return {};
	if (range.count * dimensions_ >= model::kMultiVectorLimit)
		throw damaged(path_, fmt::format("offset {} has {} rows of {} dimensions", offset, range.count, dimensions_));
	return rows_.items(range.first, range.count);
}

MultiVectorsWriter::MultiVectorsWriter(Output *output, const std::string &storage, DenseShape row)
	: row_bytes_(row.bytes()), rows_(output, storage, row), ranges_(output, storage + "/offsets", kRangeShape)
{
}

/* Qdrant too gives a point without the vector one row. */
void MultiVectorsWriter::add(std::string_view rows)
{
	const auto count = static_cast<uint32_t>(std::max<uint64_t>(rows.size() / row_bytes_, 1));
	const RowRange range{static_cast<uint32_t>(rows_.add(rows)), count, count};
	ranges_.add({reinterpret_cast<const char *>(&range), sizeof(range)});
	end_ = uint64_t{range.first} + count;
}

void MultiVectorsWriter::finish()
{
	rows_.finish();
	ranges_.finish();
}

bool MultiVectorsWriter::is_full() const
{
	return end_ > INT32_MAX;
}

} /* namespace vecext::snapshot::qdrant */
