/*
 * rest_codec_test.cpp: request bodies as Qdrant's clients write them, their
 * errors, and the responses that clients read.
 */
#include <gtest/gtest.h>

#include "api/rest/decode.h"
#include "api/rest/decode_shards.h"
#include "api/rest/encode.h"
#include "api/rest/encode_cluster.h"
#include "api/rest/url.h"
#include "model/error.h"

namespace vecext::api::rest {
namespace {

template <class Decode> auto decode_text(const std::string &json, Decode decode)
{
	Body body(json);
	auto request = decode(body.root());
	body.finish();
	return request;
}

/* The error of a body; "" when it is accepted. */
template <class Decode> std::pair<model::ErrorKind, std::string> error_of(const std::string &json, Decode decode)
{
	try {
		decode_text(json, decode);
	} catch (const model::Error &error) {
		return {error.kind(), error.what()};
	}
	return {model::ErrorKind::kInternal, ""};
}

template <class Decode>
void expect_error(const std::string &json, Decode decode, model::ErrorKind kind, const char *part)
{
	const auto [found, text] = error_of(json, decode);
	EXPECT_EQ(found, kind) << json << ": " << text;
	EXPECT_NE(text.find(part), std::string::npos) << json << ": " << text;
}

TEST(RestCodec, NamesThePlaceOfASyntaxError)
{
	const std::pair<std::string, const char *> cases[] = {
		{"{\"a\":\r\n [4, NaN]}", "expected value, found `NaN` at line 2 column 6"},
		{"[-Infinity]", "expected value, found `-Infinity` at line 1 column 2"},
		{"[1,\n2,\n]", "trailing comma at line 3 column 1"},
		{"[1,,2]", "expected value at line 1 column 4"},
		{"[1 2]", "expected `,` or `]` at line 1 column 4"},
		{"{'a': 1}", "key must be a string at line 1 column 2"},
		{"{\"a\" 1}", "expected `:` at line 1 column 6"},
		{"{}\n{}", "trailing characters at line 2 column 1"},
		{"[1e999]", "number `1e999` at line 1 column 2"},
		{"[\"a\nb\"]", "control character in a string at line 1 column 4"},
		{"[\"\\\"\", \"\\ud800\"]", "lone surrogate in the string at line 1 column 8"},
		{"[\"caf\xe9\"]", "invalid UTF-8 in the string at line 1 column 2"},
		{"[\"a", "EOF while parsing a string at line 1 column 3"},
		{"", "EOF while parsing a value at line 1 column 0"},
		{"\uFEFF{}", "byte order mark at line 1 column 1"},
		{std::string(100'000, '['), "recursion limit exceeded at line 1 column 257"},
	};
	for (const auto &[json, wanted] : cases)
		expect_error(json, decode_upsert, model::ErrorKind::kMalformed, wanted);
}

TEST(RestCodec, DiscoversWithAContextThatMayBeNull)
{
	const auto query = decode_text(R"({"query": {"discover": {"target": 1, "context": null}}})", decode_query_request);
	EXPECT_TRUE(std::get<model::DiscoverQuery>(*query.query).context.empty());
	expect_error(R"({"query": {"discover": {"target": 1}}})", decode_query_request, model::ErrorKind::kMalformed,
				 "query.discover: missing field `context`");
}

/* 100,000 empty rows below a name of 100,000 bytes would make a text of 10 GB. */
TEST(RestCodec, TellsOfManyViolationsBriefly)
{
	std::string rows = "[0]";
	for (int i = 0; i < 100'000; i++)
		rows += ",[]";
	std::string name;
	while (name.size() < 100'000)
		name += "\u00e4";
	const auto [kind, text] =
		error_of(R"({"points": [{"id": 1, "vector": {")" + name + R"(": [)" + rows + "]}}]}", decode_upsert);
	EXPECT_EQ(kind, model::ErrorKind::kValidation);
	EXPECT_LT(text.size(), 5000u);
	const std::string begin = "Validation error in JSON body: [points[0].vector." + name.substr(0, 100) + "...[1]: ";
	EXPECT_EQ(text.substr(0, begin.size()), begin);
	EXPECT_TRUE(text.ends_with("; and 199984 more]")) << text;
}

TEST(RestCodec, CreatesCollectionsWithOneOrNamedVectors)
{
	const auto one = decode_text(R"({"vectors": {"size": 4, "distance": "Dot"}})", decode_create_collection);
	ASSERT_EQ(one.vectors.size(), 1u);
	EXPECT_EQ(one.vectors.at("").size, 4u);
	EXPECT_EQ(one.vectors.at("").distance, model::Distance::kDot);

	const auto named = decode_text(
		R"({"vectors": {"a": {"size": 4, "distance": "Cosine", "datatype": "uint8"},
		                "size": {"size": 2, "distance": "Euclid", "quantization": {"turbo": {"bits": "bits2"}}}},
		    "sparse_vectors": {"s": {"modifier": "idf"}}, "optimizer_config": {"max_optimization_threads": "auto"},
		    "metadata": {"note": [1, 2.0, null]}})",
		decode_create_collection);
	ASSERT_EQ(named.vectors.size(), 2u);
	EXPECT_EQ(named.vectors.at("a").datatype, model::Datatype::kUint8);
	EXPECT_TRUE(std::holds_alternative<model::TurboQuantization>(*named.vectors.at("size").quantization));
	EXPECT_EQ(named.sparse_vectors.at("s").modifier, model::Modifier::kIdf);
	EXPECT_FALSE(named.optimizers->max_optimization_threads->threads.has_value());
	EXPECT_EQ(named.metadata->at("note"), "[1,2.0,null]");

	EXPECT_TRUE(decode_text("{}", decode_create_collection).vectors.empty());
}

TEST(RestCodec, NestedFiltersMayAskAboutPoints)
{
	const auto filter = decode_text(R"({"must": {"nested": {"key": "o", "filter": {"must_not":
		[{"has_id": [1]}, {"has_vector": ""}, {"slice": {"total": 2, "index": 1}}]}}}})",
									decode_filter);
	EXPECT_EQ(std::get<model::NestedCondition>(filter.must.at(0)).filter->must_not.size(), 3u);
}

