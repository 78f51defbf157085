/*
 * grpc_codec_test.cpp: messages of the gRPC API, written as text, to model types and
 * back.
 */
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <limits>

#include "api/grpc/decode.h"
#include "api/grpc/decode_shards.h"
#include "api/grpc/encode.h"
#include "api/grpc/method.h"
#include "model/error.h"

namespace vecext::api::grpc {
namespace {

template <class Message> Message message(const std::string &text)
{
	Message parsed;
	EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &parsed)) << text;
	return parsed;
}

std::string text(const google::protobuf::Message &message)
{
	std::string printed;
	google::protobuf::TextFormat::Printer printer;
	printer.SetSingleLineMode(true);
	printer.PrintToString(message, &printed);
	if (!printed.empty() && printed.back() == ' ')
		printed.pop_back();
	return printed;
}

/* What the error of decoding says. */
template <class Message, class Decode>
std::string error(const std::string &text, Decode decode, model::ErrorKind kind = model::ErrorKind::kMalformed)
{
	try {
		decoded(message<Message>(text), decode);
	} catch (const model::Error &error) {
		EXPECT_EQ(error.kind(), kind) << text;
		return error.what();
	}
	return "no error";
}

template <class Message, class Decode> std::string violation(const std::string &text, Decode decode)
{
	return error<Message>(text, decode, model::ErrorKind::kValidation);
}

/* ---- ids, vectors, payloads ---- */

TEST(GrpcCodec, PointIds)
{
	EXPECT_EQ(std::get<uint64_t>(decoded(message<pb::PointId>("num: 18446744073709551615"), decode_point_id)),
			  UINT64_MAX);
	const auto uuid = decoded(message<pb::PointId>("uuid: '550E8400-e29b-41d4-a716-446655440000'"), decode_point_id);
	pb::PointId out;
	encode(uuid, &out);
	EXPECT_EQ(text(out), "uuid: \"550e8400-e29b-41d4-a716-446655440000\"");
	EXPECT_EQ(error<pb::PointId>("uuid: '5'", decode_point_id), "Unable to parse UUID: 5");
	EXPECT_EQ(error<pb::PointId>("", decode_point_id), "No ID options provided");
}

TEST(GrpcCodec, AMapEntryMayLeaveOutItsValue)
{
	const char entry[] = {0x0a, 3, 0x0a, 1, 'v'};
	pb::VectorParamsDiffMap diffs;
	parse(diffs, {entry, sizeof entry});
	ASSERT_TRUE(diffs.map().contains("v"));
	EXPECT_EQ(text(diffs.map().at("v")), "");
}

std::vector<std::string> unknown_numbers_in(const google::protobuf::Message &request)
{
	std::vector<std::string> names;
	find_unknown_numbers(known_numbers(*request.GetDescriptor()), request.SerializeAsString(),
						 [&](const std::string &name) { names.push_back(name); });
	return names;
}

TEST(GrpcCodec, FindsUnknownNumbersOutsidePayloads)
{
	using Names = std::vector<std::string>;
	auto upsert = message<pb::UpsertPoints>(R"(points { id { num: 1 } payload { key: "k" value { integer_value: 1 } }
		vectors { vectors { vectors { key: "v" value { dense { data: [1, 2] } } } } } })");
	pb::PointStruct &point = *upsert.mutable_points(0);
	ASSERT_TRUE(point.mutable_payload()->at("k").MergeFromString("\xf8\x07\x01"));
	EXPECT_EQ(unknown_numbers_in(upsert), Names{});
	ASSERT_TRUE(point.mutable_vectors()->mutable_vectors()->mutable_vectors()->at("v").MergeFromString("\xf0\x07\x01"));
	ASSERT_TRUE(upsert.MergeFromString("\x18\x01")); /* the number of the points, but an integer */
	EXPECT_EQ(unknown_numbers_in(upsert), (Names{"qdrant.Vector #126", "qdrant.UpsertPoints #3"}));

	auto query = message<pb::QueryPoints>("prefetch { prefetch { params { exact: true } } } limit: 3");
	EXPECT_EQ(unknown_numbers_in(query), Names{});
	ASSERT_TRUE(query.mutable_prefetch(0)->mutable_prefetch(0)->mutable_params()->MergeFromString("\xfa\x07\x01x"));
	EXPECT_EQ(unknown_numbers_in(query), Names{"qdrant.SearchParams #127"});
}

TEST(GrpcCodec, Vectors)
{
	const auto dense = decoded(message<pb::Vector>("dense { data: [1, 2.5] }"), decode_vector);
	EXPECT_EQ(std::get<model::DenseVector>(dense), (model::DenseVector{1, 2.5}));
	/* of no dimension that a collection can have, which is what the error says then */
	EXPECT_TRUE(std::get<model::DenseVector>(decoded(message<pb::Vector>("dense {}"), decode_vector)).empty());
	const auto sparse = std::get<model::SparseVector>(
		decoded(message<pb::Vector>("sparse { indices: [7, 3] values: [1, 2] }"), decode_vector));
	EXPECT_EQ(sparse.indices, (std::vector<uint32_t>{3, 7}));
	EXPECT_EQ(sparse.values, (std::vector<float>{2, 1}));
	const auto multi = std::get<model::MultiVector>(decoded(
		message<pb::Vector>("multi_dense { vectors { data: [1, 2] } vectors { data: [3, 4] } }"), decode_vector));
	EXPECT_EQ(multi.dimension, 2u);
	EXPECT_EQ(multi.values, (std::vector<float>{1, 2, 3, 4}));
}

TEST(GrpcCodec, OlderFlatVectors)
{
	EXPECT_EQ(std::get<model::DenseVector>(decoded(message<pb::Vector>("data: [1, 2]"), decode_vector)),
			  (model::DenseVector{1, 2}));
	const auto sparse = std::get<model::SparseVector>(
		decoded(message<pb::Vector>("data: [1, 2] indices { data: [9, 4] }"), decode_vector));
	EXPECT_EQ(sparse.indices, (std::vector<uint32_t>{4, 9}));
	const auto multi = std::get<model::MultiVector>(
		decoded(message<pb::Vector>("data: [1, 2, 3, 4] vectors_count: 2"), decode_vector));
	EXPECT_EQ(multi.dimension, 2u);
	EXPECT_EQ(error<pb::Vector>("data: [1, 2, 3] vectors_count: 2", decode_vector),
			  "Format error in body: vectors_count does not divide the length of data");
}

