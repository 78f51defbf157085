/*
 * replica_fixture.h: collections of one shard that stand for the replicas of one shard.
 */
#pragma once

#include <map>
#include <random>

#include "collection/replica_service.h"
#include "collection/reports.h"
#include "shard/replica_storage.h"
#include "storage_fixture.h"

namespace vecext {

inline constexpr size_t kAmpleBudget = size_t{512} << 20;

inline unsigned setting_or_one(const char *name)
{
	const char *text = std::getenv(name);
	return text ? static_cast<unsigned>(std::stoul(text)) : 1;
}

struct ReplicaNode {
	explicit ReplicaNode(const std::string &options = "")
	{
		postgres::PoolSettings settings;
		settings.conninfo = "application_name=vecextd " + options;
		pool = std::make_shared<postgres::Pool>(settings);
		collection::NodeSettings node;
		node.measure = [] {
			model::QuotaUsage usage;
			usage.disk_usage_percent = 97;
			return usage;
		};
		toc = std::make_shared<collection::TableOfContent>(pool, node);
		test_pool = std::make_shared<postgres::Pool>(settings);
		test_pool->check_sessions([](postgres::Connection &connection) {
			connection.configure({{"search_path", "qdrant_storage, public"}});
		});
	}

	postgres::Result sql(const std::string &text) const
	{
		return test_pool->run(model::kNoDeadline, [&](auto &connection) { return connection.command(text); });
	}

	std::string value(const std::string &select) const { return sql(select).text(0, 0); }

	std::shared_ptr<postgres::Pool> pool;
	std::shared_ptr<postgres::Pool> test_pool; /* for sql(), which needs no schemas */
	std::shared_ptr<collection::TableOfContent> toc;
};

inline shard::RequestId new_request()
{
	static std::mt19937 random;
	shard::RequestId id{};
	for (uint8_t &byte : id)
		byte = static_cast<uint8_t>(random());
	return id;
}

inline model::UpsertPoints numbered_points(uint64_t first, uint64_t count, const std::string &payload = "{}")
{
	model::UpsertPoints request;
	for (uint64_t id = first; id < first + count; id++)
		request.points.push_back(point(id, {}, payload));
	return request;
}

/* More than the journal of a TestReplica holds. Each call has another text, so that it is written. */
inline model::UpsertPoints heavy_point(uint64_t id)
{
	static int calls = 0;
	return numbered_points(id, 1, R"({"text": ")" + std::to_string(++calls) + std::string(1 << 20, 'x') + "\"}");
}

struct TestReplica {
	using Cells = std::map<std::pair<std::string, std::string>, std::string>; /* by id and column */

	TestReplica(const ReplicaNode &home, std::string collection, model::CreateCollection request = {})
		: node(home), name(std::move(collection))
	{
		request.wal = model::WalConfigDiff{1, 0, 0};
		node.toc->apply(collection::DropCollection{name});
		node.toc->apply(collection::AddCollection{name, std::move(request)});
		const uint64_t number = node.toc->get(name)->number();
		table = shard::shard_table(number, 0);
		own = " WHERE collection = " + std::to_string(number);
		reopen();
	}
	TestReplica(const TestReplica &) = delete;
	TestReplica &operator=(const TestReplica &) = delete;
	~TestReplica() { EXPECT_NO_THROW(node.toc->apply(collection::DropCollection{name})); }

	void reopen() { storage = collection::ReplicaService(*node.toc->get(name)).open_storage(0, 0); }
	void edit(const collection::CollectionEdit &change) const
	{
		node.toc->apply(collection::EditCollection{name, change});
	}
	replica::Status status() const { return storage->status(); }
	replica::Position position() const { return status().history.last(); }

	shard::Executed execute(const model::UpdateOperation &operation, const shard::RequestId &id = new_request()) const
	{
		shard::Columns known;
		for (const auto &stored : node.toc->get(name)->metadata()->vectors)
			known.push_back(stored.column);
		return storage->execute({id, known, operation}, leadership, model::kNoDeadline);
	}

	replica::Change lead(const model::UpdateOperation &operation, const shard::RequestId &id = new_request()) const
	{
		const shard::Executed executed = execute(operation, id);
		EXPECT_TRUE(executed.change);
		return executed.change.value_or(replica::Change());
	}

	void append(const std::vector<replica::Change> &changes) const { storage->append(changes, UINT64_MAX); }

	/* Returns the number of patches. */
	int repair_from(const TestReplica &source, size_t budget = kAmpleBudget) const
	{
		for (int patches = 1; patches < 500; patches++) {
			storage->apply_patch(source.storage->make_patch(status(), budget));
			if (status().is_whole())
				return patches;
		}
		throw std::runtime_error("the repair does not end");
	}

	/* Those that are not NULL. Texts of floats and of JSON numbers are exact. */
	Cells cells() const
	{
		const postgres::Result rows = node.sql("SELECT id, key, md5(value) FROM " + table +
											   " AS t, jsonb_each_text(to_jsonb(t)) WHERE value IS NOT NULL");
		Cells all;
		for (int row = 0; row < rows.rows(); row++)
			all[{rows.text(row, 0), rows.text(row, 1)}] = rows.text(row, 2);
		return all;
	}

	std::string digest() const
	{
		return node.value("SELECT md5(string_agg(t::text, '' ORDER BY id)) FROM " + table + " AS t");
	}
	uint64_t count(const std::string &from) const { return std::stoull(node.value("SELECT count(*) FROM " + from)); }

	void expect_right_counters() const
	{
		EXPECT_EQ(collection::local_shards(*node.toc->get(name)->live_state()).at(0).points_count, count(table));
		EXPECT_EQ(node.toc->get(name)->state()->operation_id(), position().operation);
	}

	void expect_equal_to(const TestReplica &other) const
	{
		expect_right_counters();
		EXPECT_EQ(position(), other.position());
		EXPECT_EQ(digest(), other.digest());
	}

	const ReplicaNode &node;
	std::string name, table, own;
	std::shared_ptr<shard::ReplicaStorage> storage;
	shard::Leadership leadership{1, UINT64_MAX, true};
};

inline std::optional<model::ErrorKind> error_kind_of(const std::function<void()> &work)
{
	try {
		work();
	} catch (const model::Error &error) {
		return error.kind();
	}
	return std::nullopt;
}

} /* namespace vecext */
