/*
 * hosts.cpp: see hosts.h.
 */
#include "postgres/hosts.h"

#include <netdb.h>

#include <algorithm>
#include <charconv>
#include <memory>
#include <mutex>
#include <random>
#include <vector>

#include "postgres/conninfo.h"
#include "postgres/sql_error.h"

namespace vecext::postgres {

namespace {

using Clock = std::chrono::steady_clock;

constexpr int kDefaultConnectSeconds = 3;                  /* only if there is another address to try */
constexpr std::chrono::milliseconds kShortestSilence{500}; /* a quicker failure is a refusal */

/* The options host, hostaddr and port, with one value each. */
using Endpoint = ConnectionOptions;

class SilentEndpoints {
public:
	void note(const Endpoint &endpoint, bool was_silent)
	{
		const std::lock_guard lock(mutex_);
		if (was_silent)
			times_[endpoint] = Clock::now();
		else
			times_.erase(endpoint);
	}

	/* The one that was silent most recently comes last. */
	std::vector<Endpoint> put_last(std::vector<Endpoint> endpoints)
	{
		const std::lock_guard lock(mutex_);
		std::ranges::stable_sort(endpoints, {}, [&](const Endpoint &endpoint) {
			return times_.contains(endpoint) ? times_.at(endpoint) : Clock::time_point::min();
		});
		return endpoints;
	}

private:
	std::mutex mutex_;
	std::map<Endpoint, Clock::time_point> times_;
};

SilentEndpoints silent_endpoints;

std::vector<std::string> split_at_commas(const std::string &list)
{
	std::vector<std::string> items(1);
	for (const char c : list) {
		if (c == ',')
			items.emplace_back();
		else
			items.back() += c;
	}
	return items;
}

std::vector<Endpoint> hosts_in(ConnectionOptions options)
{
	std::vector<Endpoint> hosts(split_at_commas(options[options["hostaddr"].empty() ? "host" : "hostaddr"]).size());
	for (const std::string keyword : {"host", "hostaddr", "port"}) {
		const std::vector<std::string> values = split_at_commas(options[keyword]);
		const bool is_shared = values.size() == 1 && (keyword == "port" || values[0].empty());
		if (!is_shared && values.size() != hosts.size())
			throw ConnectionLost(keyword + "=" + options[keyword] + " must have one value for each host");
		for (size_t i = 0; i < hosts.size(); i++)
			hosts[i][keyword] = values[is_shared ? 0 : i];
	}
	return hosts;
}

/* Each keeps the host's name, which TLS and the password file need. */
std::vector<Endpoint> addresses_of(const Endpoint &host)
{
	const std::string &name = host.at("host");
	const bool is_socket = name.empty() || name.starts_with('/') || name.starts_with('@');
	if (is_socket || !host.at("hostaddr").empty())
		return {host};
	addrinfo hints{}, *found = nullptr;
	hints.ai_socktype = SOCK_STREAM;
	if (const int error = getaddrinfo(name.c_str(), nullptr, &hints, &found))
		throw ConnectionLost("could not translate host name \"" + name + "\" to address: " + gai_strerror(error));
	const std::unique_ptr<addrinfo, void (*)(addrinfo *)> owned(found, freeaddrinfo);
	std::vector<Endpoint> addresses;
	for (const addrinfo *each = found; each; each = each->ai_next) {
		char text[NI_MAXHOST];
		if (getnameinfo(each->ai_addr, each->ai_addrlen, text, sizeof(text), nullptr, 0, NI_NUMERICHOST) == 0)
			addresses.emplace_back(host)["hostaddr"] = text;
	}
	return addresses;
}

class HostSearch {
public:
	HostSearch(const std::string &conninfo, model::Deadline deadline)
		: options_(with_libpq_defaults(parse_conninfo(conninfo))), deadline_(deadline)
	{
		/* The kernel's defaults would wait two hours for a host that has vanished. */
		options_.insert({{"keepalives_idle", "10"}, {"keepalives_interval", "5"}, {"keepalives_count", "4"}});
	}

	void run(const ConnectToAddress &connect)
	{
		const auto try_address = [&](Endpoint address) {
			address.insert(options_.begin(), options_.end());
			connect(to_conninfo(address), address_deadline());
			return true;
		};
		const auto try_host = [&](const Endpoint &host) { return try_each(addresses_of(host), try_address); };
		if (!try_each(hosts_in(options_), try_host))
			throw ConnectionLost(reasons_);
	}

private:
	std::string option(const char *keyword) const { return options_.contains(keyword) ? options_.at(keyword) : ""; }

	model::Deadline address_deadline() const
	{
		int seconds = has_choice_ ? kDefaultConnectSeconds : 0;
		const std::string given = option("connect_timeout");
		std::from_chars(given.data(), given.data() + given.size(), seconds);
		return seconds > 0 ? deadline_.not_after(Clock::now() + std::chrono::seconds(seconds)) : deadline_;
	}

	bool try_each(std::vector<Endpoint> listed, const std::function<bool(const Endpoint &)> &attempt)
	{
		has_choice_ |= listed.size() > 1;
		if (option("load_balance_hosts") == "random")
			std::shuffle(listed.begin(), listed.end(), std::random_device());
		const std::vector<Endpoint> ordered = silent_endpoints.put_last(listed);
		/* A primary that was slow once must not lose its place to a standby. */
		if (ordered != listed && option("target_session_attrs") == "any")
			options_["target_session_attrs"] = "primary";
		for (const Endpoint &endpoint : ordered) {
			const auto began = Clock::now();
			bool is_connected = false;
			try {
				is_connected = attempt(endpoint);
			} catch (const ConnectionLost &error) {
				reasons_.append(reasons_.empty() || reasons_.ends_with('\n') ? "" : "\n")
					.append(model::bare_text(error));
			}
			if (is_connected || Clock::now() - began >= kShortestSilence)
				silent_endpoints.note(endpoint, !is_connected);
			if (is_connected || deadline_.is_over())
				return is_connected;
		}
		return false;
	}

	ConnectionOptions options_;
	const model::Deadline deadline_;
	bool has_choice_ = false;
	std::string reasons_;
};

} /* namespace */

void try_hosts(const std::string &conninfo, model::Deadline deadline, const ConnectToAddress &connect)
{
	HostSearch(conninfo, deadline).run(connect);
}

} /* namespace vecext::postgres */
