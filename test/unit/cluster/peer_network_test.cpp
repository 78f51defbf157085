/*
 * peer_network_test.cpp: several peer::Networks in one process, over loopback.
 */
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <future>
#include <thread>

#include "base/files/descriptor.h"
#include "peer/network.h"

namespace vecext::peer {
namespace {

using std::chrono_literals::operator""ms;
using std::chrono_literals::operator""s;
namespace fs = std::filesystem;
using model::ErrorKind;
using rpc::Clock;
using Peer = std::unique_ptr<Network>;

bool eventually(const std::function<bool()> &holds)
{
	for (const auto end = Clock::now() + 20s; Clock::now() < end; std::this_thread::sleep_for(5ms))
		if (holds())
			return true;
	return false;
}

template <class Error> Error thrown_by(const std::function<void()> &work)
{
	try {
		work();
	} catch (const Error &error) {
		return error;
	}
	throw std::logic_error("nothing was thrown");
}

testing::AssertionResult mentions(const std::exception &error, const std::string &text)
{
	return testing::AssertionResult(std::string(error.what()).find(text) != std::string::npos) << error.what();
}

testing::AssertionResult fails(Delivery delivery, const std::string &text, const std::function<void()> &work)
{
	const auto error = thrown_by<TransportError>(work);
	if (error.delivery() != delivery)
		return testing::AssertionFailure() << "delivery " << static_cast<int>(error.delivery()) << ": " << error.what();
	return mentions(error, text);
}

std::string uri_of(const Peer &peer, const std::string &host = "127.0.0.1")
{
	return "http://" + host + ":" + std::to_string(peer->port()) + "/";
}

Address entry_of(const Peer &peer, uint64_t boot = 1)
{
	return {peer->options().peer_id, peer->options().peer_id, boot, uri_of(peer)};
}

/* Makes a call that must come back unchanged. */
void echo(const Peer &from, PeerId to, const std::string &text = "hello")
{
	EXPECT_TRUE(from->call(to, "Test/Echo", text) == text);
}

std::string pattern(size_t size)
{
	std::string bytes(251, '\0');
	for (size_t i = 0; i < bytes.size(); i++)
		bytes[i] = static_cast<char>(i);
	while (bytes.size() < size)
		bytes += bytes;
	bytes.resize(size);
	return bytes;
}

class PeerNetwork : public testing::Test {
protected:
	void SetUp() override
	{
		spdlog::set_level(spdlog::level::err);
		ASSERT_NE(mkdtemp(root.data()), nullptr);
	}

	void TearDown() override
	{
		released = true;
		a.reset();
		b.reset();
		fs::remove_all(root);
		spdlog::set_level(level_before);
	}

	/* Too long for a socket's address, and with characters that mean something in a URI. */
	std::string directory(PeerId id) const
	{
		std::string path = root + "/a b%41#?" + std::string(120, 'x') + std::to_string(id);
		fs::create_directories(path);
		return path;
	}

	Peer start(NetworkOptions options, const std::string &cluster = "ours")
	{
		options.ping_period = 50ms;
		auto peer = std::make_unique<Network>(std::move(options));
		const auto same = [](std::string_view request, const Caller &) { return std::string(request); };
		const auto who = [](std::string_view, const Caller &caller) {
			return std::to_string(caller.peer) + " " + caller.ip;
		};
		peer->serve("Test/Echo", Pool::kQuick, same);
		peer->serve("Test/Join", Pool::kPeers, who, Audience::kNewcomersToo);
		peer->serve("Test/Hold", Pool::kStorage, [this](std::string_view request, const Caller &caller) {
			entered++;
			eventually([&] { return released || *caller.deadline.gone; });
			abandoned += *caller.deadline.gone;
			return std::string(request);
		});
		peer->set_cluster_id(cluster);
		peer->start();
		return peer;
	}

