/*
 * proposer.cpp: see proposer.h.
 */
#include "consensus/proposer.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "consensus/state_codec.h"
#include "model/random_uuid.h"

namespace vecext::consensus {

using namespace std::chrono_literals;

namespace {

/* A peer that is first in the queue for so long has probably died there. */
constexpr auto kLongestTurn = 2s;

/* etcd would wait 7 s for a proposal that went to a dead leader. */
constexpr auto kFirstTry = 500ms;

/* See pad_log(). */
constexpr size_t kBytesPerLogEntry = 16 << 10;
constexpr char kPaddingKey[] = "/v1/padding";

size_t bytes_in(const Entries &writes)
{
	size_t bytes = 0;
	for (const auto &[key, entry] : writes)
		bytes += key.size() + entry.value.size();
	return bytes;
}

void check_size(const Entries &writes)
{
	const size_t bytes = bytes_in(writes);
	if (writes.size() > kMaxChangedKeys)
		throw model::bad_request(
			fmt::format("The change touches {} keys of the cluster's metadata, but the limit is {}", writes.size(),
						kMaxChangedKeys));
	if (bytes > kMaxChangedBytes)
		throw model::bad_request(fmt::format(
			"The change writes {} bytes of the cluster's metadata, but the limit is {}", bytes, kMaxChangedBytes));
}

Entries readable_difference(const model::ClusterState &from, const model::ClusterState &to)
{
	Entries writes = difference(from, to);
	/* A value that cannot be read back would stop the mirror of every peer. */
	with_changes(from, writes, from.revision);
	return writes;
}

void throw_if_permanent(const rpc::Failure &failure)
{
	const std::string text = failure.what();
	if (text.ends_with("database space exceeded"))
		throw model::Error(model::ErrorKind::kInsufficientStorage, "The cluster's metadata has filled etcd's 2 GB");
	if (failure.code() == rpc::Code::kInvalidArgument || failure.code() == rpc::Code::kDataLoss)
		throw commit_failed(text);
}

} /* namespace */

/* The bound keeps the clock from overflowing. */
Timeout::Timeout(std::chrono::seconds time)
	: length(time), end(from_now(std::clamp<std::chrono::seconds>(time, 0s, std::chrono::years(1))))
{
}

model::Error commit_failed(const std::string &why)
{
	return model::internal("Waiting for consensus operation commit failed. " + why);
}

/* A place in the line of this peer's calls. */
class Proposer::Turn {
public:
	explicit Turn(Proposer &proposer) : proposer_(proposer)
	{
		const std::lock_guard lock(proposer_.mutex_);
		proposer_.turns_.push_back(this);
	}

	~Turn()
	{
		{
			const std::lock_guard lock(proposer_.mutex_);
			proposer_.turns_.remove(this);
		}
		proposer_.waits_.wake();
	}

	Turn(const Turn &) = delete;
	Turn &operator=(const Turn &) = delete;