TEST(GrpcCodec, RefusesWrongVectors)
{
	EXPECT_EQ(violation<pb::Vector>("sparse { indices: [1, 1] values: [1, 2] }", decode_vector),
			  "Validation error in body: [sparse.indices: must be unique]");
	EXPECT_EQ(violation<pb::Vector>("sparse { indices: [1] values: [1, 2] }", decode_vector),
			  "Validation error in body: [sparse.values: must be the same length as indices]");
	EXPECT_EQ(violation<pb::Vector>("multi_dense { vectors { data: 1 } vectors { data: [1, 2] } }", decode_vector),
			  "Validation error in body: [multi_dense[1]: all vectors of a multivector must have the same size]");
}

TEST(GrpcCodec, VectorsAreReturnedInTheirCases)
{
	pb::VectorsOutput one, named;
	encode({{"", model::DenseVector{1, 2}}}, &one);
	EXPECT_EQ(text(one), "vector { dense { data: 1 data: 2 } }");
	encode({{"s", model::SparseVector{{1, 5}, {2, 3}}}}, &named);
	EXPECT_EQ(text(named),
			  "vectors { vectors { key: \"s\" value { sparse { values: 2 values: 3 indices: 1 indices: 5 } } } }");
	pb::VectorsOutput multi;
	encode({{"", model::MultiVector{2, {1, 2, 3, 4}}}}, &multi);
	EXPECT_EQ(text(multi), "vector { multi_dense { vectors { data: 1 data: 2 } vectors { data: 3 data: 4 } } }");
	pb::VectorsOutput none;
	encode(model::NamedVectors(), &none);
	EXPECT_TRUE(none.has_vectors());
}

std::string json(const std::string &value)
{
	return decoded(message<pb::Value>(value), decode_json);
}

TEST(GrpcCodec, NumbersOfPayloadsKeepTheirKind)
{
	EXPECT_EQ(json("double_value: 100"), "100.0");
	EXPECT_EQ(json("double_value: 1e30"), "1000000000000000019884624838656.0");
	EXPECT_EQ(json("integer_value: -9223372036854775808"), "-9223372036854775808");
	EXPECT_EQ(json("bool_value: true"), "true");
	EXPECT_EQ(json("null_value: NULL_VALUE"), "null");
	EXPECT_EQ(json(""), "null");
	EXPECT_EQ(json("string_value: 'a\"\\n'"), R"("a\"\n")");
	EXPECT_EQ(json("list_value { values { integer_value: 1 } values { double_value: 1 } }"), "[1,1.0]");
	EXPECT_EQ(json("struct_value { fields { key: 'a' value { list_value {} } } }"), R"({"a":[]})");
}

TEST(GrpcCodec, RefusesWhatAPayloadCannotHold)
{
	EXPECT_EQ(error<pb::Value>("double_value: inf", decode_json), "cannot convert to json number");
}

TEST(GrpcCodec, PayloadsComeBack)
{
	const std::string payloads[] = {R"({})", R"({"a":1})", R"({"a":1.0})", R"({"a":[null,true,"x",{"b":-5.25}]})",
									R"({"a":"é\"\\"})"};
	for (const std::string &payload : payloads) {
		pb::Value value;
		encode_json(payload, &value);
		EXPECT_EQ(decoded(value, decode_json), payload);
	}
	pb::Value large;
	encode_json("18446744073709551615", &large);
	EXPECT_EQ(text(large), "double_value: 1.8446744073709552e+19");
	EXPECT_THROW(encode_json("{", &large), model::Error);
}

/* ---- filters ---- */

const model::FieldCondition &first_field(const model::Filter &filter)
{
	return std::get<model::FieldCondition>(filter.must.at(0));
}

model::Filter filter(const std::string &text)
{
	return decoded(message<pb::Filter>(text), decode_filter);
}

TEST(GrpcCodec, Matches)
{
	const auto match = [](const std::string &text) {
		return *first_field(filter("must { field { key: 'a' match { " + text + " } } }")).match;
	};
	EXPECT_EQ(std::get<std::string>(std::get<model::MatchValue>(match("keyword: 'x'")).value), "x");
	EXPECT_EQ(std::get<int64_t>(std::get<model::MatchValue>(match("integer: -3")).value), -3);
	EXPECT_EQ(std::get<bool>(std::get<model::MatchValue>(match("boolean: true")).value), true);
	EXPECT_EQ(std::get<model::MatchText>(match("text: 't'")).kind, model::MatchText::kText);
	EXPECT_EQ(std::get<model::MatchText>(match("text_any: 't'")).kind, model::MatchText::kTextAny);
	EXPECT_EQ(std::get<model::MatchText>(match("phrase: 't'")).kind, model::MatchText::kPhrase);
	EXPECT_EQ(std::get<model::MatchText>(match("prefix: 't'")).kind, model::MatchText::kPrefix);
	EXPECT_EQ(std::get<model::MatchAny>(match("keywords { strings: ['a', 'b'] }")).strings.size(), 2u);
	EXPECT_EQ(std::get<model::MatchAny>(match("integers { integers: [1, 2] }")).integers.size(), 2u);
	EXPECT_EQ(std::get<model::MatchExcept>(match("except_keywords { strings: 'a' }")).strings.size(), 1u);
	EXPECT_EQ(std::get<model::MatchExcept>(match("except_integers { integers: 4 }")).integers.size(), 1u);
}

TEST(GrpcCodec, Ranges)
{
	const auto numbers = filter("must { field { key: 'a' range { gte: 1 lt: 2.5 } } }");
	const auto &range = std::get<model::NumberRange>(*first_field(numbers).range);
	EXPECT_EQ(range.gte, model::NumberBound(1.0));
	EXPECT_EQ(range.lt, model::NumberBound(2.5));
	EXPECT_FALSE(range.gt || range.lte);
	const auto dates = filter("must { field { key: 'a' datetime_range { gt { seconds: 86399 nanos: 5000 } } } }");
	EXPECT_EQ(std::get<model::DatetimeRange>(*first_field(dates).range).gt, "1970-01-01T23:59:59.000005Z");
	EXPECT_EQ(violation<pb::Filter>("must { field { key: 'a' datetime_range { gt { nanos: -1 } } } }", decode_filter),
			  "Validation error in body: [must[0].condition_one_of.datetime_range: timestamp is out of range]");
	const auto count = filter("must { field { key: 'a' values_count { lte: 3 } } }");
	EXPECT_EQ(first_field(count).values_count->lte, 3u);
}

TEST(GrpcCodec, Shapes)
{
	const auto radius = filter("must { field { key: 'a' geo_radius { center { lon: 1 lat: 2 } radius: 3 } } }");
	EXPECT_EQ(first_field(radius).geo_radius->radius, 3);
	EXPECT_EQ(violation<pb::Filter>("must { field { key: 'a' geo_radius { center { lon: 181 } radius: 3 } } }",
									decode_filter),
			  "Validation error in body: [must[0].condition_one_of.geo_radius.center.lon: value 181.0 invalid, must "
			  "be from -180.0 to 180.0]");
	EXPECT_EQ(
		violation<pb::Filter>("must { field { key: 'a' geo_polygon { exterior { points {} } } } }", decode_filter),
		"Validation error in body: [must[0].condition_one_of.geo_polygon.exterior: polygon invalid, the size "
		"must be at least 4, got 1]");
}

