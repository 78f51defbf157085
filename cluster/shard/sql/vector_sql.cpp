/*
 * vector_sql.cpp: see vector_sql.h.
 */
#include "shard/sql/vector_sql.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <span>

#include "model/error.h"
#include "postgres/own_names.h"
#include "shard/sql/scorer_sql.h"
#include "shard/sql/sparse_sql.h"
#include "shard/sql/wide_sql.h"
#include "vecext/kernels.h"

namespace vecext::shard {

using model::Datatype;
using model::Distance;
using model::VectorParams;

namespace {

Datatype datatype_of(const VectorParams &params)
{
	return params.datatype.value_or(Datatype::kFloat32);
}

/* turbo8 and turbo16 hold values beyond the range of halfvec. */
bool is_half(const VectorParams &params)
{
	const Datatype datatype = datatype_of(params);
	return datatype == Datatype::kFloat16 || datatype == Datatype::kUint8 ||
		   (datatype == Datatype::kTurbo4 && !params.has_full_range);
}

const char *operator_of(const VectorParams &params)
{
	switch (params.distance) {
	case Distance::kEuclid:
		return "<->";
	case Distance::kManhattan:
		return "<+>";
	case Distance::kDot:
		return "<#>";
	case Distance::kCosine:
		return has_own_cosine(params) ? "<=>" : "<#>";
	}
	return "<#>";
}

const char *opclass_of(const VectorParams &params)
{
	switch (params.distance) {
	case Distance::kEuclid:
		return "l2_ops";
	case Distance::kManhattan:
		return "l1_ops";
	case Distance::kDot:
		return "ip_ops";
	case Distance::kCosine:
		return has_own_cosine(params) ? "cosine_ops" : "ip_ops";
	}
	return "ip_ops";
}

/* The operators of multivec would take a query in single precision, but Qdrant rounds it. */
void round_to_float16(std::span<float> values)
{
	make_storable(StoredForm::kFloat16, values);
	std::vector<uint16_t> halves(values.size());
	kernels().f32_to_f16(values.data(), halves.data(), values.size());
	kernels().f16_to_f32(halves.data(), values.data(), values.size());
}

model::MultiVector stored_rows(const VectorParams &params, model::Vector vector)
{
	auto *dense = std::get_if<model::DenseVector>(&vector);
	model::MultiVector multi = dense ? model::MultiVector{static_cast<uint32_t>(params.size), std::move(*dense)}
									 : std::get<model::MultiVector>(std::move(vector));
	for (size_t row = 0; row < multi.rows(); row++)
		make_storable(stored_form_of(params), std::span(multi.values).subspan(row * multi.dimension, multi.dimension));
	if (is_half(params))
		round_to_float16(multi.values);
	return multi;
}

void check_rows_fit(const VectorColumn &column, const model::MultiVector &vector)
{
	if (!column.params.multivector)
		throw model::wrong_input("Conversion between multi and regular vectors failed: vector `" + column.name +
								 "` is not a multivector");
	if (vector.dimension != column.params.size)
		throw model::wrong_dimension(column.params.size, vector.dimension);
	if (vector.values.size() >= model::kMultiVectorLimit)
		throw model::wrong_input("Multivector `" + column.name + "` has " + std::to_string(vector.values.size()) +
								 " values; the limit is " + std::to_string(model::kMultiVectorLimit - 1));
}

std::string dimensions(const VectorParams &params)
{
	return "(" + std::to_string(params.size) + ")";
}

/* Of one vector's code; beyond this a node with many links might not fit a page, and
 * the index's own choice serves better. */
constexpr uint64_t kMaxCodeBytes = 6000;

uint64_t code_bytes(const model::QuantizationConfig &config, uint64_t dimensions)
{
	if (std::holds_alternative<model::ScalarQuantization>(config))
		return dimensions;
	if (const auto *product = std::get_if<model::ProductQuantization>(&config))
		return 4 * dimensions / product->compression;
	if (const auto *turbo = std::get_if<model::TurboQuantization>(&config); turbo && turbo->bits == turbo->kBits8)
		return dimensions;
	return dimensions / 2; /* at most 4 bits */
}

/* RaBitQ codes, which stand for turbo's, know no L1 distance. */
bool has_codes(const model::QuantizationConfig &config, const VectorParams &params)
{
	const bool is_l1 = params.distance == Distance::kManhattan;
	return code_bytes(config, params.size) <= kMaxCodeBytes &&
		   !(is_l1 && std::holds_alternative<model::TurboQuantization>(config));
}

uint64_t rabitq_bits(const model::TurboQuantization &turbo)
{
	constexpr uint64_t bits[] = {1, 2, 2, 4, 8};
	return bits[turbo.bits.value_or(model::TurboQuantization::kBits4)];
}

uint64_t rabitq_bits(const model::BinaryQuantization &binary)
{
	return binary.encoding.value_or(model::BinaryQuantization::kOneBit) == model::BinaryQuantization::kOneBit ? 1 : 2;
}

/* Of the codes that on_disk_options() selects. */
uint64_t on_disk_code_bytes(const model::QuantizationConfig &config, uint64_t dimensions)
{
	if (const auto *turbo = std::get_if<model::TurboQuantization>(&config))
		return dimensions * rabitq_bits(*turbo) / 8;
	const auto *binary = std::get_if<model::BinaryQuantization>(&config);
	return binary ? dimensions * rabitq_bits(*binary) / 8 : code_bytes(config, dimensions);
}

/* Options of an index, as they stand behind others, for each kind of quantization. */
struct QuantizationOptions {
	std::string operator()(const model::ScalarQuantization &scalar) const
	{
		std::string options = ", quantization = scalar";
		if (scalar.quantile)
			options += ", quantile = " + std::to_string(*scalar.quantile);
		return options;
	}

