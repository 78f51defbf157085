/*
 * query_plan_test.cpp: queries before and after the shards are asked: their checks,
 * the stages they become, the vectors they score by, fusion and diversity.
 */
#include <gtest/gtest.h>

#include <cmath>

#include "collection/query/filters.h"
#include "collection/query/fusion.h"
#include "collection/query/mmr.h"
#include "collection/query/plan.h"
#include "collection/query/prefetch_scores.h"
#include "collection/query/query_error.h"
#include "collection/query/scorer.h"
#include "collection/limits/read_admission.h"
#include "model/error.h"
#include "shard/sql/vector_sql.h"

namespace vecext {
namespace {

using collection::queries::chosen_by_mmr;
using collection::queries::fused;
using collection::queries::Plan;
using collection::queries::PointVectors;
using collection::queries::QueryInputs;
using collection::queries::ScoredList;
using model::DenseVector;
using model::PointId;
using model::QueryRequest;

template <class Work> std::string error_of(Work &&work)
{
	try {
		work();
	} catch (const model::Error &error) {
		return error.what();
	}
	return "";
}

model::VectorInput vector(DenseVector values)
{
	return model::Vector(std::move(values));
}

model::VectorInput id(uint64_t number)
{
	return PointId(number);
}

model::Query nearest(model::VectorInput input)
{
	return model::NearestQuery{std::move(input), {}};
}

model::Prefetch prefetch(std::optional<model::Query> query)
{
	model::Prefetch level;
	level.query = std::move(query);
	return level;
}

QueryRequest request(std::optional<model::Query> query, std::vector<model::Prefetch> prefetches = {})
{
	QueryRequest level;
	level.query = std::move(query);
	level.prefetch = std::move(prefetches);
	return level;
}

model::Condition equals(const std::string &key)
{
	model::FieldCondition condition;
	condition.key = key;
	condition.match = model::MatchValue{true};
	return condition;
}

model::Filter must(const std::string &key)
{
	return {{equals(key)}, {}, {}, {}};
}

shard::ShardSchema schema_of(model::Distance distance = model::Distance::kDot)
{
	shard::ShardSchema schema;
	shard::VectorColumn vector;
	vector.column = "v1";
	vector.params.size = 2;
	vector.params.distance = distance;
	schema.vectors = {vector};
	return schema;
}

/* Point n has the vector (n, 0); points from 100 on have none; from 200 on they are
 * missing. Collection "here" is the searched one. */
struct Lookups {
	std::vector<std::string> reads;