TEST(GrpcCodec, OtherConditions)
{
	const auto all = filter(R"(
		should { is_empty { key: 'a' } }
		should { is_null { key: 'a' } }
		should { has_id { has_id { num: 1 } } }
		should { has_vector { has_vector: 'v' } }
		should { slice { total: 4 index: 3 } }
		should { nested { key: 'a.b[]' filter { must { is_null { key: 'c' } } } } }
		should { filter { must_not { is_null { key: 'd' } } } }
		min_should { conditions { is_null { key: 'e' } } min_count: 1 })");
	ASSERT_EQ(all.should.size(), 7u);
	EXPECT_EQ(std::get<model::NestedCondition>(all.should[5]).key, "a.b");
	EXPECT_EQ(std::get<std::shared_ptr<const model::Filter>>(all.should[6])->must_not.size(), 1u);
	EXPECT_EQ(all.min_should->min_count, 1u);
}

TEST(GrpcCodec, PassesOverEmptyConditions)
{
	EXPECT_TRUE(filter("must {}").must.empty());
	EXPECT_EQ(violation<pb::Filter>("should {} should { field { key: 'a' } }", decode_filter),
			  "Validation error in body: [should[1].condition_one_of.match: Validation error: At least one field "
			  "condition must be specified [{}]]");
}

TEST(GrpcCodec, RefusesWrongFilters)
{
	EXPECT_EQ(error<pb::Filter>("must { field { key: 'a' match {} } }", decode_filter), "Malformed Match condition");
	EXPECT_EQ(violation<pb::Filter>("must { field { key: 'a' } }", decode_filter),
			  "Validation error in body: [must[0].condition_one_of.match: Validation error: At least one field "
			  "condition must be specified [{}]]");
	EXPECT_EQ(violation<pb::Filter>("min_should {}", decode_filter),
			  "Validation error in body: [min_should.min_count: value 0 invalid, must be 1 or larger]");
	EXPECT_EQ(error<pb::Filter>("must { is_null { key: 'a..b' } }", decode_filter), "Invalid json path: 'a..b'");
	EXPECT_EQ(error<pb::Filter>("must { nested { key: 'a' } }", decode_filter), "Nested condition must have a filter");
	EXPECT_EQ(error<pb::Filter>("must { field { key: 'a' geo_radius { radius: 3 } } }", decode_filter),
			  "Malformed GeoRadius type");
	EXPECT_EQ(error<pb::Filter>("must { field { key: 'a' geo_bounding_box { top_left {} } } }", decode_filter),
			  "Malformed GeoBoundingBox type");
	EXPECT_EQ(violation<pb::Filter>("must { slice { total: 2 index: 2 } }", decode_filter),
			  "Validation error in body: [must[0].condition_one_of.index: Validation error: must be less than the "
			  "total number of slices [{}]]");
	pb::Filter deep;
	for (int i = 0; i < 70; i++) {
		pb::Filter outer;
		*outer.add_must()->mutable_filter() = deep;
		deep = outer;
	}
	EXPECT_THROW(decoded(deep, decode_filter), model::Error);
}

/* ---- updates ---- */

TEST(GrpcCodec, Upserts)
{
	const auto upsert = decoded(message<pb::UpsertPoints>(R"(
		points { id { num: 1 } vectors { vector { dense { data: [1, 2] } } }
			payload { key: 'a' value { integer_value: 3 } } }
		points { id { num: 2 } vectors { vectors { vectors { key: 'x' value { data: 5 } } } } }
		update_mode: InsertOnly wait: true ordering { type: Strong } timeout: 7)"),
								decode_upsert);
	ASSERT_EQ(upsert.points.size(), 2u);
	EXPECT_EQ(upsert.points[0].payload, R"({"a":3})");
	EXPECT_EQ(upsert.points[0].vectors[0].first, "");
	EXPECT_EQ(upsert.points[1].vectors[0].first, "x");
	EXPECT_EQ(upsert.mode, model::UpdateMode::kInsertOnly);
	const auto params = update_params(message<pb::UpsertPoints>("wait: true ordering { type: Strong } timeout: 7"));
	EXPECT_TRUE(params.wait);
	EXPECT_EQ(params.ordering, model::WriteOrdering::kStrong);
	EXPECT_EQ(params.timeout_seconds, 7u);
	EXPECT_FALSE(update_params(pb::UpsertPoints()).wait);
}

TEST(GrpcCodec, Batches)
{
	const auto operations = decoded(message<pb::UpdateBatchPoints>(R"(
		operations { upsert { points { id { num: 1 } vectors { vectors {} } } } }
		operations { delete_deprecated { points { ids { num: 1 } } } }
		operations { set_payload { points_selector { filter {} } key: 'a.b' } }
		operations { overwrite_payload { points_selector { points { ids { num: 1 } } } } }
		operations { delete_payload { keys: 'a' points_selector { filter {} } } }
		operations { clear_payload_deprecated { filter {} } }
		operations { update_vectors { points { id { num: 1 } vectors { vector { data: 1 } } } } }
		operations { delete_vectors { vectors { names: 'x' } points_selector { filter {} } } }
		operations { delete_points { points { filter {} } } }
		operations { clear_payload { points { filter {} } } })"),
									decode_update_batch);
	const size_t kinds[] = {0, 1, 2, 3, 4, 5, 6, 7, 1, 5}; /* places in UpdateOperation */
	ASSERT_EQ(operations.size(), std::size(kinds));
	for (size_t i = 0; i < operations.size(); i++)
		EXPECT_EQ(operations[i].index(), kinds[i]) << i;
	EXPECT_EQ(std::get<model::SetPayload>(operations[2]).key, "a.b");
	EXPECT_EQ(error<pb::UpdateBatchPoints>("operations {}", decode_update_batch), "Operation is missing");
	const char *with_empty = "operations { upsert { points { id { num: 1 } vectors { vectors {} } } } }"
							 "operations { upsert {} } operations { delete_points { points { points {} } } }";
	EXPECT_EQ(decoded(message<pb::UpdateBatchPoints>(with_empty), decode_update_batch).size(), 3u)
		<< "the first is to be carried out";
	EXPECT_EQ(error<pb::DeletePoints>("points {}", decode_delete), "Malformed PointsSelector type");
}

/* ---- reads ---- */