TEST(RestCodec, RefusesNamesOfAliases)
{
	expect_error(R"({"actions": [{"create_alias": {"collection_name": "c", "alias_name": "a\u0000b"}}]})",
				 decode_alias_actions, model::ErrorKind::kValidation,
				 "[actions[0].create_alias.alias_name: value a\\0b invalid, name cannot contain a control char]");
	expect_error(R"({"actions": [{"rename_alias": {"old_alias_name": "/", "new_alias_name": "/"}}]})",
				 decode_alias_actions, model::ErrorKind::kValidation,
				 "[actions[0].rename_alias.new_alias_name: value / invalid, name cannot contain \"/\" char]");
}

TEST(RestCodec, NamesEveryBoundThatIsViolated)
{
	expect_error(R"({"vectors": {"size": 65537, "distance": "Dot"}, "hnsw_config": {"ef_construct": 3}})",
				 decode_create_collection, model::ErrorKind::kValidation,
				 "Validation error in JSON body: [vectors.size: value 65537 invalid, must be from 1 to 65536; "
				 "hnsw_config.ef_construct: value 3 invalid, must be 4 or larger]");
	expect_error(R"({"query": [1], "limit": 0})", decode_query_request, model::ErrorKind::kValidation,
				 "[internal.limit: value 0 invalid, must be 1 or larger]");
	expect_error(R"({"filter": {"must": [{"key": "a"}]}})", decode_scroll, model::ErrorKind::kValidation,
				 "[scroll_request.filter.must[0]");
	expect_error(R"({"query": [1], "params": {"quantization": {"oversampling": 0.5}}})", decode_query_request,
				 model::ErrorKind::kValidation, "oversampling: value 0.5 invalid, must be 1.0 or larger");
}

/* The structs of a server that flattens them are a part of the paths. */
TEST(RestCodec, NamesFieldsOfSearchesAsQdrantDoes)
{
	const auto violation = [](const std::string &json, auto decode) {
		const auto [kind, text] = error_of(json, decode);
		EXPECT_EQ(kind, model::ErrorKind::kValidation) << json;
		return text.substr(std::min(text.size(), text.find('[')));
	};
	const std::string zero = "limit: value 0 invalid, must be 1 or larger]";
	const std::string vector = R"("vector": [1], "limit": 0)", example = R"("positive": [1], "limit": 0)";
	const std::string groups = R"(, "group_by": "a", "group_size": 1)";
	EXPECT_EQ(violation("{" + vector + "}", decode_search), "[search_request." + zero);
	EXPECT_EQ(violation("{" + example + "}", decode_recommend), "[recommend_request." + zero);
	EXPECT_EQ(violation(R"({"target": 1, "limit": 0})", decode_discover), "[discover_request." + zero);
	EXPECT_EQ(violation("{" + vector + groups + "}", decode_search_groups),
			  "[search_group_request.group_request." + zero);
	EXPECT_EQ(violation("{" + example + groups + "}", decode_recommend_groups),
			  "[recommend_group_request.group_request." + zero);
	EXPECT_EQ(violation(R"({"limit": 0)" + groups + "}", decode_query_groups),
			  "[search_group_request.group_request." + zero);
	EXPECT_EQ(violation(R"({"key": "a", "limit": 0})", decode_facet), "[facet_request." + zero);
	EXPECT_EQ(violation(R"({"limit": 0})", decode_matrix), "[search_request." + zero);
	EXPECT_EQ(violation(R"({"searches": [{"prefetch": {"limit": 0}}]})", decode_query_batch),
			  "[searches[0].internal.prefetch[0]." + zero);
	EXPECT_EQ(violation(R"({"query": {"recommend": {}}})", decode_query_request),
			  "[internal.query.recommend.positives, negatives: Validation error: At least one positive or negative "
			  "vector/id must be provided [{}]]");
	EXPECT_EQ(violation(R"({"query": {"relevance_feedback": {"target": 1, "feedback": [],
							"strategy": {"naive": {"a": 1, "b": -1, "c": 1}}}}})",
						decode_query_request),
			  "[internal.query.relevance_feedback.__all__: feedback elements must be non-empty; "
			  "internal.query.relevance_feedback.strategy.naive.b: value -1.0 invalid, must be 0.0 or larger]");
}

