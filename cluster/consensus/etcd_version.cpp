/*
 * etcd_version.cpp: see etcd_version.h.
 */
#include "consensus/etcd_version.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

namespace vecext::consensus {

namespace {

constexpr EtcdVersion kOldestEtcd{3, 4, 0}; /* the first with learners */

/* 3.6 reads the members from a store in which 3.5 missed promotions and removals. This version mends it. */
constexpr EtcdVersion kMendsMembers{3, 5, 26};

constexpr EtcdVersion kReadyForSeven{3, 6, 11}; /* etcd's upgrade guide demands it before 3.7 */

} /* namespace */

EtcdVersion EtcdVersion::found_in(std::string_view text)
{
	text.remove_prefix(std::min(text.size(), text.find_first_of("0123456789")));
	EtcdVersion version;
	for (unsigned *part : {&version.major, &version.minor, &version.patch}) {
		const std::from_chars_result read = std::from_chars(text.data(), text.data() + text.size(), *part);
		if (read.ec != std::errc())
			return {};
		text.remove_prefix(static_cast<size_t>(read.ptr - text.data()));
		if (text.starts_with('.'))
			text.remove_prefix(1);
	}
	return version;
}

std::string EtcdVersion::text() const
{
	return fmt::format("{}.{}.{}", major, minor, patch);
}

std::optional<std::string> obstacle_to(EtcdVersion program, const EtcdPast &past)
{
	if (!program.is_known())
		return std::nullopt;
	if (program < kOldestEtcd)
		return "a cluster needs etcd 3.4 or later";
	const EtcdVersion cluster = past.cluster;
	if (cluster < kOldestEtcd) /* a new cluster calls itself 3.0 at first */
		return std::nullopt;
	if (program < cluster)
		return fmt::format("the cluster is at etcd {0}.{1}, and etcd cannot go back; run {0}.{1} again", cluster.major,
						   cluster.minor);
	if (program.series() == cluster || program.series() == past.last_run.series())
		return std::nullopt;
	if (program.series() > EtcdVersion{cluster.major, cluster.minor + 1, 0})
		return fmt::format(
			"the cluster is at etcd {0}.{1}, and etcd cannot skip a version; run {0}.{2} on all peers first",
			cluster.major, cluster.minor, cluster.minor + 1);
	if (cluster == kMendsMembers.series() && past.last_run < kMendsMembers)
		return fmt::format("it would misread the members that {} has stored; run {} or a later 3.5 on all peers first",
						   past.last_run.is_known() ? "etcd " + past.last_run.text() : "an early etcd 3.5",
						   kMendsMembers.text());
	if (cluster == kReadyForSeven.series() && past.last_run < kReadyForSeven)
		return fmt::format("it cannot follow {}; run {} or a later 3.6 on all peers first",
						   past.last_run.is_known() ? "etcd " + past.last_run.text() : "an early etcd 3.6",
						   kReadyForSeven.text());
	return std::nullopt;
}

} /* namespace vecext::consensus */