TEST(GrpcCodec, Selections)
{
	const auto include =
		decoded(message<pb::WithPayloadSelector>("include { fields: ['a', 'b.c'] }"), decode_with_payload);
	EXPECT_EQ(include.kind, model::PayloadSelection::kInclude);
	EXPECT_EQ(include.paths.size(), 2u);
	EXPECT_EQ(decoded(message<pb::WithPayloadSelector>("enable: false"), decode_with_payload).kind,
			  model::PayloadSelection::kNone);
	EXPECT_EQ(decoded(message<pb::WithVectorsSelector>("include { names: 'v' }"), decode_with_vectors).names[0], "v");
	EXPECT_EQ(decoded(pb::WithVectorsSelector(), decode_with_vectors).kind, model::VectorSelection::kNone);
	EXPECT_EQ(error<pb::WithPayloadSelector>("", decode_with_payload), "No PayloadSelector");
}

TEST(GrpcCodec, DefaultsOfReads)
{
	const auto scroll = decoded(pb::ScrollPoints(), decode_scroll);
	EXPECT_EQ(scroll.limit, 10u);
	EXPECT_EQ(scroll.with_payload.kind, model::PayloadSelection::kAll);
	EXPECT_TRUE(decoded(pb::CountPoints(), decode_count).exact);
	const auto facet = decoded(message<pb::FacetCounts>("key: 'a'"), decode_facet);
	EXPECT_EQ(facet.limit, 10u);
	EXPECT_FALSE(facet.exact);
	const auto query = decoded(pb::QueryPoints(), decode_query);
	EXPECT_EQ(query.limit, 10u);
	EXPECT_FALSE(query.query);
	EXPECT_EQ(query.with_payload.kind, model::PayloadSelection::kNone);
	const auto groups = decoded(message<pb::QueryPointGroups>("group_by: 'a'"), decode_query_groups);
	EXPECT_EQ(groups.query.limit, 10u);
	EXPECT_EQ(groups.group_size, 3u);
	EXPECT_EQ(violation<pb::ScrollPoints>("limit: 0", decode_scroll),
			  "Validation error in body: [limit: value 0 invalid, must be 1 or larger]");
}

TEST(GrpcCodec, OrderBy)
{
	const auto order = decoded(message<pb::OrderBy>("key: 'a' direction: Desc start_from { timestamp { seconds: 1 } }"),
							   decode_order_by);
	EXPECT_EQ(order.direction, model::OrderDirection::kDescending);
	EXPECT_EQ(std::get<std::string>(*order.start_from), "1970-01-01T00:00:01.000000Z");
	EXPECT_EQ(std::get<int64_t>(
				  *decoded(message<pb::OrderBy>("key: 'a' start_from { integer: 5 }"), decode_order_by).start_from),
			  5);
	EXPECT_EQ(std::get<double>(
				  *decoded(message<pb::OrderBy>("key: 'a' start_from { float: 5 }"), decode_order_by).start_from),
			  5);
	EXPECT_FALSE(decoded(message<pb::OrderBy>("key: 'a' start_from {}"), decode_order_by).start_from);
}

TEST(GrpcCodec, Consistency)
{
	const auto consistency = [](const std::string &text) {
		return decoded(message<pb::ReadConsistency>(text), decode_consistency);
	};
	EXPECT_EQ(consistency("type: All")->kind, model::ReadConsistency::kAll);
	EXPECT_EQ(consistency("type: Majority")->kind, model::ReadConsistency::kMajority);
	EXPECT_EQ(consistency("type: Quorum")->kind, model::ReadConsistency::kQuorum);
	EXPECT_EQ(consistency("factor: 3")->factor, 3u);
	EXPECT_FALSE(consistency(""));
	EXPECT_EQ(violation<pb::ReadConsistency>("factor: 0", decode_consistency),
			  "Validation error in body: [factor: value 0 invalid, must be 1 or larger]");
}

/* ---- queries ---- */

model::Query query(const std::string &text)
{
	return *decoded(message<pb::QueryPoints>("query { " + text + " }"), decode_query).query;
}

TEST(GrpcCodec, QueryVariants)
{
	EXPECT_EQ(std::get<uint64_t>(
				  std::get<model::PointId>(std::get<model::NearestQuery>(query("nearest { id { num: 5 } }")).vector)),
			  5u);
	const auto mmr = std::get<model::NearestQuery>(
		query("nearest_with_mmr { nearest { dense { data: 1 } } mmr { diversity: 0.25 candidates_limit: 9 } }"));
	EXPECT_EQ(mmr.mmr->diversity, 0.25);
	EXPECT_EQ(mmr.mmr->candidates_limit, 9u);
	const auto recommend = std::get<model::RecommendQuery>(
		query("recommend { positive { id { num: 1 } } negative { dense { data: 2 } } strategy: SumScores }"));
	EXPECT_EQ(recommend.strategy, model::RecommendQuery::kSumScores);
	EXPECT_EQ(recommend.negative.size(), 1u);
	const auto discover =
		std::get<model::DiscoverQuery>(query("discover { target { id { num: 1 } } context { pairs { positive { id { "
											 "num: 2 } } negative { id { num: 3 } } } } }"));
	EXPECT_EQ(discover.context.size(), 1u);
	EXPECT_EQ(std::get<model::ContextQuery>(
				  query("context { pairs { positive { id { num: 2 } } negative { id { num: 3 } } } }"))
				  .context.size(),
			  1u);
	EXPECT_EQ(std::get<model::OrderByQuery>(query("order_by { key: 'a' }")).order_by.key, "a");
	EXPECT_EQ(std::get<model::FusionQuery>(query("fusion: DBSF")).kind, model::FusionQuery::kDbsf);
	const auto rrf = std::get<model::FusionQuery>(query("rrf { k: 60 weights: [1, 2] }"));
	EXPECT_EQ(rrf.k, 60u);
	EXPECT_EQ(rrf.weights.size(), 2u);
	EXPECT_TRUE(std::holds_alternative<model::SampleQuery>(query("sample: Random")));
	const auto feedback = std::get<model::RelevanceFeedbackQuery>(
		query("relevance_feedback { target { id { num: 1 } } feedback { example { id { num: 2 } } score: 0.5 } "
			  "strategy { naive { a: 1 b: 2 c: 3 } } }"));
	EXPECT_EQ(feedback.feedback[0].score, 0.5);
	EXPECT_EQ(feedback.c, 3);
}

