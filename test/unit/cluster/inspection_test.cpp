/*
 * inspection_test.cpp: how reports on indexes travel between peers, and how they are summed up.
 */
#include <gtest/gtest.h>

#include <cmath>

#include "collection/replica_reports.h"

namespace vecext::collection {
namespace {

model::ReplicaReport measured_replica(model::ShardId shard, uint64_t points, std::vector<double> recall)
{
	model::ReplicaReport report;
	report.shard = shard;
	report.points = points;
	report.recall = std::move(recall);
	return report;
}

model::ReplicaReport failed_replica(model::ShardId shard)
{
	model::ReplicaReport report;
	report.shard = shard;
	report.error = model::internal("it is down");
	return report;
}

TEST(Inspection, WeighsShardsByPointsAndNotByReplicas)
{
	const std::vector<double> means =
		mean_recall({measured_replica(0, 300, {0.8, NAN}), measured_replica(0, 300, {1.0, NAN}), failed_replica(1),
					 measured_replica(1, 100, {0.5, NAN}), measured_replica(2, 900, {NAN, NAN})},
					2);
	EXPECT_DOUBLE_EQ(means.at(0), 0.8);
	EXPECT_TRUE(std::isnan(means.at(1)));
}

TEST(Inspection, HasNoMeanWithoutEveryShard)
{
	EXPECT_THROW(mean_recall({measured_replica(0, 1, {1}), failed_replica(1)}, 1), model::Error);
}

TEST(Inspection, CallsKeepTheirFields)
{
	const model::RecallRequest asked{"v\xff", 7, 3, {9, 1}};
	const auto call = shard::decode_inspection_call(shard::encode_inspection_call({17, "c", 5, {2, 4}, asked}));
	EXPECT_EQ(std::tie(call.collection, call.name, call.revision, call.shards),
			  std::make_tuple(17u, "c", 5u, std::vector<model::ShardId>{2, 4}));
	const auto &found = std::get<model::RecallRequest>(call.request);
	EXPECT_EQ(std::tie(found.vector, found.sample, found.limit, found.efs),
			  std::tie(asked.vector, asked.sample, asked.limit, asked.efs));
	EXPECT_THROW(shard::decode_inspection_call(""), model::Error) << "a request that this version does not know";
}

TEST(Inspection, RepliesKeepTheirFields)
{
	model::IndexHealth index;
	index.kind = model::IndexKind::kBm25;
	index.state = model::IndexState::kBuilding;
	index.build_error = "no room";
	index.progress = {"scanning", 3, 8};
	index.built = {"i", "inverted", "CREATE INDEX", 8192, 4, true, 0, std::nullopt};
	model::ReplicaReport report = measured_replica(0, 8, {});
	report.indexes = {index, {}};
	const std::string bytes = shard::encode_inspection_reply({report, failed_replica(1)});
	const ReplicaReports found = shard::decode_inspection_reply(bytes, {1, "c", 1, {0, 1}, model::IndexesRequest()});
	EXPECT_EQ(shard::encode_inspection_reply(found), bytes);
	const model::BuiltIndex built = found.at(0).indexes.at(0).built.value_or(model::BuiltIndex());
	EXPECT_EQ(built.pending_rows, 0u);
	EXPECT_FALSE(built.stats);
	EXPECT_FALSE(found.at(0).indexes.at(1).built);
	EXPECT_STREQ(found.at(1).error.value_or(model::internal("")).what(), "Service internal error: it is down");
}

TEST(Inspection, RefusesAReplyThatDoesNotFitTheCall)
{
	const model::RecallRequest one_ef{"", 1, 1, {16}}, two_efs{"", 1, 1, {16, 32}};
	model::ReplicaReport report = measured_replica(0, 1, {1});
	const std::string bytes = shard::encode_inspection_reply({report});
	EXPECT_NO_THROW(shard::decode_inspection_reply(bytes, {1, "c", 1, {0}, one_ef}));
	EXPECT_THROW(shard::decode_inspection_reply(bytes, {1, "c", 1, {0, 1}, one_ef}), model::Error);
	EXPECT_THROW(shard::decode_inspection_reply(bytes, {1, "c", 1, {0}, two_efs}), model::Error);
	report.indexes.emplace_back().state = static_cast<model::IndexState>(std::size(model::kIndexStateNames));
	EXPECT_THROW(shard::decode_inspection_reply(shard::encode_inspection_reply({report}), {1, "c", 1, {0}, one_ef}),
				 model::Error);
}

} /* namespace */
} /* namespace vecext::collection */
