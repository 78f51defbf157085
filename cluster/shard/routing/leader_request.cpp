/*
 * leader_request.cpp: see leader_request.h.
 *
 * A round asks the leader, and then its possible successors. A new epoch ends the round.
 * Rounds go on until the deadline, as long as any replica answers.
 */
#include "shard/routing/leader_request.h"

#include <algorithm>
#include <random>
#include <set>

#include "base/scheduling/retries.h"
#include "peer/network.h"

namespace vecext::shard {

namespace {

using model::ErrorKind;
using model::PeerId;
using std::chrono::milliseconds;

constexpr milliseconds kBetweenConnects{40}, kFirstRoundPause{5}, kLongestRoundPause{200}, kLookAtEpoch{5};
/* A peer that has just returned has been silent, and so have all others if this one was frozen. */
constexpr milliseconds kTimeToBreakSilence{300};

/* SenderMark::abandoned. If two shards share a counter, a call may be refused needlessly, and is repeated. */
std::atomic<uint64_t> &abandoned_updates(const ShardAddress &address)
{
	static std::array<std::atomic<uint64_t>, 4099> counters{};
	return counters[(address.collection * 61 + address.shard) % counters.size()];
}

SenderMark sender_mark(const ShardAddress &address)
{
	static const uint64_t sender = [] {
		std::random_device random;
		return std::uniform_int_distribution<uint64_t>(1)(random);
	}();
	return {sender, abandoned_updates(address)};
}

class LeaderPursuit {
public:
	LeaderPursuit(const Replicas &replicas, const LeaderRequest &request, model::Deadline deadline)
		: replicas_(replicas), request_(request), deadline_(deadline)
	{
	}

	~LeaderPursuit()
	{
		if (is_in_doubt_)
			abandoned_updates(replicas_.address)++;
	}

	void run()
	{
		for (milliseconds rest = kFirstRoundPause;; rest = std::min(2 * rest, kLongestRoundPause)) {
			const Outcome outcome = round();
			if (outcome == kDone)
				return;
			if (outcome == kUnreachable && !has_moved() && !deadline_.is_over())
				throw failure(unavailable_.empty() ? ErrorKind::kInternal : ErrorKind::kUnavailable);
			pause(rest);
			if (deadline_.is_over())
				throw failure(ErrorKind::kTimeout);
			if (replicas_.own->placement(replicas_.address))
				continue;
			if (replicas_.network->was_removed() || is_in_doubt_)
				throw failure(ErrorKind::kInternal);
			throw Rerouted(replicas_.name() + " was deleted");
		}
	}

private:
	using Clock = std::chrono::steady_clock;

	enum Outcome : uint8_t { kDone, kAskAgain, kUnreachable };

	Outcome round()
	{
		placement_ = replicas_.placement();
		successors_ = replicas_in(*placement_, model::ReplicaState::kActive);
		std::erase(successors_, placement_->leader);
		failures_.clear();
		was_refused_ = false;
		Outcome outcome = ask_leader();
		/* After a refusal the others are asked too: this peer may not hear of new leaders, as when its disk is full. */
		is_leader_lost_ = outcome == kUnreachable;
		while (outcome != kDone && !successors_.empty() && !has_moved() && !deadline_.is_over()) {
			const PeerId successor = successors_.back();
			successors_.pop_back();
			outcome = ask(successor);
		}
		return outcome == kUnreachable && was_refused_ ? kAskAgain : outcome;
	}

	/* One broken connection is no reason to depose a leader. */
	Outcome ask_leader()
	{
		const Outcome outcome = ask(placement_->leader);
		if (outcome != kUnreachable || successors_.empty() || is_silent(placement_->leader) ||
			unavailable_.contains(placement_->leader))
			return outcome;
		pause(kBetweenConnects);
		return has_moved() || deadline_.is_over() ? kAskAgain : ask(placement_->leader);
	}

	Outcome ask(PeerId peer)
	{
		asked_at_ = Clock::now();
		const LeaderCall call{placement_->epoch, peer != placement_->leader && is_leader_lost_, deadline_,
							  replicas_.routing()};
		try {
			return peer == replicas_.self ? conclude(peer, request_.run_here(call)) : ask_remote(peer, call);
		} catch (const NotLeader &refusal) {
			failures_[peer] = refusal.what();
			was_refused_ = true;
			if (refusal.began)
				note_doubt();
			return kAskAgain;
		} catch (const Rerouted &) {
			throw; /* the leader has looked for earlier attempts */
		} catch (const peer::TransportError &error) {
			failures_[peer] = error.what();
			if (error.delivery() == peer::Delivery::kUnknown)
				note_doubt();
			return kUnreachable;
		} catch (const model::Error &error) {
			failures_[peer] = error.what();
			if (error.kind() == ErrorKind::kUnavailable && pass_over(peer))
				return kUnreachable;
			if (!is_in_doubt_)
				throw;
			throw failure(error.kind());
		}
	}