	collection::queries::PointLookup lookup()
	{
		return {
			[this](const std::string *name, const std::string &vector, const std::vector<PointId> &ids, const auto &) {
				reads.push_back((name ? *name : "") + "/" + vector + "/" + std::to_string(ids.size()));
				PointVectors vectors;
				for (const PointId &id : ids) {
					const uint64_t number = std::get<uint64_t>(id);
					if (number >= 200)
						throw model::point_not_found(model::to_string(id));
					if (number < 100)
						vectors[id] = DenseVector{static_cast<float>(number), 0};
				}
				return vectors;
			},
			[](const std::string &name) { return name == "here"; }};
	}
};

Plan plan_of(const std::vector<QueryRequest> &requests, const shard::ShardSchema &schema)
{
	Lookups lookups;
	return collection::queries::plan_queries(requests, QueryInputs(requests, lookups.lookup()), schema);
}

std::string error_of_request(const QueryRequest &request)
{
	return error_of([&] { plan_of({request}, schema_of()); });
}

TEST(QueryPlan, NamesATextFieldAsItsIndexDoes)
{
	shard::ShardSchema schema = schema_of();
	model::PayloadFieldSchema &index = schema.payload_indexes["t"].schema;
	index.type = model::PayloadFieldType::kText;
	index.text.scoring = true;
	QueryRequest text = request(model::TextQuery{"fox"});
	text.using_vector = "\"t\"";
	EXPECT_EQ(std::get<collection::queries::TextStep>(plan_of({text}, schema).stages.at(0).step).field, "t");
}

TEST(QueryPlan, BoundsTheScoresOfPrefetches)
{
	const Plan plan = plan_of({request(model::FusionQuery(), std::vector<model::Prefetch>(2000))}, schema_of());
	const std::vector<ScoredList> results(plan.stages.size());
	ScoredList points(2001);
	EXPECT_EQ(error_of([&] { add_prefetch_scores(plan, plan.stages.back(), results, &points); }),
			  "Wrong input: The scores of 2001 points in 2000 prefetches exceed the maximum of 4000000 for "
			  "with_prefetch_scores");
}

TEST(QueryPlan, LeavesFailuresOfShardsToTheWholeBatch)
{
	using enum model::ErrorKind;
	const auto fail = [](model::ErrorKind kind) {
		return collection::queries::outcome_of([kind]() -> ScoredList { throw model::Error(kind, "why"); });
	};
	for (const model::ErrorKind kind : {kTimeout, kUnavailable, kInternal})
		EXPECT_THROW(fail(kind), model::Error);
	EXPECT_EQ(fail(kUnsupported).error->code, model::QueryError::kOther);
}

TEST(QueryPlan, ChecksEachLevel)
{
	const model::Query rrf = model::FusionQuery{};
	const std::string no_query =
		"Bad request: A query is needed to merge the prefetches. Can't have prefetches without defining a query.";
	EXPECT_EQ(error_of_request(request({}, {prefetch(nearest(vector({1, 2})))})), no_query);
	model::Prefetch nested = prefetch({});
	nested.prefetch = {prefetch({})};
	EXPECT_EQ(error_of_request(request(rrf, {nested})), no_query);
	EXPECT_EQ(error_of_request(request(rrf)), "Wrong input: Validation failed: cannot apply Fusion without prefetches");
	EXPECT_EQ(error_of_request(request(model::FormulaQuery{})),
			  "Wrong input: Validation failed: cannot apply Formula without prefetches");

	QueryRequest fusion = request(rrf, {prefetch({})});
	EXPECT_EQ(error_of_request(fusion), "");
	fusion.using_vector = "v";
	EXPECT_EQ(error_of_request(fusion), "Bad request: Fusion queries cannot be combined with the 'using' field.");
	fusion.prefetch = {prefetch(nearest(id(200)))};
	EXPECT_EQ(error_of_request(fusion), "Not found: No point with id 200 found") << "examples are looked up first";
	model::FusionQuery weighted;
	weighted.weights = {1, 2, 3};
	EXPECT_EQ(error_of_request(request(weighted, {prefetch({})})),
			  "Wrong input: Validation failed: Number of weights in RRF should match number of pre-fetches: got 3, "
			  "expected 1");

	QueryRequest threshold = request({});
	threshold.score_threshold = 0;
	EXPECT_EQ(error_of_request(threshold), "Bad request: A query is needed to use the score_threshold. Can't have "
										   "score_threshold without defining a query.");
	threshold.query = model::OrderByQuery{};
	EXPECT_EQ(error_of_request(threshold), "Bad request: Can't use score_threshold with an order_by query.");
	threshold.query = nearest(vector({1, 2}));
	EXPECT_EQ(error_of_request(threshold), "");
}

TEST(QueryInputs, AreLookedUpUnderTheirShardKeys)
{
	using collection::queries::LookupKeys;
	const model::ShardKeySelector searched{{uint64_t(7)}, {}}, named{{std::string("a")}, {}};
	model::Prefetch elsewhere = prefetch(nearest(id(1)));
	elsewhere.lookup_from = {"there", {}, named};
	QueryRequest keyed = request(nearest(id(2)), {elsewhere});
	keyed.shard_key = searched;
	std::vector<LookupKeys> asked;
	const auto read = [&](const std::string *, const std::string &, const auto &, const LookupKeys &keys) {
		asked.push_back(keys);
		return PointVectors();
	};
	const QueryInputs inputs({keyed}, {read, [](const std::string &) { return false; }});
	EXPECT_TRUE(asked == (std::vector<LookupKeys>{{searched, true}, {named, false}}));
}

TEST(QueryPlan, NestsUpTo64Prefetches)
{
	model::Prefetch level = prefetch(nearest(vector({1, 2})));
	for (int depth = 1; depth < 64; depth++) {
		model::Prefetch above = prefetch(nearest(vector({1, 2})));
		above.prefetch = {std::move(level)};
		level = std::move(above);
	}
	const QueryRequest deepest = request(nearest(vector({1, 2})), {level});
	const shard::ShardSchema schema = schema_of();
	const Plan plan = plan_of({deepest}, schema);
	EXPECT_EQ(plan.stages.size(), 65u);
	EXPECT_EQ(plan.stages.at(plan.roots.at(0)).height, 64u);
	model::Prefetch above = prefetch(nearest(vector({1, 2})));
	above.prefetch = {level};
	EXPECT_EQ(error_of_request(request(nearest(vector({1, 2})), {above})),
			  "Wrong input: Validation failed: prefetches depth 65 exceeds max depth 64");
}

TEST(QueryPlan, StagesFollowTheirSources)
{
	model::Prefetch middle = prefetch(nearest(vector({1, 2})));
	middle.prefetch = {prefetch({}), prefetch(nearest(vector({3, 4})))};
	const shard::ShardSchema schema = schema_of();
	QueryRequest paged = request(model::FusionQuery{}, {prefetch(model::SampleQuery{}), middle});
	paged.offset = 7;
	paged.with_payload.kind = model::PayloadSelection::kAll;
	QueryRequest sample = request(model::SampleQuery{});
	sample.offset = 7;
	const Plan plan = plan_of({paged, sample}, schema);
	ASSERT_EQ(plan.stages.size(), 6u);
	EXPECT_EQ(plan.roots, (std::vector<size_t>{4, 5}));
	EXPECT_EQ(plan.stages[4].sources, (std::vector<size_t>{0, 3}));
	EXPECT_EQ(plan.stages[3].sources, (std::vector<size_t>{1, 2}));
	EXPECT_EQ(plan.stages[4].height, 2u);
	EXPECT_EQ(plan.stages[4].offset, 7u);
	EXPECT_EQ(plan.stages[4].selection.payload.kind, model::PayloadSelection::kAll);
	EXPECT_EQ(plan.stages[3].selection.payload.kind, model::PayloadSelection::kNone);
	EXPECT_EQ(plan.stages[5].offset, 0u) << "a sample has no pages";
}

TEST(QueryPlan, PushesFiltersDownAndExcludesExamples)
{
	model::RecommendQuery recommend;
	recommend.positive = {id(3), id(1)};
	recommend.negative = {id(101)};
	recommend.skips_missing = true;
	model::Prefetch inner = prefetch(recommend), elsewhere = prefetch(nearest(id(9)));
	inner.filter = must("inner");
	elsewhere.lookup_from = model::LookupLocation{"other", {}, {}};
	QueryRequest root = request(nearest(id(2)), {inner, elsewhere});
	root.filter = must("root");
	const shard::ShardSchema schema = schema_of();
	const Plan plan = plan_of({root}, schema);
	using collection::queries::merged;
	EXPECT_EQ(merged(plan.stages.at(2).filters)->must.size(), 1u);
	EXPECT_EQ(merged(plan.stages.at(0).filters)->must.size(), 2u);
	for (const auto &stage : plan.stages) {
		const auto filter = merged(stage.filters);
		ASSERT_EQ(filter->must_not.size(), 1u);
		EXPECT_EQ(std::get<model::HasIdCondition>(filter->must_not[0]).ids,
				  (std::vector<PointId>{uint64_t(1), uint64_t(2), uint64_t(3), uint64_t(101)}));
	}
}

/* A copy for each of the prefetches took 80 GB for a query of 300 KB. */
TEST(QueryPlan, SharesTheFilterOfTheRoot)
{
	model::Prefetch own = prefetch({});
	own.filter = must("own");
	QueryRequest root = request(model::FusionQuery{}, {prefetch({}), own});
	root.filter = must("root");
	const shard::ShardSchema schema = schema_of();
	const Plan plan = plan_of({root}, schema);
	const auto &shared = plan.stages.at(2).filters.at(0);
	EXPECT_EQ(plan.stages[0].filters.at(0), shared);
	EXPECT_EQ(plan.stages[1].filters.at(0), shared);
	EXPECT_EQ(plan.stages[1].filters.size(), 2u);
	EXPECT_EQ(collection::queries::merged(plan.stages[0].filters), shared);
}

TEST(QueryPlan, BoundsTheStagesOfACall)
{
	constexpr size_t half = collection::queries::kMaxStages / 2;
	const QueryRequest large = request(model::FusionQuery{}, std::vector(half - 1, prefetch({})));
	const shard::ShardSchema schema = schema_of();
	EXPECT_EQ(plan_of({large, large}, schema).stages.size(), 2 * half);
	EXPECT_EQ(error_of([&] {
				  plan_of({large, large, request({})}, schema);
			  }),
			  "Wrong input: Validation failed: 16385 queries and prefetches in one call exceed the maximum of 16384");
}

TEST(QueryPlan, KeepsTheAlternativesOfEachFilterApart)
{
	using collection::queries::merged;
	using collection::queries::with_filter;
	model::Filter above{{equals("a")}, {equals("b")}, {equals("c")}, model::MinShould{{equals("d")}, 1}};
	model::Filter own{{equals("e")}, {equals("f")}, {}, model::MinShould{{equals("g"), equals("h")}, 2}};
	const auto both = merged(with_filter(with_filter({}, above), own));
	ASSERT_EQ(both->must.size(), 3u);
	EXPECT_EQ(both->should.size(), 1u);
	EXPECT_EQ(both->must_not.size(), 1u);
	EXPECT_EQ(both->min_should->conditions.size(), 1u);
	EXPECT_EQ(both->min_should->min_count, 1u);
	const auto &inner = std::get<std::shared_ptr<const model::Filter>>(both->must.back());
	EXPECT_EQ(inner->should.size(), 1u);
	EXPECT_EQ(inner->min_should->conditions.size(), 2u);
	EXPECT_EQ(inner->min_should->min_count, 2u);
	EXPECT_FALSE(merged(with_filter({}, {})));
	EXPECT_EQ(merged(with_filter({}, own))->must.size(), 1u);
}

TEST(QueryInputs, AreReadOnceForEachPlace)
{
	QueryRequest first = request(nearest(id(1)), {prefetch(nearest(id(2)))}), second = request(nearest(id(1)));
	second.lookup_from = model::LookupLocation{"other", "w", {}};
	QueryRequest third = request(nearest(id(5)));
	third.lookup_from = model::LookupLocation{"here", {}, {}};
	Lookups lookups;
	const std::vector<QueryRequest> requests = {first, second, third};
	const QueryInputs inputs(requests, lookups.lookup());
	EXPECT_EQ(lookups.reads, (std::vector<std::string>{"//3", "other/w/1"}));
	EXPECT_EQ(inputs.referenced_ids(first), (std::vector<PointId>{uint64_t(1), uint64_t(2)}));
	EXPECT_TRUE(inputs.referenced_ids(second).empty());
	EXPECT_EQ(inputs.referenced_ids(third).size(), 1u);
	EXPECT_EQ(error_of_request(request(nearest(id(200)))), "Not found: No point with id 200 found");
	EXPECT_EQ(error_of_request(request(nearest(id(100)))), "Not found: Vector with name \"\" for point not found");
	EXPECT_EQ(error_of_request(request(nearest(model::Vector(model::SparseVector{})))),
			  "Wrong input: Conversion between sparse and regular vectors failed: vector `` is dense");
}

shard::VectorScorer scorer_of(const model::Query &query, model::Distance distance)
{
	const shard::ShardSchema schema = schema_of(distance);
	Lookups lookups;
	const std::vector<QueryRequest> requests = {request(query)};
	const QueryInputs inputs(requests, lookups.lookup());
	return collection::queries::scorer_of(query, {inputs, requests[0].lookup_from, schema.vectors[0]});
}

DenseVector target_of(const shard::VectorScorer &scorer)
{
	return std::get<DenseVector>(std::get<model::Vector>(scorer));
}

std::vector<DenseVector> dense_examples(const std::vector<model::Vector> &examples)
{
	std::vector<DenseVector> dense;
	dense.reserve(examples.size());
	for (const model::Vector &example : examples)
		dense.push_back(std::get<DenseVector>(example));
	return dense;
}

TEST(QueryScorer, AveragesExamples)
{
	model::RecommendQuery query;
	query.positive = {vector({1, 2}), vector({3, 4}), id(100)};
	EXPECT_THROW(scorer_of(query, model::Distance::kDot), model::Error) << "point 100 lacks the vector";
	query.skips_missing = true;
	EXPECT_EQ(target_of(scorer_of(query, model::Distance::kDot)), (DenseVector{2, 3}));
	query.negative = {vector({1, 1}), vector({1, 3})};
	EXPECT_EQ(target_of(scorer_of(query, model::Distance::kDot)), (DenseVector{3, 4}));
	EXPECT_EQ(target_of(scorer_of(query, model::Distance::kCosine)), (DenseVector{0.6f, 0.8f}));
	query.positive = {id(100)};
	EXPECT_EQ(error_of_request(request(query)),
			  "Wrong input: Positive vectors should not be empty with `average` strategy");
	query.positive = {vector({1, 2, 3})};
	EXPECT_EQ(error_of_request(request(query)), "Wrong input: Vector dimension error: expected dim: 2, got 3");
}

TEST(QueryScorer, KeepsExamplesInStoredForm)
{
	model::RecommendQuery query;
	query.strategy = model::RecommendQuery::kBestScore;
	query.negative = {vector({3, 4}), id(100)};
	query.skips_missing = true;
	const auto best = std::get<shard::BestScore>(scorer_of(query, model::Distance::kCosine));
	EXPECT_TRUE(best.positive.empty());
	EXPECT_EQ(dense_examples(best.negative), (std::vector<DenseVector>{{0.6f, 0.8f}}));
	query.negative = {id(100)};
	EXPECT_EQ(error_of_request(request(query)),
			  "Bad request: At least one positive or negative vector ID required with this strategy");
	const model::DiscoverQuery discover{vector({1, 0}), {{id(3), vector({0, 2})}}};
	const auto pairs = std::get<shard::Discovery>(scorer_of(discover, model::Distance::kDot));
	EXPECT_EQ(dense_examples(pairs.positive), (std::vector<DenseVector>{{3, 0}}));
	EXPECT_EQ(dense_examples(pairs.negative), (std::vector<DenseVector>{{0, 2}}));
}

TEST(QueryScorer, BecomesSql)
{
	const model::VectorParams params = schema_of().vectors[0].params;
	postgres::Parameters parameters({1, 2});
	const auto sql = [&](const shard::VectorScorer &scorer, shard::Evaluated evaluated) {
		return shard::distance_sql(params, "c", scorer, evaluated, &parameters);
	};
	EXPECT_EQ(sql(DenseVector{1, 2}, shard::Evaluated::kOnce), "(c OPERATOR(public.<#>) $1::public.vector)");
	EXPECT_EQ(sql(shard::BestScore{{DenseVector{1, 2}}, {}}, shard::Evaluated::kInPlace),
			  "(c OPERATOR(public.<#>) public.vecquery_best_score($2::public.vector[], $3::public.vector[]))");
	EXPECT_EQ(sql(shard::Feedback{DenseVector{1, 2}, {DenseVector{3, 4}}, {0.5}, 1, 2, 3}, shard::Evaluated::kOnce),
			  "(c OPERATOR(public.<#>) (SELECT public.vecquery_feedback($4::public.vector, $5::public.vector[], "
			  "($6::float8[])::double precision[], ($7::float8)::double precision, ($8::float8)::double precision, "
			  "($9::float8)::double precision)))");
	EXPECT_EQ(shard::score_of(params, shard::SumScores{}, -1.5), 1.5f);
}

TEST(QueryScorer, BecomesSqlOverPieces)
{
	model::VectorParams wide = schema_of(model::Distance::kEuclid).vectors[0].params;
	wide.size = 20000;
	postgres::Parameters parameters({1, 2});
	const auto sql = [&](const shard::VectorScorer &scorer) {
		return shard::distance_sql(wide, "c", scorer, shard::Evaluated::kOnce, &parameters);
	};
	const auto similarity = [](int number) {
		return "(SELECT -sum(public.vector_l2_squared_distance((a)::public.vector, (b)::public.vector)) FROM unnest(c, "
			   "$" +
			   std::to_string(number) + "::public.vector[]) AS pieces (a, b))";
	};
	const DenseVector vector(20000, 1.0f);
	EXPECT_EQ(sql(vector), "(SELECT sqrt(-r1) FROM (SELECT " + similarity(1) +
							   " AS r1 OFFSET 0) AS similarities WHERE c IS NOT NULL)");
	EXPECT_EQ(sql(shard::SumScores{{vector}, {vector}}), "(SELECT -(0 + r1 - r2) FROM (SELECT " + similarity(2) +
															 " AS r1, " + similarity(3) +
															 " AS r2 OFFSET 0) AS similarities WHERE c IS NOT NULL)");
}

/* ---- lists ---- */

ScoredList list(std::initializer_list<std::pair<uint64_t, float>> points)
{
	ScoredList list;
	for (const auto &[number, score] : points) {
		list.emplace_back().id = number;
		list.back().score = score;
	}
	return list;
}

std::vector<uint64_t> numbers(const ScoredList &points)
{
	std::vector<uint64_t> numbers;
	for (const auto &point : points)
		numbers.push_back(std::get<uint64_t>(point.id));
	return numbers;
}

TEST(QueryFusion, AddsReciprocalRanks)
{
	const std::vector<ScoredList> lists = {list({{1, 9}, {2, 8}, {3, 7}}), list({{3, 1}, {4, 0}})};
	ScoredList points = fused({}, lists);
	EXPECT_EQ(numbers(points), (std::vector<uint64_t>{3, 1, 4, 2})) << "equal scores by descending id";
	EXPECT_FLOAT_EQ(points[0].score, 1.0f / 4 + 1.0f / 2);
	EXPECT_FLOAT_EQ(points[1].score, 0.5f);
	model::FusionQuery query;
	query.k = 60;
	query.weights = {2, 0};
	points = fused(query, lists);
	EXPECT_EQ(numbers(points), (std::vector<uint64_t>{1, 2, 3, 4}));
	EXPECT_FLOAT_EQ(points[0].score, 1.0f / (0.5f + 59));
	EXPECT_EQ(points[3].score, 0);
	EXPECT_TRUE(fused(query, {{}, {}}).empty());
}

TEST(QueryFusion, MapsDistributions)
{
	model::FusionQuery query;
	query.kind = model::FusionQuery::kDbsf;
	const ScoredList points = fused(query, {list({{1, 1}, {2, 3}}), list({{1, 5}}), list({{2, 4}, {3, 4}}), {}});
	ASSERT_EQ(numbers(points), (std::vector<uint64_t>{2, 1, 3}));
	const float deviation = std::sqrt(2.0f);
	EXPECT_FLOAT_EQ(points[0].score, 0.5f + 1 / (6 * deviation) + 0.5f);
	EXPECT_FLOAT_EQ(points[1].score, 0.5f - 1 / (6 * deviation) + 0.5f);
	EXPECT_FLOAT_EQ(points[2].score, 0.5f);
}

TEST(QueryMmr, PrefersWhatIsUnlikeTheChosen)
{
	const shard::ShardSchema schema = schema_of(model::Distance::kEuclid);
	const auto chosen = [&](float diversity, uint64_t n) {
		ScoredList candidates = list({{1, 1}, {2, 1.1f}, {3, 3}});
		const DenseVector vectors[] = {{1, 0}, {1.1f, 0}, {-3, 0}};
		for (size_t i = 0; i < 3; i++)
			candidates[i].vectors = model::NamedVectors{{"", vectors[i]}};
		return chosen_by_mmr({{&schema.vectors[0], DenseVector{0, 0}}, diversity, 3}, candidates, n,
							 model::kNoDeadline);
	};
	EXPECT_EQ(numbers(chosen(0, 3)), (std::vector<uint64_t>{1, 2, 3}));
	EXPECT_EQ(numbers(chosen(1, 3)), (std::vector<uint64_t>{1, 3, 2}));
	EXPECT_EQ(numbers(chosen(1, 2)), (std::vector<uint64_t>{1, 3}));
	EXPECT_EQ(chosen(0.5f, 1).at(0).score, 1);
	EXPECT_FALSE(chosen(0.5f, 1).at(0).vectors.has_value());
	EXPECT_TRUE(chosen_by_mmr({{&schema.vectors[0], DenseVector{0, 0}}, 0.5f, 3}, {}, 5, model::kNoDeadline).empty());
}

TEST(QueryMmr, EndsWithTheDeadline)
{
	const shard::ShardSchema schema = schema_of();
	ScoredList candidates(100);
	for (auto &candidate : candidates)
		candidate.vectors = model::NamedVectors{{"", DenseVector{1, 0}}};
	const collection::queries::MmrStep step{{&schema.vectors[0], DenseVector{1, 0}}, 0.5, 100};
	EXPECT_EQ(chosen_by_mmr(step, candidates, 100, model::kNoDeadline).size(), 100u);
	const auto past = std::chrono::steady_clock::now() - std::chrono::seconds(1);
	EXPECT_EQ(error_of([&] { chosen_by_mmr(step, candidates, 100, past); }),
			  "Timeout: choosing diverse points took too long");
}

} /* namespace */
} /* namespace vecext */