	/* Peers 1 and 2, who know each other. */
	void start_pair(NetworkOptions first = {}, NetworkOptions second = {})
	{
		a.reset();
		b.reset();
		first.peer_id = 1;
		second.peer_id = 2;
		a = start(std::move(first));
		b = start(std::move(second));
		a->learn({entry_of(a), entry_of(b)});
		b->learn({entry_of(a), entry_of(b)});
	}

	void start_stored_pair() { start_pair({.directory = directory(1)}, {.directory = directory(2)}); }

	/* A call from a to b whose handler is running. */
	PendingCall hold(Deadline deadline = {})
	{
		const int before = entered;
		for (int i = 0; i < 8; i++) /* opens both connections, so that start_call() sends at once */
			echo(a, 2);
		PendingCall call = a->start_call(2, "Test/Hold", "held", deadline);
		EXPECT_TRUE(eventually([&] { return entered > before; }));
		return call;
	}

	/* Makes the authority if it is new. The files trust the authority "ours". */
	files::TlsFiles certify(const std::string &name, const std::string &authority = "ours",
							const std::string &host = "IP:127.0.0.1") const
	{
		const auto make = [&](const std::string &file, const std::string &more) {
			const std::string command =
				"cd '" + root +
				"' && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=" + file +
				" -keyout " + file + ".key -out " + file + ".pem " + more + " 2>/dev/null";
			EXPECT_EQ(std::system(command.c_str()), 0) << command;
		};
		for (const std::string &file : {std::string("ours"), authority})
			if (!fs::exists(root + "/" + file + ".pem"))
				make(file, "");
		make(name, "-CA " + authority + ".pem -CAkey " + authority + ".key -addext subjectAltName=" + host);
		return {root + "/" + name + ".pem", root + "/" + name + ".key", root + "/ours.pem", 1s};
	}

