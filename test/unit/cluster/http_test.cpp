/*
 * http_test.cpp: the HTTP server over real sockets, and its compression.
 */
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <random>
#include <set>
#include <thread>

#include "api/http/compression.h"
#include "api/http/download.h"
#include "api/http/multipart.h"
#include "api/http/server.h"

namespace vecext::api::http {
namespace {

using std::chrono::seconds;
using std::chrono::steady_clock;

class Client {
public:
	explicit Client(uint16_t port) : socket_(socket(AF_INET, SOCK_STREAM, 0))
	{
		sockaddr_in address{};
		address.sin_family = AF_INET;
		address.sin_port = htons(port);
		address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
		EXPECT_EQ(connect(socket_, reinterpret_cast<const sockaddr *>(&address), sizeof(address)), 0);
	}
	~Client() { close(socket_); }

	void send_text(const std::string &text) const
	{
		EXPECT_EQ(send(socket_, text.data(), text.size(), MSG_NOSIGNAL), static_cast<ssize_t>(text.size()));
	}

	/* What comes next. */
	std::string some() const
	{
		char chunk[4096];
		const ssize_t got = recv(socket_, chunk, sizeof(chunk), 0);
		return {chunk, static_cast<size_t>(std::max<ssize_t>(got, 0))};
	}

	/* Everything until the other side closes. */
	std::string rest() const
	{
		std::string all;
		char chunk[4096];
		for (ssize_t got; (got = recv(socket_, chunk, sizeof(chunk), 0)) > 0;)
			all.append(chunk, static_cast<size_t>(got));
		return all;
	}

private:
	int socket_;
};

/* Answers with what it was asked. */
Response echo(const Request &request)
{
	Response response;
	response.content_type = "text/plain";
	response.body = request.path + "?" + request.query + "|" + request.body;
	EXPECT_GE(request.body.capacity() - request.body.size(), 64u);
	return response;
}

class Http : public ::testing::Test {
protected:
	static ServerOptions options()
	{
		ServerOptions options;
		options.threads = 4;
		options.max_body_bytes = 100000;
		options.compress_from_bytes = 1000;
		options.idle_timeout = options.header_timeout = options.body_timeout = options.disconnect_timeout = seconds(1);
		return options;
	}

	explicit Http(const Handler &handler = echo, const ServerOptions &given = options()) : server_(given)
	{
		port_ = server_.listen({"127.0.0.1", 0, handler, nullptr});
	}

	std::string exchange(const std::string &text) const
	{
		const Client client(port_);
		client.send_text(text);
		return client.rest();
	}

	static std::string post(const std::string &headers, const std::string &body)
	{
		return "POST /p?q=1 HTTP/1.1\r\nHost: h\r\nConnection: close\r\n" + headers +
			   "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
	}