TEST(GrpcCodec, Prefetches)
{
	const auto request = decoded(message<pb::QueryPoints>(R"(
		prefetch { query { nearest { id { num: 1 } } } using: 'v' limit: 50 score_threshold: 0.5
			prefetch { query { nearest { id { num: 2 } } } } lookup_from { collection_name: 'o' vector_name: 'w' } }
		query { fusion: RRF } using: '' offset: 4 params { hnsw_ef: 30 exact: true })"),
								 decode_query);
	ASSERT_EQ(request.prefetch.size(), 1u);
	EXPECT_EQ(request.prefetch[0].limit, 50u);
	EXPECT_EQ(request.prefetch[0].prefetch[0].limit, 10u);
	EXPECT_EQ(request.prefetch[0].lookup_from->vector, "w");
	EXPECT_EQ(request.offset, 4u);
	EXPECT_EQ(request.params->hnsw_ef, 30u);
	pb::PrefetchQuery deep;
	for (int i = 0; i < 64; i++) {
		pb::PrefetchQuery outer;
		*outer.add_prefetch() = deep;
		deep = outer;
	}
	pb::QueryPoints root;
	*root.add_prefetch() = deep;
	EXPECT_THROW(decoded(root, decode_query), model::Error);
}

TEST(GrpcCodec, SaysWhatMessagesLack)
{
	const auto refused = [](const std::string &query) {
		return error<pb::QueryPoints>("query { " + query + " }", decode_query);
	};
	EXPECT_EQ(refused("nearest {}"), "VectorInput variant is missing");
	EXPECT_EQ(refused("nearest_with_mmr { mmr {} }"), "nearest vector is missing");
	EXPECT_EQ(refused("nearest_with_mmr { nearest { id { num: 1 } } }"), "mmr is missing");
	EXPECT_EQ(refused("discover { context {} }"), "DiscoverInput target is missing");
	EXPECT_EQ(refused("discover { target { id { num: 1 } } }"), "DiscoverInput context is missing");
	EXPECT_EQ(refused("context { pairs { negative { id { num: 1 } } } }"), "ContextPair positive is missing");
	EXPECT_EQ(refused("context { pairs { positive { id { num: 1 } } } }"), "ContextPair negative is missing");
	EXPECT_EQ(error<pb::DiscoverPoints>("context { positive { id { num: 1 } } }", decode_discover),
			  "Both positive and negative are required in a context pair");
	EXPECT_EQ(error<pb::UpsertPoints>("points { id { num: 1 } }", decode_upsert), "Expected some vectors");
	EXPECT_EQ(error<pb::UpsertPoints>("points { vectors { vectors {} } }", decode_upsert), "Empty ID is not allowed");
	EXPECT_EQ(error<pb::UpsertPoints>("points { id { num: 1 } vectors {} }", decode_upsert), "No Vector Provided");
	EXPECT_EQ(error<pb::DeletePoints>("", decode_delete), "PointSelector is missing");
	EXPECT_EQ(error<pb::SetPayloadPoints>("", decode_set_payload), "points_selector is expected");
}

TEST(GrpcCodec, TextQueriesAndWeightedDbsf)
{
	const auto tuned = std::get<model::TextQuery>(query("text { query: 'fox' bm25 { b: 0 } }"));
	EXPECT_EQ(tuned.text, "fox");
	EXPECT_EQ(std::pair(tuned.k, tuned.b), std::pair(1.2, 0.0));
	const auto fusion = std::get<model::FusionQuery>(query("dbsf { weights: [2, 0] }"));
	EXPECT_EQ(fusion.kind, model::FusionQuery::kDbsf);
	EXPECT_EQ(fusion.weights, (std::vector<double>{2, 0}));
}

TEST(GrpcCodec, OptionsAndOutcomesOfABatch)
{
	const auto batch = decoded(
		message<pb::QueryBatchPoints>("on_error: FailQuery query_points { with_prefetch_scores { enable: true } }"),
		decode_query_batch);
	EXPECT_EQ(batch.on_error, model::QueryBatch::kFailQuery);
	EXPECT_TRUE(batch.requests.at(0).with_prefetch_scores);
	EXPECT_EQ(violation<pb::QueryBatchPoints>("on_error: 2", decode_query_batch),
			  "Validation error in body: [on_error: value 2 invalid, must be from 0 to 1]");
	model::ScoredPoint point;
	point.prefetch = {{}, {true, 0.0F, {{true}}}};
	pb::BatchResult found, failed;
	encode(model::QueryOutcome{{point}}, &found);
	EXPECT_EQ(text(found), "result { id { num: 0 } prefetch { } prefetch { score: 0 prefetch { unscored { } } } }");
	encode(model::QueryOutcome{{}, model::QueryError{model::QueryError::kNotFound, "gone"}}, &failed);
	EXPECT_EQ(text(failed), "error { code: NotFound message: \"gone\" }");
}

TEST(GrpcCodec, RefusesWrongQueries)
{
	EXPECT_EQ(error<pb::QueryPoints>("query {}", decode_query), "Query variant is missing");
	EXPECT_EQ(violation<pb::QueryPoints>("query { rrf { k: 0 } } limit: 0", decode_query),
			  "Validation error in body: [query.variant.k: value 0 invalid, must be 1 or larger; limit: value 0 "
			  "invalid, must be 1 or larger]");
	EXPECT_EQ(violation<pb::QueryPoints>(
				  "query { nearest_with_mmr { nearest { id { num: 1 } } mmr { diversity: 2 } } }", decode_query),
			  "Validation error in body: [query.variant.mmr.diversity: value 2.0 invalid, must be from 0.0 to 1.0]");
	EXPECT_EQ(violation<pb::QueryPoints>("params { quantization { oversampling: 0.5 } }", decode_query),
			  "Validation error in body: [params.quantization.oversampling: value 0.5 invalid, must be 1.0 or larger]");
	EXPECT_EQ(violation<pb::SearchPoints>("vector: 1", decode_search),
			  "Validation error in body: [limit: value 0 invalid, must be 1 or larger]");
	EXPECT_EQ(
		violation<pb::QueryPoints>(
			"query { nearest_with_mmr { nearest { id { num: 1 } } mmr { candidates_limit: 16385 } } }", decode_query),
		"Validation error in body: [query.variant.mmr.candidates_limit: value 16385 invalid, must be 16384 or "
		"smaller]");
	const auto recommendation = [](const std::string &text) {
		return error<pb::RecommendPoints>(text, decode_recommend, model::ErrorKind::kBadRequest);
	};
	EXPECT_EQ(recommendation("negative { num: 1 } limit: 1"),
			  "Bad request: At least one positive vector ID required with this strategy");
	EXPECT_EQ(recommendation("strategy: BestScore limit: 1"),
			  "Bad request: At least one positive or negative vector ID required with this strategy");
	EXPECT_EQ(error<pb::DiscoverPoints>("limit: 1", decode_discover, model::ErrorKind::kBadRequest),
			  "Bad request: target and/or context_pairs must be specified");
}