	const spdlog::level::level_enum level_before = spdlog::get_level();
	std::string root = testing::TempDir() + "peers.XXXXXX";
	std::atomic<int> entered = 0, abandoned = 0;
	std::atomic<bool> released = false;
	Peer a, b;
};

TEST_F(PeerNetwork, CarriesBytesOfAnySize)
{
	start_pair();
	for (const size_t size : {0, 1, 70'000, 48 << 20})
		echo(a, 2, pattern(size));
	echo(b, 1);
	echo(a, 1);
}

TEST_F(PeerNetwork, ConcurrentCallersGetTheirOwnAnswers)
{
	start_pair({}, {.threads = 3});
	std::array<std::jthread, 8> callers;
	for (size_t i = 0; i < callers.size(); i++)
		callers[i] = std::jthread([this, i] {
			for (size_t call = 0; call < 100; call++)
				echo(a, 2, std::to_string(i * 1000 + call));
		});
}

TEST_F(PeerNetwork, ErrorsKeepKindTextAndRetryAfter)
{
	start_pair();
	const auto error_of = [](int kind) {
		model::Error error(static_cast<ErrorKind>(kind), "Not found: " + pattern(50'000));
		if (error.kind() == ErrorKind::kRateLimited)
			error.retry_after_seconds = 0.25;
		return error;
	};
	b->serve("Test/Fail", Pool::kQuick, [=](std::string_view kind, const Caller &) -> std::string {
		throw error_of(std::stoi(std::string(kind)));
	});
	for (int kind = 0; kind <= static_cast<int>(ErrorKind::kUnsupported); kind++) {
		const auto got = thrown_by<model::Error>([&] { a->call(2, "Test/Fail", std::to_string(kind)); });
		EXPECT_EQ(got.kind(), error_of(kind).kind());
		EXPECT_TRUE(std::string(got.what()) == error_of(kind).what());
		EXPECT_EQ(got.retry_after_seconds, error_of(kind).retry_after_seconds);
	}
	EXPECT_STREQ(thrown_by<model::Error>([&] { a->call(2, "Test/Fail", "no number"); }).what(),
				 "Service internal error: stoi");
}

TEST_F(PeerNetwork, AFullPoolQueuesItsCallsAndDelaysNoOther)
{
	start_pair({}, {.threads = 1});
	const PendingCall first = hold(), second = a->start_call(2, "Test/Hold", pattern(8 << 20));
	EXPECT_TRUE(fails(Delivery::kUnknown, "in time", [&] { a->call(2, "Test/Hold", "", Clock::now() + 300ms); }));
	echo(a, 2);
	EXPECT_EQ(a->call(2, "Test/Join", ""), "1 127.0.0.1");
	EXPECT_EQ(entered, 1);
	released = true;
	EXPECT_EQ(first->await(), "held");
	EXPECT_EQ(second->await().size(), 8u << 20);
	b->drain();
	EXPECT_EQ(entered, 2); /* the call that timed out in the queue never ran */
}

TEST_F(PeerNetwork, HandlersSeeTheDeadline)
{
	start_pair({.grpc_timeout = 30s});
	b->serve("Test/Left", Pool::kQuick, [](std::string_view, const Caller &caller) {
		return std::to_string((caller.deadline.time - Clock::now()) / 1s);
	});
	EXPECT_NEAR(std::stoi(a->call(2, "Test/Left", "")), 30, 3);
	EXPECT_NEAR(std::stoi(a->call(2, "Test/Left", "", Clock::now() + 90s)), 90, 3);
	EXPECT_TRUE(fails(Delivery::kNotSent, "Timeout: Peer 2", [&] { a->call(2, "Test/Left", "", Clock::now()); }));
}

TEST_F(PeerNetwork, HandlersLearnThatTheCallerHasGone)
{
	start_pair();
	hold().reset();
	EXPECT_TRUE(eventually([&] { return abandoned == 1; }));
	std::atomic<bool> gone = false;
	const PendingCall call = hold({Clock::time_point::max(), &gone});
	gone = true;
	EXPECT_TRUE(fails(Delivery::kUnknown, "Timeout: ", [&] { call->await(); }));
	EXPECT_TRUE(eventually([&] { return abandoned == 2; }));
}

TEST_F(PeerNetwork, StopFinishesRunningCallsAndTurnsNewOnesAway)
{
	start_pair();
	const PendingCall call = hold();
	const std::jthread stopping([&] { b->stop(); });
	EXPECT_TRUE(fails(Delivery::kNotSent, "shutting down",
					  [&] { eventually([&] { return a->call(2, "Test/Echo", "x").empty(); }); }));
	released = true;
	EXPECT_EQ(call->await(), "held");
}

TEST_F(PeerNetwork, StopGivesUpOnCallsAfterTheDrainTimeout)
{
	start_pair({}, {.drain_timeout = 50ms});
	const PendingCall call = hold();
	b->stop();
	EXPECT_EQ(abandoned, 1);
	EXPECT_TRUE(fails(Delivery::kUnknown, "did not answer", [&] { call->await(); }));
}

TEST_F(PeerNetwork, ADeadPeerFailsFastAndIsUsableAsSoonAsItReturns)
{
	start_pair({.connection_timeout = 60s});
	const uint16_t port = b->port();
	const std::string uri = uri_of(b);
	for (int round = 0; round < 3; round++) {
		b.reset();
		ASSERT_TRUE(eventually([&] { return a->send_failures()[uri].count >= 3; }));
		EXPECT_TRUE(fails(Delivery::kNotSent, "Connection refused", [&] { echo(a, 2); }));
		b = start({.peer_id = 2, .port = port});
		echo(a, 2);
		echo(a, 2);
		EXPECT_TRUE(eventually([&] { return a->send_failures().empty(); }));
	}
}

TEST_F(PeerNetwork, ASilentPortFailsAfterTheConnectionTimeout)
{
	const files::Descriptor silent(socket(AF_INET, SOCK_STREAM, 0));
	sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
	socklen_t size = sizeof(address);
	ASSERT_EQ(bind(silent.get(), reinterpret_cast<sockaddr *>(&address), size), 0);
	ASSERT_EQ(listen(silent.get(), 8), 0);
	getsockname(silent.get(), reinterpret_cast<sockaddr *>(&address), &size);
	a = start({.connection_timeout = 200ms});
	const std::string uri = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
	EXPECT_TRUE(
		fails(Delivery::kNotSent, "unavailable", [&] { a->call_uri(uri, "Test/Echo", "", Clock::now() + 5s); }));
}

TEST_F(PeerNetwork, ACallCanBeWatchedWithoutWaiting)
{
	start_pair();
	const PendingCall call = a->start_call(2, "Test/Hold", "");
	ASSERT_TRUE(eventually([&] { return call->wait_until({}) || entered == 1; }));
	EXPECT_FALSE(call->wait_until(Clock::now() + 5ms));
	released = true;
	EXPECT_TRUE(eventually([&] { return call->wait_until({}); }));
	EXPECT_NO_THROW(call->await());
	b.reset();
	EXPECT_TRUE(eventually([&] { return a->silence(2) > 200ms; }));
	const PendingCall refused = a->start_call(2, "Test/Echo", "");
	EXPECT_TRUE(eventually([&] { return refused->wait_until({}); }));
	EXPECT_THROW(refused->await(), TransportError);
}

TEST_F(PeerNetwork, UnknownPeersAndMethodsCountAsNotSent)
{
	start_pair();
	EXPECT_TRUE(fails(Delivery::kNotSent, "Peer 9 has no known address", [&] { echo(a, 9); }));
	EXPECT_TRUE(fails(Delivery::kNotSent, "Test/Later", [&] { a->call(2, "Test/Later", ""); }));
}

TEST_F(PeerNetwork, DoesNotShareItsPort)
{
	a = start({});
	EXPECT_TRUE(
		mentions(thrown_by<std::runtime_error>([&] { start({.port = a->port()}); }), "cannot listen on 127.0.0.1:"));
}

TEST_F(PeerNetwork, SpeaksIpv6)
{
	const files::Descriptor probe(socket(AF_INET6, SOCK_STREAM, 0));
	const sockaddr_in6 loopback{AF_INET6, 0, 0, in6addr_loopback, 0};
	if (bind(probe.get(), reinterpret_cast<const sockaddr *>(&loopback), sizeof(loopback)) != 0)
		GTEST_SKIP() << "this machine has no IPv6";
	a = start({.peer_id = 1, .host = "::1"});
	EXPECT_EQ(a->call_uri(uri_of(a, "[::1]"), "Test/Join", ""), "1 ::1");
}

TEST_F(PeerNetwork, ParsesUris)
{
	EXPECT_EQ(host_and_port("http://node-1.svc:6335/"), "node-1.svc:6335");
	EXPECT_EQ(host_and_port("http://[::1]:6335"), "[::1]:6335");
	for (const char *bad : {"", "http://a/", "unix:///a", "http://", "http://a:", "http://a:0", "http://a:65536",
							"http://::1:2", "http://[", "http://[a]:1", "http://u@a:1", "http://a:1?b"})
		EXPECT_THROW(host_and_port(bad), model::Error) << bad;
}

TEST_F(PeerNetwork, NewcomersMayOnlyJoin)
{
	a = start({.peer_id = 1});
	b = start({.peer_id = 2}, "");
	EXPECT_EQ(b->call_uri(uri_of(a), "Test/Join", ""), "2 127.0.0.1");
	for (const char *method : {"Test/Echo", "Peers/Hello", "Peers/Raft"})
		EXPECT_TRUE(fails(Delivery::kRefused, "has not joined", [&] { b->call_uri(uri_of(a), method, ""); }));
	EXPECT_TRUE(fails(Delivery::kNotSent, "has not joined", [&] { a->call_uri(uri_of(b), "Test/Join", ""); }));
}

TEST_F(PeerNetwork, RefusesAnotherCluster)
{
	a = start({.peer_id = 1});
	b = start({.peer_id = 2}, "theirs");
	a->learn({entry_of(a), entry_of(b)});
	for (const char *method : {"Test/Echo", "Test/Join", "Peers/Hello", "Peers/Raft"})
		EXPECT_TRUE(fails(Delivery::kRefused, "another cluster: theirs, not ours", [&] { a->call(2, method, ""); }));
	EXPECT_TRUE(eventually([&] { return a->send_failures().contains(uri_of(b)); }));
	EXPECT_TRUE(b->addresses().empty());
}

TEST_F(PeerNetwork, RefusesCallsMeantForTheFormerOwnerOfItsAddress)
{
	start_pair();
	a->learn({{3, 3, 1, uri_of(b)}});
	EXPECT_TRUE(fails(Delivery::kRefused, "now belongs to peer 2", [&] { echo(a, 3); }));
}

TEST_F(PeerNetwork, NeedsACommonLevel)
{
	start_pair({.levels = {1, 2}}, {.levels = {2, 3}});
	echo(a, 2);
	echo(b, 1);
	start_pair({.version = "old", .levels = {1, 1}}, {.version = "new", .levels = {2, 3}});
	EXPECT_TRUE(
		fails(Delivery::kRefused, "new (protocol levels 2 to 3) cannot work with version old", [&] { echo(a, 2); }));
	EXPECT_TRUE(fails(Delivery::kRefused, "cannot work with version new", [&] { echo(b, 1); }));
}

TEST_F(PeerNetwork, ChecksKeys)
{
	start_pair({.api_key = "old", .alt_api_key = "new"}, {.api_key = "new", .alt_api_key = "old"});
	echo(a, 2);
	echo(b, 1);
	start_pair({.api_key = "secre"}, {.api_key = "secret"});
	for (const char *method : {"Test/Echo", "Test/Join", "Peers/Hello", "Peers/Raft"})
		EXPECT_TRUE(fails(Delivery::kRefused, "does not accept", [&] { a->call(2, method, ""); }));
	start_pair({}, {.alt_api_key = "secret"});
	EXPECT_TRUE(fails(Delivery::kRefused, "requires a key", [&] { echo(a, 2, pattern(16 << 20)); }));
	start_pair({}, {.api_key = "secret", .enforce_internal_auth = false});
	echo(a, 2);
	echo(b, 1);
}

TEST_F(PeerNetwork, RefusesAStrangerWithoutWaitingForItsMessage)
{
	a = start({.api_key = "secret"});
	const rpc::Client stranger({.address = host_and_port(uri_of(a))});
	const auto stream = stranger.open("/vecext.peer.Test/Echo");
	EXPECT_FALSE(stream->read());
	const auto failure = thrown_by<rpc::Failure>([&] { stranger.call("/vecext.peer.Test/Echo", "", {}); });
	EXPECT_EQ(failure.code(), rpc::Code::kUnauthenticated);
}

TEST_F(PeerNetwork, TlsChecksBothSidesAndTheHostName)
{
	const files::TlsFiles good = certify("good");
	start_pair({.tls = good}, {.tls = good});
	echo(a, 2, pattern(1 << 20));
	for (const auto &bad : {std::optional(certify("foreign", "theirs")), std::optional<files::TlsFiles>()}) {
		start_pair({.tls = good}, {.tls = bad});
		EXPECT_TRUE(fails(Delivery::kNotSent, "unavailable", [&] { echo(a, 2); }));
		EXPECT_TRUE(fails(Delivery::kNotSent, "unavailable", [&] { echo(b, 1); }));
	}
	start_pair({.tls = good}, {.tls = certify("misnamed", "ours", "DNS:elsewhere.invalid")});
	EXPECT_TRUE(fails(Delivery::kNotSent, "127.0.0.1 is not in peer certificate", [&] { echo(a, 2); }));
}

TEST_F(PeerNetwork, TlsReadsRenewedFilesAndOutlivesBrokenOnes)
{
	const files::TlsFiles good = certify("good"), renewed = certify("renewed", "theirs");
	start_pair({.tls = good}, {.tls = renewed});
	ASSERT_TRUE(eventually([&] { return !a->send_failures().empty() && !b->send_failures().empty(); }));
	certify("renewed");
	ASSERT_TRUE(eventually([&] { return a->send_failures().empty() && b->send_failures().empty(); }));
	fs::copy_file(good.key, renewed.key, fs::copy_options::overwrite_existing);
	std::this_thread::sleep_for(renewed.reload_every);
	EXPECT_EQ(a->call_uri(uri_of(b), "Test/Echo", "new connection"), "new connection");
	EXPECT_TRUE(
		mentions(thrown_by<std::runtime_error>([&] { start({.tls = renewed}); }), "renewed.key is not the key of"));
}

TEST_F(PeerNetwork, OneBootstrapAddressIsEnoughWhenAllHaveMoved)
{
	start_stored_pair();
	Peer c = start({.peer_id = 3, .directory = directory(3)});
	c->learn({entry_of(a), entry_of(c)});
	ASSERT_TRUE(eventually([&] { return b->addresses().size() == 3 && c->addresses().size() == 3; }));
	const std::vector<Address> old = c->addresses();
	for (Peer *peer : {&a, &b, &c})
		peer->reset();
	a = start({.peer_id = 1, .directory = directory(1)});
	EXPECT_TRUE(a->addresses() == old);
	b = start({.peer_id = 2, .directory = directory(2), .bootstrap = uri_of(a)});
	c = start({.peer_id = 3, .directory = directory(3), .bootstrap = uri_of(a)});
	for (Peer *peer : {&a, &b, &c})
		(*peer)->learn({entry_of(*peer, 2)});
	const std::vector moved{entry_of(a, 2), entry_of(b, 2), entry_of(c, 2)};
	ASSERT_TRUE(
		eventually([&] { return a->addresses() == moved && b->addresses() == moved && c->addresses() == moved; }));
	b->learn(old);
	echo(b, 3);
}

TEST_F(PeerNetwork, OnlyANewJoinUndoesARemoval)
{
	start_stored_pair();
	a->forget(2);
	EXPECT_TRUE(eventually([&] { return b->was_removed(); }));
	EXPECT_TRUE(fails(Delivery::kRefused, "peer 2 was removed", [&] { echo(b, 1); }));
	a.reset();
	a = start({.peer_id = 1, .directory = directory(1)});
	a->learn({entry_of(b, 99)});
	EXPECT_TRUE(fails(Delivery::kNotSent, "no known address", [&] { echo(a, 2); }));
	EXPECT_FALSE(a->was_removed());
	b->learn({entry_of(a, 2), {2, 3, 1, uri_of(b)}});
	echo(b, 1);
	EXPECT_TRUE(eventually([&] { return fs::exists(directory(1) + "/p2-3:1"); }));
	echo(a, 2);
	EXPECT_FALSE(b->was_removed());
}

TEST_F(PeerNetwork, NamesADamagedBook)
{
	for (const char *text : {"", "address { peer: 1 }", "format: 2", "address { uri: 'x' } format: 1"}) {
		std::ofstream(directory(1) + "/peers") << text;
		EXPECT_TRUE(mentions(thrown_by<std::runtime_error>([&] { start({.directory = directory(1)}); }), "1/peers: "))
			<< text;
	}
}

TEST_F(PeerNetwork, RepeatsAFailedWriteOfTheBook)
{
	a = start({.peer_id = 1, .directory = directory(1)});
	b = start({.peer_id = 2});
	fs::create_directory(directory(1) + "/peers.new");
	EXPECT_THROW(a->learn({entry_of(b)}), std::system_error);
	echo(a, 2);
	fs::remove(directory(1) + "/peers.new");
	EXPECT_TRUE(eventually([&] { return fs::exists(directory(1) + "/peers"); }));
}

/* The test plays both etcds: that of peer 1 dials, and that of peer 2 listens. */
class PeerTunnel : public PeerNetwork {
protected:
	template <class Action> int member_socket(PeerId at, Action action) const
	{
		const int made = socket(AF_UNIX, SOCK_STREAM, 0);
		const files::Directory folder(directory(at));
		sockaddr_un address{AF_UNIX, {}};
		folder.short_path("p2-2:1").copy(address.sun_path, sizeof(address.sun_path));
		EXPECT_EQ(action(made, reinterpret_cast<sockaddr *>(&address), sizeof(address)), 0);
		return made;
	}

	int dial() const { return member_socket(1, connect); }
	int pick_up() const { return accept(etcd->get(), nullptr, nullptr); }

	void start_etcd()
	{
		etcd = std::make_unique<files::Descriptor>(member_socket(2, bind));
		ASSERT_EQ(listen(etcd->get(), 8), 0);
	}

	/* Fewer bytes: the connection was closed. */
	static std::string receive(const files::Descriptor &from, size_t most)
	{
		std::string bytes(most, '\0');
		bytes.resize(std::max<ssize_t>(0, recv(from.get(), bytes.data(), most, MSG_WAITALL)));
		return bytes;
	}

	std::unique_ptr<files::Descriptor> etcd;
};

TEST_F(PeerTunnel, DeliversEverythingBeforeItCloses)
{
	start_stored_pair();
	start_etcd();
	b->drain();
	const std::string bytes = pattern(12 << 20);
	for (const int sender : {0, 1}) {
		const std::array ends{files::Descriptor(dial()), files::Descriptor(pick_up())};
		const std::jthread sending([&] {
			send(ends[sender].get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
			shutdown(ends[sender].get(), SHUT_RDWR);
		});
		EXPECT_TRUE(receive(ends[1 - sender], bytes.size() + 1) == bytes) << sender;
	}
}

TEST_F(PeerTunnel, ClosesWhileTheFarEndIsDown)
{
	start_stored_pair();
	EXPECT_EQ(receive(files::Descriptor(dial()), 1), "");
	b.reset();
	EXPECT_EQ(receive(files::Descriptor(dial()), 1), "");
}

TEST_F(PeerTunnel, StopsAlthoughEtcdReadsNothing)
{
	start_stored_pair();
	start_etcd();
	const files::Descriptor near(dial()), far(pick_up());
	const std::string bytes = pattern(64 << 20);
	auto sent =
		std::async(std::launch::async, [&] { return send(near.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL); });
	EXPECT_EQ(sent.wait_for(300ms), std::future_status::timeout);
	b->stop();
	EXPECT_LT(sent.get(), static_cast<ssize_t>(bytes.size()));
}

TEST_F(PeerTunnel, DisconnectsARemovedPeer)
{
	start_stored_pair();
	start_etcd();
	const files::Descriptor near(dial()), far(pick_up());
	ASSERT_EQ(send(far.get(), "x", 1, 0), 1);
	EXPECT_EQ(receive(near, 1), "x");
	b->forget(1);
	EXPECT_EQ(receive(near, 1), "");
	EXPECT_EQ(receive(files::Descriptor(dial()), 1), "");
	EXPECT_FALSE(fs::exists(directory(2) + "/p1-1:1"));
}

TEST_F(PeerTunnel, ReplacesStaleSocketsAndGivesThemToTheOwnerOfTheDirectory)
{
	const uid_t owner = geteuid() == 0 ? 65534 : geteuid();
	ASSERT_EQ(chown(directory(1).c_str(), owner, getegid()), 0);
	close(member_socket(1, bind));
	start_stored_pair();
	struct stat status {};
	ASSERT_EQ(stat((directory(1) + "/p2-2:1").c_str(), &status), 0);
	EXPECT_EQ(status.st_uid, owner);
	close(dial());
}

} /* namespace */
} /* namespace vecext::peer */