	/* A leader that lacks its etcd or its tables refuses requests before its replica sees them, so it
	 * never resigns. Each peer is passed over only once, since the request itself may be the cause. */
	bool pass_over(PeerId peer)
	{
		if ((successors_.empty() && !has_moved()) || !unavailable_.insert(peer).second)
			return false;
		note_doubt();
		return true;
	}

	Outcome ask_remote(PeerId peer, const LeaderCall &call)
	{
		const std::string_view method = request_.kind == LeaderRequest::kRead ? kReadConfirmedMethod : kUpdateMethod;
		const Asking asking{call.epoch, call.take_over, Patience::kWait, sender_mark(replicas_.address)};
		const peer::PendingCall pending = replicas_.network->start_call(
			peer, method, request_.encode(asking), {deadline_.time + request_.grace, deadline_.gone});
		while (!pending->wait_until(Clock::now() + 4 * kLookAtEpoch)) {
			const PlacementPtr now = replicas_.placement();
			const bool is_deposed = now->epoch > call.epoch && now->leader != peer;
			const bool may_leave = was_refused_ || !successors_.empty() || deadline_.is_over();
			const bool is_lost = may_leave && Clock::now() - asked_at_ >= kTimeToBreakSilence && is_silent(peer);
			if (!is_deposed && !is_lost)
				continue;
			note_doubt();
			failures_[peer] = "Peer " + std::to_string(peer) + (is_deposed ? " does not lead any more" : " is silent");
			return is_deposed ? kAskAgain : kUnreachable;
		}
		return conclude(peer, request_.take_reply(pending->await()));
	}

	/* "It did not begin" would be untrue if an earlier attempt did. */
	Outcome conclude(PeerId peer, bool has_begun)
	{
		if (has_begun || !is_in_doubt_)
			return kDone;
		failures_[peer] = "Peer " + std::to_string(peer) + " did not get to it in time";
		return kAskAgain;
	}

	/* Replicas forget a request's id after kRepeatWindow, so no repetition may begin later. */
	void note_doubt()
	{
		if (request_.kind != LeaderRequest::kUpdate)
			return;
		is_in_doubt_ = true;
		deadline_ = deadline_.not_after(asked_at_ + kRepeatWindow);
	}

	bool has_moved() const { return replicas_.placement()->epoch != placement_->epoch; }

	/* Sooner than a leader evicts a follower, since a takeover has more steps. */
	bool is_silent(PeerId peer) const
	{
		return replicas_.network->silence(peer) >= replicas_.network->options().silence_timeout * 3 / 5;
	}

	void pause(milliseconds time) const
	{
		scheduling::wait_until(
			deadline_.not_after(Clock::now() + time), [this] { return has_moved(); }, scheduling::every(kLookAtEpoch));
	}

	model::Error failure(ErrorKind kind) const
	{
		if (request_.kind == LeaderRequest::kRead)
			return replicas_.read_failure(kind, failures_, failures_.size());
		std::string text = "The update of " + replicas_.name_on(placement_->leader) +
						   (is_in_doubt_ ? " may or may not have been applied:" : " was not applied:");
		for (const auto &[peer, why] : failures_)
			text.append("\n  ").append(why);
		return {kind, text};
	}

	const Replicas &replicas_;
	const LeaderRequest &request_;
	model::Deadline deadline_;
	bool is_in_doubt_ = false; /* an attempt may have applied the update */
	Clock::time_point asked_at_;
	std::set<PeerId> unavailable_;

	/* Of the present round. */
	PlacementPtr placement_;
	std::vector<PeerId> successors_; /* not asked yet; the last is next */
	Failures failures_;
	bool is_leader_lost_ = false, was_refused_ = false;
};

} /* namespace */

void send_to_leader(const Replicas &replicas, const LeaderRequest &request, model::Deadline deadline)
{
	replicas.before_wait();
	LeaderPursuit(replicas, request, deadline).run();
}

} /* namespace vecext::shard */