	bool has_come() const
	{
		const std::lock_guard lock(proposer_.mutex_);
		return proposer_.turns_.front() == this;
	}

private:
	Proposer &proposer_;
};

Proposer::Proposer(model::PeerId self, const EtcdClient &etcd, const Mirror &mirror, Waits &waits)
	: last_key_(kLastPrefix + std::to_string(self)), waiting_key_(kWaitingPrefix + std::to_string(self)), etcd_(etcd),
	  mirror_(mirror), waits_(waits)
{
}

/* Calls etcd until it answers. A try that ran out of time gives the next one more. */
template <class Call> auto Proposer::repeat(const Timeout &timeout, Call call) const
{
	for (auto patience = kFirstTry; !waits_.deadline(timeout.end).is_over(); waits_.sleep()) {
		const Time end = std::min(timeout.end, from_now(patience));
		try {
			return call(end);
		} catch (const rpc::Failure &failure) {
			throw_if_permanent(failure);
			if (failure.code() == rpc::Code::kDeadlineExceeded || Clock::now() >= end)
				patience += kFirstTry;
		}
	}
	throw expired(timeout);
}

model::Revision Proposer::change(const Store::Edit &edit, const Timeout &timeout)
{
	const Turn turn(*this);
	if (!waits_.until(timeout.end, [&] { return turn.has_come(); }))
		throw expired(timeout);
	try {
		for (;;) {
			await_other_peers(timeout);
			if (const std::optional<model::Revision> revision = try_change(edit, timeout)) {
				leave_queue();
				return *revision;
			}
			enter_queue(timeout);
		}
	} catch (...) {
		leave_queue();
		throw;
	}
}

/* Unset if another change came first. */
std::optional<model::Revision> Proposer::try_change(const Store::Edit &edit, const Timeout &timeout)
{
	const StatePtr base = mirror_.state();
	model::ClusterState edited = *base;
	edit(&edited);
	Transaction transaction{kLastPrefix, base->revision, readable_difference(*base, edited), last_key_};
	if (transaction.writes.empty())
		return base->revision;
	check_size(transaction.writes);
	for (const auto &[peer, metadata] : base->peers)
		if (!edited.peers.contains(peer))
			transaction.writes[kLastPrefix + std::to_string(peer)] = {.deleted = true};
	const std::string id = '"' + model::random_uuid() + '"';
	transaction.writes[last_key_] = {id};
	transaction.writes[waiting_key_] = {.deleted = true};

	/* If an answer was lost, the repeated transaction conflicts with itself and finds its own id. */
	const TransactionResult result = commit(transaction, timeout);
	if (!result.committed && result.read.value != id)
		return std::nullopt;
	queued_ = false;
	const model::Revision revision = result.committed ? result.revision : result.read.revision;
	if (!mirror_.await(revision, timeout.end))
		throw expired(timeout);
	pad_log(transaction.writes, timeout);
	return revision;
}

StatePtr Proposer::fresh_state(const Timeout &timeout) const
{
	catch_up(timeout);
	return mirror_.state();
}

/* Brings the mirror up to date, and returns the queue of peers that wait for a turn. */
Snapshot Proposer::catch_up(const Timeout &timeout) const
{
	if (const std::string failure = mirror_.failure(); !failure.empty())
		throw commit_failed("This peer cannot follow the cluster's state: " + failure);
	Snapshot queue = repeat(timeout, [&](Time end) { return etcd_.read(kWaitingPrefix, end); });
	if (!waits_.until(timeout.end, [&] { return mirror_.has_loaded(); }) || !mirror_.await(queue.revision, timeout.end))
		throw expired(timeout);
	return queue;
}

void Proposer::await_other_peers(const Timeout &timeout)
{
	for (;;) {
		const Snapshot queue = catch_up(timeout);
		queued_ = queue.entries.contains(waiting_key_);
		const auto head =
			std::ranges::min_element(queue.entries, {}, [](const auto &pair) { return pair.second.revision; });
		if (head == queue.entries.end() || head->first == waiting_key_)
			return;
		if (std::exchange(head_, head->second.revision) != head->second.revision)
			head_expires_ = from_now(kLongestTurn);
		enter_queue(timeout);
		if (Clock::now() >= head_expires_)
			commit({.writes = {{head->first, {.deleted = true}}}}, timeout);
		else
			mirror_.await(queue.revision + 1, std::min(timeout.end, head_expires_));
	}
}

void Proposer::enter_queue(const Timeout &timeout)
{
	if (!std::exchange(queued_, true))
		commit({.writes = {{waiting_key_, {"true"}}}}, timeout);
}

void Proposer::leave_queue()
{
	if (!std::exchange(queued_, false))
		return;
	try {
		etcd_.commit({.writes = {{waiting_key_, {.deleted = true}}}}, from_now(kFirstTry));
	} catch (const rpc::Failure &failure) {
		spdlog::debug("{} is left for the next proposer to delete: {}", waiting_key_, failure.what());
	}
}

TransactionResult Proposer::commit(const Transaction &transaction, const Timeout &timeout) const
{
	return repeat(timeout, [&](Time end) { return etcd_.commit(transaction, end); });
}

/* etcd keeps its last 5,000 to 10,000 entries in memory, whatever their size. Entries that change nothing
 * therefore follow a large one, and bound the mean size. */
void Proposer::pad_log(const Entries &writes, const Timeout &timeout) const
{
	try {
		for (size_t left = bytes_in(writes) / kBytesPerLogEntry; left > 0; left--)
			etcd_.commit({.writes = {{kPaddingKey, {.deleted = true}}}}, std::min(timeout.end, from_now(kLongestTurn)));
	} catch (const rpc::Failure &failure) {
		spdlog::debug("etcd's log is not padded: {}", failure.what());
	}
}

/* The cluster's key comes last. It guards all pieces, so that a late repetition changes nothing. */
void Proposer::write_first_state(const model::ClusterState &state, const Timeout &timeout) const
{
	Entries all = readable_difference({}, state), piece;
	auto cluster = all.extract(kClusterKey);
	size_t bytes = 0;
	for (auto &[key, entry] : all) {
		const size_t size = key.size() + entry.value.size();
		if (size > kMaxChangedBytes)
			throw std::runtime_error(fmt::format("the cluster's key {} would have {} bytes, but the limit is {}", key,
												 size, kMaxChangedBytes));
		if (piece.size() == kMaxChangedKeys || bytes + size > kMaxChangedBytes) {
			commit({kClusterKey, 0, std::exchange(piece, {})}, timeout);
			bytes = 0;
		}
		bytes += size;
		piece[key] = std::move(entry);
	}
	piece.insert(std::move(cluster));
	commit({kClusterKey, 0, std::move(piece)}, timeout);
}

model::Error Proposer::expired(const Timeout &timeout) const
{
	if (waits_.stopped())
		return commit_failed("Consensus has stopped on this peer");
	return commit_failed("Timeout set at: " + std::to_string(timeout.length.count()) + " seconds");
}

} /* namespace vecext::consensus */
