/*
 * sparse_vectors.cpp: see sparse_vectors.h.
 */
#include "snapshot/qdrant/sparse_vectors.h"

namespace vecext::snapshot::qdrant {

namespace {

constexpr unsigned kWidthBits = 6, kLeastWidth = 8, kMostWidth = 32;

/* `count` is at most 32, and the bits lie within `bytes`. */
uint64_t bits_at(std::string_view bytes, uint64_t first, unsigned count)
{
	uint64_t word = 0;
	bytes.copy(reinterpret_cast<char *>(&word), sizeof(word), first / 8);
	return word >> first % 8 & ((uint64_t{1} << count) - 1);
}

bool unpack_indices(std::string_view packed, uint64_t count, std::vector<uint32_t> *indices)
{
	if (packed.empty())
		return count == 0;
	const auto width = static_cast<unsigned>(bits_at(packed, 0, kWidthBits)) + kLeastWidth;
	if (width > kMostWidth || packed.size() != (kWidthBits + count * width + 7) / 8)
		return false;
	indices->reserve(count);
	uint64_t index = 0;
	for (uint64_t i = 0; i < count; i++) {
		const uint64_t difference = bits_at(packed, kWidthBits + i * width, width);
		index += difference;
		if (index > UINT32_MAX || (i > 0 && difference == 0))
			return false;
		indices->push_back(static_cast<uint32_t>(index));
	}
	return true;
}

std::string pack_indices(const std::vector<uint32_t> &indices)
{
	if (indices.empty())
		return "";
	const auto difference = [&](size_t i) { return indices[i] - (i > 0 ? indices[i - 1] : 0); };
	unsigned width = kLeastWidth;
	for (size_t i = 0; i < indices.size(); i++)
		width = std::max(width, static_cast<unsigned>(std::bit_width(difference(i))));
	std::string packed;
	uint64_t pending = width - kLeastWidth;
	unsigned bits = kWidthBits;
	for (size_t i = 0; i < indices.size(); i++) {
		pending |= uint64_t{difference(i)} << bits;
		for (bits += width; bits >= 8; bits -= 8, pending >>= 8)
			packed += static_cast<char>(pending);
	}
	if (bits > 0)
		packed += static_cast<char>(pending);
	return packed;
}

} /* namespace */

std::optional<model::SparseVector> decode_sparse_value(std::string_view value)
{
	constexpr size_t length = sizeof(uint64_t);
	if (value.size() < 2 * length || load_number<uint64_t>(value.data()) > value.size() - 2 * length)
		return std::nullopt;
	const std::string_view packed = value.substr(length, load_number<uint64_t>(value.data()));
	const std::string_view floats = value.substr(2 * length + packed.size());
	const auto count = load_number<uint64_t>(value.data() + length + packed.size());
	model::SparseVector vector;
	if (count != floats.size() / sizeof(float) || floats.size() % sizeof(float) != 0 ||
		!unpack_indices(packed, count, &vector.indices))
		return std::nullopt;
	vector.values.resize(count);
	floats.copy(reinterpret_cast<char *>(vector.values.data()), floats.size());
	return vector;
}

std::string encode_sparse_value(const model::SparseVector &vector)
{
	const std::string packed = pack_indices(vector.indices);
	std::string value;
	append_number<uint64_t>(&value, packed.size());
	value += packed;
	append_number<uint64_t>(&value, vector.values.size());
	for (const float weight : vector.values)
		append_number(&value, weight);
	return value;
}

SparseVectors::SparseVectors(const Folder &storage)
	: store_(storage.folder("store")), missing_(Flags::of_folder(storage.folder("deleted")))
{
}

std::optional<model::SparseVector> SparseVectors::at(uint32_t offset)
{
	const std::string *value = missing_.is_set(offset) ? nullptr : store_.at(offset);
	if (!value)
		return std::nullopt;
	if (std::optional<model::SparseVector> vector = decode_sparse_value(*value))
		return vector;
	throw damaged(store_.path(), "the value of offset " + std::to_string(offset) + " is not a sparse vector");
}

SparseVectorsWriter::SparseVectorsWriter(Output *output, const std::string &storage)
	: output_(output), storage_(storage), store_(output, storage + "/store", Compression::kNone)
{
}

void SparseVectorsWriter::add(const model::SparseVector *vector)
{
	missing_.add(vector == nullptr);
	store_.add(vector ? encode_sparse_value(*vector) : "");
}

void SparseVectorsWriter::finish()
{
	store_.finish();
	missing_.finish(output_, storage_ + "/deleted");
}

} /* namespace vecext::snapshot::qdrant */
