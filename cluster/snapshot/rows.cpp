/*
 * rows.cpp: see rows.h. A vector or a halfvec in COPY is a u16 count, a u16 0, and big-endian elements.
 * A multivec differs only in its head.
 */
#include "snapshot/rows.h"

#include <fmt/core.h>

#include <cmath>

#include "model/config_fields.h"
#include "shard/sql/sparse_sql.h"
#include "shard/sql/vector_sql.h"
#include "shard/sql/wide_sql.h"
#include "vecext/kernels.h"

namespace vecext::snapshot {

using model::Datatype;
using qdrant::load_number;

namespace {

constexpr size_t kVectorHeadBytes = 4, kFixedColumns = 3;
constexpr float kLargestHalf = 65504;

Datatype element_type(const model::VectorParams &params)
{
	return as_written(params).datatype.value_or(Datatype::kFloat32);
}

template <class Word> void swap_bytes(std::string_view from, char *to)
{
	for (size_t at = 0; at < from.size(); at += sizeof(Word)) {
		Word word = load_number<Word>(from.data() + at);
		if constexpr (sizeof(Word) == sizeof(uint32_t))
			word = __builtin_bswap32(word);
		else
			word = __builtin_bswap16(word);
		std::memcpy(to + at, &word, sizeof(word));
	}
}

/* An exponent of all ones means infinity or NaN. */
template <class Word> bool are_finite(std::string_view elements, Word exponent)
{
	bool found = false;
	for (size_t at = 0; at < elements.size(); at += sizeof(Word))
		found |= (load_number<Word>(elements.data() + at) & exponent) == exponent;
	return !found;
}

std::vector<float> floats_of(std::string_view elements, Datatype type)
{
	std::vector<float> floats;
	if (type == Datatype::kUint8) {
		const auto *bytes = reinterpret_cast<const unsigned char *>(elements.data());
		floats.assign(bytes, bytes + elements.size());
	} else if (type == Datatype::kFloat32) {
		floats.resize(elements.size() / sizeof(float));
		elements.copy(reinterpret_cast<char *>(floats.data()), elements.size());
	} else {
		std::vector<uint16_t> halves(elements.size() / sizeof(uint16_t));
		elements.copy(reinterpret_cast<char *>(halves.data()), elements.size());
		floats.resize(halves.size());
		kernels().f16_to_f32(halves.data(), floats.data(), floats.size());
	}
	return floats;
}

void assign_elements(std::vector<float> floats, Datatype type, std::string *elements)
{
	if (type == Datatype::kUint8) {
		elements->resize(floats.size());
		std::transform(floats.begin(), floats.end(), elements->begin(),
					   [](float x) { return static_cast<char>(static_cast<uint8_t>(std::clamp(x, 0.0f, 255.0f))); });
	} else if (type == Datatype::kFloat32) {
		elements->assign(reinterpret_cast<const char *>(floats.data()), floats.size() * sizeof(float));
	} else {
		for (float &x : floats)
			x = std::clamp(x, -kLargestHalf, kLargestHalf);
		std::vector<uint16_t> halves(floats.size());
		kernels().f32_to_f16(floats.data(), halves.data(), halves.size());
		elements->assign(reinterpret_cast<const char *>(halves.data()), halves.size() * sizeof(uint16_t));
	}
}

/* Qdrant stores infinity for a large number in float16. An upsert here stores the largest one. */
std::vector<float> finite_floats(const shard::VectorColumn &vector, std::string_view elements)
{
	const Datatype type = element_type(vector.params);
	std::vector<float> floats = floats_of(elements, type);
	for (float &x : floats) {
		if (type == Datatype::kFloat16)
			x = std::clamp(x, -kLargestHalf, kLargestHalf);
		if (!std::isfinite(x))
			throw model::wrong_input(fmt::format("vector `{}` has the element {}", vector.name, x));
	}
	return floats;
}

size_t head_bytes(const model::VectorParams &params)
{
	return params.multivector ? postgres::kMultivecHeadBytes : kVectorHeadBytes;
}

template <class Word>
void add_narrow(const model::VectorParams &params, std::string_view elements, postgres::CopyIn *rows)
{
	const size_t count = elements.size() / sizeof(Word);
	char *value = rows->add_space(head_bytes(params) + elements.size());
	if (params.multivector) {
		postgres::multivec_head(count / params.size, params.size, sizeof(Word) == sizeof(uint16_t))
			.copy(value, postgres::kMultivecHeadBytes);
	} else {
		const uint16_t head[] = {__builtin_bswap16(static_cast<uint16_t>(count)), 0};
		std::memcpy(value, head, sizeof(head));
	}
	swap_bytes<Word>(elements, value + head_bytes(params));
}

void add_dense(const shard::VectorColumn &vector, std::string_view elements, const postgres::TypeOids &types,
			   postgres::CopyIn *rows)
{
	const Datatype type = element_type(vector.params);
	const bool is_wide = shard::is_wide(vector.params);
	if (!is_wide && type == Datatype::kFloat32 && are_finite<uint32_t>(elements, 0x7f800000))
		return add_narrow<uint32_t>(vector.params, elements, rows);
	if (!is_wide && type == Datatype::kFloat16 && are_finite<uint16_t>(elements, 0x7c00))
		return add_narrow<uint16_t>(vector.params, elements, rows);
	const std::vector<float> floats = finite_floats(vector, elements);
	if (is_wide) {
		std::vector<std::span<const float>> pieces;
		for (size_t at = 0; at < floats.size(); at += shard::kPieceDimensions)
			pieces.push_back(std::span(floats).subspan(at, std::min(shard::kPieceDimensions, floats.size() - at)));
		return rows->add(postgres::binary_vectors(types, pieces));
	}
	std::string halves;
	assign_elements(floats, Datatype::kFloat16, &halves);
	add_narrow<uint16_t>(vector.params, halves, rows);
}

/* Between the two forms of turbo4. */
std::string converted(std::string_view elements, Datatype from, Datatype to)
{
	std::vector<float> floats = floats_of(elements, from);
	if (to == Datatype::kFloat16)
		shard::check_turbo4_range(floats);
	std::string result;
	assign_elements(std::move(floats), to, &result);
	return result;
}

void read_dense(const model::VectorParams &params, std::string_view value, std::string *elements)
{
	const Datatype type = element_type(params);
	if (shard::is_wide(params))
		return assign_elements(postgres::read_vector_pieces(value), type, elements);
	value.remove_prefix(head_bytes(params));
	elements->resize(value.size());
	if (type == Datatype::kFloat32)
		return swap_bytes<uint32_t>(value, elements->data());
	swap_bytes<uint16_t>(value, elements->data());
	if (type == Datatype::kUint8)
		assign_elements(floats_of(*elements, Datatype::kFloat16), type, elements);
}

std::string shape_text(const model::VectorParams &params)
{
	return fmt::format("{}{} x {}, {}", params.multivector ? "a multivector of " : "", params.size,
					   model::word_of(params.datatype.value_or(Datatype::kFloat32)), model::word_of(params.distance));
}

void require_shape(const shard::VectorColumn &column, const std::string &found)
{
	const std::string wanted = column.sparse ? "sparse" : shape_text(as_written(column.params));
	model::VectorParams other_form = column.params;
	if (other_form.datatype == Datatype::kTurbo8) /* it may be a turbo4 vector that version 0.2.0 has renamed */
		other_form.datatype = Datatype::kTurbo4;
	else
		other_form.has_full_range = !other_form.has_full_range;
	if (found != wanted && (column.sparse || found != shape_text(as_written(other_form))))
		throw model::wrong_input(fmt::format("Snapshot is not compatible with the collection: vector `{}` is {} in the "
											 "snapshot, but {} in the collection",
											 column.name, found, wanted));
}

} /* namespace */

std::string row_columns(const shard::ShardSchema &schema)
{
	std::string columns = "id, version, payload";
	for (const shard::VectorColumn &vector : schema.vectors)
		columns += ", " + vector.column;
	return columns;
}

model::VectorParams as_written(model::VectorParams params)
{
	if (params.datatype && model::is_turbo(*params.datatype))
		params.datatype =
			params.datatype == Datatype::kTurbo4 && !params.has_full_range ? Datatype::kFloat16 : Datatype::kFloat32;
	return params;
}

std::vector<std::string> check_vectors(const qdrant::Segment &segment, const shard::ShardSchema &schema)
{
	std::vector<std::string> unknown;
	const auto check = [&](const std::string &name, const std::string &shape) {
		if (const shard::VectorColumn *column = schema.find(name))
			require_shape(*column, shape);
		else
			unknown.push_back(name);
	};
	for (const auto &vector : segment.dense)
		check(vector.first, shape_text(vector.second));
	for (const std::string &name : segment.sparse)
		check(name, "sparse");
	return unknown;
}

RowReader::RowReader(const qdrant::Segment &segment, const shard::ShardSchema &schema, const Codec &codec,
					 postgres::TypeOids types)
	: codec_(codec), types_(types), payloads_(segment.files.folder(qdrant::kPayloadFolder))
{
	for (const shard::VectorColumn &vector : schema.vectors) {
		Column &column = columns_.emplace_back(Column{&vector});
		const Folder storage = segment.files.folder(qdrant::vector_folder(vector.name));
		if (const auto written = segment.dense.find(vector.name); written != segment.dense.end()) {
			column.type = element_type(written->second);
			if (vector.params.multivector)
				column.multi.emplace(storage, qdrant::shape_of(written->second));
			else
				column.dense.emplace(storage, qdrant::shape_of(written->second));
		} else if (std::find(segment.sparse.begin(), segment.sparse.end(), vector.name) != segment.sparse.end())
			column.sparse.emplace(storage);
	}
}

void RowReader::copy(const qdrant::SegmentPoint &point, postgres::CopyIn *rows)
{
	rows->begin_row(kFixedColumns + columns_.size());
	rows->add(postgres::binary_point_id(point.id));
	rows->add_integer(static_cast<int64_t>(point.version));
	try {
		const std::string *payload = payloads_.at(point.offset);
		rows->add(postgres::binary_jsonb(payload ? codec_.decode_payload(*payload) : "{}"));
		for (Column &column : columns_)
			copy_vector(column, point.offset, rows);
	} catch (const model::Error &error) {
		throw with_context(error, "point " + model::to_string(point.id));
	}
}

void RowReader::copy_vector(Column &column, uint32_t offset, postgres::CopyIn *rows) const
{
	const std::string_view elements = column.dense   ? column.dense->at(offset)
									  : column.multi ? column.multi->at(offset)
													 : "";
	if (const Datatype own = element_type(column.vector->params); !elements.empty() && column.type != own)
		add_dense(*column.vector, converted(elements, column.type, own), types_, rows);
	else if (!elements.empty())
		add_dense(*column.vector, elements, types_, rows);
	else if (auto sparse = column.sparse ? column.sparse->at(offset) : std::nullopt)
		rows->add(postgres::binary_sparse_vector(shard::as_sparsevec(column.vector->name, *std::move(sparse))));
	else
		rows->add_null();
}

RowWriter::RowWriter(qdrant::Output *output, std::string folder, const shard::ShardSchema &schema)
	: output_(output), folder_(std::move(folder)), ids_(output),
	  payloads_(output, folder_ + "/" + qdrant::kPayloadFolder, qdrant::Compression::kLz4)
{
	for (const shard::VectorColumn &vector : schema.vectors) {
		const std::string storage = folder_ + "/" + qdrant::vector_folder(vector.name);
		const qdrant::DenseShape shape = qdrant::shape_of(as_written(vector.params));
		if (vector.sparse)
			columns_.push_back({&vector, qdrant::SparseVectorsWriter(output, storage)});
		else if (vector.params.multivector)
			columns_.push_back({&vector, qdrant::MultiVectorsWriter(output, storage, shape)});
		else
			columns_.push_back({&vector, qdrant::DenseVectorsWriter(output, storage, shape)});
	}
}

void RowWriter::add(const postgres::CopiedRow &row)
{
	const auto version = static_cast<uint64_t>(std::max<int64_t>(postgres::read_int64(row[1].value_or("")), 0));
	version_ = std::max(version_, version);
	ids_.add({postgres::read_point_id(row[0].value_or("")), points_++, version});
	const std::string payload = postgres::read_jsonb(row[2].value_or(""));
	payloads_.add(payload == "{}" ? "" : std::string_view(payload));
	for (size_t i = 0; i < columns_.size(); i++)
		add_vector(columns_[i], row[kFixedColumns + i]);
}

void RowWriter::add_vector(Column &column, std::optional<std::string_view> value)
{
	if (auto *sparse = std::get_if<qdrant::SparseVectorsWriter>(&column.writer)) {
		const model::SparseVector vector = value ? postgres::read_sparse_vector(*value) : model::SparseVector();
		return sparse->add(value ? &vector : nullptr);
	}
	if (value)
		read_dense(column.vector->params, *value, &elements_);
	else
		elements_.clear();
	if (auto *multi = std::get_if<qdrant::MultiVectorsWriter>(&column.writer))
		multi->add(elements_);
	else
		std::get<qdrant::DenseVectorsWriter>(column.writer).add(elements_);
}

bool RowWriter::is_full() const
{
	return std::any_of(columns_.begin(), columns_.end(), [](const Column &column) {
		const auto *multi = std::get_if<qdrant::MultiVectorsWriter>(&column.writer);
		return multi && multi->is_full();
	});
}

uint64_t RowWriter::finish(uint64_t operation)
{
	model::CollectionConfig config;
	for (Column &column : columns_) {
		std::visit([](auto &writer) { writer.finish(); }, column.writer);
		const shard::VectorColumn &vector = *column.vector;
		if (vector.sparse)
			config.sparse_vectors[vector.name] = *vector.sparse;
		else
			config.vectors[vector.name] = as_written(vector.params);
	}
	payloads_.finish();
	ids_.finish(folder_);
	version_ = std::max(version_, operation);
	qdrant::write_segment_description(output_, folder_, version_, config);
	return version_;
}

} /* namespace vecext::snapshot */
