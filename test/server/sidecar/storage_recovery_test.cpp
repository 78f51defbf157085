/*
 * storage_recovery_test.cpp: what the catalog holds after a crash, an upgrade or a failed change.
 */
#include <signal.h>

#include "postgres/sql_error.h"
#include "postgres/transaction.h"
#include "storage_fixture.h"

namespace vecext {
namespace {

using Recovery = EmptyStorage;

postgres::Result command(const std::string &sql)
{
	postgres::PoolSettings settings;
	settings.conninfo = "application_name=vecextd";
	settings.patience = std::chrono::seconds(120);
	return postgres::Pool(settings).run(model::kNoDeadline, [&](auto &connection) { return connection.command(sql); });
}

/* Returns once the server has ended all sessions and has recovered. */
void crash_server(const postgres::Connection &victim)
{
	postgres::Connection witness("application_name=vecextd", model::kNoDeadline);
	ASSERT_EQ(kill(victim.backend(), SIGKILL), 0);
	EXPECT_THROW(witness.command("SELECT pg_sleep(120)"), postgres::ConnectionLost);
	command("SELECT");
}

TEST_F(Recovery, ALostTransactionRunsAgainThoughAnotherGotItsNumber)
{
	int calls = 0;
	postgres::run_once(*open_pool(1), [&](postgres::Connection &connection) {
		if (calls++ == 0) {
			crash_server(connection);
			for (int i = 0; i < 5; i++)
				command("SELECT pg_current_xact_id()");
		}
		connection.command("CREATE TABLE public.after_crash ()");
	});
	EXPECT_EQ(calls, 2);
	EXPECT_EQ(error_of([] { command("DROP TABLE public.after_crash"); }), "");
}

/* Format 1 stored the noncharacters that now stand for U+0000 as they were given. */
TEST_F(Recovery, TextsOfFormat1ReadBackUnchanged)
{
	const std::string path = "\"k\uFDD0\"", text = "\uFDD0\uFDD1\uFDD2", json = "{" + path + ": \"" + text + "\"}";
	dispatcher_.create_collection("old", {});
	dispatcher_.update("old", upsert({point(uint64_t(1), {})}), kWait);
	command("DO $$ BEGIN EXECUTE (SELECT format('UPDATE qdrant_storage.%I SET payload = %L', table_name, '" + json +
			"') FROM qdrant_storage.collection_sizes WHERE name = 'old'); END $$");
	command("UPDATE qdrant_storage.collections SET config = jsonb_set(config, '{metadata}', '" + json + "')");
	command("UPDATE qdrant_storage.format SET version = 1");
	model::ScrollRequest request;
	request.filter = must({equals(path, text)});
	for (int start = 0; start < 2; start++) {
		dispatch::Dispatcher upgraded = open_dispatcher();
		EXPECT_EQ(upgraded.scroll("old", request, kRead).points.at(0).payload, json);
		EXPECT_EQ(upgraded.collection_info("old").config.metadata.at("k\uFDD0"), '"' + text + '"');
	}
}

TEST_F(Recovery, AFailedSwitchKeepsTheAlias)
{
	dispatcher_.create_collection("blue", {});
	dispatcher_.create_collection("green", {});
	dispatcher_.update_aliases({model::CreateAlias{"blue", "live"}});
	command("ALTER TABLE qdrant_storage.aliases ADD CONSTRAINT fails CHECK (false) NOT VALID");
	EXPECT_THROW(dispatcher_.update_aliases({model::DeleteAlias{"live"}, model::CreateAlias{"green", "live"}}),
				 model::Error);
	command("ALTER TABLE qdrant_storage.aliases DROP CONSTRAINT fails");
	EXPECT_EQ(dispatcher_.resolve("live"), "blue");
	EXPECT_EQ(open_dispatcher().resolve("live"), "blue");
}

} /* namespace */
} /* namespace vecext */