TEST(RestCodec, RefusesWhatHasAnotherShape)
{
	using Kind = model::ErrorKind;
	expect_error("", decode_count, Kind::kMalformed,
				 "Format error in JSON body: EOF while parsing a value at line 1 column 0");
	expect_error("{", decode_count, Kind::kMalformed, "Format error in JSON body: ");
	expect_error("[]", decode_count, Kind::kMalformed, "invalid type: sequence, expected a map");
	expect_error(R"({"vectors": {"size": -1, "distance": "Dot"}})", decode_create_collection, Kind::kMalformed,
				 "vectors.size: invalid value: integer `-1`");
	expect_error(R"({"vectors": {"size": 4, "distance": "dot"}})", decode_create_collection, Kind::kMalformed,
				 "unknown variant `dot`");
	expect_error(
		R"({"points": [{"id": "5", "vector": [1]}]})", decode_upsert, Kind::kMalformed,
		"is not a valid point ID, valid values are either an unsigned integer or a UUID; it was sent as a string");
	expect_error(R"({"points": [{"id": 1, "vector": [1e300]}]})", decode_upsert, Kind::kMalformed, "32-bit float");
	expect_error(R"({"filter": {"musst": []}})", decode_count, Kind::kMalformed, "unknown field `musst`");
	expect_error(R"({"filter": {"must": {"key": "a..b", "match": {"value": 1}}}})", decode_count, Kind::kMalformed,
				 "Invalid json path");
	expect_error(R"({"filter": {"must": {"key": "a", "match": {"any": ["x", 1]}}}})", decode_count, Kind::kMalformed,
				 "AnyVariants");
	expect_error(R"({"keys": ["a"]})", decode_delete_payload, Kind::kMalformed, "Either list of point ids or filter");
	expect_error(R"({"vector": ["a"]})", decode_delete_vectors, Kind::kBadRequest, "No filter or points provided");
}

TEST(RestCodec, RefusesDeepNesting)
{
	std::string filter = R"({"key": "a", "match": {"value": 1}})";
	for (int i = 0; i < 80; i++)
		filter = R"({"must": [)" + filter + "]}";
	expect_error(R"({"filter": )" + filter + "}", decode_count, model::ErrorKind::kMalformed, "more than 64 filters");
	expect_error(std::string(100000, '['), decode_count, model::ErrorKind::kMalformed, "Format error");
}

TEST(RestCodec, UpsertsListsAndColumns)
{
	const auto list = decode_text(
		R"({"points": [{"id": 7, "vector": [1, 2], "payload": {"n": 1e2, "k": "ä"}},
		               {"id": "550E8400-e29b-41d4-a716-446655440000", "vectors": {"a": [1], "m": [[1, 2], [3, 4]],
		                "s": {"indices": [5, 1], "values": [0.5, 1]}}}], "update_mode": "insert_only"})",
		decode_upsert);
	ASSERT_EQ(list.points.size(), 2u);
	EXPECT_EQ(list.mode, model::UpdateMode::kInsertOnly);
	EXPECT_EQ(*list.points[0].payload, R"({"n":100.0,"k":"ä"})");
	EXPECT_EQ(model::to_string(list.points[1].id), "550e8400-e29b-41d4-a716-446655440000");
	const auto &sparse = std::get<model::SparseVector>(list.points[1].vectors[2].second);
	EXPECT_EQ(sparse.indices, (std::vector<uint32_t>{1, 5}));
	EXPECT_EQ(sparse.values, (std::vector<float>{1, 0.5}));
	EXPECT_EQ(std::get<model::MultiVector>(list.points[1].vectors[1].second).dimension, 2u);
	EXPECT_THROW(decode_text(R"({"points": [{"id": 7, "vector": []}]})", decode_upsert), model::Error);

	const auto columns = decode_text(
		R"({"batch": {"ids": [1, 2], "vectors": {"a": [[1], [2]]}, "payloads": [null, {"x": true}]}})", decode_upsert);
	ASSERT_EQ(columns.points.size(), 2u);
	EXPECT_FALSE(columns.points[0].payload);
	EXPECT_EQ(*columns.points[1].payload, R"({"x":true})");
	expect_error(R"({"batch": {"ids": [1, 2], "vectors": [[1]]}})", decode_upsert, model::ErrorKind::kValidation,
				 "2 != 1");
	expect_error(R"({"points": [{"id": 1, "vector": {"s": {"indices": [1, 1], "values": [1, 2]}}}]})", decode_upsert,
				 model::ErrorKind::kValidation, "must be unique");
}

