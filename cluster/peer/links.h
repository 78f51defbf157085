/*
 * links.h: a link for every peer in the address book, and the greetings that go over them.
 *
 * Each link has its own greeting thread, so a silent peer delays no other.
 * Safe to use from many threads.
 */
#pragma once

#include <condition_variable>

#include "base/scheduling/thread_pool.h"
#include "peer/link.h"

namespace vecext::peer {

class Links {
public:
	/* Throws if the link's peer does not answer. Returns soon after the link is retired. */
	using Greet = std::function<void(Link &)>;

	/* `options` must outlive it. */
	Links(const NetworkOptions &options, Greet greet);
	~Links() { stop(); }

	/* Adds, replaces and retires links to match the book. */
	void follow(const std::vector<Address> &book);

	/* Greets everyone now, and from then on every ping_period. */
	void greet_all();

	void stop();

	std::shared_ptr<Link> find(PeerId peer) const; /* null without an address */
	std::map<std::string, model::SendFailures> failures() const;

private:
	void keep_greeting(Link &link);
	bool wait_for_round(const Link &link, uint64_t &last_round);

	const NetworkOptions &options_;
	const Greet greet_;
	mutable std::mutex mutex_;
	std::condition_variable changed_;
	std::map<PeerId, std::shared_ptr<Link>> links_;
	std::shared_ptr<Link> bootstrap_;
	uint64_t round_ = 0; /* calls of greet_all() */
	bool stopped_ = false;
	scheduling::ThreadPool threads_;
};

} /* namespace vecext::peer */
