/*
 * consensus_version_test.cpp: which steps between versions of etcd are allowed.
 */
#include <gtest/gtest.h>

#include "consensus/etcd_version.h"

namespace vecext::consensus {

TEST(EtcdVersions, AreFoundInTexts)
{
	EXPECT_EQ(EtcdVersion::found_in("etcd Version: 3.6.0-rc.1\nGo Version: go1.24.0").text(), "3.6.0");
	for (const char *text : {"", "none", "3.5", "3.5.", "3.99999999999.1"})
		EXPECT_FALSE(EtcdVersion::found_in(text).is_known()) << text;
}

TEST(EtcdVersions, OnlySafeStepsAreAllowed)
{
	const struct {
		const char *cluster, *last_run, *program, *verdict;
	} steps[] = {
		{"", "", "3.6.18", "allowed"},
		{"", "", "3.3.27", "3.4 or later"},
		{"3.0.0", "", "3.6.18", "allowed"},
		{"3.4.0", "3.4.23", "", "allowed"},
		{"3.4.0", "", "3.5.16", "allowed"},
		{"3.4.0", "3.5.16", "3.4.23", "allowed"},
		{"3.4.0", "3.5.30", "3.6.18", "run 3.5 on all peers"},
		{"3.5.0", "3.5.30", "3.5.16", "allowed"},
		{"3.5.0", "3.5.16", "3.4.23", "cannot go back"},
		{"3.5.0", "", "3.6.18", "run 3.5.26"},
		{"3.5.0", "3.5.25", "3.6.18", "run 3.5.26"},
		{"3.5.0", "3.5.26", "3.6.18", "allowed"},
		{"3.5.0", "3.6.17", "3.6.18", "allowed"},
		{"3.6.0", "3.6.18", "3.5.30", "cannot go back"},
		{"3.6.0", "3.6.10", "3.7.5", "run 3.6.11"},
		{"3.6.0", "3.6.11", "3.7.5", "allowed"},
		{"3.6.0", "3.6.18", "4.0.0", "cannot skip"},
	};
	for (const auto &step : steps) {
		const EtcdPast past{EtcdVersion::found_in(step.cluster), EtcdVersion::found_in(step.last_run)};
		const std::string verdict = obstacle_to(EtcdVersion::found_in(step.program), past).value_or("allowed");
		EXPECT_NE(verdict.find(step.verdict), std::string::npos)
			<< step.last_run << " to " << step.program << ": " << verdict;
	}
}

} /* namespace vecext::consensus */