TEST(RestCodec, ReadsEveryKindOfCondition)
{
	const auto request = decode_text(
		R"({"filter": {"must": [{"key": "a", "range": {"gte": 1, "lt": 2.5}}, {"key": "d", "range": {"gt": "2024-01-01"}},
		                        {"has_id": [1, 2]}, {"has_vector": ""}, {"slice": {"total": 4, "index": 3}}],
		               "should": {"nested": {"key": "arr[]", "filter": {"must_not": [{"is_null": {"key": "x"}}]}}},
		               "min_should": {"conditions": [{"is_empty": {"key": "e"}}, {"key": "v", "values_count": {"gt": 1}}],
		                              "min_count": 1}}, "exact": false})",
		decode_count);
	const model::Filter &filter = *request.filter;
	ASSERT_EQ(filter.must.size(), 5u);
	EXPECT_TRUE(std::holds_alternative<model::NumberRange>(*std::get<model::FieldCondition>(filter.must[0]).range));
	EXPECT_TRUE(std::holds_alternative<model::DatetimeRange>(*std::get<model::FieldCondition>(filter.must[1]).range));
	EXPECT_EQ(std::get<model::HasIdCondition>(filter.must[2]).ids.size(), 2u);
	EXPECT_EQ(std::get<model::NestedCondition>(filter.should[0]).key, "arr");
	EXPECT_EQ(filter.min_should->conditions.size(), 2u);
	EXPECT_FALSE(request.exact);
}

TEST(RestCodec, TellsATextQueryFromADocument)
{
	const auto query = [](const std::string &text) {
		return *decode_text(R"({"query": )" + text + "}", decode_query_request).query;
	};
	EXPECT_EQ(std::get<model::TextQuery>(query(R"({"text": "fox"})")).text, "fox");
	const auto tuned = std::get<model::TextQuery>(query(R"({"text": {"query": "", "scoring": {"bm25": {"b": 0}}}})"));
	EXPECT_EQ(std::pair(tuned.k, tuned.b), std::pair(1.2, 0.0));
	EXPECT_TRUE(std::holds_alternative<model::NearestQuery>(query(R"({"text": "fox", "model": "bm25"})")));
	const std::pair<std::string, const char *> wrong[] = {
		{"5", "expected a string or an object"},
		{"{}", "missing field `query`"},
		{R"({"query": "", "scoring": {"tfidf": {}}})", "missing field `bm25`"},
		{R"({"query": "", "scoring": {"bm25": {"k": 1e39}}})", "does not fit a 32-bit float"},
	};
	for (const auto &[text, part] : wrong)
		expect_error(R"({"query": {"text": )" + text + "}}", decode_query_request, model::ErrorKind::kMalformed, part);
}

TEST(RestCodec, ReadsTheOptionsOfABatch)
{
	const auto batch = decode_text(R"({"on_error": "fail_query", "searches": [{"with_prefetch_scores": true,
		"query": {"dbsf": {"weights": []}}, "params": {"max_sparse_dims": 3}}]})",
								   decode_query_batch);
	EXPECT_EQ(batch.on_error, model::QueryBatch::kFailQuery);
	const model::QueryRequest &request = batch.requests.at(0);
	EXPECT_TRUE(request.with_prefetch_scores);
	EXPECT_TRUE(std::get<model::FusionQuery>(*request.query).has_weights);
	EXPECT_EQ(request.params->max_sparse_dims, 3u);
	expect_error(R"({"searches": [], "on_error": "skip"})", decode_query_batch, model::ErrorKind::kMalformed, "skip");
}

TEST(RestCodec, WritesPrefetchScoresAndErrorsOfQueries)
{
	model::ScoredPoint point;
	point.prefetch = {{}, {true, 0.5F, {{true}}}};
	JsonWriter out;
	out.begin_array();
	write_query_outcome(out, {{point}});
	write_query_outcome(out, {{}, model::QueryError{model::QueryError::kPointNotFound, "gone", uint64_t(9)}});
	out.end_array();
	EXPECT_EQ(out.take(), R"([{"points":[{"id":0,"version":0,"score":0.0,)"
						  R"("prefetch":[null,{"score":0.5,"prefetch":[{"score":null}]}]}]},)"
						  R"({"points":[],"error":{"code":"point_not_found","message":"gone","point_id":9}}])");
}

