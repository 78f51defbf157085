/*
 * replica_storage_test.cpp: what shard/replica/storage.h and shard/replica_storage.h promise, case by case.
 */
#include <future>
#include <thread>

#include "collection/catalog/storage_upgrade.h"
#include "replica_fixture.h"
#include "shard/journal/retention.h"

namespace vecext {
namespace {

class Replicas : public testing::Test {
protected:
	/* Runs PL/pgSQL whenever a transaction that has written the table commits. */
	void at_commit(const std::string &table, const std::string &body) const
	{
		node_.sql("DROP FUNCTION IF EXISTS at_commit CASCADE; CREATE FUNCTION at_commit() RETURNS trigger LANGUAGE "
				  "plpgsql AS $$ BEGIN " +
				  body + "; RETURN NULL; END $$; CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT OR UPDATE ON " +
				  table + " INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION at_commit()");
	}

	void await_row(const std::string &select) const
	{
		for (int i = 0; node_.sql(select).rows() == 0; i++) {
			ASSERT_LT(i, 6000) << select;
			std::this_thread::sleep_for(std::chrono::milliseconds(10));
		}
	}

	void limit_disk_usage() const
	{
		model::QuotaConfig quota;
		quota.enabled = true;
		quota.max_disk_usage_percent = 40;
		node_.toc->quota()->set_config(quota);
	}

	void TearDown() override { node_.sql("DROP FUNCTION IF EXISTS at_commit CASCADE"); }

