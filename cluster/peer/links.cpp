/*
 * links.cpp: the life of links and of their greeting threads.
 */
#include "peer/links.h"

#include "peer/messages.h"

namespace vecext::peer {

Links::Links(const NetworkOptions &options, Greet greet) : options_(options), greet_(std::move(greet))
{
	if (options.bootstrap.empty())
		return;
	bootstrap_ = std::make_shared<Link>(options, options.bootstrap, std::nullopt);
	threads_.post([this] { keep_greeting(*bootstrap_); });
}

void Links::follow(const std::vector<Address> &book)
{
	const std::lock_guard lock(mutex_);
	if (stopped_)
		return;
	for (const Address &address : book) {
		if (const auto known = links_.find(address.peer); known != links_.end()) {
			if (!address.removed && known->second->uri() == address.uri)
				continue;
			known->second->retired = true;
			links_.erase(known);
			changed_.notify_all();
		}
		if (address.removed)
			continue;
		const auto link = std::make_shared<Link>(options_, address.uri, address.peer);
		if (address.peer != options_.peer_id)
			threads_.post([this, link] { keep_greeting(*link); });
		links_[address.peer] = link;
	}
}

void Links::greet_all()
{
	const std::lock_guard lock(mutex_);
	round_++;
	changed_.notify_all();
}

void Links::stop()
{
	{
		const std::lock_guard lock(mutex_);
		stopped_ = true;
		for (const auto &[peer, link] : links_)
			link->retired = true;
		if (bootstrap_)
			bootstrap_->retired = true;
		changed_.notify_all();
	}
	threads_.join();
}

std::shared_ptr<Link> Links::find(PeerId peer) const
{
	const std::lock_guard lock(mutex_);
	const auto found = links_.find(peer);
	return found == links_.end() ? nullptr : found->second;
}

std::map<std::string, model::SendFailures> Links::failures() const
{
	const std::lock_guard lock(mutex_);
	std::map<std::string, model::SendFailures> by_uri;
	for (const auto &[peer, link] : links_)
		if (model::SendFailures failures = link->failures(); failures.count > 0)
			by_uri[link->uri()] = std::move(failures);
	return by_uri;
}

void Links::keep_greeting(Link &link)
{
	bool is_first = true;
	for (uint64_t round = 0; wait_for_round(link, round); is_first = false) {
		if (&link == bootstrap_.get() && !is_first && failures().empty())
			continue;
		try {
			greet_(link);
			link.note_success();
		} catch (const std::exception &error) {
			if (!link.retired)
				link.note_failure(bare_text(error));
		}
	}
}

/* False once the link is retired. */
bool Links::wait_for_round(const Link &link, uint64_t &last_round)
{
	std::unique_lock lock(mutex_);
	const auto is_called = [&] { return link.retired || round_ != last_round; };
	if (round_ == 0)
		changed_.wait(lock, is_called);
	else
		changed_.wait_for(lock, options_.ping_period, is_called);
	last_round = round_;
	return !link.retired;
}

} /* namespace vecext::peer */
