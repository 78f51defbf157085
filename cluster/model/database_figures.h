/*
 * database_figures.h: what the metrics say about this node's use of PostgreSQL.
 */
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace vecext::model {

struct StatementTimes {
	/* Upper bounds in seconds; the last bucket is beyond them. */
	static constexpr std::array kBounds{0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025,
										0.05,    0.1,    0.5,   1.0,    5.0,   10.0, 50.0};

	std::array<uint64_t, kBounds.size() + 1> buckets{};
	double seconds = 0;
};

struct ConnectionCounts {
	uint64_t idle = 0, used = 0, most = 0;
};

/* By collection; one without an entry has none. */
using PendingPointCounts = std::map<std::string, uint64_t>;

/* Of a search for ten points without parameters. */
struct ExpectedRecall {
	double recall = 0, target = 0;

	double shortfall() const { return target - recall; }
};

struct VectorRecall {
	std::string collection, vector;
	ExpectedRecall worst; /* of the local shard with the greatest shortfall */
};
using VectorRecalls = std::vector<VectorRecall>;

struct SubscriptionFigures {
	struct Subscription {
		std::string name;
		bool is_up = false;
		uint64_t errors = 0;
	};
	struct Source {
		uint64_t lag_seconds = 0, retained_bytes = 0;
		bool is_stalled = false;
	};

	std::vector<Subscription> subscriptions;
	std::optional<Source> source; /* unset unless the node follows one */
};

struct DatabaseFigures {
	StatementTimes statements;
	ConnectionCounts connections;
	std::optional<PendingPointCounts> pending{}; /* unset when PostgreSQL did not tell */
	std::optional<VectorRecalls> recalls{};      /* likewise */
	SubscriptionFigures subscribed{};
};

} /* namespace vecext::model */