	ReplicaNode node_{"options='-c synchronous_commit=off'"};
	TestReplica leader_{node_, "leader"}, follower_{node_, "follower"};
	const shard::RequestId request_ = new_request();
};

TEST_F(Replicas, ARequestIsAppliedOnceByAnyLeader)
{
	const model::SetPayload update{R"({"a": 1})", ids({uint64_t(1), uuid(9)}), {}, {}};
	follower_.append({leader_.lead(numbered_points(1, 1)), leader_.lead(update, request_)});
	follower_.append({leader_.lead(heavy_point(1)), leader_.lead(heavy_point(1))});
	follower_.append({leader_.lead(numbered_points(1, 1))});
	TestReplica copied(node_, "copied");
	copied.repair_from(leader_);
	const auto repeat = [&](const TestReplica &replica) {
		ASSERT_GT(replica.status().history.base.operation, 2u);
		const shard::Executed again = replica.execute(update, request_);
		EXPECT_TRUE(!again.change && again.is_last);
		EXPECT_EQ(again.outcome.operation, 2u);
		EXPECT_EQ(again.outcome.missing, uuid(9));
		EXPECT_EQ(node_.value("SELECT payload FROM " + replica.table), "{}");
	};
	for (const TestReplica *replica : {&leader_, &follower_, &copied})
		repeat(*replica);
	limit_disk_usage();
	repeat(leader_);
}

TEST_F(Replicas, TheNextLeaderFinishesALargeUpdate)
{
	follower_.append({leader_.lead(numbered_points(0, 20'001))});
	const model::SetPayload update{R"({"a": 1})", where({}), {}, {}};
	follower_.append({leader_.lead(update, request_)});
	follower_.leadership.epoch = 2;
	EXPECT_FALSE(follower_.execute(update, request_).is_last);
	EXPECT_TRUE(follower_.execute(update, request_).is_last);
	EXPECT_FALSE(follower_.execute(update, request_).change);
	EXPECT_EQ(follower_.count(follower_.table + " WHERE version = 2 + id::text::int / 10000 AND payload ? 'a'"),
			  20'001u);

	/* The backlog is longer than what a status names. */
	leader_.leadership.has_followers = false;
	EXPECT_EQ(leader_.lead(model::DeletePoints{where({}), {}}).body, nullptr);
	EXPECT_EQ(leader_.count(leader_.table), 0u);
	leader_.lead(numbered_points(30'000, 5));
	leader_.storage->apply_patch(follower_.storage->make_patch(leader_.status(), 0));
	EXPECT_EQ(leader_.status().backlog, 20'005u);
	EXPECT_FALSE(follower_.storage->make_patch(leader_.status(), kAmpleBudget).completes);
	EXPECT_EQ(leader_.repair_from(follower_), 2);
	leader_.expect_equal_to(follower_);
}

TEST_F(Replicas, TheJournalKeepsWhatIsUnacknowledgedOrRecent)
{
	leader_.leadership.acknowledged = 1;
	for (int i = 0; i < 5; i++)
		leader_.lead(heavy_point(1));
	EXPECT_EQ(leader_.status().history.base.operation, 1u);
	node_.sql("UPDATE journal SET written = written - interval '121 s' WHERE operation <= 3");
	leader_.leadership.acknowledged = 5;
	leader_.lead(heavy_point(1));
	EXPECT_EQ(leader_.status().history.base.operation, 4u);
	EXPECT_EQ(node_.value("SELECT array_agg(operation ORDER BY operation) FROM journal" + leader_.own), "{4,5,6}");
}

/* Only the long run has too many ids for the journal. */
TEST_F(Replicas, AnUnsplitUpdateIsJournaledIfItsIdsFit)
{
	const bool fits = setting_or_one("VECEXT_TEST_SCALE") == 1;
	const std::string points = std::to_string(fits ? 10'001 : shard::Retention::kMostIds + 1);
	node_.sql("INSERT INTO " + leader_.table + " SELECT n::text::point_id, 0 FROM generate_series(1, " + points +
			  ") AS n; UPDATE shards SET points = " + points + leader_.own);
	leader_.leadership.has_followers = false;
	EXPECT_TRUE(leader_.execute(model::DeletePoints{where({}), {}}).is_last);
	EXPECT_EQ(node_.value("SELECT cardinality(ids) FROM journal" + leader_.own), fits ? points : "0");
	const replica::History history = leader_.status().history;
	EXPECT_EQ(history.base.operation, fits ? 0u : 1u);
	leader_.reopen();
	EXPECT_EQ(leader_.status().history, history);
	leader_.expect_right_counters();
}

TEST_F(Replicas, AJournalWithAGapLeadsToAFullCopy)
{
	for (uint64_t id = 0; id < 4; id++)
		leader_.lead(numbered_points(id, 1));
	node_.sql("DELETE FROM journal WHERE operation = 2");
	leader_.reopen();
	EXPECT_EQ(leader_.status().history.base.operation, 3u);
	follower_.repair_from(leader_);
	follower_.expect_equal_to(leader_);
}

TEST_F(Replicas, ChangesMustFollowAndMayComeTwice)
{
	const replica::Change first = leader_.lead(numbered_points(1, 1)), second = leader_.lead(numbered_points(2, 1));
	EXPECT_EQ(error_kind_of([&] { follower_.append({second}); }), model::ErrorKind::kUnavailable);
	const replica::Change cut{first.position, std::make_shared<std::string>(first.body->substr(0, 50))};
	EXPECT_EQ(error_kind_of([&] { follower_.append({cut}); }), model::ErrorKind::kMalformed);
	follower_.append({first});
	follower_.append({first, second});
	follower_.expect_equal_to(leader_);
}

TEST_F(Replicas, ADivergedTableIsCopiedWithoutRewritingEqualRows)
{
	follower_.append({leader_.lead(numbered_points(0, 10, R"({"a": 1})"))});
	const std::string untouched = "SELECT xmin FROM " + follower_.table + " WHERE id = '9'",
					  xmin = node_.value(untouched);
	const model::UpdateOperation updates[] = {numbered_points(1, 1, R"({"b": 1})"),
											  model::ClearPayload{ids({uint64_t(1)}), {}}};
	for (const model::UpdateOperation &update : updates) {
		node_.sql("DELETE FROM " + follower_.table + " WHERE id = '1'");
		node_.sql("UPDATE " + follower_.table + R"( SET payload = '{"a": 1.0}' WHERE id = '2')");
		EXPECT_EQ(error_kind_of([&] { follower_.append({leader_.lead(update)}); }), model::ErrorKind::kInternal);
		follower_.reopen();
		EXPECT_TRUE(follower_.status().is_copying);
		EXPECT_EQ(error_kind_of([&] { follower_.execute(update); }), model::ErrorKind::kUnavailable);
		EXPECT_EQ(follower_.repair_from(leader_, 0), 10);
		follower_.expect_equal_to(leader_);
	}
	EXPECT_EQ(node_.value(untouched), xmin);
}

/* The commit waits for a standby that does not exist, and its backend is ended there. */
TEST_F(Replicas, ACommitWhoseAnswerIsLostIsNotRepeated)
{
	const auto lose_answer = [&](const TestReplica &replica, const std::function<void()> &write) {
		at_commit(replica.table, "SET LOCAL synchronous_commit = on");
		auto written = std::async(std::launch::async, write);
		await_row("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
		EXPECT_NO_THROW(written.get());
	};
	node_.sql("ALTER SYSTEM SET synchronous_standby_names = 'absent'");
	node_.sql("SELECT pg_reload_conf()");
	await_row("SELECT WHERE current_setting('synchronous_standby_names') = 'absent'");
	node_.sql("CHECKPOINT"); /* the checkpointer puts the setting into effect */
	node_.sql("CHECKPOINT");
	shard::Executed executed;
	lose_answer(leader_, [&] { executed = leader_.execute(numbered_points(1, 2)); });
	EXPECT_EQ(executed.outcome.operation, 1u);
	EXPECT_FALSE(executed.change);
	lose_answer(follower_, [&] { follower_.repair_from(leader_); });
	lose_answer(follower_, [&] { follower_.append({leader_.lead(numbered_points(3, 1))}); });
	node_.sql("ALTER SYSTEM RESET synchronous_standby_names");
	node_.sql("SELECT pg_reload_conf()");
	EXPECT_EQ(leader_.position().operation, 2u);
	follower_.expect_equal_to(leader_);
}

TEST_F(Replicas, StatusWaitsForALingeringTransaction)
{
	postgres::Connection gate("application_name=vecextd", model::kNoDeadline);
	gate.command("SELECT pg_advisory_lock(7)");
	at_commit(leader_.table, "PERFORM pg_advisory_xact_lock(7)");
	auto lingering = std::async(std::launch::async, [&] { leader_.lead(numbered_points(1, 1)); });
	await_row("SELECT FROM pg_stat_activity WHERE wait_event = 'advisory'");
	const auto restarted = collection::ReplicaService(*node_.toc->get("leader")).open_storage(0, 0);
	EXPECT_EQ(error_kind_of([&] { restarted->status(); }), model::ErrorKind::kTimeout);
	gate.command("SELECT pg_advisory_unlock(7)");
	lingering.get();
	EXPECT_EQ(restarted->status().history.last().operation, 1u);

	/* One that does not know the position on disk takes no number. */
	leader_.lead(numbered_points(2, 1));
	leader_.storage = restarted;
	EXPECT_EQ(error_kind_of([&] { leader_.execute(numbered_points(3, 1)); }), model::ErrorKind::kInternal);
	EXPECT_EQ(leader_.count(leader_.table), 2u);
}

TEST_F(Replicas, ALockedTableIsBusyButCanPromise)
{
	const replica::Change change = leader_.lead(numbered_points(1, 1));
	postgres::Connection user("application_name=vecextd", model::kNoDeadline);
	user.command("BEGIN; LOCK qdrant_storage." + follower_.table);
	EXPECT_EQ(error_kind_of([&] { follower_.append({change}); }), model::ErrorKind::kTimeout);
	follower_.storage->promise(5);
	follower_.storage->promise(3);
	user.command("COMMIT");
	follower_.append({change});
	follower_.reopen();
	EXPECT_EQ(follower_.status().promised, 5u);
	follower_.expect_equal_to(leader_);
}

TEST_F(Replicas, CommitsAreSynchronous)
{
	at_commit("shards", "ASSERT current_setting('synchronous_commit') = 'local'");
	follower_.storage->promise(1);
	follower_.append({leader_.lead(numbered_points(1, 1))});
	follower_.repair_from(leader_);
	EXPECT_THROW(node_.sql("UPDATE shards SET points = points"), model::Error);
}

TEST_F(Replicas, OnlyFaultsOfTheStorageAreBlamedOnIt)
{
	const std::map<std::string, model::ErrorKind> kinds = {{"22003", model::ErrorKind::kWrongInput},
														   {"54000", model::ErrorKind::kWrongInput},
														   {"40P01", model::ErrorKind::kUnavailable},
														   {"42703", model::ErrorKind::kUnavailable},
														   {"53100", model::ErrorKind::kInsufficientStorage},
														   {"58030", model::ErrorKind::kInternal},
														   {"XX001", model::ErrorKind::kInternal}};
	EXPECT_TRUE(leader_.storage->has_room());
	for (const auto &expected : kinds) {
		at_commit(leader_.table, "RAISE SQLSTATE '" + expected.first + "'");
		EXPECT_EQ(error_kind_of([&] { leader_.execute(numbered_points(1, 1)); }), expected.second) << expected.first;
		EXPECT_EQ(leader_.position().operation, 0u);
	}
	EXPECT_FALSE(leader_.storage->has_room());
	EXPECT_EQ(error_kind_of([&] {
				  leader_.execute(upsert({point(uuid(1), {{"unknown", vector({1})}})}));
			  }),
			  model::ErrorKind::kWrongInput);
}

TEST_F(Replicas, TheQuotaRefusesOnlyGrowth)
{
	const replica::Change deletion = leader_.lead(model::DeletePoints{where({}), {}}),
						  growth = leader_.lead(numbered_points(1, 1));
	limit_disk_usage();
	follower_.append({deletion});
	EXPECT_EQ(error_kind_of([&] { follower_.append({growth}); }), model::ErrorKind::kInsufficientStorage);
	EXPECT_EQ(error_kind_of([&] { leader_.execute(numbered_points(1, 1)); }), model::ErrorKind::kInsufficientStorage);
	EXPECT_FALSE(follower_.storage->has_room());
}

TEST_F(Replicas, ADroppedCollectionLeavesNoRows)
{
	leader_.lead(numbered_points(1, 3));
	follower_.storage->apply_patch(leader_.storage->make_patch(follower_.status(), 0));
	EXPECT_EQ(follower_.count("backlog" + follower_.own), 2u);
	node_.toc->apply(collection::DropCollection{"follower"});
	EXPECT_EQ(follower_.count("backlog" + follower_.own) + follower_.count("journal" + follower_.own), 0u);
	EXPECT_EQ(error_of([&] { follower_.storage->promise(9); }), model::collection_not_found("follower").what());
	EXPECT_EQ(error_kind_of([&] { follower_.repair_from(leader_); }), model::ErrorKind::kNotFound);
}

TEST_F(Replicas, AShardOfFormat3BecomesAReplica)
{
	for (const uint64_t first : {0u, 5u})
		node_.toc->get("leader")->update({numbered_points(first, 5)}, kWait);
	node_.sql(
		"DROP TABLE journal, backlog; DROP FUNCTION fail, forget_shard CASCADE;"
		" ALTER TABLE shards DROP lap, ADD PRIMARY KEY (collection, shard), DROP epoch, DROP promised, DROP writes,"
		" DROP base_epoch, DROP base_operation, DROP copy_from; CREATE ROLE keeper; ALTER TABLE collections OWNER TO "
		"keeper");
	for (uint64_t run = 0; run < 2; run++) {
		node_.sql("UPDATE format SET version = 3");
		collection::upgrade_storage(*node_.pool);
	}
	EXPECT_EQ(node_.value("TABLE format"), "6");
	EXPECT_EQ(leader_.count("pg_tables WHERE tableowner = 'keeper' AND tablename IN ('journal', 'backlog')"), 2u);
	EXPECT_EQ(node_.value("SELECT proname FROM pg_proc WHERE proowner = 'keeper'::regrole"), "fail");
	node_.sql("REASSIGN OWNED BY keeper TO CURRENT_USER; DROP ROLE keeper");

	EXPECT_EQ(leader_.count("journal" + leader_.own), 0u);
	EXPECT_EQ(leader_.status().history, (replica::History{{0, 2}, {}}));
	follower_.repair_from(leader_);
	follower_.append({leader_.lead(numbered_points(10, 1))});
	follower_.expect_equal_to(leader_);
	EXPECT_EQ(follower_.count(follower_.table), 11u);
}

} /* namespace */
} /* namespace vecext */