TEST(RestCodec, ReadsShorthandsOfQueries)
{
	const auto query = [](const std::string &text) {
		return decode_text(R"({"query": )" + text + "}", decode_query_request).query;
	};
	const auto nearest = [&](const std::string &text) { return std::get<model::NearestQuery>(*query(text)).vector; };
	EXPECT_EQ(std::get<model::PointId>(nearest("5")), model::PointId(uint64_t(5)));
	EXPECT_TRUE(std::holds_alternative<model::Vector>(nearest("[1, 2]")));
	EXPECT_TRUE(std::holds_alternative<model::SparseVector>(
		std::get<model::Vector>(nearest(R"({"indices": [1], "values": [2]})"))));
	EXPECT_TRUE(std::holds_alternative<model::RecommendQuery>(*query(R"({"recommend": {"positive": [1]}})")));
	EXPECT_TRUE(std::holds_alternative<model::FusionQuery>(*query(R"({"rrf": {"k": 60}})")));
	EXPECT_TRUE(std::holds_alternative<model::SampleQuery>(*query(R"({"sample": "random"})")));
	EXPECT_TRUE(std::holds_alternative<model::OrderByQuery>(*query(R"({"order_by": "a.b"})")));
	EXPECT_FALSE(decode_text("{}", decode_query_request).query);
	const auto search =
		decode_text(R"({"vector": {"name": "a", "vector": [1]}, "top": 3, "with_vectors": true})", decode_search);
	EXPECT_EQ(search.using_vector, "a");
	EXPECT_EQ(search.limit, 3u);
	EXPECT_EQ(search.with_vectors.kind, model::VectorSelection::kAll);
	expect_error(R"({"vector": [1]})", decode_search, model::ErrorKind::kMalformed, "missing field `limit`");
}

TEST(RestCodec, WritesPointsAsClientsReadThem)
{
	JsonWriter out;
	model::ScoredPoint point;
	point.id = uint64_t(18446744073709551615u);
	point.version = 3;
	point.score = 1;
	point.payload = R"({"a":1.0})";
	point.vectors = model::NamedVectors{{"", model::DenseVector{0.1f, 2}}};
	write_scored_points(out, {point});
	EXPECT_EQ(out.take(),
			  R"([{"id":18446744073709551615,"version":3,"score":1.0,"payload":{"a":1.0},"vector":[0.1,2.0]}])");
}

TEST(RestCodec, WritesStringsThatReadBack)
{
	JsonWriter text, large, small;
	text.text("a\"\\\n\x01ä");
	EXPECT_EQ(text.take(), "\"a\\\"\\\\\\n\\u0001ä\"");
	large.payload_float(1e300);
	const std::string number = large.take();
	EXPECT_EQ(number.size(), 303u);
	EXPECT_EQ(strtod(number.c_str(), nullptr), 1e300);
	small.payload_float(5e-324);
	EXPECT_EQ(strtod(small.take().c_str(), nullptr), 5e-324);
}

TEST(RestCodec, EchoesConfigurations)
{
	JsonWriter out;
	model::CollectionConfig config;
	config.vectors[""] = {};
	config.vectors[""].size = 4;
	config.quantization = model::ProductQuantization{16, true, {}};
	write_collection_config(out, config, ConfigForm::kInfo);
	const std::string text = out.take();
	EXPECT_NE(text.find(R"("vectors":{"size":4,"distance":"Cosine"})"), std::string::npos) << text;
	EXPECT_NE(text.find(R"("quantization_config":{"product":{"compression":"x16","always_ram":true}})"),
			  std::string::npos)
		<< text;
	EXPECT_NE(text.find(R"("max_optimization_threads":null)"), std::string::npos) << text;
}

