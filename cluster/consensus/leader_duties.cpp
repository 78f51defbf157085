/*
 * leader_duties.cpp: see leader_duties.h.
 */
#include "consensus/leader_duties.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace vecext::consensus {

using namespace std::chrono_literals;

namespace {

constexpr auto kDutyTime = 3s;
constexpr auto kSilentLearnerTime = 10s; /* other newcomers wait behind it */
constexpr auto kReviewPause = 1s;
constexpr auto kPassOverTime = 10min;

constexpr uint64_t kCompactAboveBytes = 256 << 20;
constexpr model::Revision kMostKeptRevisions = 50000, kLeastKeptRevisions = 16;
constexpr auto kCompactionPause = 2s;

const Member *member_named(const std::vector<Member> &members, const std::string &name)
{
	const auto found = std::ranges::find(members, name, &Member::name);
	return found == members.end() ? nullptr : &*found;
}

bool is_in_transition(const model::ClusterState &state)
{
	return members_with(state, model::Seat::kVoter).size() + members_with(state, model::Seat::kNone).size() <
		   state.peers.size();
}

} /* namespace */

void hand_over_leadership(Context &context, Clock::duration time)
{
	const Time end = from_now(time);
	const StatePtr state = context.mirror.state();
	const PeerSet heirs = context.monitor.probe(members_with(*state, model::Seat::kVoter), time / 2).following;
	for (const Member &member : context.etcd.members(end))
		if (heirs.contains(parse_member(member.name).peer) && !member.is_learner)
			return context.etcd.move_leader(member.id, end);
}

bool LeaderDuties::step(const EtcdStatus &status)
{
	if (std::exchange(term_, status.term) != status.term) {
		learners_.clear();
		next_review_ = from_now(kDutyTime); /* this peer may have been the one that was cut off */
	}
	/* With a full disk etcd can go on in its preallocated log, but the duties need the mirror. */
	if (!context_.mirror.failure().empty()) {
		hand_over_leadership(context_, kDutyTime);
		return false;
	}
	compact(status);
	review_seats();
	if (status.commit == settled_commit_ && !is_in_transition(*context_.mirror.state()))
		return false;

	/* The linearizable read also brings the member list up to date. */
	const StatePtr state = context_.proposer.fresh_state(Timeout(kDutyTime));
	const std::vector<Member> members = context_.etcd.members(from_now(kDutyTime));
	/* A former leader may have added a learner after its join was given up. */
	for (const Member &member : members)
		if (const peer::Address owner = parse_member(member.name);
			is_retired(*state, owner) || (member.is_learner && seat_of(*state, owner.peer) == model::Seat::kNone))
			context_.etcd.remove(member.id, from_now(kDutyTime));
	for (const auto &[id, peer] : state->peers)
		if (peer.leaving)
			advance_removal(id, peer, member_named(members, peer.member));
	for (const auto &[id, peer] : state->peers)
		if (!peer.leaving && !peer.joined)
			advance_join(id, peer, member_named(members, peer.member));
	for (const auto &[id, peer] : state->peers)
		if (!peer.leaving && peer.joined && state->level >= model::kLevelGrowth)
			advance_seat(id, peer, member_named(members, peer.member));
	settled_commit_ = status.commit;
	return is_in_transition(*state);
}

void LeaderDuties::advance_join(model::PeerId id, const model::PeerMetadata &peer, const Member *member)
{
	const bool gets_seat = peer.seat == model::Seat::kVoter;
	const auto join = [&](model::ClusterState *state) { state->peers[id].joined = true; };
	if (gets_seat && !member)
		return context_.etcd.add_learner(peer.member, from_now(kDutyTime));
	if (member && !member->is_learner)
		return change_peer(id, peer, join);
	const Progress progress = watch_learner(id, peer, member);
	if (progress == Progress::kHopeless)
		change_peer(id, peer, [&](model::ClusterState *state) { state->peers[id].leaving = true; });
	else if (progress == Progress::kAnswers && !gets_seat)
		change_peer(id, peer, join);
}

/* Promotes the member, if there is one and it has caught up. */
LeaderDuties::Progress LeaderDuties::watch_learner(model::PeerId id, const model::PeerMetadata &peer,
												   const Member *member)
{
	Learner &learner = learners_[peer.member];
	/* A learner can catch up over its own connections, so only a call proves that its URI is right. */
	const bool answers = context_.monitor.probe({id}, kDutyTime).running.contains(id);
	if (answers)
		learner.last_answer = Clock::now();
	if (Clock::now() > std::min(learner.first_seen + kLongestJoin, learner.last_answer + kSilentLearnerTime)) {
		spdlog::warn("peer {} at {} {}; {}", id, peer.uri, answers ? "does not catch up" : "does not answer",
					 peer.joined ? "it gets no vote" : "its join is given up");
		return Progress::kHopeless;
	}
	if (answers && member && member->has_started)
		context_.etcd.promote(member->id, from_now(kDutyTime));
	return answers ? Progress::kAnswers : Progress::kWaiting;
}