	std::string operator()(const model::ProductQuantization &product) const
	{
		return ", quantization = product, compression = x" + std::to_string(product.compression);
	}

	std::string operator()(const model::BinaryQuantization &binary) const
	{
		constexpr const char *encodings[] = {"one_bit", "two_bits", "one_and_half_bits"};
		constexpr const char *queries[] = {"", "binary", "scalar4", "scalar8"};
		std::string options = ", quantization = binary";
		if (binary.encoding)
			options += std::string(", binary_encoding = ") + encodings[*binary.encoding];
		if (binary.query_encoding.value_or(model::BinaryQuantization::kDefault) != model::BinaryQuantization::kDefault)
			options += std::string(", binary_query_encoding = ") + queries[*binary.query_encoding];
		return options;
	}

	std::string operator()(const model::TurboQuantization &turbo) const
	{
		return ", code_bits = " + std::to_string(rabitq_bits(turbo));
	}
};

/* Of an index that holds only codes and links. It cannot insert rows by binary codes, so these give
 * way to RaBitQ codes of about their size. L1 has scalar codes by default, which may not fit a page. */
std::optional<std::string> on_disk_options(const std::optional<model::QuantizationConfig> &config,
										   const VectorParams &params)
{
	const std::string options = ", layout = compact, exact = heap";
	const bool is_l1 = params.distance == Distance::kManhattan;
	const auto *binary = config ? std::get_if<model::BinaryQuantization>(&*config) : nullptr;
	if (config && !binary && has_codes(*config, params))
		return options + std::visit(QuantizationOptions(), *config);
	if (is_l1)
		return params.size <= kMaxCodeBytes ? std::optional(options) : std::nullopt;
	if (!binary)
		return options;
	return options + ", code_bits = " + std::to_string(rabitq_bits(*binary));
}

struct DenseOperands {
	static constexpr char kConstructorPrefix[] = "vecquery_", kType[] = "vector";

	postgres::Parameters *parameters;

	std::string one(const model::Vector &vector) const
	{
		return parameters->add_vector(std::get<model::DenseVector>(vector));
	}

