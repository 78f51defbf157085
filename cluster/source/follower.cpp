/*
 * follower.cpp: see follower.h.
 */
#include "source/follower.h"

#include <spdlog/spdlog.h>

#include "postgres/retry_on_lock.h"

namespace vecext::source {

namespace {

constexpr std::chrono::milliseconds kLookForOrders{250}, kWaitForLevel{500};
constexpr std::chrono::minutes kLongestRestart{2};
constexpr unsigned kQuietPolls = 12;   /* a minute by default */
constexpr unsigned kMostPolls = 720;   /* between two failing resyncs: an hour */
constexpr uint64_t kErrorsOfStuck = 3; /* a new column causes one or two before it is added here */

} /* namespace */

Follower::Follower(const config::SourceSettings &settings, std::string conninfo, const postgres::DataDirectory &files,
				   std::function<void()> require_room)
	: settings_(settings), conninfo_(std::move(conninfo)), files_(files), require_room_(std::move(require_room))
{
	if (!settings.url.empty())
		source_options(settings);
	if (subscriber_.emplace(conninfo_, &task_.stopping()).set_up(settings))
		task_.start({"source", std::min(settings.poll_interval, kLookForOrders)}, [this] { step(); });
	else
		subscriber_.reset();
}

Follower::Clock::time_point Follower::after_polls(unsigned count) const
{
	return Clock::now() + count * settings_.poll_interval;
}

/* A request that a shutdown has cut short is served after the next start. */
void Follower::step()
{
	if (!subscriber_ || !subscriber_->is_usable())
		subscriber_.emplace(conninfo_, &task_.stopping());
	const Orders orders = subscriber_->orders();
	const bool is_idle = orders.has_left && !orders.has_problem;
	if (orders.request.empty() && (is_idle || (!orders.is_awaited && Clock::now() < next_poll_)))
		return;
	next_poll_ = after_polls(1);
	subscriber_->begin_look();
	const std::string problem = look(orders);
	if (task_.stopping())
		return;
	if (std::exchange(problem_, problem) != problem && !problem.empty())
		spdlog::warn("source: {}", problem);
	if (!problem.empty()) /* the source may be down, and come back with an older disk */
		subscriber_->note_applied();
	subscriber_->end_look(orders, problem);
}

std::string Follower::look(const Orders &orders)
{
	try {
		if (orders.request == "resync")
			subscriber_->require_resync("it was requested");
		return orders.request == "leave" || (orders.has_left && orders.request.empty()) ? leave(orders)
																						: follow(orders);
	} catch (const model::Error &error) {
		return postgres::is_lock_failure(error) ? kLocallyLocked : model::bare_text(error);
	} catch (const std::runtime_error &error) { /* of a file */
		return error.what();
	}
}

/* A changed password needs a new connection, so that the subscription gets it too. */
Publisher &Follower::publisher()
{
	if (settings_.url.empty())
		throw model::wrong_input("source.url is not set. Set it again, or CALL qdrant_admin.leave_source().");
	postgres::ConnectionOptions options = source_options(settings_);
	if (publisher_ && publisher_->is_usable() && publisher_->options() == options && !source_conninfo_.empty())
		return *publisher_;
	source_conninfo_.clear();
	Publisher &connected = publisher_.emplace(std::move(options), &task_.stopping());
	if (const std::vector<std::string> warnings = connected.warnings(); std::exchange(warnings_, warnings) != warnings)
		for (const std::string &warning : warnings)
			spdlog::warn("{}", warning);
	source_conninfo_ = store_credentials(connected.options(), files_);
	return connected;
}

/* The source may be gone for good, so the tables are released first. Without source.url, only the subscription knows
 * the source, and there is no second attempt. */
std::string Follower::leave(const Orders &orders)
{
	const bool is_done = settings_.url.empty() && (orders.has_left || subscriber_->try_to_drop_with_slot());
	if (!orders.has_left)
		subscriber_->leave();
	std::string problem;
	try {
		if (!is_done)
			publisher().drop_slot(orders.slot);
	} catch (const model::Error &error) {
		spdlog::debug("the slot cannot be dropped: {}", error.what());
		problem =
			fmt::format("the source may still keep WAL for this node. Run SELECT pg_drop_replication_slot('{}') there.",
						orders.slot);
	}
	publisher_.reset();
	remove_credentials(files_);
	return problem;
}

/* The position comes before the description, so that the description covers every migration up to it. */
std::string Follower::follow(const Orders &orders)
{
	Publisher &source = publisher();
	const Clock::time_point now = Clock::now();
	const SlotState slot = source.look_at(orders.slot);
	check_subscription(orders.slot, slot);
	Publication publication;
	try {
		publication = source.describe(settings_.publication);
	} catch (const postgres::SqlError &error) {
		if (!postgres::is_lock_failure(error))
			throw;
		quiet_at_ = after_polls(kQuietPolls);
		return "a migration has locked one of the source's tables";
	}
	const Migration migration = follow_migration(publication);
	if (migration.due.empty()) {
		std::string problem = measure_lag({now, slot.position});
		if (!problem.empty())
			return problem;
		return publication.fault.empty() ? subscriber_->local_fault() : publication.fault;
	}
	if (!publication.fault.empty())
		return publication.fault;
	if (orders.request.empty() && now < retry_at_)
		return failure_;
	if (orders.request.empty() && now < quiet_at_)
		return "a resync waits for the end of the source's migrations. It is due because " + migration.due + ".";
	resync(orders, publication, migration.due);
	return "";
}

/* A resync repairs anything. So a slot that no working subscription reads is dropped, and retains no WAL. */
void Follower::check_subscription(const std::string &slot, SlotState state)
{
	const SubscriptionState subscription = subscriber_->subscription();
	const bool has_moved = subscription.exists && subscription.conninfo != source_conninfo_;
	const char *fault = !subscription.exists           ? "the subscription is missing"
						: !state.is_usable             ? "the source has lost the slot"
						: may_have_lost_changes(state) ? "the source may have been restored"
						: !subscription.is_whole       ? "the subscription was altered here"
						: is_stuck(subscription)       ? "the subscription cannot apply a change"
													   : nullptr;
	if (has_moved && !state.exists)
		spdlog::warn("source.url has changed. If the former source still has the slot {}, drop it there.", slot);
	if (fault != nullptr) {
		subscriber_->unsubscribe(fault);
		if (state.exists)
			publisher().drop_slot(slot);
		state.retained_bytes.reset();
	} else if (has_moved) {
		subscriber_->set_conninfo(source_conninfo_);
	}
	subscriber_->note_seen(state);
	in_sight_until_ = Clock::now() + kLongestRestart;
}

/* A restored disk keeps its timeline and our slot, and soon has as much WAL as before. The source knows only its last
 * start. So after a long gap, a second start could hide a restore. */
bool Follower::may_have_lost_changes(const SlotState &state)
{
	const SlotState last = subscriber_->last_seen();
	if (state.started == last.started)
		return state.position < last.position;
	return Clock::now() > in_sight_until_ || publisher().position_at_start() < last.position;
}

bool Follower::is_stuck(const SubscriptionState &subscription)
{
	if (!errors_at_progress_ || subscription.applied > progress_ || subscription.errors < *errors_at_progress_)
		errors_at_progress_ = subscription.errors;
	progress_ = std::max(progress_, subscription.applied);
	return subscription.errors - *errors_at_progress_ >= kErrorsOfStuck;
}

/* If a name is taken, the subscription must not write the source's values there. */
Migration Follower::follow_migration(const Publication &publication)
{
	Migration migration;
	try {
		migration = subscriber_->follow(publication);
	} catch (const postgres::SqlError &error) {
		if (!postgres::is_lock_failure(error))
			subscriber_->unsubscribe("a migration could not be followed");
		throw;
	}
	if (migration.is_going_on) {
		quiet_at_ = after_polls(kQuietPolls);
		retry_at_ = {};
	}
	return migration;
}

std::string Follower::measure_lag(Position position)
{
	unconfirmed_.push_back(position);
	SubscriptionState subscription;
	const auto is_level = [&] { return (subscription = subscriber_->subscription()).applied >= position.lsn; };
	const bool has_all =
		scheduling::wait_until(Clock::now() + std::min(kWaitForLevel, settings_.poll_interval), is_level);
	std::optional<Clock::time_point> level;
	for (; !unconfirmed_.empty() && unconfirmed_.front().lsn <= subscription.applied; unconfirmed_.pop_front())
		level = unconfirmed_.front().time;
	if (level)
		subscriber_->note_level(Clock::now() - *level);
	if (has_all || unconfirmed_.size() < (subscription.is_running ? kQuietPolls : 3))
		return "";
	return subscription.is_running ? "the subscription is behind. It applies many changes, or waits for a local lock."
								   : "the subscription is not running. The log has PostgreSQL's reason.";
}

/* Failures that have read the tables come ever more seldom, for the source's sake. */
void Follower::resync(const Orders &orders, const Publication &publication, const std::string &reason)
{
	const auto require_wanted = [&] {
		if (task_.stopping() || subscriber_->orders().request == "leave")
			throw model::Error(model::ErrorKind::kUnavailable, "the resync was stopped");
		require_room_();
	};
	require_room_();
	Resync attempt(publisher(), *subscriber_,
				   {conninfo_, source_conninfo_, settings_.publication, orders.slot, publication.description, reason,
					!orders.request.empty(), require_wanted});
	unconfirmed_.clear();
	errors_at_progress_.reset();
	progress_ = 0;
	next_poll_ = {}; /* so that the slot of a failed one is dropped at once */
	try {
		attempt.run();
		failures_ = 0;
		retry_at_ = {};
	} catch (const GaveWay &) {
		quiet_at_ = after_polls(kQuietPolls);
		throw;
	} catch (const model::Error &error) {
		failure_ = model::bare_text(error);
		failures_ += attempt.has_copied() && (1U << failures_) < kMostPolls ? 1 : 0;
		retry_at_ = after_polls(attempt.has_copied() ? std::min(1U << failures_, kMostPolls) : 1);
		throw;
	}
}

} /* namespace vecext::source */
