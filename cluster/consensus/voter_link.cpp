/*
 * voter_link.cpp: see voter_link.h.
 */
#include "consensus/voter_link.h"

#include <random>

#include "consensus.pb.h"
#include "consensus/context.h"

namespace vecext::consensus {

namespace {

constexpr char kEtcdMethod[] = "Peers/Etcd";
/* Its request is a revision in digits. The answer is a SavedRecord, with revision 0 if that one is too old. */
constexpr char kChangesMethod[] = "Peers/Changes";
constexpr std::chrono::seconds kWaitForChanges{1}, kPollTimeout{3};
constexpr uint64_t kChoicesPerGuess = 4;

void require_working_seat(const Context &context)
{
	if (context.etcd.is_remote() || context.waits.stopped() || !context.monitor.view().leader ||
		!context.mirror.has_loaded() || !context.mirror.failure().empty())
		throw model::Error(model::ErrorKind::kUnavailable, "this peer is no working voter");
}

std::string pass_to_etcd(const Context &context, std::string_view bytes, const peer::Caller &caller)
{
	require_working_seat(context);
	message::EtcdRequest request;
	if (!request.ParseFromString(std::string(bytes)))
		throw model::bad_request("The request for etcd is malformed");
	message::EtcdResponse response;
	try {
		response.set_body(context.etcd.call_own(request.method(), request.body(), caller.deadline.time));
	} catch (const rpc::Failure &failure) {
		response.set_code(static_cast<uint32_t>(failure.code()));
		response.set_body(failure.what());
	}
	return response.SerializeAsString();
}

std::string tell_changes(const Context &context, std::string_view digits, const peer::Caller &)
{
	require_working_seat(context);
	const model::Revision after = std::stoull(std::string(digits));
	context.mirror.await(after + 1, from_now(kWaitForChanges));
	const Snapshot changes = context.mirror.changes_after(after).value_or(Snapshot());
	message::SavedRecord record;
	record.set_revision(changes.revision);
	for (const auto &[key, entry] : changes.entries) {
		message::SavedRecord::Entry *told = record.add_entries();
		told->set_key(key);
		told->set_value(entry.value);
		told->set_revision(entry.revision);
		told->set_deleted(entry.deleted);
	}
	return record.SerializeAsString();
}

} /* namespace */

class VoterLink::Poll final : public Watch {
public:
	Poll(const VoterLink &link, model::Revision after) : link_(link), revision_(after) {}

	Entries next() override
	{
		message::SavedRecord record;
		do {
			const model::Deadline deadline{from_now(kPollTimeout), &is_cancelled_};
			if (!record.ParseFromString(link_.ask(kChangesMethod, std::to_string(revision_), deadline)) ||
				record.revision() == 0 || is_cancelled_)
				return {};
		} while (record.revision() <= revision_);
		revision_ = record.revision();
		Entries changes;
		for (const auto &entry : record.entries())
			changes[entry.key()] = {entry.value(), entry.revision(), entry.deleted()};
		return changes;
	}

	model::Revision revision() const override { return revision_; }
	void cancel() override { is_cancelled_ = true; }

private:
	const VoterLink &link_;
	model::Revision revision_;
	std::atomic<bool> is_cancelled_ = false;
};

void VoterLink::serve(Context &context)
{
	context.network.serve(kEtcdMethod, peer::Pool::kEtcd, std::bind_front(pass_to_etcd, std::cref(context)));
	context.network.serve(kChangesMethod, peer::Pool::kEtcd, std::bind_front(tell_changes, std::cref(context)));
}

std::string VoterLink::call(const std::string &method, std::string request, Time deadline) const
{
	message::EtcdRequest wrapped;
	wrapped.set_method(method);
	wrapped.set_body(std::move(request));
	message::EtcdResponse response;
	if (!response.ParseFromString(ask(kEtcdMethod, wrapped.SerializeAsString(), context_.waits.deadline(deadline))))
		throw rpc::Failure(rpc::Code::kInternal, "a voter sent a malformed answer");
	if (response.code() == 0)
		return std::move(*response.mutable_body());
	voter_ = 0;
	throw rpc::Failure(static_cast<rpc::Code>(response.code()), response.body());
}

std::shared_ptr<Watch> VoterLink::watch(model::Revision after) const
{
	return std::make_shared<Poll>(*this, after);
}

std::string VoterLink::ask(const char *method, std::string request, const model::Deadline &deadline) const
{
	model::PeerId voter = voter_;
	if (voter == 0)
		voter_ = voter = next_voter();
	try {
		return context_.network.call(voter, method, std::move(request), deadline);
	} catch (const model::Error &error) {
		voter_.compare_exchange_strong(voter, 0);
		throw rpc::Failure(rpc::Code::kUnavailable, error.what());
	}
}

/* Now and then it tries any peer, because all seats may have changed while this one was away. */
model::PeerId VoterLink::next_voter() const
{
	PeerSet peers =
		++choices_ % kChoicesPerGuess == 0 ? context_.known_peers() : context_.likely_voters(*context_.mirror.state());
	std::erase_if(peers, [this](model::PeerId peer) {
		return peer == context_.options.peer_id || context_.network.is_silent(peer);
	});
	if (peers.empty())
		throw rpc::Failure(rpc::Code::kUnavailable, "no voter answers");
	return *std::next(peers.begin(), std::random_device()() % std::ssize(peers));
}

} /* namespace vecext::consensus */