TEST(RestCodec, TellsOfIndexBuilds)
{
	using std::chrono::milliseconds;
	const model::Optimization::Time start{std::chrono::seconds(1'700'000'000)};
	model::Optimization waits, runs, done, failed;
	waits.number = 4;
	waits.vector = "b";
	runs.number = 3;
	runs.started = done.started = failed.started = start;
	runs.done = 5;
	runs.total = done.done = done.total = 20;
	done.number = 2;
	done.finished = failed.finished = start + milliseconds(1500);
	failed.number = 1;
	failed.error = "no space";
	const model::Optimizations all{{runs}, {waits}, {done, failed}, {{0, 12}, {1, 8}}};
	const auto written = [&](const std::vector<std::string> &lists, uint64_t limit) {
		JsonWriter out;
		write_optimizations(out, all, lists, limit);
		return out.take();
	};
	const std::string segments = R"([{"uuid":"00000000-0000-4000-8001-000000000000","points_count":12},)"
								 R"({"uuid":"00000000-0000-4000-8001-000000000001","points_count":8}])";
	const std::string began = R"({"name":"","started_at":"2023-11-14T22:13:20.000000Z")";
	const std::string running =
		R"({"summary":{"queued_optimizations":1,"queued_segments":2,"queued_points":20,"idle_segments":0},"running":[)"
		R"({"uuid":"00000000-0000-4000-8002-000000000003","optimizer":"indexing","status":"optimizing","segments":)" +
		segments + R"(,"progress":)" + began + R"(,"done":5,"total":20}}])";
	EXPECT_EQ(written({}, 16), running + "}");
	EXPECT_EQ(written({"completed", "idle_segments", "queued"}, 1),
			  running +
				  R"(,"completed":[{"uuid":"00000000-0000-4000-8002-000000000002","optimizer":"indexing",)"
				  R"("status":"done","segments":)" +
				  segments + R"(,"progress":)" + began +
				  R"(,"finished_at":"2023-11-14T22:13:21.500000Z","duration_sec":1.5,"done":20,"total":20}}])"
				  R"(,"idle_segments":[],"queued":[{"optimizer":"indexing","segments":)" +
				  segments + "}]}");
	EXPECT_NE(written({"completed"}, 2).find(R"("status":{"error":"no space"})"), std::string::npos);
}

TEST(Url, DecodesPercentAndQueries)
{
	EXPECT_EQ(decode_percent("a%20b%2fc%zz%4"), "a b/c%zz%4");
	const auto parameters = parse_query_string("wait=true&x=a+b%26&y");
	ASSERT_EQ(parameters.size(), 3u);
	EXPECT_EQ(parameters[1].second, "a b&");
	EXPECT_EQ(parameters[2].second, "");
}

TEST(PointId, KeepsItsOrderAndSpelling)
{
	EXPECT_EQ(model::parse_point_id("5"), model::PointId(uint64_t(5)));
	for (const char *spelling : {"urn:uuid:550e8400-e29b-41d4-a716-446655440000", "550E8400E29B41D4A716446655440000",
								 "{550e8400-e29b-41d4-a716-446655440000}"})
		EXPECT_EQ(model::parse_point_id(spelling), model::parse_point_id("550e8400-e29b-41d4-a716-446655440000"));
	EXPECT_FALSE(model::parse_point_id("18446744073709551616"));
	EXPECT_FALSE(model::parse_point_id("-1"));
	EXPECT_FALSE(model::parse_point_id("550e8400-e29b-41d4-a716-44665544000g"));
	EXPECT_LT(model::PointId(UINT64_MAX), *model::parse_point_id("00000000-0000-0000-0000-000000000000"));
}

/* ---- shards ---- */

template <class Operation> Operation shard_operation(const std::string &json)
{
	return std::get<Operation>(decode_text(json, decode_shard_operation));
}

template <class Write, class Value> std::string cluster_json(Write write, const Value &value)
{
	JsonWriter out;
	write(out, value);
	return out.take();
}

TEST(RestCodec, ReadsTransfers)
{
	const std::string ends = R"({"shard_id": 1, "from_peer_id": 2, "to_peer_id": 18446744073709551615)";
	const auto move = shard_operation<model::MoveShard>(R"({"move_shard": )" + ends + R"(, "method": null}})");
	EXPECT_EQ(std::tuple(move.shard, move.from, move.to), std::tuple(1u, 2u, UINT64_MAX));
	EXPECT_FALSE(move.method || move.to_shard);
	const auto copy =
		shard_operation<model::ReplicateShard>(R"({"replicate_shard": )" + ends + R"(, "method": "wal_delta"}})");
	EXPECT_EQ(copy.method, model::TransferMethod::kWalDelta);
	const auto restart =
		shard_operation<model::RestartTransfer>(R"({"restart_transfer": )" + ends + R"(, "method": "snapshot"}})");
	EXPECT_EQ(restart.method, model::TransferMethod::kSnapshot);
	const auto relay = shard_operation<model::AbortTransfer>(
		R"({"abort_transfer": {"shard_id": 1, "to_shard_id": 0, "from_peer_id": 2, "to_peer_id": 2}})");
	EXPECT_EQ(relay.to_shard, 0u);
	const auto drop = shard_operation<model::DropReplica>(R"({"drop_replica": {"shard_id": 3, "peer_id": 4}})");
	EXPECT_EQ(std::tuple(drop.shard, drop.peer), std::tuple(3u, 4u));
}

TEST(RestCodec, ReadsTheStepsOfResharding)
{
	const auto up = shard_operation<model::StartResharding>(R"({"start_resharding": {"direction": "up"}})");
	EXPECT_EQ(up.direction, model::MigrationKind::kUp);
	EXPECT_FALSE(up.peer || up.key);
	const auto down = shard_operation<model::StartResharding>(
		R"({"start_resharding": {"direction": "down", "peer_id": 5, "shard_key": 6}})");
	EXPECT_EQ(down.direction, model::MigrationKind::kDown);
	EXPECT_EQ(down.peer, 5u);
	EXPECT_EQ(down.key, model::ShardKey(6u));
	shard_operation<model::FinishMigratingPoints>(R"({"finish_migrating_points": {"shard_id": 1, "peer_id": 2}})");
	shard_operation<model::CommitReadHashRing>(R"({"commit_read_hash_ring": {}})");
	shard_operation<model::CommitWriteHashRing>(R"({"commit_write_hash_ring": {}})");
	shard_operation<model::FinishResharding>(R"({"finish_resharding": {}})");
	shard_operation<model::AbortResharding>(R"({"abort_resharding": {}})");
}

TEST(RestCodec, ReadsShardKeys)
{
	const auto create = shard_operation<model::CreateShardKey>(
		R"({"create_sharding_key": {"shard_key": "1", "shard_number": 2, "replication_factor": 3,
			"placement": [5, 4], "initial_state": "Partial"}})");
	EXPECT_EQ(create.key, model::ShardKey("1"));
	EXPECT_EQ(create.shards_number, 2u);
	EXPECT_EQ(create.replication_factor, 3u);
	EXPECT_EQ(create.placement, (std::vector<model::PeerId>{5, 4}));
	EXPECT_TRUE(create.is_partial);
	const auto plain = decode_text(R"({"shard_key": 1, "initial_state": "Active"})", decode_create_shard_key);
	EXPECT_FALSE(plain.shards_number || plain.replication_factor || plain.placement || plain.is_partial);
	EXPECT_EQ(shard_operation<model::DropShardKey>(R"({"drop_sharding_key": {"shard_key": 1}})").key, plain.key);
	const auto promote = shard_operation<model::ReplicatePoints>(
		R"({"replicate_points": {"from_shard_key": "1", "to_shard_key": 1, "filter": {"must": {"has_id": [1]}}}})");
	EXPECT_EQ(std::tie(promote.from, promote.to), std::tie(create.key, plain.key));
	EXPECT_TRUE(promote.filter);
}