TEST(GrpcCodec, OlderSearches)
{
	const auto search = decoded(
		message<pb::SearchPoints>("vector: [1, 2] limit: 3 vector_name: 'v' offset: 2 sparse_indices { data: [4, 2] }"),
		decode_search);
	EXPECT_EQ(search.using_vector, "v");
	EXPECT_EQ(search.offset, 2u);
	EXPECT_TRUE(std::holds_alternative<model::SparseVector>(
		std::get<model::Vector>(std::get<model::NearestQuery>(*search.query).vector)));
	const auto groups = decoded(message<pb::SearchPointGroups>(
									"vector: 1 limit: 3 group_by: 'a' group_size: 2 with_lookup { collection: 'o' }"),
								decode_search_groups);
	EXPECT_EQ(groups.group_size, 2u);
	EXPECT_EQ(groups.with_lookup->with_payload.kind, model::PayloadSelection::kAll);
	const auto recommend = decoded(
		message<pb::RecommendPoints>("positive { num: 1 } positive_vectors { data: 1 } limit: 2 strategy: BestScore"),
		decode_recommend);
	EXPECT_EQ(std::get<model::RecommendQuery>(*recommend.query).positive.size(), 2u);
	EXPECT_EQ(decoded(message<pb::RecommendPoints>("positive { num: 1 }"), decode_recommend).limit, 0u);
	EXPECT_EQ(
		violation<pb::RecommendPointGroups>("positive { num: 1 } group_by: 'a' group_size: 1", decode_recommend_groups),
		"Validation error in body: [limit: value 0 invalid, must be 1 or larger]");
	const auto discover = decoded(
		message<pb::DiscoverPoints>("context { positive { id { num: 1 } } negative { id { num: 2 } } } limit: 1"),
		decode_discover);
	EXPECT_TRUE(std::holds_alternative<model::ContextQuery>(*discover.query));
}

TEST(GrpcCodec, Results)
{
	model::ScoredPoint point;
	point.id = uint64_t(7);
	point.score = 0.5;
	point.version = 3;
	point.payload = R"({"a":1})";
	point.order_value = int64_t(4);
	pb::ScoredPoint out;
	encode(point, &out);
	EXPECT_EQ(text(out), "id { num: 7 } payload { key: \"a\" value { integer_value: 1 } } score: 0.5 version: 3 "
						 "order_value { int: 4 }");
	const auto group_id = [](const model::GroupId &id) {
		pb::PointGroup group;
		encode(model::PointGroup{id, {}, {}}, &group);
		return text(group.id());
	};
	EXPECT_EQ(group_id("a"), "string_value: \"a\"");
	EXPECT_EQ(group_id(int64_t(5)), "unsigned_value: 5");
	EXPECT_EQ(group_id(int64_t(-5)), "integer_value: -5");
	EXPECT_EQ(group_id(UINT64_MAX), "unsigned_value: 18446744073709551615");
	pb::SearchMatrixOffsets offsets;
	encode_offsets({{uint64_t(1), {{uint64_t(2), 0.5f}}}, {uint64_t(2), {{uint64_t(1), 0.5f}}}}, &offsets);
	EXPECT_EQ(text(offsets), "offsets_row: 0 offsets_row: 1 offsets_col: 1 offsets_col: 0 scores: 0.5 scores: 0.5 "
							 "ids { num: 1 } ids { num: 2 }");
	pb::UpdateResult update;
	encode(model::UpdateResult{9, model::UpdateStatus::kWaitTimeout}, &update);
	EXPECT_EQ(text(update), "operation_id: 9 status: WaitTimeout");
	pb::FacetHit hit;
	encode(model::FacetHit{true, 2}, &hit);
	EXPECT_EQ(text(hit), "value { bool_value: true } count: 2");
}

/* ---- collections ---- */

TEST(GrpcCodec, CreateCollection)
{
	const auto request = decoded(message<pb::CreateCollection>(R"(
		vectors_config { params_map { map { key: 'v' value { size: 4 distance: Dot on_disk: true datatype: Uint8
			hnsw_config { m: 8 } quantization_config { product { compression: x16 } } multivector_config {} } } } }
		sparse_vectors_config { map { key: 's' value { modifier: Idf index { datatype: Float16 } } } }
		shard_number: 2 hnsw_config { ef_construct: 50 } optimizers_config { max_optimization_threads { setting: Auto } }
		quantization_config { binary { encoding: TwoBits query_encoding { setting: Scalar8Bits } } }
		metadata { key: 'm' value { integer_value: 1 } } strict_mode_config { enabled: true max_query_limit: 5 }
		payload { memory: Cold } sharding_method: Custom)"),
								 decode_create_collection);
	const model::VectorParams &vector = request.vectors.at("v");
	EXPECT_EQ(vector.distance, model::Distance::kDot);
	EXPECT_EQ(vector.datatype, model::Datatype::kUint8);
	EXPECT_EQ(vector.hnsw->m, 8u);
	EXPECT_EQ(std::get<model::ProductQuantization>(*vector.quantization).compression, 16u);
	EXPECT_TRUE(vector.multivector);
	EXPECT_EQ(request.sparse_vectors.at("s").index->datatype, model::Datatype::kFloat16);
	EXPECT_FALSE(request.optimizers->max_optimization_threads->threads);
	EXPECT_EQ(std::get<model::BinaryQuantization>(*request.quantization).query_encoding,
			  model::BinaryQuantization::kScalar8Bits);
	EXPECT_EQ(request.metadata->at("m"), "1");
	EXPECT_EQ(request.payload->memory, model::Memory::kCold);
	EXPECT_EQ(request.sharding_method, model::ShardingMethod::kCustom);
}

TEST(GrpcCodec, RangesAreFinite)
{
	const auto range = [](const std::string &bounds) {
		const auto filter =
			decoded(message<pb::Filter>("must { field { key: 'n' range { " + bounds + " } } }"), decode_filter);
		return std::get<model::NumberRange>(*std::get<model::FieldCondition>(filter.must.at(0)).range);
	};
	constexpr double most = std::numeric_limits<double>::max();
	EXPECT_EQ(range("gt: 1 lte: inf").gt, model::NumberBound(1.0));
	EXPECT_FALSE(range("gt: 1 lte: inf").lte.has_value());
	EXPECT_FALSE(range("gte: -inf").gte.has_value());
	EXPECT_FALSE(range("gte: -inf").gt.has_value()); /* all numbers */
	for (const char *none : {"gt: inf", "gte: inf", "lt: -inf lte: 5", "lte: nan", "gt: nan", "gte: nan lt: 5"}) {
		EXPECT_EQ(range(none).gt, model::NumberBound(most)) << none;
		EXPECT_FALSE(range(none).gte.has_value()) << none;
	}
	EXPECT_EQ(violation<pb::Filter>("must { field { key: 'g' geo_radius { center { lon: 1 lat: 1 } radius: nan } } }",
									decode_filter),
			  "Validation error in body: [must[0].condition_one_of.geo_radius.radius: radius must be finite]");
}

