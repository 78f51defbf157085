/*
 * voter_link.h: how a peer without a vote reaches etcd. A voter passes its calls on, and tells it the changes
 * from its own mirror. After any failure the link turns to another voter.
 *
 * Safe to use from many threads. Calls throw rpc::Failure.
 */
#pragma once

#include "consensus/etcd_client.h"

namespace vecext::consensus {

struct Context;

class VoterLink final : public Detour {
public:
	explicit VoterLink(Context &context) : context_(context) {}

	/* Registers the voter's side. */
	static void serve(Context &context);

	std::string call(const std::string &method, std::string request, Time deadline) const override;
	std::shared_ptr<Watch> watch(model::Revision after) const override;

private:
	class Poll;

	std::string ask(const char *method, std::string request, const model::Deadline &deadline) const;
	model::PeerId next_voter() const;

	Context &context_;
	mutable std::atomic<model::PeerId> voter_ = 0; /* 0: none is chosen */
	mutable std::atomic<uint64_t> choices_ = 0;
};

} /* namespace vecext::consensus */