TEST(RestCodec, RefusesMalformedShardOperations)
{
	const char *no_variant = "data did not match any variant of untagged enum ClusterOperations";
	const std::pair<const char *, const char *> cases[] = {
		{R"({"move": {}})", no_variant},
		{R"({"abort_resharding": null})", no_variant},
		{"[]", no_variant},
		{R"({"finish_resharding": true})", "finish_resharding: invalid type: boolean, expected a map"},
		{R"({"move_shard": {"shard_id": 1, "from_peer_id": 2}})", "move_shard: missing field `to_peer_id`"},
		{R"({"drop_replica": {"shard_id": 4294967296, "peer_id": 1}})", "integer `4294967296`, expected u32"},
		{R"({"restart_transfer": {"shard_id": 1, "from_peer_id": 2, "to_peer_id": 3}})", "missing field `method`"},
		{R"({"move_shard": {"shard_id": 1, "from_peer_id": 2, "to_peer_id": 3, "method": "x"}})", "variant `x`"},
		{R"({"start_resharding": {"direction": "promotion"}})", "expected one of `up`, `down`"},
		{R"({"create_sharding_key": {"shard_key": 1, "shards_number": 0}})", "expected a nonzero u32"},
		{R"({"create_sharding_key": {"shard_key": 1, "replication_factor": 0}})", "expected a nonzero u32"},
		{R"({"create_sharding_key": {"shard_key": 1, "placement": [1, -1]}})", "placement[1]: invalid value"},
		{R"({"create_sharding_key": {"shard_key": 1, "initial_state": "New"}})", "unknown variant `New`"},
		{R"({"drop_sharding_key": {"shard_key": 1.5}})", "drop_sharding_key.shard_key: invalid type"},
	};
	for (const auto &[json, wanted] : cases)
		expect_error(json, decode_shard_operation, model::ErrorKind::kMalformed, wanted);
}

TEST(RestCodec, BoundsShardOperations)
{
	expect_error(
		R"({"move_shard": {"shard_id": 1, "to_shard_id": 1, "from_peer_id": 7, "to_peer_id": 7}})",
		decode_shard_operation, model::ErrorKind::kValidation,
		R"([move_shard.to_peer_id: cannot transfer shard to itself, "to_peer_id" must be different than 7 in)");
	expect_error(R"({"shard_key": 1, "initial_state": "Dead"})", decode_create_shard_key, model::ErrorKind::kBadRequest,
				 "Initial state cannot be Dead");
	const auto key_of_size = [](size_t bytes) { return R"({"shard_key": ")" + std::string(bytes, 'k') + "\"}"; };
	EXPECT_EQ(error_of(key_of_size(1024), decode_create_shard_key).second, "");
	expect_error(key_of_size(1025), decode_create_shard_key, model::ErrorKind::kValidation,
				 "[shard_key: key of 1025 bytes invalid, must be at most 1024]");
	EXPECT_EQ(error_of(key_of_size(1025), decode_drop_shard_key).second, "");
}

