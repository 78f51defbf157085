/*
 * transfer_comments.cpp: see transfer_comments.h.
 */
#include "dispatch/transfer_comments.h"

#include <fmt/core.h>

namespace vecext::dispatch {

namespace {

double seconds_since(std::chrono::steady_clock::time_point time)
{
	return std::chrono::duration<double>(std::chrono::steady_clock::now() - time).count();
}

/* `timed` of the `done` records were sent in those seconds. */
std::string records_comment(double seconds, uint64_t timed, uint64_t done, uint64_t left)
{
	std::string comment =
		fmt::format("transferring ({:.2f}s) | Transferring records ({}/{})", seconds, done, done + left);
	if (timed == 0)
		return comment;
	const double rate = static_cast<double>(timed) / seconds;
	return fmt::format("{}, {:.0f}/s, ETA: {:.2f}s", comment, rate, static_cast<double>(left) / rate);
}

} /* namespace */

std::string comment_on(const replication::TransferMeter &meter, uint64_t points)
{
	const double seconds = seconds_since(meter.begun());
	if (meter.is_indexing())
		return fmt::format("transferring ({:.2f}s) | Building indexes", seconds);
	return records_comment(seconds, meter.sent(), meter.sent(), meter.left(points));
}

std::string comment_on(const resharding::RelayProgress &relay)
{
	const uint64_t timed = relay.copied - std::min(relay.copied, relay.copied_before);
	return records_comment(seconds_since(relay.begun), timed, relay.copied,
						   relay.total - std::min(relay.total, relay.copied));
}

} /* namespace vecext::dispatch */
