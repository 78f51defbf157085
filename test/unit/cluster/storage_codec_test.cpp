/*
 * storage_codec_test.cpp: filters as SQL, values in binary, vectors as columns, and
 * the JSON of the catalog.
 */
#include <gtest/gtest.h>

#include <cmath>

#include "model/error.h"
#include "model/stored_json.h"
#include "postgres/sql_text.h"
#include "shard/sql/filter_sql.h"
#include "shard/routing/shard_holder.h"
#include "shard/sql/vector_sql.h"

namespace vecext {
namespace {

using model::Distance;

model::Condition equals(const std::string &key, std::variant<std::string, int64_t, bool> value)
{
	model::FieldCondition condition;
	condition.key = key;
	condition.match = model::MatchValue{std::move(value)};
	return condition;
}

std::string sql_of(const model::Filter &filter, const shard::ShardSchema &schema = {})
{
	postgres::Parameters parameters({1, 2});
	return shard::filter_sql(filter, schema, &parameters);
}

std::string test_sql(const std::string &path, const std::string &test, int parameter,
					 const std::string &schema = "NULL")
{
	return "public.payload_test((t.payload)::jsonb, ('" + path + "')::text, ('" + test + "')::text, $" +
		   std::to_string(parameter) + "::jsonb, (" + schema + ")::jsonb)";
}

TEST(FilterSql, ClausesAreAndOrNot)
{
	EXPECT_EQ(sql_of({}), "true");
	EXPECT_EQ(sql_of({{equals("a", true)}, {}, {}, {}}), test_sql("a", "match_bool", 1));
	EXPECT_EQ(
		sql_of(
			{{equals("a", int64_t(1))}, {equals("b", true), equals("c", true)}, {equals("d", std::string("x"))}, {}}),
		"(" + test_sql("a", "match_integer", 1) + " AND NOT " + test_sql("d", "match_keyword", 2) + " AND (" +
			test_sql("b", "match_bool", 3) + " OR " + test_sql("c", "match_bool", 4) + "))");
	const auto at_least = [](uint64_t count) {
		return sql_of({{}, {}, {}, model::MinShould{{equals("a", true), model::HasVectorCondition{"v"}}, count}});
	};
	EXPECT_EQ(at_least(1), "(" + test_sql("a", "match_bool", 1) + " OR false)");
	EXPECT_EQ(at_least(2), "(" + test_sql("a", "match_bool", 1) + " AND false)");
	EXPECT_EQ(at_least(3), "false");
	const model::HasVectorCondition never{"v"};
	EXPECT_EQ(sql_of({{}, {}, {}, model::MinShould{{never, never, never}, 2}}),
			  "(((false)::int + (false)::int + (false)::int) >= $1::bigint)");
}

TEST(FilterSql, ValuesAreParametersAndPathsAreQuoted)
{
	postgres::Parameters parameters({1, 2});
	const model::Filter filter{{equals("it's.\"a b\"", std::string("va'l\"ue\n"))}, {}, {}, {}};
	EXPECT_EQ(shard::filter_sql(filter, {}, &parameters), test_sql("it''s.\"a b\"", "match_keyword", 1));
	EXPECT_EQ(parameters.value(0), "\x01\"va'l\\\"ue\\u000a\"");
}

TEST(FilterSql, SeveralTestsOfAFieldAreAlternatives)
{
	model::FieldCondition condition;
	condition.key = "a";
	condition.match = model::MatchAny{{}, {1, 2}};
	condition.range = model::NumberRange{0.5, {}, {}, 1e300};
	EXPECT_EQ(sql_of({{condition}, {}, {}, {}}),
			  "(" + test_sql("a", "any_integer", 1) + " OR " + test_sql("a", "range", 2) + ")");
	condition.values_count = model::ValuesCount{1, {}, {}, {}};
	EXPECT_EQ(sql_of({{condition}, {}, {}, {}}), test_sql("a", "values_count", 1));
}

TEST(FilterSql, NestedFiltersAreJson)
{
	model::FieldCondition range;
	range.key = "k";
	range.range = model::DatetimeRange{{}, "2020-01-01", {}, {}};
	model::FieldCondition text;
	text.key = "t";
	text.match = model::MatchText{model::MatchText::kPhrase, "a b"};
	const model::Filter filter{{range}, {text}, {model::IsNullCondition{"n"}}, {}};
	EXPECT_EQ(shard::filter_json(filter),
			  "{\"must\":[{\"key\":\"k\",\"range\":{\"gte\":\"2020-01-01\"}}],\"should\":[{\"key\":"
			  "\"t\",\"match\":{\"phrase\":\"a b\"}}],\"must_not\":[{\"is_null\":{\"key\":\"n\"}}]}");
}

TEST(FilterSql, NestedConditionsNameTheIndexesThatMatter)
{
	shard::ShardSchema schema;
	schema.payload_indexes["o[].plain"] = {};
	for (const char *path : {"o[].a", "o[].b", "o[].unused"}) {
		model::PayloadFieldSchema &index = schema.payload_indexes[path].schema;
		index.has_params = true;
		index.nested = "o[]";
	}
	const std::string text = "x";
	const model::Filter inner{{equals("a", text)}, {}, {equals("b", text), equals("plain", text)}, {}};
	const model::NestedCondition nested{"o", std::make_shared<model::Filter>(inner)};
	EXPECT_EQ(sql_of({{nested}, {}, {}, {}}, schema),
			  test_sql("o", "nested", 1,
					   R"('{"o[].a":{"type":"keyword","nested":"o[]"},)"
					   R"("o[].b":{"type":"keyword","nested":"o[]","demanded":false}}')"));
}

TEST(Binary, PointIds)
{
	for (const model::PointId &id : {model::PointId(uint64_t(0)), model::PointId(UINT64_MAX),
									 model::PointId(*model::parse_uuid("936da01f-9abd-4d9d-80c7-02af85c822a8"))}) {
		postgres::Parameters parameters({1, 2});
		EXPECT_EQ(parameters.add_point_id(id), "$1::public.point_id");
		EXPECT_EQ(postgres::read_point_id(parameters.value(0)), id);
	}
	EXPECT_THROW(postgres::read_point_id("short"), model::Error);
}

TEST(Binary, Vectors)
{
	postgres::Parameters parameters({1, 2});
	const std::vector<float> values = {1.5f, -0.0f, 3e38f};
	parameters.add_vector(values);
	EXPECT_EQ(postgres::read_vector(parameters.value(0)), values);
	const std::vector<std::span<const float>> pieces = {values, values};
	parameters.add_vectors(pieces);
	EXPECT_EQ(postgres::read_vector_pieces(parameters.value(1)).size(), 6u);
}

TEST(SqlText, NamesAreBoundedAtCharacters)
{
	EXPECT_EQ(postgres::quote_identifier("a\"b"), "\"a\"\"b\"");
	EXPECT_EQ(postgres::quote_literal("a'b\\"), "'a''b\\'");
	const std::string umlauts = [] {
		std::string text = "x";
		for (int i = 0; i < 40; i++)
			text += "ä";
		return text;
	}();
	const std::string bounded = postgres::bounded_name(umlauts);
	EXPECT_LE(bounded.size(), 63u);
	EXPECT_EQ(bounded.substr(0, bounded.find('~')), umlauts.substr(0, 51));
	EXPECT_NE(bounded, postgres::bounded_name(umlauts + "ä"));
	EXPECT_EQ(postgres::bounded_name("short"), "short");
}

TEST(VectorSql, StoredForm)
{
	model::VectorParams params;
	params.size = 2;
	EXPECT_FLOAT_EQ(shard::as_stored(params, {3, 4})[0], 0.6f);
	EXPECT_EQ(shard::as_stored(params, {0, 0}), (model::DenseVector{0, 0}));
	EXPECT_EQ(shard::as_stored(params, {1.0000001f, 0})[0], 1.0000001f); /* near enough to one */
	EXPECT_THROW(shard::as_stored(params, {1}), model::Error);
	params.datatype = model::Datatype::kUint8;
	EXPECT_EQ(shard::as_stored(params, {-1, 300.7f}), (model::DenseVector{0, 255}));
}

TEST(VectorSql, IndexesFollowTheConfiguration)
{
	shard::VectorColumn vector;
	vector.column = "v1";
	vector.params.size = 8;
	EXPECT_EQ(*shard::index_sql(vector, {}), "USING hnsw (v1 vector_ip_ops) WITH (m = 16, ef_construction = 100)");
	EXPECT_EQ(*shard::index_sql(vector, model::ScalarQuantization{0.5f, true, {}}),
			  "USING hnsw (v1 vector_ip_ops) WITH (m = 16, ef_construction = 100, quantization = scalar, quantile = "
			  "0.500000)");
	vector.params.quantization = model::TurboQuantization{}; /* goes before the collection's */
	EXPECT_EQ(*shard::index_sql(vector, model::ScalarQuantization{}),
			  "USING hnsw (v1 vector_ip_ops) WITH (m = 16, ef_construction = 100, code_bits = 4)");
	vector.params.size = 16000; /* whose codes of 4 bits fit no page */
	EXPECT_EQ(*shard::index_sql(vector, {}), "USING hnsw (v1 vector_ip_ops) WITH (m = 16, ef_construction = 100)");
	vector.hnsw.m = 0;
	EXPECT_FALSE(shard::index_sql(vector, {}));
	vector.hnsw.m = 100;
	vector.params.distance = Distance::kManhattan;
	vector.params.datatype = model::Datatype::kFloat16;
	EXPECT_EQ(*shard::index_sql(vector, {}), "USING hnsw (v1 halfvec_l1_ops) WITH (m = 100, ef_construction = 200)");
	vector.params.size = 16001;
	EXPECT_FALSE(shard::index_sql(vector, {}));
	EXPECT_EQ(shard::column_type(vector), "vector[]");
}

TEST(StoredJson, ConfigurationsComeBack)
{
	model::CollectionConfig config;
	model::VectorParams &params = config.vectors["a\"b"];
	params.size = 3;
	params.hnsw.emplace().payload_m = 7;
	params.quantization =
		model::BinaryQuantization{model::BinaryQuantization::kTwoBits, {}, true, model::Memory::kCold};
	config.optimizers.indexing_threshold.reset();
	config.strict_mode.emplace().sparse_config = {{"s", {5}}};
	config.metadata["k"] = "[1.0,\"x\"]";
	const std::string json = model::to_stored_json(config);
	const model::CollectionConfig read = model::collection_config_from(json);
	EXPECT_EQ(model::to_stored_json(read), json);
	EXPECT_EQ(read.vectors, config.vectors);
	EXPECT_FALSE(read.optimizers.indexing_threshold);
	EXPECT_EQ(read.metadata, config.metadata);
	EXPECT_THROW(model::collection_config_from("{\"shard_number\": \"x\"}"), model::Error);
}

TEST(StoredJson, FieldSchemasComeBack)
{
	model::PayloadFieldSchema plain;
	plain.type = model::PayloadFieldType::kGeo;
	EXPECT_EQ(model::to_stored_json(plain), "\"geo\"");
	EXPECT_EQ(model::payload_field_schema_from("\"geo\""), plain);
	model::PayloadFieldSchema text;
	text.type = model::PayloadFieldType::kText;
	text.has_params = true;
	text.text.tokenizer = model::Tokenizer::kPrefix;
	text.text.stopwords = model::Stopwords{{"english"}, {}, true};
	text.text.stemmer = model::Stemmer{false, "german"};
	EXPECT_EQ(model::payload_field_schema_from(model::to_stored_json(text)), text);
}

/* The shards, of four, of 20 consecutive numbers and of the UUIDs whose bytes are all 0, all 1, ... all 9. */
std::string shards_on_ring(model::RingVersion version, uint64_t first)
{
	const shard::HashRing ring(version, {0, 1, 2, 3});
	std::string shards;
	for (uint64_t id = first; id < first + 20; id++)
		shards += std::to_string(ring.shard_of(id));
	shards += ' ';
	for (unsigned char byte = 0; byte < 10; byte++) {
		model::Uuid id{};
		id.bytes.fill(byte);
		shards += std::to_string(ring.shard_of(id));
	}
	return shards;
}

TEST(HashRing, PlacesPointsAsQdrantDoes)
{
	EXPECT_EQ(shards_on_ring(model::RingVersion::kQdrant, 0), "23232022311230320110 2010132113");
}

/* The numbers below 100 hash exactly as the places of shard 0 do. */
TEST(HashRing, KeepsThePlacesOfTheFirstRelease)
{
	EXPECT_EQ(shards_on_ring(model::RingVersion::kOriginal, 95), "00000201323333323232 1331211101");
}

} /* namespace */
} /* namespace vecext */