TEST(GrpcCodec, NestedFiltersMayAskAboutPoints)
{
	const auto nested = filter("must { nested { key: 'o' filter { must_not { has_id {} } must_not { has_vector {} } "
							   "must_not { slice { total: 2 } } } } }");
	EXPECT_EQ(std::get<model::NestedCondition>(nested.must.at(0)).filter->must_not.size(), 3u);
}

TEST(GrpcCodec, TimestampsKeepNanoseconds)
{
	const auto dates = filter("must { field { key: 'a' datetime_range { gt { nanos: 500 } } } }");
	EXPECT_EQ(std::get<model::DatetimeRange>(*first_field(dates).range).gt, "1970-01-01T00:00:00.000000500Z");
}

TEST(GrpcCodec, RefusesWrongCollections)
{
	const auto refused = [](const std::string &text) {
		return violation<pb::CreateCollection>(text, decode_create_collection);
	};
	EXPECT_EQ(refused("vectors_config { params { distance: Dot } }"),
			  "Validation error in body: [vectors_config.config.size: value 0 invalid, must be from 1 to 65536]");
	EXPECT_EQ(refused("vectors_config { params { size: 1 distance: Dot memory: Pinned } }"),
			  "Validation error in body: [vectors_config.config.memory: pinned placement is not allowed for this "
			  "storage]");
	EXPECT_EQ(refused("collection_name: 'a/b'"), "Validation error in body: [collection_name: value a/b invalid, name "
												 "cannot contain \"/\" char]");
	EXPECT_EQ(refused("vectors_config { params_map { map { key: 'a:b' value { size: 1 distance: Dot } } } }"),
			  "Validation error in body: [vectors_config: value a:b invalid, name cannot contain \":\" char]");
	EXPECT_EQ(violation<pb::CreateVectorNameRequest>("vector_name: '?' dense_config { size: 1 distance: Dot }",
													 decode_vector_name_config),
			  "Validation error in body: [vector_name: value ? invalid, name cannot contain \"?\" char]");
	EXPECT_EQ(
		violation<pb::ChangeAliases>("actions { create_alias { collection_name: 'c' alias_name: 'a\\000' } }",
									 decode_alias_actions),
		"Validation error in body: [actions[0].create_alias.alias_name: value a\\0 invalid, name cannot contain a "
		"control char]");
	EXPECT_EQ(violation<pb::ChangeAliases>("actions { rename_alias { old_alias_name: '*' new_alias_name: '' } }",
										   decode_alias_actions),
			  "Validation error in body: [actions[0].rename_alias.new_alias_name: name of 0 bytes invalid, must be at "
			  "least 1]");
	EXPECT_EQ(refused("hnsw_config { ef_construct: 1 }"),
			  "Validation error in body: [hnsw_config.ef_construct: value 1 invalid, must be 4 or larger]");
	EXPECT_EQ(error<pb::CreateCollection>("vectors_config { params { size: 1 } }", decode_create_collection),
			  "Malformed distance parameter: UnknownDistance");
	EXPECT_EQ(
		error<pb::CreateCollection>("sparse_vectors_config { map { key: 's' value { index { datatype: Turbo4 } } } }",
									decode_create_collection),
		"Format error in body: sparse_vectors_config.s.index.datatype: unknown value 4");
}

TEST(GrpcCodec, UpdateCollection)
{
	const auto request = decoded(message<pb::UpdateCollection>(R"(
		vectors_config { params { on_disk: true quantization_config { disabled {} } } }
		params { replication_factor: 2 read_fan_out_delay_ms: 3 } quantization_config { disabled {} })"),
								 decode_update_collection);
	EXPECT_TRUE(std::holds_alternative<model::QuantizationDisabled>(*request.vectors.at("").quantization));
	EXPECT_EQ(request.params->read_fan_out_delay_ms, 3u);
	EXPECT_TRUE(std::holds_alternative<model::QuantizationDisabled>(*request.quantization));
}

TEST(GrpcCodec, FieldSchemas)
{
	const auto schema = [](const std::string &text) {
		return decoded(message<pb::CreateFieldIndexCollection>("field_name: 'a' " + text), decode_field_schema);
	};
	EXPECT_EQ(schema("field_type: FieldTypeDatetime").type, model::PayloadFieldType::kDatetime);
	EXPECT_FALSE(schema("field_type: FieldTypeDatetime").has_params);
	const auto keyword =
		schema("field_type: FieldTypeKeyword "
			   "field_index_params { keyword_index_params { is_tenant: true prefix {} memory: Pinned } }");
	EXPECT_TRUE(*keyword.is_tenant && *keyword.prefix);
	EXPECT_EQ(keyword.memory, model::Memory::kPinned);
	const auto text =
		schema(R"(field_type: FieldTypeText field_index_params { text_index_params { tokenizer: Prefix lowercase: false
		stopwords { languages: 'en' } stemmer { snowball { language: 'german' } } } })");
	EXPECT_EQ(text.text.tokenizer, model::Tokenizer::kPrefix);
	EXPECT_EQ(text.text.stopwords->languages[0], "english");
	EXPECT_EQ(text.text.stemmer->language, "german");
	EXPECT_EQ(violation<pb::CreateFieldIndexCollection>(
				  "field_name: 'a' field_type: FieldTypeInteger field_index_params { integer_index_params { lookup: "
				  "false range: false } }",
				  decode_field_schema),
			  "Validation error in body: [field_index_params.lookup: Validation error: the 'lookup' and 'range' "
			  "capabilities can't be both disabled [{}]]");
}

TEST(GrpcCodec, RefusesWrongFieldSchemas)
{
	const auto refused = [](const std::string &text) {
		return error<pb::CreateFieldIndexCollection>("field_name: 'a' " + text, decode_field_schema);
	};
	EXPECT_EQ(refused(""), "cannot convert field_type");
	EXPECT_EQ(refused("field_index_params { bool_index_params {} }"), "cannot convert field_type");
	EXPECT_EQ(refused("field_type: FieldTypeKeyword field_index_params { bool_index_params {} }"),
			  "field_type (Keyword) and field_index_params do not match");
	EXPECT_EQ(refused("field_type: FieldTypeText field_index_params { text_index_params { lowercase: true } }"),
			  "unknown tokenizer type");
	EXPECT_EQ(violation<pb::CreateFieldIndexCollection>("field_type: FieldTypeBool", decode_field_schema),
			  "Validation error in body: [field_name: value \"\" invalid, must be at least 1 characters]");
}

