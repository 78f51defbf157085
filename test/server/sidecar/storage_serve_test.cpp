/*
 * storage_serve_test.cpp: a shard serves a peer whose schema is older than its own.
 */
#include "collection/replica_service.h"
#include "replica_fixture.h"
#include "shard/wire/shard_wire.h"

namespace vecext {
namespace {

/* The caller knows "kept" as v1 and "renewed" as v2. Here "renewed" has become v3. */
class ServedShard : public testing::Test {
protected:
	static collection::NodeSettings half_full_disk()
	{
		collection::NodeSettings settings;
		settings.measure = [] {
			model::QuotaUsage usage;
			usage.disk_usage_percent = 50;
			return usage;
		};
		return settings;
	}

	void SetUp() override
	{
		model::CreateCollection request;
		request.vectors = {{"kept", dense(2, model::Distance::kDot)}, {"renewed", dense(2, model::Distance::kDot)}};
		dispatcher_.create_collection("served", request);
		dispatcher_.delete_vector_name("served", "renewed", kWait);
		dispatcher_.create_vector_name("served", "renewed", dense(2, model::Distance::kCosine), kWait);
		dispatcher_.update("served", upsert({point(id_, {{"kept", vector({1, 2})}, {"renewed", vector({3, 4})}})}),
						   kWait);
	}

	void TearDown() override { dispatcher_.delete_collection("served"); }

	shard::ReadAnswer read(const shard::ReadRequest &request, model::ShardId shard = 0)
	{
		const shard::ReadCall call{{0, "served", shard, 0, known_}, request};
		return collection::ReplicaService(*toc_->get("served"))
			.read(call, collection::ServedAs::kAnyReplica, {})
			.result;
	}

	shard::UpdateOutcome update(const model::UpdateOperation &operation)
	{
		const model::Deadline until(std::chrono::steady_clock::now() + std::chrono::minutes(1), &gone_);
		return collection::ReplicaService(*toc_->get("served"))
			.open_storage(0, 0)
			->execute({new_request(), known_, operation}, {.epoch = 1}, until)
			.outcome;
	}

	std::string upsert_error(const std::string &name, const model::DenseVector &values)
	{
		return error_of([&] { update(upsert({point(id_, {{name, values}})})); });
	}

	const model::PointId id_ = uint64_t(1);
	const shard::Columns known_{"v1", "v2"};
	std::atomic<bool> gone_ = false;
	std::shared_ptr<collection::TableOfContent> toc_ =
		std::make_shared<collection::TableOfContent>(open_pool(), half_full_disk());
	dispatch::Dispatcher dispatcher_{toc_};
};

TEST_F(ServedShard, DoesNotTakeANewVectorForTheOldOne)
{
	const std::string unknown = "Wrong input: Not existing vector name error: renewed";
	EXPECT_EQ(upsert_error("renewed", {3, 4}), unknown);
	EXPECT_EQ(upsert_error("renewed", {3, 4, 5}), unknown);
	EXPECT_EQ(error_of([&] { update(model::DeleteVectors{ids({id_}), {"renewed"}, {}}); }), unknown);
	shard::VectorSearch search;
	search.vector = "renewed";
	search.scorer = model::DenseVector{3, 4};
	EXPECT_EQ(error_of([&] { read(search); }), unknown);
	const auto found =
		std::get<shard::Retrieval::Answer>(read(shard::Retrieval{{id_}, {{}, {model::VectorSelection::kAll, {}}}}));
	const auto &vectors = found.at(0).vectors;
	EXPECT_EQ(vectors ? vectors->size() : 0, 1u);
}

TEST_F(ServedShard, AnUpsertReplacesVectorsThatTheCallerDoesNotKnow)
{
	const model::Filter has_renewed = must({model::HasVectorCondition{"renewed"}});
	EXPECT_TRUE(dispatcher_.has_point("served", has_renewed));
	EXPECT_EQ(upsert_error("kept", {5, 6}), "");
	EXPECT_FALSE(dispatcher_.has_point("served", has_renewed));
}

TEST_F(ServedShard, RefusesWrongSizesOtherShardsAndAbandonedUpdates)
{
	EXPECT_EQ(upsert_error("kept", {5}), "Wrong input: Vector dimension error: expected dim: 2, got 1");
	EXPECT_EQ(error_of([&] { read(shard::PointCount(), 7); }),
			  "Shard temporarily unavailable: Shard 7 of collection `served` is not on the peer that was asked");
	gone_ = true;
	EXPECT_FALSE(update(model::DeletePoints{ids({id_}), {}}).operation);
	EXPECT_EQ(std::get<uint64_t>(read(shard::PointCount())), 1u);
}

TEST_F(ServedShard, ChecksItsOwnQuota)
{
	model::QuotaConfig quota;
	quota.enabled = true;
	quota.max_disk_usage_percent = 40;
	toc_->quota()->set_config(quota);
	EXPECT_TRUE(upsert_error("kept", {5, 6}).starts_with("Insufficient storage: Disk usage is at 50%"));
	EXPECT_EQ(update(model::DeletePoints{ids({id_}), {}}).operation, 2u);
}

} /* namespace */
} /* namespace vecext */
