/*
 * grpc_connection_test.cpp: what one connection of the gRPC server bears from its client. The test takes
 * the turns of both, so nothing depends on timing.
 */
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>

#include "api/grpc/connection.h"
#include "base/files/descriptor.h"
#include "http2_frames.h"

namespace vecext::api::grpc {
namespace {

class GrpcConnection : public ::testing::Test {
protected:
	using Progress = Connection::Progress;
	static constexpr char kMethod[] = "/test.Service/Method";

	void SetUp() override
	{
		std::array<int, 2> ends{};
		ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()), 0);
		const int buffer_bytes = 32 << 10; /* whatever the system's default is */
		for (const int end : ends)
			ASSERT_EQ(setsockopt(end, SOL_SOCKET, SO_SNDBUF, &buffer_bytes, sizeof(buffer_bytes)), 0);
		client = files::Descriptor(ends[0]);
		connection = std::make_unique<Connection>(ends[1], nullptr, offer);
		ASSERT_EQ(turn_after(http2::greeting()), Progress::kWaits);
	}

	Progress turn_after(const std::string &bytes)
	{
		EXPECT_EQ(send(client.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL), static_cast<ssize_t>(bytes.size()));
		return connection->go_on(Connection::Event::kReady, &arrived);
	}

	/* Reads what the server has sent since the last call. */
	std::vector<http2::Frame> frames() const
	{
		std::string bytes(1 << 20, '\0');
		bytes.resize(std::max<ssize_t>(recv(client.get(), bytes.data(), bytes.size(), 0), 0));
		std::vector<http2::Frame> all;
		for (http2::Frame frame; http2::take_frame(&bytes, &frame);)
			all.push_back(frame);
		return all;
	}

	size_t frames_of(http2::Type type) const { return std::ranges::count(frames(), type, &http2::Frame::type); }

	const Offer offer{{{kMethod, 0}}, {"test.Service"}, 1 << 20};
	files::Descriptor client;
	std::unique_ptr<Connection> connection;
	Connection::Calls arrived;
};

/* Each deadline that passes is one. By default, nghttp2 ends a connection after 1,000. */
TEST_F(GrpcConnection, OutlivesManyCancellations)
{
	uint32_t stream = 1;
	for (; stream < 10'000; stream += 2)
		ASSERT_EQ(turn_after(http2::begin_call(stream, kMethod) + http2::cancel(stream)), Progress::kWaits);
	EXPECT_EQ(turn_after(http2::begin_call(stream, kMethod) + http2::message(stream, "")), Progress::kWaits);
	EXPECT_EQ(arrived.size(), 1U);
	EXPECT_EQ(frames_of(http2::Type::kGoAway), 0U);
}

TEST_F(GrpcConnection, EndsIfItsClientNeverReads)
{
	constexpr uint32_t kEnough = 50'000;
	uint32_t calls = 0;
	while (calls < kEnough && turn_after(http2::begin_call(2 * calls + 1, "/test.Service/Unknown")) != Progress::kOver)
		calls++;
	EXPECT_LT(calls, kEnough) << "answers are queued without a bound";
	EXPECT_GT(calls, 10'000U) << "a client may be slow to read";
}

TEST_F(GrpcConnection, AnswersReflectionInShortTurns)
{
	constexpr size_t kRequests = 100;
	const std::string list_services = "\x3a\x01*";
	std::string bytes = http2::begin_call(1, "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo");
	for (size_t i = 0; i < kRequests; i++)
		bytes += http2::message(1, list_services, 0);
	Progress progress = turn_after(bytes);
	size_t answers = frames_of(http2::Type::kData);
	EXPECT_LT(answers, kRequests / 2);
	for (size_t turn = 0; turn < kRequests && progress == Progress::kUnfinished; turn++) {
		progress = turn_after("");
		answers += frames_of(http2::Type::kData);
	}
	EXPECT_EQ(progress, Progress::kWaits);
	EXPECT_EQ(answers, kRequests);
}

TEST_F(GrpcConnection, TakesCallsThatCrossItsFirstGoAway)
{
	frames();
	connection->drain();
	const std::vector<http2::Frame> notice = frames();
	ASSERT_EQ(notice.size(), 2U);
	EXPECT_EQ(notice[0].type, http2::Type::kGoAway);
	EXPECT_EQ(http2::number_in(notice[0].payload.substr(0, 4)), uint32_t{INT32_MAX});
	EXPECT_EQ(notice[1].type, http2::Type::kPing);
	turn_after(http2::begin_call(1, kMethod) + http2::message(1, "") +
			   http2::bytes_of({http2::Type::kPing, http2::kAck, 0, notice[1].payload}));
	const std::shared_ptr<Incoming> crossing = arrived.at(0);
	const http2::Frame last = frames().at(0);
	EXPECT_EQ(last.type, http2::Type::kGoAway);
	EXPECT_EQ(http2::number_in(last.payload.substr(0, 4)), 1U);
	turn_after(http2::begin_call(3, kMethod) + http2::message(3, ""));
	EXPECT_TRUE(arrived.empty());
	connection->answer(*crossing, {.framed = prefix_for(0)});
	EXPECT_EQ(frames_of(http2::Type::kData), 1U);
}

TEST_F(GrpcConnection, DrainsWithoutItsClientsHelp)
{
	connection->drain();
	connection->watch(std::chrono::steady_clock::now() + std::chrono::seconds(2));
	EXPECT_EQ(frames_of(http2::Type::kGoAway), 2U);
	EXPECT_EQ(connection->go_on(Connection::Event::kReady, &arrived), Progress::kOver);
}

} /* namespace */
} /* namespace vecext::api::grpc */