TEST(GrpcCodec, CollectionInfo)
{
	model::CollectionInfo info;
	info.points_count = 5;
	info.config.vectors[""] = {4, model::Distance::kCosine, {}, {}, {}, {}, {}, {}};
	info.payload_schema["f"].schema.type = model::PayloadFieldType::kInteger;
	info.payload_schema["f"].schema.has_params = true;
	info.payload_schema["f"].schema.lookup = true;
	info.payload_schema["f"].points = 2;
	info.config.metadata["k"] = "[1]";
	pb::CollectionInfo out;
	encode(info, &out);
	EXPECT_EQ(out.status(), pb::Green);
	EXPECT_TRUE(out.optimizer_status().ok());
	EXPECT_EQ(text(out.config().params().vectors_config()), "params { size: 4 distance: Cosine }");
	EXPECT_EQ(out.config().hnsw_config().m(), 16u);
	EXPECT_EQ(text(out.payload_schema().at("f")),
			  "data_type: Integer params { integer_index_params { lookup: true } } points: 2");
	EXPECT_EQ(text(out.config().metadata().at("k")), "list_value { values { integer_value: 1 } }");
}

/* ---- shards ---- */

using ClusterSetup = pb::UpdateCollectionClusterSetupRequest;

template <class Operation> Operation setup(const std::string &text)
{
	return std::get<Operation>(decoded(message<ClusterSetup>(text), decode_shard_operation));
}

TEST(GrpcCodec, Transfers)
{
	const auto move = setup<model::MoveShard>("move_shard { shard_id: 1 from_peer_id: 2 to_peer_id: 3 }");
	EXPECT_EQ(std::tuple(move.shard, move.from, move.to), std::tuple(1u, 2u, 3u));
	EXPECT_FALSE(move.method || move.to_shard);
	EXPECT_EQ(setup<model::ReplicateShard>("replicate_shard { to_peer_id: 1 method: WalDelta }").method,
			  model::TransferMethod::kWalDelta);
	EXPECT_EQ(setup<model::RestartTransfer>("restart_transfer { to_peer_id: 1 }").method,
			  model::TransferMethod::kStreamRecords);
	EXPECT_EQ(setup<model::AbortTransfer>("abort_transfer { shard_id: 1 to_shard_id: 0 }").to_shard, 0u);
	const auto drop = setup<model::DropReplica>("drop_replica { shard_id: 3 peer_id: 4 }");
	EXPECT_EQ(std::tuple(drop.shard, drop.peer), std::tuple(3u, 4u));

	EXPECT_EQ(error<ClusterSetup>("", decode_shard_operation), "Format error in body: the request has no operation");
	EXPECT_EQ(error<ClusterSetup>("move_shard { to_peer_id: 1 method: 9 }", decode_shard_operation),
			  "Format error in body: operation.method: unknown method of transfer: 9");
	EXPECT_NE(violation<ClusterSetup>("move_shard {}", decode_shard_operation).find("cannot transfer shard to itself"),
			  std::string::npos);
}

TEST(GrpcCodec, ShardKeys)
{
	const auto create =
		setup<model::CreateShardKey>("create_shard_key { shard_key { keyword: 'k' } shards_number: 2 "
									 "replication_factor: 3 placement: [5, 4] initial_state: Partial }");
	EXPECT_EQ(create.key, model::ShardKey("k"));
	EXPECT_EQ(create.shards_number, 2u);
	EXPECT_EQ(create.replication_factor, 3u);
	EXPECT_EQ(create.placement, (std::vector<model::PeerId>{5, 4}));
	EXPECT_TRUE(create.is_partial);
	const std::string zero = "request { shard_key { number: 0 } }";
	const auto plain =
		std::get<model::CreateShardKey>(decoded(message<pb::CreateShardKeyRequest>(zero), decode_create_shard_key));
	EXPECT_FALSE(plain.shards_number || plain.replication_factor || plain.placement || plain.is_partial);
	const auto drop = decoded(message<pb::DeleteShardKeyRequest>(zero), decode_delete_shard_key);
	EXPECT_EQ(std::get<model::DropShardKey>(drop).key, model::ShardKey(0u));
	EXPECT_EQ(setup<model::DropShardKey>("delete_shard_key { shard_key { number: 0 } }").key, plain.key);
	const auto promote = setup<model::ReplicatePoints>(
		"replicate_points { from_shard_key { keyword: 'k' } to_shard_key { number: 0 } filter {} }");
	EXPECT_EQ(std::tie(promote.from, promote.to), std::tie(create.key, plain.key));
	EXPECT_TRUE(promote.filter);
}

TEST(GrpcCodec, BadShardKeys)
{
	using Create = pb::CreateShardKeyRequest;
	EXPECT_EQ(error<Create>("", decode_create_shard_key),
			  "Format error in body: request.shard_key: a shard key is a keyword or a number");
	EXPECT_EQ(violation<Create>("request { shard_key { keyword: '" + std::string(1025, 'k') + "' } shards_number: 0 }",
								decode_create_shard_key),
			  "Validation error in body: [request.shard_key: key of 1025 bytes invalid, must be at most 1024; "
			  "request.shards_number: value 0 invalid, must be 1 or larger]");
	const std::string in_state = "request { shard_key { number: 1 } initial_state: ";
	EXPECT_EQ(error<Create>(in_state + "Dead }", decode_create_shard_key, model::ErrorKind::kBadRequest),
			  "Bad request: Initial state cannot be Dead, only Active or Partial are allowed");
	EXPECT_EQ(error<Create>(in_state + "99 }", decode_create_shard_key),
			  "Format error in body: request.initial_state: unknown state of a replica: 99");
}

TEST(GrpcCodec, ShardsOnTheMove)
{
	model::CollectionClusterInfo info;
	info.peer_id = 7;
	info.shards[1] = {.replicas = {{7, model::ReplicaState::kActive}}, .key = 0u};
	info.shards[2] = {.replicas = {{8, model::ReplicaState::kListener}}, .key = 0u};
	info.local_points[1] = 50;
	info.migration = model::Migration{.kind = model::MigrationKind::kDown, .key = 0u, .shard = 2, .peer = 8};
	info.transfers = {{2, 1, 8, 7}};
	pb::CollectionClusterInfoResponse out;
	encode(info, &out);
	EXPECT_EQ(text(out),
			  "peer_id: 7 shard_count: 2 "
			  "local_shards { shard_id: 1 points_count: 50 state: ReshardingScaleDown shard_key { number: 0 } } "
			  "remote_shards { shard_id: 2 peer_id: 8 state: Listener shard_key { number: 0 } } "
			  "shard_transfers { shard_id: 2 from: 8 to: 7 sync: true to_shard_id: 1 } "
			  "resharding_operations { shard_id: 2 peer_id: 8 shard_key { number: 0 } direction: Down }");
}

} /* namespace */
} /* namespace vecext::api::grpc */