	Server server_;
	uint16_t port_;
};

std::string body_of(const std::string &response)
{
	const size_t end = response.find("\r\n\r\n");
	return end == std::string::npos ? "" : response.substr(end + 4);
}

size_t count(const std::string &text, const std::string &part)
{
	size_t found = 0;
	for (size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1))
		found++;
	return found;
}

TEST_F(Http, AnswersWithTheRequest)
{
	EXPECT_EQ(body_of(exchange(post("", "hello"))), "/p?q=1|hello");
	EXPECT_EQ(body_of(exchange("GET http://other/p%20x?a=b HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n")),
			  "/p%20x?a=b|");
}

TEST_F(Http, KeepsOrderInAPipeline)
{
	std::string requests;
	for (int i = 0; i < 50; i++)
		requests += "GET /" + std::to_string(i) + " HTTP/1.1\r\nHost: h\r\n\r\n";
	const std::string answers = exchange(requests);
	EXPECT_EQ(count(answers, "HTTP/1.1 200 OK"), 50u);
	EXPECT_LT(answers.find("/7?|"), answers.find("/8?|"));
	EXPECT_LT(answers.find("/48?|"), answers.find("/49?|"));
}

TEST_F(Http, ReadsChunks)
{
	const std::string head = "POST /c HTTP/1.1\r\nHost: h\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n";
	EXPECT_EQ(body_of(exchange(head + "3\r\nabc\r\n4\r\ndefg\r\n0\r\n\r\n")), "/c?|abcdefg");
	EXPECT_TRUE(exchange(head + "zz\r\nabc\r\n").starts_with("HTTP/1.1 400"));
}

TEST_F(Http, SaysContinueWhenAsked)
{
	const Client client(port_);
	client.send_text("POST / HTTP/1.1\r\nHost: h\r\nConnection: close\r\nExpect: 100-continue\r\n"
					 "Content-Length: 1\r\n\r\n");
	EXPECT_EQ(client.some(), "HTTP/1.1 100 Continue\r\n\r\n");
	client.send_text("x");
	EXPECT_EQ(body_of(client.rest()), "/?|x");
}

TEST_F(Http, BoundsBodies)
{
	EXPECT_EQ(body_of(exchange(post("", std::string(100000, 'x')))).size(), 7 + 100000u);
	const std::string announced = exchange(post("", std::string(100001, 'x')));
	EXPECT_TRUE(announced.starts_with("HTTP/1.1 400"));
	EXPECT_NE(announced.find("JSON payload (100001 bytes) is larger than allowed (limit: 100000 bytes)."),
			  std::string::npos);
	const std::string bomb = compress(std::string(100001, 'x'), Coding::kGzip);
	EXPECT_NE(exchange(post("Content-Encoding: gzip\r\n", bomb)).find("has exceeded limit (100000 bytes)."),
			  std::string::npos);
}

TEST_F(Http, UnpacksBodies)
{
	for (const auto &[name, coding] : {std::pair("gzip", Coding::kGzip), std::pair("deflate", Coding::kDeflate)})
		EXPECT_EQ(body_of(exchange(post("Content-Encoding: " + std::string(name) + "\r\n", compress("text", coding)))),
				  "/p?q=1|text");
	EXPECT_TRUE(exchange(post("Content-Encoding: gzip\r\n", "text")).starts_with("HTTP/1.1 400"));
	EXPECT_TRUE(exchange(post("Content-Encoding: br\r\n", "text")).starts_with("HTTP/1.1 415"));
}

TEST_F(Http, PacksLargeAnswersForWhoCanUnpack)
{
	const std::string text(5000, 'y');
	const std::string packed = exchange(post("Via: 1.1 proxy\r\nAccept-Encoding: br, gzip\r\n", text));
	EXPECT_NE(packed.find("Content-Encoding: gzip"), std::string::npos);
	std::string plain;
	EXPECT_EQ(decompress(body_of(packed), Coding::kGzip, 1 << 20, plain), Inflate::kDone);
	EXPECT_EQ(plain, "/p?q=1|" + text);
	EXPECT_EQ(body_of(exchange(post("Via: 1.1 proxy\r\nAccept-Encoding: gzip;q=0\r\n", text))), "/p?q=1|" + text);
	EXPECT_EQ(exchange(post("Via: 1.1 proxy\r\nAccept-Encoding: gzip\r\n", "short")).find("Content-Encoding"),
			  std::string::npos);
}

TEST_F(Http, PacksNothingThatStaysOnThisMachine)
{
	const std::string text(5000, 'y');
	EXPECT_EQ(body_of(exchange(post("Accept-Encoding: gzip\r\n", text))), "/p?q=1|" + text);
	for (const std::string name : {"Forwarded", "X-Forwarded-For", "X-Real-IP"})
		EXPECT_NE(
			exchange(post(name + ": 192.0.2.1\r\nAccept-Encoding: gzip\r\n", text)).find("Content-Encoding: gzip"),
			std::string::npos)
			<< name;
}

TEST_F(Http, AnswersHeadWithoutABody)
{
	const std::string answer = exchange("HEAD /p HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
	EXPECT_NE(answer.find("Content-Length: 4"), std::string::npos) << answer;
	EXPECT_EQ(body_of(answer), "");
}

TEST_F(Http, LetsBrowsersIn)
{
	const std::string asked =
		exchange("OPTIONS /p HTTP/1.1\r\nHost: h\r\nConnection: close\r\nOrigin: http://o\r\n"
				 "Access-Control-Request-Method: PUT\r\nAccess-Control-Request-Headers: api-key\r\n\r\n");
	EXPECT_NE(asked.find("access-control-allow-headers: api-key"), std::string::npos) << asked;
	EXPECT_NE(asked.find("Access-Control-Allow-Origin: *"), std::string::npos) << asked;
}

TEST_F(Http, RefusesWhatIsNoRequest)
{
	EXPECT_TRUE(exchange("NONSENSE\r\n\r\n").starts_with("HTTP/1.1 400"));
	EXPECT_TRUE(exchange(std::string("\x16\x03\x01\x00", 4) + "\r\n\r\n").starts_with("HTTP/1.1 400"));
	EXPECT_TRUE(exchange("GET / HTTP/1.1\r\nHost: h\r\nX: " + std::string(70000, 'x') + "\r\n\r\n")
					.starts_with("HTTP/1.1 431"));
	EXPECT_EQ(exchange(""), "");
}

TEST_F(Http, DropsWhoIsTooSlow)
{
	const auto began = steady_clock::now();
	EXPECT_EQ(exchange("GET / HTTP/1.1\r\nHo"), "");
	EXPECT_EQ(exchange("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 9\r\n\r\nabc"), "");
	EXPECT_LT(steady_clock::now() - began, seconds(10));
}

/* A server that waits for many bytes of a large body at a time gets the next request, too. */
TEST_F(Http, ReadsLargeBodiesInParts)
{
	const std::string body(99000, 'b'), large = "POST /l HTTP/1.1\r\nHost: h\r\nContent-Length: 99000\r\n\r\n" + body;
	const Client client(port_);
	for (const std::string &text : {large, large}) {
		for (size_t at = 0; at < text.size(); at += 9000) {
			client.send_text(text.substr(at, 9000));
			std::this_thread::sleep_for(std::chrono::milliseconds(2));
		}
	}
	client.send_text(post("", "small"));
	const std::string all = client.rest();
	EXPECT_EQ(count(all, "/l?|" + body), 2u);
	EXPECT_EQ(count(all, "/p?q=1|small"), 1u);
}

/* A body may take longer than body_timeout in all, each part of it much less. */
class HttpPatient : public Http {
protected:
	HttpPatient() : Http(echo, patient()) {}

	static ServerOptions patient()
	{
		ServerOptions given = options();
		given.body_timeout = seconds(4);
		return given;
	}
};

TEST_F(HttpPatient, WaitsForLargeBodiesThatGoOn)
{
	const Client client(port_);
	client.send_text("POST /l HTTP/1.1\r\nHost: h\r\nConnection: close\r\nContent-Length: 99000\r\n\r\n");
	for (int part = 0; part < 11; part++) {
		std::this_thread::sleep_for(std::chrono::milliseconds(450));
		client.send_text(std::string(9000, 'b'));
	}
	EXPECT_EQ(count(client.rest(), std::string(99000, 'b')), 1u);
}

TEST_F(Http, DropsLargeBodiesThatDoNot)
{
	const auto began = steady_clock::now();
	EXPECT_EQ(exchange("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 99000\r\n\r\n" + std::string(5000, 'b')), "");
	EXPECT_LT(steady_clock::now() - began, seconds(10));
}

/* One worker looks for requests; while it is slow, others do. */
class HttpGated : public Http {
protected:
	HttpGated()
		: Http(
			  [this](const Request &request) {
				  if (request.path == "/slow")
					  released_.get_future().wait();
				  return echo(request);
			  },
			  one_at_once())
	{
	}

	static ServerOptions one_at_once()
	{
		ServerOptions given = options();
		given.at_once = 1;
		return given;
	}

	std::promise<void> released_;
};

TEST_F(HttpGated, AnswersOthersWhileOneIsSlow)
{
	const Client slow(port_);
	slow.send_text("GET /slow HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
	for (int i = 0; i < 50; i++)
		EXPECT_EQ(body_of(exchange(post("", "x"))), "/p?q=1|x");
	released_.set_value();
	EXPECT_EQ(body_of(slow.rest()), "/slow?|");
}

/* Four handlers may run at a time; the others wait, none is lost. Those of POST wait for
 * each other the first time, however busy the machine is. */
class HttpBusy : public Http {
protected:
	HttpBusy()
		: Http([this](const Request &request) {
			  const int now = ++running_;
			  for (int most = most_; most < now && !most_.compare_exchange_weak(most, now);) {
			  }
			  const auto latest = steady_clock::now() + seconds(60);
			  while (request.method == Method::kPost && most_ < 4 && steady_clock::now() < latest)
				  std::this_thread::sleep_for(std::chrono::milliseconds(1));
			  std::this_thread::sleep_for(std::chrono::milliseconds(30));
			  running_--;
			  return echo(request);
		  })
	{
	}

	std::atomic<int> running_{0}, most_{0};
};

TEST_F(HttpBusy, QueuesRequestsBeyondItsWorkers)
{
	std::vector<std::thread> threads;
	std::atomic<int> answered{0};
	for (int i = 0; i < 12; i++)
		threads.emplace_back([&] { answered += body_of(exchange(post("", "x"))) == "/p?q=1|x"; });
	for (std::thread &thread : threads)
		thread.join();
	EXPECT_EQ(answered, 12);
	EXPECT_EQ(most_, 4);
}

TEST_F(HttpBusy, FinishesRequestsWhenItStops)
{
	const Client client(port_);
	client.send_text("GET /last HTTP/1.1\r\nHost: h\r\n\r\n");
	while (running_ == 0)
		std::this_thread::sleep_for(std::chrono::milliseconds(1));
	std::thread stopping([this] { server_.stop(); });
	const std::string answer = client.rest();
	stopping.join();
	EXPECT_EQ(body_of(answer), "/last?|");
	EXPECT_NE(answer.find("Connection: close"), std::string::npos) << answer;
}

/* Of four workers, three carry out updates, here those of PUT, until they are let go. */
class HttpUpdates : public ::testing::Test {
protected:
	HttpUpdates()
		: server_(ServerOptions{.threads = 4, .memory = std::make_shared<scheduling::RequestMemory>(1 << 30, 1000)})
	{
		const auto handle = [this](const Request &request) {
			if (request.method == Method::kPut) {
				begun_++;
				released_.wait();
			}
			return echo(request);
		};
		port_ = server_.listen({"127.0.0.1", 0, handle, nullptr, [](const Request &request) -> std::optional<seconds> {
									if (request.method != Method::kPut)
										return std::nullopt;
									return seconds(request.path == "/hasty" ? 1 : 600);
								}});
	}

	std::promise<void> release_;
	std::shared_future<void> released_ = release_.get_future().share();
	std::atomic<int> begun_{0};
	Server server_;
	uint16_t port_;
};

TEST_F(HttpUpdates, LeaveAWorkerToOthers)
{
	std::vector<std::unique_ptr<Client>> updates;
	for (int i = 0; i < 8; i++) {
		updates.push_back(std::make_unique<Client>(port_));
		/* Two in a pipeline: each takes a turn. */
		updates.back()->send_text("PUT /a HTTP/1.1\r\nHost: h\r\n\r\n"
								  "PUT /b HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
	}
	while (begun_ < 3)
		std::this_thread::sleep_for(std::chrono::milliseconds(1));
	for (int i = 0; i < 20; i++) {
		const Client search(port_);
		search.send_text("GET /s HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
		EXPECT_EQ(body_of(search.rest()), "/s?|");
	}
	const Client hasty(port_);
	hasty.send_text("PUT /hasty HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
	EXPECT_EQ(hasty.rest().substr(0, 13), "HTTP/1.1 408 ");
	EXPECT_EQ(begun_, 3);
	release_.set_value();
	for (const auto &update : updates) {
		const std::string answers = update->rest();
		EXPECT_LT(answers.find("/a?|"), answers.find("/b?|")) << answers;
	}
	EXPECT_EQ(begun_, 16);
}

TEST_F(HttpUpdates, WaitInALineOfBoundedSize)
{
	const std::string rest =
		" HTTP/1.1\r\nHost: h\r\nConnection: close\r\nContent-Length: 1000\r\n\r\n" + std::string(1000, 'x');
	const auto update = [&](const std::string &path) {
		const Client client(port_);
		client.send_text("PUT " + path + rest);
		return client.rest().substr(0, 13);
	};
	std::vector<std::future<std::string>> running;
	for (int i = 1; i <= 3; i++) {
		running.push_back(std::async(std::launch::async, update, "/a"));
		while (begun_ < i)
			std::this_thread::sleep_for(std::chrono::milliseconds(1));
	}
	Client(port_).send_text("PUT /gone" + rest);
	const auto give_up = steady_clock::now() + seconds(20);
	std::string hasty;
	do
		hasty = update("/hasty");
	while (hasty == "HTTP/1.1 503 " && steady_clock::now() < give_up);
	EXPECT_EQ(hasty, "HTTP/1.1 408 ") << "who has gone leaves the line";
	auto one = std::async(std::launch::async, update, "/b"), other = std::async(std::launch::async, update, "/c");
	const auto is_answered = [](std::future<std::string> &answer) {
		return answer.wait_for(std::chrono::milliseconds(1)) == std::future_status::ready;
	};
	while (!is_answered(one) && !is_answered(other))
		;
	release_.set_value();
	EXPECT_EQ(std::set<std::string>({one.get(), other.get()}),
			  std::set<std::string>({"HTTP/1.1 200 ", "HTTP/1.1 503 "}));
	for (auto &answer : running)
		EXPECT_EQ(answer.get(), "HTTP/1.1 200 ");
	EXPECT_EQ(begun_, 4);
}

TEST(Compression, KnowsCodings)
{
	EXPECT_EQ(preferred_coding("deflate, gzip"), Coding::kGzip);
	EXPECT_EQ(preferred_coding("deflate"), Coding::kDeflate);
	EXPECT_EQ(preferred_coding("*"), Coding::kGzip);
	EXPECT_EQ(preferred_coding("gzip;q=0, *"), Coding::kDeflate);
	EXPECT_EQ(preferred_coding("*, gzip;Q=0, deflate ; q=0.0"), Coding::kIdentity);
	EXPECT_EQ(preferred_coding("x-gzip;q=0, *"), Coding::kDeflate);
	EXPECT_EQ(preferred_coding("*;q=0, gzip;q=0.1"), Coding::kGzip);
	EXPECT_EQ(preferred_coding("br, identity"), Coding::kIdentity);
	EXPECT_EQ(preferred_coding(""), Coding::kIdentity);
	EXPECT_EQ(coding_of("GZIP"), Coding::kGzip);
	EXPECT_FALSE(coding_of("br").has_value());
}

/* Random bytes fill the encoder's output, and an empty block must not end a chunked body. */
TEST(Compression, PacksTextsAndStreamsOfAnySize)
{
	struct Blocks final : files::Source {
		std::vector<std::string> left;
		bool next(std::string *block) override
		{
			if (left.empty())
				return false;
			*block = std::move(left.front());
			left.erase(left.begin());
			return true;
		}
	};
	std::mt19937 random(3);
	for (int turn = 0; turn < 40; turn++) {
		const Coding coding = turn % 2 == 0 ? Coding::kGzip : Coding::kDeflate;
		const auto blocks = std::make_shared<Blocks>();
		std::string text, streamed;
		for (int i = 0; i < turn % 5; i++) {
			std::string &block = blocks->left.emplace_back(random() % (1U << random() % 19), '\0');
			std::ranges::generate(block, [&] { return static_cast<char>(random() % (turn % 3 == 0 ? 256 : 4)); });
			text += block;
		}
		const auto source = compressed_source(blocks, coding);
		for (std::string block; source->next(&block); streamed += block)
			ASSERT_FALSE(block.empty()) << turn;
		for (const std::string &packed : {streamed, compress(text, coding)}) {
			std::string plain;
			ASSERT_EQ(decompress(packed, coding, 1 << 24, plain), Inflate::kDone) << turn;
			ASSERT_TRUE(plain == text) << turn;
		}
	}
}

TEST(Compression, RefusesCutStreams)
{
	const std::string packed = compress(std::string(1000, 'a') + "b", Coding::kGzip);
	for (size_t length = 0; length < packed.size(); length++) {
		std::string out;
		EXPECT_EQ(decompress(packed.substr(0, length), Coding::kGzip, 1 << 20, out), Inflate::kCorrupt) << length;
	}
}

/* /up takes an upload and sends it back; /fail is a stream that breaks. */
class HttpFiles : public ::testing::Test {
protected:
	struct Breaking final : files::Source {
		bool next(std::string *block) override
		{
			if (!block->empty())
				throw model::internal("broken");
			*block = "part";
			return true;
		}
	};

	static Response send_back(const Request &request)
	{
		if (request.path == "/fail")
			return stream_response("a", std::make_shared<Breaking>());
		return request.upload ? stream_response("a", files::source_of(request.upload, 16)) : echo(request);
	}

	static UploadDecision admit(const Request &head, std::optional<uint64_t>)
	{
		if (head.path == "/closed") {
			Response refusal;
			refusal.status = 403;
			return refusal;
		}
		return head.path == "/up" ? files::File::temporary(::testing::TempDir()) : nullptr;
	}

	std::string exchange(const std::string &text)
	{
		const Client client(port_);
		client.send_text(text);
		return client.rest();
	}

	Server server_{ServerOptions{.threads = 2, .max_body_bytes = 10}};
	const uint16_t port_ = server_.listen({"127.0.0.1", 0, send_back, nullptr, {}, admit});
};

TEST_F(HttpFiles, AnUploadHasNoLimitAndAStreamHasChunks)
{
	const std::string answers = exchange("POST /up HTTP/1.1\r\nContent-Length: 20\r\n\r\n0123456789abcdefghij"
										 "POST /other HTTP/1.1\r\nContent-Length: 20\r\n\r\n");
	EXPECT_NE(answers.find("\r\n\r\n10\r\n0123456789abcdef\r\n4\r\nghij\r\n0\r\n\r\nHTTP/1.1 400"), std::string::npos)
		<< answers;
}

TEST_F(HttpFiles, AStreamToHttp10EndsWithItsConnection)
{
	EXPECT_EQ(body_of(exchange("POST /up HTTP/1.0\r\nConnection: keep-alive\r\nContent-Length: 11\r\n\r\n0123456789a")),
			  "0123456789a");
}

TEST_F(HttpFiles, ARefusedUploadIsNotAskedFor)
{
	EXPECT_TRUE(exchange("POST /closed HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 99\r\n\r\n")
					.starts_with("HTTP/1.1 403"));
}

TEST_F(HttpFiles, ABrokenStreamLacksItsLastChunk)
{
	EXPECT_EQ(body_of(exchange("GET /fail HTTP/1.1\r\n\r\n")), "4\r\npart\r\n");
}

std::string field_text(const std::string &body)
{
	const files::BytesPtr field = form_field(files::bytes_of(body), "b", "snapshot");
	std::string text(field->size(), '\0');
	field->read(0, text);
	return text;
}

TEST(Multipart, FindsAFieldHoweverItIsSpelled)
{
	EXPECT_EQ(boundary_of("Multipart/Form-Data; charset=utf-8; Boundary=\"a=b;c\""), "a=b;c");
	EXPECT_THROW(boundary_of("multipart/form-data"), model::Error);
	EXPECT_EQ(
		field_text("preamble\r\n--b\r\nContent-Disposition: form-data; filename=\"x; name=snapshot\"; name=a\r\n\r\n1"
				   "\r\n--b\r\ncontent-disposition: form-data; name=snapshot\r\n\r\n--b\r\n\r\n--b--"),
		"--b\r\n");
	EXPECT_THROW(field_text("--b\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n1\r\n--b--"), model::Error);
}

TEST(Multipart, FindsABoundaryBetweenTwoBlocks)
{
	for (size_t size = (256 << 10) - 6; size < (256 << 10) + 6; size++)
		EXPECT_EQ(field_text("--b\r\nContent-Disposition: form-data; name=snapshot\r\n\r\n" + std::string(size, '-') +
							 "\r\n--b--")
					  .size(),
				  size);
}

} /* namespace */
} /* namespace vecext::api::http */
