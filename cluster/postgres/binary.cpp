/*
 * binary.cpp: see binary.h. All numbers are big-endian.
 */
#include "postgres/binary.h"

#include <bit>
#include <cstring>

#include "model/error.h"
#include "postgres/nul_escape.h"
#include "postgres/own_names.h"

namespace vecext::postgres {

namespace {

constexpr uint32_t kTextOid = 25, kFloat8Oid = 701;
constexpr char kJsonbVersion = 1;
constexpr size_t kSparseHeadBytes = 12;

template <class T> void put(std::string *out, T value)
{
	char bytes[sizeof(T)];
	for (size_t i = sizeof(T); i-- > 0; value = static_cast<T>(static_cast<uint64_t>(value) >> 8))
		bytes[i] = static_cast<char>(value);
	out->append(bytes, sizeof(T));
}

template <class T> T get(std::string_view bytes, size_t at)
{
	if (bytes.size() < at + sizeof(T))
		throw model::internal("a value of PostgreSQL is too short");
	uint64_t value = 0;
	for (size_t i = 0; i < sizeof(T); i++)
		value = value << 8 | static_cast<unsigned char>(bytes[at + i]);
	return static_cast<T>(value);
}

void put_floats(std::string *out, std::span<const float> values)
{
	const size_t start = out->size();
	out->resize(start + 4 * values.size());
	char *at = out->data() + start;
	for (const float value : values) {
		const uint32_t bits = __builtin_bswap32(std::bit_cast<uint32_t>(value));
		memcpy(at, &bits, 4);
		at += 4;
	}
}

void get_floats(std::string_view bytes, std::vector<float> *values)
{
	for (size_t at = 0; at + 4 <= bytes.size(); at += 4) {
		uint32_t bits;
		memcpy(&bits, bytes.data() + at, 4);
		values->push_back(std::bit_cast<float>(__builtin_bswap32(bits)));
	}
}

void put_vector(std::string *out, std::span<const float> vector)
{
	put<uint16_t>(out, static_cast<uint16_t>(vector.size()));
	put<uint16_t>(out, 0);
	put_floats(out, vector);
}

size_t sparsevec_bytes(size_t elements)
{
	return kSparseHeadBytes + elements * (sizeof(uint32_t) + sizeof(float));
}

void put_sparse_vector(std::string *out, const model::SparseVector &vector, uint32_t dimensions = 0)
{
	put<uint32_t>(out, dimensions);
	put<uint32_t>(out, static_cast<uint32_t>(vector.indices.size()));
	put<uint32_t>(out, dimensions == 0 ? 1 : 0); /* with the first word: 2^32 dimensions */
	for (const uint32_t index : vector.indices)
		put<uint32_t>(out, index);
	put_floats(out, vector.values);
}

size_t multivec_bytes(size_t elements)
{
	return kMultivecHeadBytes + elements * sizeof(float);
}

void put_multi_vector(std::string *out, const model::MultiVector &vector)
{
	out->append(multivec_head(vector.rows(), vector.dimension, false));
	put_floats(out, vector.values);
}

void put_point_id(std::string *out, const model::PointId &id)
{
	if (const auto *number = std::get_if<uint64_t>(&id)) {
		out->append(9, '\0'); /* the tag and the upper half */
		put<uint64_t>(out, *number);
		return;
	}
	const auto &bytes = std::get<model::Uuid>(id).bytes;
	out->push_back(1);
	out->append(reinterpret_cast<const char *>(bytes.data()), bytes.size());
}

/* A one-dimensional array; each element follows as its length and bytes. */
std::string array_head(uint32_t element_type, size_t size)
{
	std::string out;
	put<int32_t>(&out, size ? 1 : 0);
	put<int32_t>(&out, 1); /* may hold nulls */
	put<uint32_t>(&out, element_type);
	if (size) {
		put<int32_t>(&out, static_cast<int32_t>(size));
		put<int32_t>(&out, 1);
	}
	return out;
}

void put_null(std::string *out)
{
	put<int32_t>(out, -1);
}

} /* namespace */

std::string Parameters::add(std::string value, std::string_view type)
{
	values_.push_back(std::move(value));
	std::string placeholder = "$" + std::to_string(values_.size()) + "::";
	return placeholder.append(type_sql(type));
}

std::string Parameters::add_array(std::span<const std::optional<std::string_view>> elements, std::string_view type,
								  uint32_t oid)
{
	std::string bytes = array_head(oid, elements.size());
	for (const auto &element : elements) {
		put<int32_t>(&bytes, element ? static_cast<int32_t>(element->size()) : -1);
		bytes.append(element.value_or(""));
	}
	return add(std::move(bytes), type) + "[]";
}

std::string Parameters::add_text(std::string_view text)
{
	return add(escape_text(text), "text");
}

std::string Parameters::add_integer(int64_t value)
{
	std::string bytes;
	put<int64_t>(&bytes, value);
	return add(std::move(bytes), "bigint");
}

std::string Parameters::add_number(double value)
{
	std::string bytes;
	put<uint64_t>(&bytes, std::bit_cast<uint64_t>(value));
	return add(std::move(bytes), "float8");
}

std::string Parameters::add_jsonb(std::string_view json)
{
	return add(binary_jsonb(json), "jsonb");
}

std::string Parameters::add_point_id(const model::PointId &id)
{
	return add(binary_point_id(id), "point_id");
}

std::string Parameters::add_vector(std::span<const float> vector)
{
	std::string bytes;
	put_vector(&bytes, vector);
	return add(std::move(bytes), "vector");
}

std::string Parameters::add_sparse_vector(const model::SparseVector &vector, uint32_t dimensions)
{
	std::string bytes;
	put_sparse_vector(&bytes, vector, dimensions);
	return add(std::move(bytes), "sparsevec");
}

std::string Parameters::add_multi_vector(const model::MultiVector &vector)
{
	std::string bytes;
	put_multi_vector(&bytes, vector);
	return add(std::move(bytes), "multivec");
}

std::string Parameters::add_texts(std::span<const std::string> texts)
{
	std::string bytes = array_head(kTextOid, texts.size());
	for (const std::string &text : texts) {
		const std::string stored = escape_text(text);
		put<int32_t>(&bytes, static_cast<int32_t>(stored.size()));
		bytes.append(stored);
	}
	return add(std::move(bytes), "text[]");
}

std::string Parameters::add_time(int64_t microseconds, std::string_view type)
{
	constexpr int64_t kYear2000 = 946'684'800'000'000;
	std::string bytes;
	put<int64_t>(&bytes, microseconds - kYear2000);
	return add(std::move(bytes), type);
}

std::string Parameters::add_integers(std::span<const int64_t> integers)
{
	constexpr uint32_t kBigintOid = 20;
	std::string bytes = array_head(kBigintOid, integers.size());
	for (const int64_t integer : integers) {
		put<int32_t>(&bytes, sizeof(integer));
		put<int64_t>(&bytes, integer);
	}
	return add(std::move(bytes), "bigint[]");
}

std::string Parameters::add_uuids(std::span<const model::Uuid> uuids)
{
	constexpr uint32_t kUuidOid = 2950;
	std::string bytes = array_head(kUuidOid, uuids.size());
	for (const model::Uuid &uuid : uuids) {
		put<int32_t>(&bytes, sizeof(uuid.bytes));
		bytes.append(uuid.bytes.begin(), uuid.bytes.end());
	}
	return add(std::move(bytes), "uuid[]");
}

std::string Parameters::add_numbers(std::span<const double> numbers)
{
	std::string bytes = array_head(kFloat8Oid, numbers.size());
	for (const double number : numbers) {
		put<int32_t>(&bytes, sizeof(number));
		put<uint64_t>(&bytes, std::bit_cast<uint64_t>(number));
	}
	return add(std::move(bytes), "float8[]");
}

std::string Parameters::add_point_ids(std::span<const model::PointId> ids)
{
	std::string bytes = array_head(types_.point_id, ids.size());
	bytes.reserve(bytes.size() + ids.size() * (4 + kPointIdBytes));
	for (const model::PointId &id : ids) {
		put<int32_t>(&bytes, kPointIdBytes);
		put_point_id(&bytes, id);
	}
	return add(std::move(bytes), "point_id[]");
}

/* As texts, because PostgreSQL keeps the trees of all elements of a jsonb[] until the statement ends. */
std::string Parameters::add_jsonbs(std::span<const std::string *const> texts)
{
	std::string bytes = array_head(kTextOid, texts.size());
	for (const std::string *text : texts) {
		if (!text) {
			put_null(&bytes);
			continue;
		}
		const std::string stored = escape_json(*text);
		put<int32_t>(&bytes, static_cast<int32_t>(stored.size()));
		bytes.append(stored);
	}
	return add(std::move(bytes), "text[]");
}

std::string Parameters::add_vectors(std::span<const std::span<const float>> vectors)
{
	return add(binary_vectors(types_, vectors), "vector[]");
}

std::string Parameters::add_sparse_vectors(std::span<const model::SparseVector *const> vectors, uint32_t dimensions)
{
	std::string bytes = array_head(types_.sparsevec, vectors.size());
	for (const model::SparseVector *vector : vectors) {
		if (!vector) {
			put_null(&bytes);
			continue;
		}
		put<int32_t>(&bytes, static_cast<int32_t>(sparsevec_bytes(vector->indices.size())));
		put_sparse_vector(&bytes, *vector, dimensions);
	}
	return add(std::move(bytes), "sparsevec[]");
}

std::string Parameters::add_multi_vectors(std::span<const model::MultiVector *const> vectors)
{
	std::string bytes = array_head(types_.multivec, vectors.size());
	for (const model::MultiVector *vector : vectors) {
		if (!vector) {
			put_null(&bytes);
			continue;
		}
		put<int32_t>(&bytes, static_cast<int32_t>(multivec_bytes(vector->values.size())));
		put_multi_vector(&bytes, *vector);
	}
	return add(std::move(bytes), "multivec[]");
}

std::string binary_point_id(const model::PointId &id)
{
	std::string bytes;
	put_point_id(&bytes, id);
	return bytes;
}

std::string binary_jsonb(std::string_view json)
{
	return kJsonbVersion + escape_json(json);
}

std::string binary_sparse_vector(const model::SparseVector &vector)
{
	std::string bytes;
	put_sparse_vector(&bytes, vector);
	return bytes;
}

std::string binary_vectors(const TypeOids &types, std::span<const std::span<const float>> vectors)
{
	std::string bytes = array_head(types.vector, vectors.size());
	size_t total = bytes.size();
	for (const auto &vector : vectors)
		total += 8 + 4 * vector.size();
	bytes.reserve(total);
	for (const auto &vector : vectors) {
		if (vector.empty()) {
			put_null(&bytes);
			continue;
		}
		put<int32_t>(&bytes, static_cast<int32_t>(4 + 4 * vector.size()));
		put_vector(&bytes, vector);
	}
	return bytes;
}

std::string multivec_head(size_t rows, size_t dimensions, bool is_half)
{
	std::string bytes;
	put<uint32_t>(&bytes, static_cast<uint32_t>(rows));
	put<uint16_t>(&bytes, static_cast<uint16_t>(dimensions));
	put<uint16_t>(&bytes, is_half ? 1 : 0);
	return bytes;
}

int64_t read_int64(std::string_view bytes)
{
	return get<int64_t>(bytes, 0);
}

double read_float8(std::string_view bytes)
{
	return std::bit_cast<double>(get<uint64_t>(bytes, 0));
}

model::PointId read_point_id(std::string_view bytes)
{
	if (bytes.size() != kPointIdBytes)
		throw model::internal("a value of PostgreSQL is no point_id");
	if (bytes[0] == 0)
		return get<uint64_t>(bytes, 9);
	model::Uuid uuid;
	memcpy(uuid.bytes.data(), bytes.data() + 1, uuid.bytes.size());
	return uuid;
}

std::string read_jsonb(std::string_view bytes)
{
	if (!bytes.starts_with(kJsonbVersion))
		throw model::internal("a value of PostgreSQL is not a jsonb");
	return unescape_json(bytes.substr(1));
}

std::vector<float> read_vector(std::string_view bytes)
{
	std::vector<float> values;
	values.reserve(bytes.size() / 4);
	if (bytes.size() > 4)
		get_floats(bytes.substr(4), &values);
	return values;
}

model::SparseVector read_sparse_vector(std::string_view bytes)
{
	const size_t elements = get<uint32_t>(bytes, 4);
	if (bytes.size() != sparsevec_bytes(elements))
		throw model::internal("a value of PostgreSQL is not a sparsevec");
	model::SparseVector vector;
	vector.indices.reserve(elements);
	vector.values.reserve(elements);
	for (size_t i = 0; i < elements; i++)
		vector.indices.push_back(get<uint32_t>(bytes, kSparseHeadBytes + 4 * i));
	get_floats(bytes.substr(kSparseHeadBytes + 4 * elements), &vector.values);
	return vector;
}

model::MultiVector read_multi_vector(std::string_view bytes)
{
	model::MultiVector vector{get<uint16_t>(bytes, 4), {}};
	const size_t elements = size_t{get<uint32_t>(bytes, 0)} * vector.dimension;
	if (bytes.size() != multivec_bytes(elements))
		throw model::internal("a value of PostgreSQL is not a multivec of single precision");
	vector.values.reserve(elements);
	get_floats(bytes.substr(kMultivecHeadBytes), &vector.values);
	return vector;
}

std::vector<float> read_vector_pieces(std::string_view bytes)
{
	std::vector<float> values;
	constexpr size_t head = 20;
	for (size_t at = head; at + 4 <= bytes.size();) {
		const auto length = static_cast<size_t>(get<uint32_t>(bytes, at));
		get_floats(bytes.substr(at + 8, length - 4), &values);
		at += 4 + length;
	}
	return values;
}

} /* namespace vecext::postgres */
