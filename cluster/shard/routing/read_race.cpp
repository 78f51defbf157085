/*
 * read_race.cpp: see read_race.h.
 */
#include "shard/routing/read_race.h"

#include <algorithm>
#include <utility>

#include "peer/network.h"
#include "shard/routing/choice.h"

namespace vecext::shard {

using model::ErrorKind;
using model::PeerId;

namespace {

constexpr int kHedgeAfterSlowAnswers = 3;
/* A client with a token prefers the same replica to a fast one. */
constexpr std::chrono::milliseconds kLeastHedgeDelay{50}, kLeastHedgeDelayWithToken{500};
/* gRPC lets a thread wait for one call only, so it looks at several in turns. */
constexpr std::chrono::milliseconds kTurnAmongCalls{1}, kLookAtSilence{50};

} /* namespace */

ReadRace::ReadRace(const Replicas &replicas, const ShardSchema &schema, const ReadRequest &request,
				   const ReadOptions &options, const Field &field)
	: replicas_(replicas), schema_(schema), request_(request), options_(options), peers_(field.peers.size()),
	  first_patience_(peers_ > field.needed ? Patience::kFailOver : Patience::kWait),
	  fans_out_(peers_ > field.at_once && replicas.fans_out(request, options)), needed_(field.needed),
	  width_(field.at_once + (fans_out_ ? replicas.fan_out.factor : 0)),
	  unasked_(field.peers.begin(), field.peers.end())
{
	fill();
}

ReadRace::~ReadRace()
{
	using enum Observations::End;
	for (const Call &call : calls_)
		replicas_.seen->end_read(call.peer, call.is_timed ? kOvertaken : kUntimed, call.begun, Clock::now());
}

ReadRace::Answer ReadRace::next()
{
	if (std::optional<Answer> answer = try_next())
		return *std::move(answer);
	const bool is_late = options_.deadline.is_over();
	if (replica_error_ && (!is_late || failures_.size() == 1))
		std::rethrow_exception(replica_error_);
	throw replicas_.read_failure(is_late ? ErrorKind::kTimeout : ErrorKind::kInternal, failures_,
								 peers_ - unasked_.size());
}

std::optional<ReadRace::Answer> ReadRace::try_next()
{
	while (under_way() > 0) {
		const std::optional<Patience> own_turn = std::exchange(own_turn_, std::nullopt);
		if (std::optional<Answer> answer = own_turn ? read_own(*own_turn) : watch_calls()) {
			failures_.erase(answer->peer);
			needed_ -= needed_ > 0;
			width_ -= width_ > 0;
			return answer;
		}
		if (!options_.deadline.is_over())
			fill();
	}
	return std::nullopt;
}

void ReadRace::fill()
{
	while (under_way() < width_ && !unasked_.empty())
		start(&unasked_, first_patience_);
	while (under_way() < needed_ && !unavailable_.empty())
		start(&unavailable_, Patience::kWait);
}

/* No rival can overtake a statement of this thread. So with fan-out, a peer calls itself like any other. */
void ReadRace::start(std::deque<PeerId> *line, Patience patience)
{
	const PeerId peer = line->front();
	line->pop_front();
	if (peer == replicas_.self && (!fans_out_ || patience == Patience::kWait)) {
		own_turn_ = patience;
		return;
	}
	const Target target = replicas_.target(schema_, {.patience = patience});
	auto pending =
		replicas_.network->start_call(peer, kReadMethod, encode_read_call(target, request_), options_.deadline);
	calls_.push_back({peer, patience, std::move(pending), Clock::now()});
	replicas_.seen->begin_read(peer);
}

std::optional<ReadRace::Answer> ReadRace::read_own(Patience patience)
{
	try {
		return Answer{replicas_.self,
					  replicas_.read_here(schema_, request_, replicas_.routing(), patience, options_.deadline)};
	} catch (const model::Error &error) {
		if (!may_differ_elsewhere(error))
			throw;
		note_failure(replicas_.self, patience, error);
		return std::nullopt;
	}
}

/* Finishes a call that has ended, or else waits a little. */
std::optional<ReadRace::Answer> ReadRace::watch_calls()
{
	for (auto call = calls_.begin(); call != calls_.end(); ++call) {
		if (call->pending->wait_until({})) {
			Call ended = std::move(*call);
			calls_.erase(call);
			return finish(std::move(ended));
		}
		call->is_timed = true;
	}
	replicas_.before_wait();
	const auto look_again = Clock::now() + (calls_.size() > 1 ? kTurnAmongCalls : kLookAtSilence);
	if (!calls_.back().pending->wait_until(std::min(look_again, hedge_time())))
		hedge();
	return std::nullopt;
}

std::optional<ReadRace::Answer> ReadRace::finish(Call call)
{
	using enum Observations::End;
	const auto now = Clock::now();
	try {
		ReadAnswer answer = replicas_.noted(decode_read_reply(call.pending->await(), request_));
		replicas_.seen->end_read(call.peer, call.is_timed ? kAnswered : kUntimed, call.begun, now);
		return Answer{call.peer, std::move(answer)};
	} catch (const model::Error &error) {
		const bool is_its_fault = may_differ_elsewhere(error) && !options_.deadline.is_over();
		replicas_.seen->end_read(call.peer, is_its_fault ? kFailed : kUntimed, call.begun, now);
		if (!may_differ_elsewhere(error))
			throw;
		note_failure(call.peer, call.patience, error);
		return std::nullopt;
	}
}

/* Slowness earns one rival only, since more would add to an overload. Silent peers are all replaced. */
void ReadRace::hedge()
{
	const auto is_heard = [this](const Call &call) { return !seems_silent(*replicas_.network, call.peer); };
	const bool is_slow = Clock::now() >= hedge_time();
	has_hedged_ |= is_slow;
	if (is_slow || static_cast<size_t>(std::ranges::count_if(calls_, is_heard)) < needed_)
		width_ = calls_.size() + 1;
}

ReadRace::Clock::time_point ReadRace::hedge_time() const
{
	if (has_hedged_ || unasked_.empty())
		return Clock::time_point::max();
	const Call &oldest = calls_.front();
	if (fans_out_ && replicas_.fan_out.delay.count() > 0)
		return oldest.begun + replicas_.fan_out.delay;
	const Clock::duration least = options_.affinity.empty() ? kLeastHedgeDelay : kLeastHedgeDelayWithToken;
	return oldest.begun + std::max(least, kHedgeAfterSlowAnswers * replicas_.seen->slow_answer(oldest.peer));
}

/* Called while the error is being handled. */
void ReadRace::note_failure(PeerId peer, Patience patience, const model::Error &error)
{
	failures_[peer] = error.what();
	const bool is_transport = dynamic_cast<const peer::TransportError *>(&error) != nullptr;
	if (!is_transport)
		replica_error_ = std::current_exception();
	const bool is_own_port = is_transport && peer == replicas_.self;
	if (patience == Patience::kFailOver && (error.kind() == ErrorKind::kUnavailable || is_own_port))
		unavailable_.push_back(peer);
}

} /* namespace vecext::shard */