void LeaderDuties::advance_seat(model::PeerId id, const model::PeerMetadata &peer, const Member *member)
{
	using enum model::Seat;
	const auto become = [&](model::Seat seat) {
		change_peer(id, peer, [&](model::ClusterState *state) { state->peers[id].seat = seat; });
	};
	if (peer.seat == kRetiring) {
		if (id == context_.options.peer_id)
			return hand_over_leadership(context_, kDutyTime);
		if (member)
			context_.etcd.remove(member->id, from_now(kDutyTime));
		become(kNone);
	} else if (peer.seat == kLearner) {
		if (!member)
			return context_.etcd.add_learner(peer.member, from_now(kDutyTime));
		if (!member->is_learner)
			return become(kVoter);
		if (watch_learner(id, peer, member) != Progress::kHopeless)
			return;
		passed_over_[id] = from_now(kPassOverTime);
		become(kRetiring);
	} else if (peer.seat == kVoter && !member) { /* a former leader's removal came late */
		become(kRetiring);
	}
}

/* Greetings tell cheaply whether a change is due. Only then are the peers asked whether they are ready. */
void LeaderDuties::review_seats()
{
	if (Clock::now() < next_review_)
		return;
	next_review_ = from_now(kReviewPause);
	const StatePtr seen = context_.mirror.state();
	Attendance attendance{context_.options.peer_id};
	for (const model::PeerId id : full_members(*seen)) {
		if (context_.network.silence(id) >= context_.options.longest_absence)
			attendance.away.insert(id);
		else if (!context_.network.is_silent(id) && Clock::now() >= passed_over_[id])
			attendance.ready.insert(id);
	}
	if (!next_seat_change(*seen, attendance))
		return;
	attendance.ready = context_.monitor.probe(attendance.ready, kDutyTime).following;
	attendance.ready.insert(attendance.leader);
	std::optional<SeatChange> change;
	const auto edit = [&](model::ClusterState *state) {
		change = next_seat_change(*state, attendance);
		if (change)
			state->peers.at(change->peer).seat = change->seat;
	};
	learners_.clear();
	context_.proposer.change(edit, Timeout(kDutyTime));
	if (change)
		spdlog::info("peer {} {}", change->peer,
					 change->seat == model::Seat::kLearner ? "is to get a vote" : "gives up its vote");
}

/* The member goes before the key, because its tunnel closes with the key and its vote may be needed. */
void LeaderDuties::advance_removal(model::PeerId id, const model::PeerMetadata &peer, const Member *member)
{
	if (id == context_.options.peer_id)
		return hand_over_leadership(context_, kDutyTime);
	if (member)
		context_.etcd.remove(member->id, from_now(kDutyTime));
	change_peer(id, peer, [&](model::ClusterState *state) { continue_removal(state, id); });
}

/* Does nothing if the peer has changed since the step was chosen. */
void LeaderDuties::change_peer(model::PeerId id, const model::PeerMetadata &seen, const Store::Edit &edit)
{
	const auto guarded = [&](model::ClusterState *state) {
		if (const auto found = state->peers.find(id); found != state->peers.end() && found->second == seen)
			edit(state);
	};
	context_.proposer.change(guarded, Timeout(kDutyTime));
}

/* Each round drops at least half of the history: 50,000 large values would not fit etcd's quota. */
void LeaderDuties::compact(const EtcdStatus &status)
{
	compacted_ = std::max(compacted_, context_.etcd.base());
	const model::Revision newest = context_.mirror.state()->revision;
	const model::Revision kept = std::min((newest - compacted_) / 2, kMostKeptRevisions);
	if (status.used_bytes < kCompactAboveBytes || kept < kLeastKeptRevisions || Clock::now() < next_compaction_)
		return;
	next_compaction_ = from_now(kCompactionPause);
	compacted_ = newest - kept; /* also if the call fails because a former leader went further */
	context_.etcd.compact(compacted_, from_now(kDutyTime));
	spdlog::info("etcd uses {} MB; its history before revision {} is dropped", status.used_bytes >> 20, compacted_);
}

} /* namespace vecext::consensus */
