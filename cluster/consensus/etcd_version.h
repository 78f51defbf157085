/*
 * etcd_version.h: which version of etcd may open a member's data. docs/cluster/etcd.md has the steps for operators.
 */
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>

namespace vecext::consensus {

/* All zero: unknown. */
struct EtcdVersion {
	unsigned major = 0, minor = 0, patch = 0;

	/* Of the first "3.5.16" in the text. */
	static EtcdVersion found_in(std::string_view text);

	bool is_known() const { return major > 0; }
	EtcdVersion series() const { return {major, minor, 0}; }
	std::string text() const;
	auto operator<=>(const EtcdVersion &) const = default;
};

/* What a member's data has been through. */
struct EtcdPast {
	EtcdVersion cluster{};  /* the series that the members agreed on; it rises once all run a newer one */
	EtcdVersion last_run{}; /* the last program that worked with it */
};

/* Why `program` must not run, and what to do instead. What cannot be judged is left to etcd. */
std::optional<std::string> obstacle_to(EtcdVersion program, const EtcdPast &past);

} /* namespace vecext::consensus */
