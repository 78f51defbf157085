/*
 * config_fields.h: the fields of configurations, each listed once, under its name in
 * Qdrant's API and with its bounds. The stored form, the REST writer and the readers of REST,
 * gRPC and the settings are visitors of these lists. Requests lay out whole collections and
 * vectors differently in each API, so there the readers use single fields by their constants.
 *
 * describe(a, value) calls a(ConfigField, member) for each field; what is unset in an
 * std::optional is left out by a writer. Where forms differ between codecs, a has a
 * member for it:
 *
 *   nullable(name, optional)          the API shows what is unset as null
 *   constant(name, word)              a word that is always the same
 *   compression(name, number)         4 or "x4"
 *   multivector(optional)             named differently
 *   alternative<T>(name, variant)     one kind of QuantizationConfig
 *   texts(name, metadata)             values are JSON already
 *   stopwords, stemmer(name, optional)  several spellings
 *   scoring(name, bool)               an object in answers, left out when false
 */
#pragma once

#include <concepts>
#include <span>
#include <string_view>
#include <type_traits>

#include "model/collection_config.h"
#include "model/config_field.h"
#include "model/payload_index.h"
#include "model/quota.h"

namespace vecext::model {

/* V is T, const or not: lists serve readers and writers. */
template <class V, class T>
concept Of = std::same_as<std::remove_const_t<V>, T>;

/* ---- words of enums, in their order ---- */

template <class E> struct Names;
template <> struct Names<Distance> {
	static constexpr std::string_view list[] = {"Cosine", "Euclid", "Dot", "Manhattan"};
};
template <> struct Names<Datatype> {
	static constexpr std::string_view list[] = {"float32", "float16", "uint8", "turbo4", "turbo8", "turbo16"};
};
template <> struct Names<Memory> {
	static constexpr std::string_view list[] = {"cold", "cached", "pinned"};
};
template <> struct Names<Modifier> {
	static constexpr std::string_view list[] = {"none", "idf"};
};
template <> struct Names<ShardingMethod> {
	static constexpr std::string_view list[] = {"auto", "custom"};
};
template <> struct Names<IndexingAlgorithm> {
	static constexpr std::string_view list[] = {"auto", "hnsw"};
};
template <> struct Names<IndexingEffort> {
	static constexpr std::string_view list[] = {"low", "medium", "high", "xhigh"};
};
template <> struct Names<RescoringStrategy> {
	static constexpr std::string_view list[] = {"auto", "by_segment", "by_shard"};
};
template <> struct Names<BinaryQuantization::Encoding> {
	static constexpr std::string_view list[] = {"one_bit", "two_bits", "one_and_half_bits"};
};
template <> struct Names<BinaryQuantization::QueryEncoding> {
	static constexpr std::string_view list[] = {"default", "binary", "scalar4bits", "scalar8bits"};
};
template <> struct Names<TurboQuantization::Bits> {
	static constexpr std::string_view list[] = {"bits1", "bits1_5", "bits2", "bits4", "bits8"};
};
template <> struct Names<MultiVectorComparator> {
	static constexpr std::string_view list[] = {"max_sim"};
};
template <> struct Names<PayloadFieldType> {
	static constexpr std::string_view list[] = {"keyword", "integer", "float",    "geo",
												"text",    "bool",    "datetime", "uuid"};
};
template <> struct Names<Tokenizer> {
	static constexpr std::string_view list[] = {"word", "whitespace", "prefix", "multilingual", "code"};
};

template <class Enum> constexpr std::string_view word_of(Enum value)
{
	return Names<Enum>::list[static_cast<size_t>(value)];
}

/* Sparse vectors lack the turbo datatypes. Vectors and payloads cannot be pinned. */
inline constexpr auto kSparseDatatypeWords = std::span(Names<Datatype>::list).first<3>();
inline constexpr auto kStorageMemoryWords = std::span(Names<Memory>::list).first<2>();

inline constexpr std::string_view kCompressionWords[] = {"x4", "x8", "x16", "x32", "x64"};

constexpr uint32_t compression_of_word(size_t place)
{
	return 4u << place;
}

/* ---- fields ---- */

inline constexpr ConfigField kVectorSizeField = field_between("size", 1, 65536);
inline constexpr ConfigField kShardNumberField = field_from("shard_number", 1);
inline constexpr ConfigField kReplicationFactorField = field_from("replication_factor", 1);
inline constexpr ConfigField kWriteConsistencyField = field_from("write_consistency_factor", 1);

template <class A, class V>
	requires Of<V, HnswConfig> || Of<V, HnswConfigDiff>
void describe(A &a, V &v)
{
	constexpr double kLargestDefault = 10000;
	a(ConfigField("m").but(FieldSource::kSettings, {0, kLargestDefault}), v.m);
	a(field_from("ef_construct", 4).but(FieldSource::kSettings, {4, kLargestDefault}), v.ef_construct);
	a(ConfigField("full_scan_threshold").also("full_scan_threshold_kb").but(FieldSource::kRest, {10}),
	  v.full_scan_threshold);
	a("max_indexing_threads", v.max_indexing_threads);
	a(ConfigField("payload_m").but(FieldSource::kSettings, {0, kLargestDefault}), v.payload_m);
	a("on_disk", v.on_disk), a("inline_storage", v.inline_storage), a("memory", v.memory);
	a("indexing_algorithm", v.indexing_algorithm), a("indexing_effort", v.indexing_effort);
}

template <class A, Of<ScalarQuantization> V> void describe(A &a, V &v)
{
	a.constant("type", "int8"), a(field_between("quantile", 0.5, 1), v.quantile);
	a("always_ram", v.always_ram), a("memory", v.memory);
}

template <class A, Of<ProductQuantization> V> void describe(A &a, V &v)
{
	a.compression("compression", v.compression), a("always_ram", v.always_ram), a("memory", v.memory);
}

template <class A, Of<BinaryQuantization> V> void describe(A &a, V &v)
{
	a("encoding", v.encoding), a("query_encoding", v.query_encoding), a("always_ram", v.always_ram);
	a("memory", v.memory);
}

template <class A, Of<TurboQuantization> V> void describe(A &a, V &v)
{
	a("bits", v.bits), a("always_ram", v.always_ram), a("memory", v.memory);
}

template <class A, Of<QuantizationConfig> V> void describe(A &a, V &v)
{
	a.template alternative<ScalarQuantization>("scalar", v);
	a.template alternative<ProductQuantization>("product", v);
	a.template alternative<BinaryQuantization>("binary", v);
	a.template alternative<TurboQuantization>("turbo", v);
}

template <class A, Of<VectorParams> V> void describe(A &a, V &v)
{
	a(kVectorSizeField, v.size), a("distance", v.distance), a("hnsw_config", v.hnsw);
	a("quantization_config", v.quantization), a("on_disk", v.on_disk), a("memory", v.memory);
	a("datatype", v.datatype), a.multivector(v.multivector);
}

template <class A, Of<SparseIndexParams> V> void describe(A &a, V &v)
{
	a("full_scan_threshold", v.full_scan_threshold), a("on_disk", v.on_disk), a("memory", v.memory);
	a("datatype", v.datatype);
}

template <class A, Of<SparseVectorParams> V> void describe(A &a, V &v)
{
	a("index", v.index), a("modifier", v.modifier);
}

template <class A, class V>
	requires Of<V, OptimizersConfig> || Of<V, OptimizersConfigDiff>
void describe(A &a, V &v)
{
	a(field_between("deleted_threshold", 0, 1), v.deleted_threshold);
	a(field_from("vacuum_min_vector_number", 100), v.vacuum_min_vector_number);
	a("default_segment_number", v.default_segment_number);
	a.nullable(field_from("max_segment_size", 1).also("max_segment_size_kb").but(FieldSource::kSettings, {0}),
			   v.max_segment_size);
	a.nullable(ConfigField("memmap_threshold").also("memmap_threshold_kb"), v.memmap_threshold);
	a.nullable(ConfigField("indexing_threshold").also("indexing_threshold_kb"), v.indexing_threshold);
	a("flush_interval_sec", v.flush_interval_sec), a.nullable("max_optimization_threads", v.max_optimization_threads);
	a(ConfigField("prevent_unoptimized").api_only(), v.prevent_unoptimized);
}

template <class A, class V>
	requires Of<V, WalConfig> || Of<V, WalConfigDiff>
void describe(A &a, V &v)
{
	a(field_from("wal_capacity_mb", 1), v.wal_capacity_mb), a("wal_segments_ahead", v.wal_segments_ahead);
	a(field_from("wal_retain_closed", 1).but(FieldSource::kRest, {0}), v.wal_retain_closed);
}

template <class A, Of<StrictModeMultivector> V> void describe(A &a, V &v)
{
	a(field_from("max_vectors", 1), v.max_vectors);
}

template <class A, Of<StrictModeSparse> V> void describe(A &a, V &v)
{
	a(field_from("max_length", 1), v.max_length);
}

template <class A, Of<StrictModeConfig> V> void describe(A &a, V &v)
{
	a("enabled", v.enabled), a("unindexed_filtering_retrieve", v.unindexed_filtering_retrieve);
	a("unindexed_filtering_update", v.unindexed_filtering_update), a("search_allow_exact", v.search_allow_exact);
	a(field_from("max_query_limit", 1), v.max_query_limit), a(field_from("max_timeout", 1), v.max_timeout);
	a("search_max_hnsw_ef", v.search_max_hnsw_ef), a("upsert_max_batchsize", v.upsert_max_batchsize);
	a("search_max_batchsize", v.search_max_batchsize);
	a("max_collection_vector_size_bytes", v.max_collection_vector_size_bytes);
	a(field_from("read_rate_limit", 1), v.read_rate_limit), a(field_from("write_rate_limit", 1), v.write_rate_limit);
	a("max_collection_payload_size_bytes", v.max_collection_payload_size_bytes);
	a(field_from("max_points_count", 1), v.max_points_count), a("filter_max_conditions", v.filter_max_conditions);
	a("condition_max_size", v.condition_max_size), a("max_payload_index_count", v.max_payload_index_count);
	a(field_between("max_resident_memory_percent", 1, 100).api_only(), v.max_resident_memory_percent);
	a(ConfigField("search_max_oversampling").but(FieldSource::kSettings, {0, 1e9}), v.search_max_oversampling);
	a("multivector_config", v.multivector_config), a("sparse_config", v.sparse_config);
	a("require_tenant_filter", v.require_tenant_filter);
}

template <class A, class V>
	requires Of<V, PayloadStorageParams> || Of<V, IdTrackerParams>
void describe(A &a, V &v)
{
	a("memory", v.memory);
}

template <class A, Of<CollectionConfig> V> void describe(A &a, V &v)
{
	a("vectors", v.vectors), a("sparse_vectors", v.sparse_vectors), a(kShardNumberField, v.shard_number);
	a(kReplicationFactorField, v.replication_factor), a(kWriteConsistencyField, v.write_consistency_factor);
	a("read_fan_out_factor", v.read_fan_out_factor), a("read_fan_out_delay_ms", v.read_fan_out_delay_ms);
	a("sharding_method", v.sharding_method), a("on_disk_payload", v.on_disk_payload), a("payload", v.payload);
	a("hnsw_config", v.hnsw), a("optimizer_config", v.optimizers), a("wal_config", v.wal);
	a("quantization_config", v.quantization), a("strict_mode_config", v.strict_mode);
	a.texts("metadata", v.metadata), a("has_metadata", v.has_metadata);
	a("had_sparse_vectors", v.had_sparse_vectors), a("has_ef_construct", v.hnsw.has_ef_construct);
	a("id_tracker", v.id_tracker), a("rescoring_strategy", v.rescoring_strategy);
	a("created_at_micros", v.created_at_micros);
}

template <class A, Of<Stopwords> V> void describe(A &a, V &v)
{
	a("languages", v.languages), a("custom", v.custom);
}

template <class A, Of<TextIndexParams> V> void describe(A &a, V &v)
{
	a("tokenizer", v.tokenizer), a("lowercase", v.lowercase), a("ascii_folding", v.ascii_folding);
	a("phrase_matching", v.phrase_matching), a("min_token_len", v.min_token_len), a("max_token_len", v.max_token_len);
	a(field_between("tokenizer_version", 1, 3), v.tokenizer_version);
	a.stopwords("stopwords", v.stopwords), a.stemmer("stemmer", v.stemmer), a.scoring("scoring", v.scoring);
}

template <class A, Of<PayloadFieldSchema> V> void describe(A &a, V &v)
{
	a("type", v.type), a("is_tenant", v.is_tenant), a("is_principal", v.is_principal), a("on_disk", v.on_disk);
	a("lookup", v.lookup), a("range", v.range), a("prefix", v.prefix), a("enable_hnsw", v.enable_hnsw);
	a("memory", v.memory), a("nested", v.nested);
	if (v.type == PayloadFieldType::kText)
		describe(a, v.text);
}

template <class A, Of<QuotaConfig> V> void describe(A &a, V &v)
{
	a("enabled", v.enabled);
	a(field_between("max_resident_memory_percent", 1, 100), v.max_resident_memory_percent);
	a(field_between("max_disk_usage_percent", 1, 100), v.max_disk_usage_percent);
	a(field_between("release_margin_percent", 0, 100), v.release_margin_percent);
}

} /* namespace vecext::model */