TEST(RestCodec, ReadsAHashRingFilter)
{
	EXPECT_EQ(decode_text(R"({"hash_ring_filter": {"expected_shard_id": 0}})", optional_expected_shard), 0u);
	EXPECT_FALSE(decode_text(R"({"hash_ring_filter": null})", optional_expected_shard));
	expect_error(R"({"hash_ring_filter": {}})", optional_expected_shard, model::ErrorKind::kMalformed,
				 "missing field `expected_shard_id`");
}

TEST(RestCodec, ReadsARebalanceStrictly)
{
	const auto plain = decode_text("{}", decode_rebalance);
	EXPECT_FALSE(plain.dry_run || plain.restore_replicas || !plain.drain.empty());
	const auto full =
		decode_text(R"({"dry_run": true, "drain": [2, 1, 2], "restore_replicas": true})", decode_rebalance);
	EXPECT_TRUE(full.dry_run && full.restore_replicas);
	EXPECT_EQ(full.drain, (std::set<model::PeerId>{1, 2}));
	expect_error(R"({"dryrun": true})", decode_rebalance, model::ErrorKind::kMalformed, "unknown field `dryrun`");
}

TEST(RestCodec, WritesShardsOnTheMove)
{
	model::CollectionClusterInfo info;
	info.peer_id = 7;
	info.shards[1] = {.replicas = {{7, model::ReplicaState::kActive}}, .key = "k"};
	info.shards[2] = {.replicas = {{8, model::ReplicaState::kActive}}, .key = "k"};
	info.local_points[1] = 50;
	info.migration = model::Migration{.key = "k", .shard = 2, .peer = 8};
	info.transfers = {{1, 2, 7, 8, true, model::TransferMethod::kReshardingStreamRecords, "soon"},
					  {1, {}, 7, 9, false, model::TransferMethod::kSnapshot}};
	EXPECT_EQ(cluster_json(write_collection_cluster_info, info),
			  R"({"peer_id":7,"shard_count":2,)"
			  R"("local_shards":[{"shard_id":1,"shard_key":"k","points_count":50,"state":"Active"}],)"
			  R"("remote_shards":[{"shard_id":2,"shard_key":"k","peer_id":8,"state":"Resharding"}],)"
			  R"("shard_transfers":[{"shard_id":1,"to_shard_id":2,"from":7,"to":8,"sync":true,)"
			  R"("method":"resharding_stream_records","comment":"soon"},)"
			  R"({"shard_id":1,"from":7,"to":9,"sync":false,"method":"snapshot"}],)"
			  R"("resharding_operations":[{"direction":"up","shard_id":2,"peer_id":8,"shard_key":"k"}]})");
	info.migration = model::Migration{.kind = model::MigrationKind::kPromotion};
	EXPECT_EQ(cluster_json(write_collection_cluster_info, info).find("resharding_operations"), std::string::npos);
}

TEST(RestCodec, ListsShardKeysOnlyWithCustomSharding)
{
	using Keys = std::vector<model::ShardKey>;
	EXPECT_EQ(cluster_json(write_shard_keys, std::nullopt), "{}");
	EXPECT_EQ(cluster_json(write_shard_keys, Keys()), R"({"shard_keys":[]})");
	EXPECT_EQ(cluster_json(write_shard_keys, Keys{"1", 1u}), R"({"shard_keys":[{"key":"1"},{"key":1}]})");
}

TEST(RestCodec, WritesTheProgressOfARebalance)
{
	const model::PlannedMove move{"c", 1, 2, 3, false, 4, 5};
	model::Rebalance rebalance{model::RebalanceStatus::kRunning, std::make_shared<model::PlannedMoves>(3, move), 1,
							   true};
	const auto moves = [](const std::string &second) {
		const std::string before = R"({"collection":"c","shard_id":1,"from_peer_id":2,"to_peer_id":3,"sync":false,)"
								   R"("points":4,"bytes":5,"state":")";
		return R"("moves":[)" + before + "done\"}," + before + second + "\"}," + before + "pending\"}]}";
	};
	const std::string totals = R"("moves_total":3,"moves_done":1,"bytes_total":15,)";
	EXPECT_EQ(cluster_json(write_rebalance, rebalance), R"({"status":"running",)" + totals + moves("running"));
	rebalance.status = model::RebalanceStatus::kFailed;
	rebalance.error = "why";
	EXPECT_EQ(cluster_json(write_rebalance, rebalance),
			  R"({"status":"failed",)" + totals + R"("error":"why",)" + moves("pending"));
}

} /* namespace */
} /* namespace vecext::api::rest */
