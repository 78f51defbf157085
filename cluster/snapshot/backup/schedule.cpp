/*
 * schedule.cpp: see schedule.h.
 */
#include "snapshot/backup/schedule.h"

#include <spdlog/spdlog.h>

#include "backups.pb.h"
#include "collection/table_of_content.h"
#include "peer/messages.h"
#include "peer/network.h"

namespace vecext::snapshot::backup {

namespace {

constexpr char kScheduleMethod[] = "Backups/Schedule";
constexpr std::chrono::seconds kClockGlance{1}, kWaitForSchedule{2}, kPauseForPeer{10}, kPauseAfterFailure{300};

/* A new cluster in an old bucket must not remove the backups that it is about to be restored from. */
std::string scheduled_prefix(const Context &context)
{
	constexpr size_t digits = 8;
	return fmt::format("scheduled-backup-{}-", context.cluster ? context.cluster->state()->id.substr(0, digits)
															   : std::to_string(context.toc->peer_id()));
}

/* Empty backups must not push out those from before an accident. */
bool has_own_collection(const collection::TableOfContent &toc)
{
	return std::ranges::any_of(toc.names(), [&](const std::string &name) {
		const auto found = toc.find(name);
		return found && !found->state()->stored.attached;
	});
}

/* Unset if the peer is down or has no schedule. */
std::optional<pb::ScheduleStatus> schedule_of(peer::Network &network, model::PeerId peer)
{
	try {
		if (network.is_silent(peer))
			return std::nullopt;
		return peer::parse<pb::ScheduleStatus>(
			network.call(peer, kScheduleMethod, "", std::chrono::steady_clock::now() + kWaitForSchedule));
	} catch (const model::Error &) {
		return std::nullopt;
	}
}

} /* namespace */

Schedule::Schedule(const Context &context, Actions actions)
	: context_(context), actions_(std::move(actions)), prefix_(scheduled_prefix(context)),
	  own_(context.storage_path, context.toc->peer_id())
{
	if (context.cluster)
		context.cluster->network->serve(
			kScheduleMethod, peer::Pool::kQuick, [this](std::string_view, const peer::Caller &) {
				pb::ScheduleStatus status;
				status.set_is_running(is_running_);
				status.set_saved_period(saved_period_);
				status.set_next_period(saved_period_ + context_.settings.backups.interval.count());
				status.set_has_failed(has_failed_);
				return status.SerializeAsString();
			});
	task_.start({"backup schedule", kClockGlance}, [this] { step(); });
}

void Schedule::step()
{
	const config::BackupSettings &settings = context_.settings.backups;
	const std::time_t now = std::time(nullptr);
	const std::time_t period = now - (now - settings.offset.count()) % settings.interval.count();
	has_failed_ = false;
	try {
		if (saved_period_ != period && complete(period))
			saved_period_ = period;
		if (saved_period_ != period)
			task_.set_next_pause(std::min(kPauseForPeer, settings.interval));
	} catch (const std::exception &error) {
		spdlog::error("the scheduled backup failed: {}", error.what());
		has_failed_ = true;
		actions_.note_failure();
		task_.set_next_pause(std::min(kPauseAfterFailure, settings.interval));
	}
	is_running_ = false;
}

bool Schedule::complete(std::time_t period)
{
	if (!has_own_collection(*context_.toc))
		return false;
	const Turn turn = turn_in(period);
	if (turn == Turn::kOver) {
		actions_.note_backup_of_peer();
		return true;
	}
	const std::string first = prefix_ + stamp_of(period);
	const std::string end = prefix_ + stamp_of(period + context_.settings.backups.interval.count());
	const auto saves_period = [&](const auto &name) { return first <= name && name < end && !own_.is_foreign(name); };
	const std::vector<std::string> stored = stored_names();
	if (std::ranges::any_of(stored, saves_period))
		return true;
	if (turn == Turn::kTheirs)
		return false;
	is_running_ = true;
	remove_old(actions_.back_up(prefix_, own_.new_tag(stored)));
	return true;
}

Schedule::Turn Schedule::turn_in(std::time_t period) const
{
	if (!context_.cluster)
		return Turn::kOurs;
	const model::PeerId self = context_.toc->peer_id();
	const auto state = context_.cluster->state();
	Turn turn = Turn::kOurs;
	for (const auto &peer : state->peers) {
		const auto status = peer.first == self ? std::nullopt : schedule_of(*context_.cluster->network, peer.first);
		if (!status)
			continue;
		if (status->saved_period() == period)
			return Turn::kOver;
		const bool is_due_there = status->next_period() <= period && !status->has_failed();
		if (status->is_running() || (peer.first < self && is_due_there))
			turn = Turn::kTheirs;
	}
	return turn;
}

std::vector<std::string> Schedule::stored_names() const
{
	std::vector<std::string> names;
	for (const Description &stored : actions_.store().list({}))
		if (stored.name.starts_with(prefix_))
			names.push_back(stored.name);
	std::sort(names.begin(), names.end());
	return names;
}

/* The new one stays even if the clock was set back. What is older than a foreign backup may belong to both nodes. */
void Schedule::remove_old(const std::string &newest) const
{
	std::vector<std::string> others = stored_names();
	std::erase(others, newest);
	const auto foreign =
		std::find_if(others.rbegin(), others.rend(), [&](const auto &name) { return own_.is_foreign(name); });
	if (foreign != others.rend()) {
		spdlog::warn("the backup {} comes from another copy of this node's storage, or from version 0.3.0. "
					 "The schedule removes neither it nor older ones. Give each copy its own storage.snapshots_path",
					 *foreign);
		others.erase(others.begin(), foreign.base());
	}
	for (size_t i = 0; i + context_.settings.backups.keep <= others.size(); i++)
		if (actions_.store().remove({}, others[i]))
			spdlog::info("deleted the old backup {}", others[i]);
}

} /* namespace vecext::snapshot::backup */
