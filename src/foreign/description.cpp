/*
 * description.cpp: see description.h.
 */
#include "foreign/values.h"

#include "foreign/description.h"

extern "C" {
#include "utils/builtins.h"
#include "utils/plancache.h"
#include "utils/timestamp.h"
}

#include "foreign/aliases.h"
#include "foreign/client.h"

namespace vecext::foreign {

namespace {

constexpr double kLongestMilliseconds = 60'000;

struct KeptNumber {
	Oid table;
	double value;
	TimestampTz until;

	bool is_of(Oid wanted) const { return table == wanted && GetCurrentTimestamp() < until; }
	void keep(Oid own, double number, double milliseconds)
	{
		*this = {own, number, TimestampTzPlusMilliseconds(GetCurrentTimestamp(), static_cast<int64>(milliseconds))};
	}
};

constexpr size_t kKeptTables = 31;
KeptNumber kept_points[kKeptTables], kept_versions[kKeptTables];

double number_in(const JsonbValue *description, const char *name, double otherwise)
{
	const JsonbValue *number = member_of(description, name);
	if (!number || number->type != jbvNumeric)
		return otherwise;
	return DatumGetFloat8(DirectFunctionCall1(numeric_float8, NumericGetDatum(number->val.numeric)));
}

/* A count is kept for a second for each thousand points, since a small collection may soon be many times as large.
 * An old version is asked for again soon, since it may also stand for a failure. */
void describe_collection(Oid table, Oid user, bool with_points)
{
	constexpr double kOldVersionMilliseconds = 2000;
	const RemoteTable remote = remote_table(table, user);
	const Reply reply =
		try_request(remote.endpoint, {"GET", psprintf("%s%s", rows_path(remote), with_points ? "" : "&points=false")});
	const JsonbValue *description = reply.sqlstate == 0 ? result_of(reply.body) : nullptr;
	const double points = number_in(description, "points", kAssumedPoints);
	const double version = number_in(description, "version", rows::kFirstVersion);
	if (with_points)
		kept_points[table % kKeptTables].keep(table, points, std::clamp(points, 0.0, kLongestMilliseconds));
	kept_versions[table % kKeptTables].keep(
		table, version, version > rows::kFirstVersion ? kLongestMilliseconds : kOldVersionMilliseconds);
}

} /* namespace */

double counted_points(Oid table, Oid user)
{
	const KeptNumber &kept = kept_points[table % kKeptTables];
	if (!kept.is_of(table))
		describe_collection(table, user, true);
	return kept.value;
}

bool knows_new_reads(Oid table, Oid user)
{
	const KeptNumber &kept = kept_versions[table % kKeptTables];
	if (!kept.is_of(table))
		describe_collection(table, user, false);
	return kept.value >= rows::kNewestVersion;
}

void forget_new_reads()
{
	std::ranges::fill(kept_versions, KeptNumber{});
	ResetPlanCache();
}

} /* namespace vecext::foreign */