	std::string list(const std::vector<model::Vector> &vectors) const
	{
		std::vector<std::span<const float>> rows;
		rows.reserve(vectors.size());
		for (const model::Vector &vector : vectors)
			rows.emplace_back(std::get<model::DenseVector>(vector));
		return parameters->add_vectors(rows);
	}
};

struct MultiOperands {
	static constexpr char kConstructorPrefix[] = "vecquery_multi_", kType[] = "multivec";

	postgres::Parameters *parameters;

	std::string one(const model::Vector &vector) const
	{
		return parameters->add_multi_vector(std::get<model::MultiVector>(vector));
	}

	std::string list(const std::vector<model::Vector> &vectors) const
	{
		std::vector<const model::MultiVector *> examples;
		examples.reserve(vectors.size());
		for (const model::Vector &vector : vectors)
			examples.push_back(&std::get<model::MultiVector>(vector));
		return parameters->add_multi_vectors(examples);
	}
};

size_t rows_of(const model::Vector &vector)
{
	const auto *multi = std::get_if<model::MultiVector>(&vector);
	return multi ? multi->rows() : 1;
}

bool is_halfvec(const VectorParams &params)
{
	return is_half(params) && !is_wide(params) && !params.multivector;
}

std::string dense_index_sql(const char *method, const VectorColumn &vector)
{
	return fmt::format("USING {} ({} {}_{})", method, vector.column, is_half(vector.params) ? "halfvec" : "vector",
					   opclass_of(vector.params));
}

/* Where Qdrant builds a graph for each tenant, one graph serves them all. Unset if there is none. */
std::optional<uint64_t> graph_m(const model::HnswConfig &hnsw)
{
	const uint64_t links = hnsw.m > 0 ? hnsw.m : hnsw.payload_m.value_or(0);
	return links == 0 ? std::nullopt : std::optional(std::clamp<uint64_t>(links, 2, 100));
}

template <class Settings> bool is_cold(const Settings &settings)
{
	return settings.memory ? settings.memory == model::Memory::kCold : settings.on_disk.value_or(false);
}

} /* namespace */

bool has_own_cosine(const VectorParams &params)
{
	return params.distance == Distance::kCosine && (params.keeps_length || datatype_of(params) == Datatype::kUint8);
}

StoredForm stored_form_of(const VectorParams &params)
{
	if (datatype_of(params) == Datatype::kUint8)
		return StoredForm::kBytes;
	if (params.distance == Distance::kCosine && !params.keeps_length)
		return StoredForm::kUnit;
	return datatype_of(params) == Datatype::kFloat16 && !is_wide(params) ? StoredForm::kFloat16 : StoredForm::kPlain;
}

/* With fewer dimensions a code is no smaller than its vector. */
bool leaves_vectors_on_disk(const VectorParams &params)
{
	constexpr uint64_t kFewestDimensions = 24;
	return is_cold(params) && params.size >= kFewestDimensions;
}

bool allows_lists(const VectorParams &params, const model::HnswConfig &hnsw)
{
	return leaves_vectors_on_disk(params) && (!hnsw.memory || is_cold(hnsw)) &&
		   params.distance != Distance::kManhattan && !params.multivector && !is_wide(params);
}

bool suits_lists(const VectorParams &params, const model::HnswConfig &hnsw)
{
	return allows_lists(params, hnsw) && is_cold(hnsw);
}

/* A bulk load with m = 0 will probably get the default. */
uint64_t on_disk_node_bytes(const VectorColumn &vector, const std::optional<model::QuantizationConfig> &quantization)
{
	constexpr uint64_t kHeaderBytes = 112, kBytesPerM = 8, kDefaultM = 16;
	const auto &config = vector.params.quantization ? vector.params.quantization : quantization;
	const uint64_t dimensions = vector.params.size;
	return kHeaderBytes + kBytesPerM * graph_m(vector.hnsw).value_or(kDefaultM) +
		   (config && has_codes(*config, vector.params) ? on_disk_code_bytes(*config, dimensions) : dimensions / 2);
}

bool is_wide(const VectorParams &params)
{
	return params.size > kPieceDimensions;
}

size_t pieces_of(const VectorParams &params)
{
	return (params.size + kPieceDimensions - 1) / kPieceDimensions;
}

std::string column_type(const VectorColumn &vector)
{
	if (vector.sparse)
		return "sparsevec";
	const VectorParams &params = vector.params;
	if (params.multivector)
		return "multivec(" + std::to_string(params.size) + (is_half(params) ? ", half)" : ")");
	if (is_wide(params))
		return "vector[]";
	return (is_half(params) ? "halfvec" : "vector") + dimensions(params);
}

std::string to_column(const VectorParams &params, const std::string &vector)
{
	return is_halfvec(params) ? vector + "::" + postgres::type_sql("halfvec") : vector;
}

std::string from_column(const VectorParams &params, const std::string &column)
{
	if (params.multivector && is_half(params))
		return column + "::" + postgres::type_sql("multivec") + dimensions(params);
	return is_halfvec(params) ? column + "::" + postgres::type_sql("vector") : column;
}

std::string distance_sql(const VectorParams &params, const std::string &column, const VectorScorer &scorer,
						 Evaluated evaluated, postgres::Parameters *parameters)
{
	if (const auto *context = std::get_if<Context>(&scorer); context && context->positive.empty())
		return "(CASE WHEN " + column + " IS NOT NULL THEN 0::float8 END)"; /* a sum over no pairs */
	if (is_wide(params))
		return wide_distance_sql(params, column, scorer, parameters);
	std::string query = params.multivector ? std::visit(ScorerSql<MultiOperands>{{parameters}, parameters}, scorer)
										   : std::visit(ScorerSql<DenseOperands>{{parameters}, parameters}, scorer);
	if (std::holds_alternative<model::Vector>(scorer))
		query = to_column(params, query);
	else if (evaluated == Evaluated::kOnce)
		query = "(SELECT " + query + ")";
	return "(" + column + postgres::own_operator(operator_of(params)) + query + ")";
}

bool higher_is_better(Distance distance)
{
	return distance == Distance::kCosine || distance == Distance::kDot;
}

bool is_descending(const VectorParams &params, const VectorScorer &scorer)
{
	return !std::holds_alternative<model::Vector>(scorer) || higher_is_better(params.distance);
}

float score_of(const VectorParams &params, const VectorScorer &scorer, double distance)
{
	const auto *query = std::get_if<model::Vector>(&scorer);
	if (!query)
		return std::isnan(distance) ? 0 : static_cast<float>(0 - distance);
	if (has_own_cosine(params))
		return std::isnan(distance) ? 0 : static_cast<float>(static_cast<double>(rows_of(*query)) - distance);
	const auto value = static_cast<float>(distance);
	return higher_is_better(params.distance) ? 0 - value : value; /* no negative zero */
}

/* Clamping, as for float16, would turn a vector that Qdrant keeps. */
void check_turbo4_range(const model::DenseVector &vector)
{
	constexpr float kRoundsToInfinity = 65520;
	for (const float value : vector)
		if (std::isfinite(value) && std::abs(value) >= kRoundsToInfinity)
			throw model::wrong_input(fmt::format(
				"The value {} is out of range for the datatype turbo4 of a vector from before version 0.3.0, "
				"which holds -65504 to 65504. Restore a snapshot of the collection under a new name",
				value));
}

model::DenseVector as_stored(const VectorParams &params, model::DenseVector vector)
{
	if (vector.size() != params.size)
		throw model::wrong_dimension(params.size, vector.size());
	make_storable(stored_form_of(params), vector);
	if (params.datatype == Datatype::kTurbo4 && is_halfvec(params))
		check_turbo4_range(vector);
	return vector;
}

void check_storable(const std::string &name, const VectorParams &params)
{
	if (params.multivector && is_wide(params))
		throw model::wrong_input("Multivector `" + name + "` has rows of " + std::to_string(params.size) +
								 " dimensions; the limit is " + std::to_string(kPieceDimensions));
}

void check_fits(const VectorColumn &column, const model::Vector &vector)
{
	if (std::holds_alternative<model::InferenceInput>(vector))
		throw model::unsupported("Inference");
	if (const auto *multi = std::get_if<model::MultiVector>(&vector))
		return check_rows_fit(column, *multi);
	if (std::holds_alternative<model::SparseVector>(vector) != column.sparse.has_value())
		throw model::wrong_input("Conversion between sparse and regular vectors failed: vector `" + column.name +
								 "` is " + (column.sparse ? "sparse" : "dense"));
	if (const auto *dense = std::get_if<model::DenseVector>(&vector); dense && dense->size() != column.params.size)
		throw model::wrong_dimension(column.params.size, dense->size());
	const auto *sparse = std::get_if<model::SparseVector>(&vector);
	if (sparse && column.sparse_dimensions > 0 && !sparse->indices.empty() &&
		sparse->indices.back() >= column.sparse_dimensions)
		throw model::wrong_input(fmt::format("Sparse vector `{}` has the index {}, but its column has {} dimensions",
											 column.name, sparse->indices.back(), column.sparse_dimensions));
}

model::Vector as_stored(const VectorColumn &column, model::Vector vector)
{
	check_fits(column, vector);
	if (column.sparse)
		return as_sparsevec(column.name, std::get<model::SparseVector>(std::move(vector)));
	if (column.params.multivector)
		return stored_rows(column.params, std::move(vector));
	return as_stored(column.params, std::get<model::DenseVector>(std::move(vector)));
}

std::string replacement_sql(const std::string &column, const std::string &value)
{
	return fmt::format("CASE WHEN record_image_eq(ROW(t.{0}), ROW({1})) THEN t.{0} ELSE {1} END", column, value);
}

std::optional<std::string> scan_index_sql(const VectorColumn &vector)
{
	if (vector.varies_in_size() || is_wide(vector.params) || has_own_cosine(vector.params))
		return std::nullopt;
	return dense_index_sql("hnsw", vector) + " WITH (ef_construction = 8, m = 4, exact_search = on)";
}

std::optional<std::string> index_sql(const VectorColumn &vector,
									 const std::optional<model::QuantizationConfig> &quantization)
{
	if (vector.sparse)
		return "USING inverted (" + vector.column + " sparsevec_ip_ops)";
	const uint64_t m = graph_m(vector.hnsw).value_or(0);
	if (m == 0 || is_wide(vector.params))
		return std::nullopt;
	if (vector.params.multivector) {
		if (!higher_is_better(vector.params.distance))
			return std::nullopt;
		return "USING inverted (" + vector.column + " multivec_" + opclass_of(vector.params) + ")";
	}
	if (vector.params.has_lists)
		return dense_index_sql("inverted", vector);
	const uint64_t ef = std::clamp<uint64_t>(vector.hnsw.ef_construct, std::max<uint64_t>(4, 2 * m), 1000);
	std::string sql = fmt::format("{} WITH (m = {}, ef_construction = {}", dense_index_sql("hnsw", vector), m, ef);
	const auto &config = vector.params.quantization ? vector.params.quantization : quantization;
	if (const auto options =
			leaves_vectors_on_disk(vector.params) ? on_disk_options(config, vector.params) : std::nullopt)
		sql += *options;
	else if (config && has_codes(*config, vector.params))
		sql += std::visit(QuantizationOptions(), *config);
	return sql + ")";
}

uint64_t bytes_of(const VectorParams &params)
{
	switch (datatype_of(params)) {
	case Datatype::kFloat32:
		return params.size * 4;
	case Datatype::kFloat16:
	case Datatype::kTurbo16:
		return params.size * 2;
	case Datatype::kUint8:
	case Datatype::kTurbo8:
		return params.size;
	case Datatype::kTurbo4:
		return (params.size + 1) / 2;
	}
	return params.size * 4;
}

uint64_t stored_bytes_of(const VectorParams &params)
{
	return params.size * (is_half(params) && !is_wide(params) ? 2 : 4);
}

} /* namespace vecext::shard */
