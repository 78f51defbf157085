/*
 * grpc_connection_fuzz.cpp: a client's frames give the same calls however they are split. Only valid
 * calls arrive, and each answer goes to its own stream.
 *
 * Random bytes would rarely get past nghttp2. So each line of the input describes a frame, by a
 * letter, a byte for the stream, and a text. The capitals H, D, M and Z also end the stream.
 *
 *   h  headers: a path, and then names and values, all separated by spaces
 *   d  data          m  data behind a message's prefix       z  the same, compressed
 *   r  a reset       f  any frame: type, flags and payload   others: the text as raw bytes
 *   s  the server begins to shut down here, in a third run
 */
#include <google/protobuf/stubs/logging.h>
#include <nghttp2/nghttp2.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <map>
#include <sstream>

#include "api/grpc/connection.h"
#include "api/grpc/framing.h"
#include "api/http/compression.h"
#include "fuzz_target.h"
#include "pieces.h"

namespace {

using namespace vecext::api;
using namespace vecext::api::grpc;
using namespace vecext::fuzz;

constexpr size_t kFrameHeaderBytes = 9, kMaxMessageBytes = 64, kLargestPiece = 32 << 10;
const Offer kOffer{{{"/a", 0}, {"/b", 1}}, {"qdrant.Qdrant"}, kMaxMessageBytes};

std::string big_endian(size_t number, int size)
{
	std::string bytes;
	while (size-- > 0)
		bytes += static_cast<char>(number >> 8 * size);
	return bytes;
}

size_t number_of(std::string_view big_endian)
{
	size_t number = 0;
	for (const unsigned char byte : big_endian)
		number = number << 8 | byte;
	return number;
}

std::string frame(uint8_t type, uint8_t flags, size_t stream, const std::string &payload)
{
	return big_endian(payload.size(), 3) + big_endian(type << 8 | flags, 2) + big_endian(stream, 4) + payload;
}

/* Literal fields without indexing: RFC 7541, section 6.2.2. */
std::string header_block(const std::string &text)
{
	std::istringstream words(":method POST :scheme http :authority x :path " + text + " content-type application/grpc");
	std::string block;
	for (std::string name, value; words >> name >> value;)
		block.append(big_endian(name.size(), 2)).append(name).append(big_endian(value.size(), 1)).append(value);
	return block;
}

std::string message(char is_compressed, const std::string &bytes)
{
	return is_compressed + big_endian(bytes.size(), 4) + bytes;
}

struct Script {
	std::string bytes = NGHTTP2_CLIENT_MAGIC + frame(NGHTTP2_SETTINGS, 0, 0, "");
	bool may_close_windows = false;
	size_t shutdown_at = 0; /* in `bytes`; 0 for never */

	void add(unsigned char letter, size_t stream, const std::string &text)
	{
		const uint8_t flags = isupper(letter) ? NGHTTP2_FLAG_END_STREAM : NGHTTP2_FLAG_NONE;
		const int kind = tolower(letter);
		if (kind == 'h') {
			bytes += frame(NGHTTP2_HEADERS, flags | NGHTTP2_FLAG_END_HEADERS, stream, header_block(text));
		} else if (kind == 'd' || kind == 'm') {
			bytes += frame(NGHTTP2_DATA, flags, stream, kind == 'd' ? text : message(0, text));
		} else if (kind == 'z') {
			bytes += frame(NGHTTP2_DATA, flags, stream, message(1, http::compress(text, http::Coding::kGzip)));
		} else if (kind == 's') {
			shutdown_at = bytes.size();
		} else if (kind == 'r') {
			bytes += frame(NGHTTP2_RST_STREAM, 0, stream, big_endian(NGHTTP2_CANCEL, 4));
		} else {
			bytes += kind == 'f' && text.size() >= 2 ? frame(text[0] & 15, text[1], stream, text.substr(2)) : text;
			may_close_windows = true;
		}
	}
};

/* A connection, and the client's end of its socket. */
class Link {
public:
	Link() : ends_(socket_pair()), connection_(ends_[0], nullptr, kOffer) {}
	~Link() { close(ends_[1]); }

	void deliver(const std::vector<char> &piece)
	{
		if (is_over_)
			return;
		require(send(ends_[1], piece.data(), piece.size(), MSG_NOSIGNAL) == std::ssize(piece), "the server reads");
		settle();
	}

	void drain()
	{
		is_draining_ = true;
		connection_.drain();
		settle();
	}

	/* After a client's own GOAWAY, the server stops reading, but closes only a moment later. */
	void let_time_pass()
	{
		connection_.watch(std::chrono::steady_clock::now() + std::chrono::seconds(2));
		settle();
	}

	void echo(const Incoming &call)
	{
		connection_.answer(call, {.framed = call.framed});
		settle();
	}

	const Connection::Calls &calls() const { return calls_; }
	const std::string &data_of(const Incoming &call) { return data_[call.stream]; }
	bool is_broken() const { return is_over_ || has_goaway_; }

private:
	static std::array<int, 2> socket_pair()
	{
		std::array<int, 2> ends{};
		require(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0, "sockets are left");
		return ends;
	}

	void settle()
	{
		for (bool is_busy = true; is_busy;) {
			Connection::Calls arrived;
			const Connection::Progress progress = connection_.go_on(Connection::Event::kReady, &arrived);
			calls_.insert(calls_.end(), arrived.begin(), arrived.end());
			is_over_ = progress == Connection::Progress::kOver;
			is_busy = receive() || progress == Connection::Progress::kUnfinished;
		}
		require(is_over_ || received_.empty(), "the server sends whole frames");
	}

	bool receive()
	{
		static char buffer[kLargestPiece];
		const ssize_t size = read(ends_[1], buffer, sizeof(buffer));
		if (size <= 0)
			return false;
		received_.append(buffer, size);
		while (received_.size() >= kFrameHeaderBytes + payload_size()) {
			has_goaway_ |= received_[3] == NGHTTP2_GOAWAY &&
						   (!is_draining_ || number_of(received_.substr(kFrameHeaderBytes + 4, 4)) != NGHTTP2_NO_ERROR);
			if (received_[3] == NGHTTP2_DATA)
				data_[number_of(received_.substr(5, 4))].append(received_, kFrameHeaderBytes, payload_size());
			received_.erase(0, kFrameHeaderBytes + payload_size());
		}
		return true;
	}

	size_t payload_size() const { return number_of(received_.substr(0, 3)); }

	std::array<int, 2> ends_;
	Connection connection_;
	Connection::Calls calls_;
	std::string received_;
	std::map<size_t, std::string> data_; /* by stream */
	bool is_over_ = false, is_draining_ = false;
	bool has_goaway_ = false; /* other than those of an orderly shutdown */
};

void check_call(const Incoming &call)
{
	require(call.method < kOffer.methods.size(), "a call has an offered method");
	require(call.headers.content_type.value_or("").starts_with("application/grpc"), "a call has gRPC's content type");
	require(call.framed.size() == kPrefixBytes + number_of(call.framed.substr(1, 4)), "a call has one whole message");
	std::string buffer;
	require(unpack(call.framed, call.headers, kMaxMessageBytes, &buffer).message.size() <= kMaxMessageBytes,
			"a message keeps to the limit");
}

void play(const Script &script, const Pieces &pieces, Link &link)
{
	for (const std::vector<char> &piece : pieces)
		link.deliver(piece);
	for (const auto &call : Connection::Calls(link.calls())) {
		check_call(*call);
		const bool is_gone = call->gone;
		link.echo(*call);
		const std::string &answer = link.data_of(*call);
		if (is_gone)
			require(answer.empty(), "a caller that has gone gets no answer");
		else if (link.is_broken() || script.may_close_windows)
			require(call->framed.starts_with(answer), "a stream carries only its own answer");
		else
			require(answer == call->framed, "a caller gets its whole answer");
	}
	link.let_time_pass();
}

void play_with_shutdown(const Script &script)
{
	Link link;
	for (const std::vector<char> &piece : pieces_of(script.bytes.substr(0, script.shutdown_at), kLargestPiece))
		link.deliver(piece);
	link.drain();
	play(script, pieces_of(script.bytes.substr(script.shutdown_at), kLargestPiece), link);
}

auto facts_of(const Incoming &call)
{
	const CallHeaders &headers = call.headers;
	return std::tie(call.stream, call.method, call.framed, headers.timeout, headers.encoding, headers.api_key,
					headers.authorization);
}

/* A late frame is an error only until its stream has closed. So one connection may break before the other. */
void compare(const Link &fewer, const Link &more)
{
	require(fewer.is_broken() || fewer.calls().size() == more.calls().size(), "no split loses a call");
	for (size_t i = 0; i < fewer.calls().size(); i++)
		require(facts_of(*fewer.calls()[i]) == facts_of(*more.calls()[i]), "no split changes a call");
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const google::protobuf::LogSilencer silencer;
	std::istringstream lines(std::string(reinterpret_cast<const char *>(data), size));
	Script script;
	for (std::string line; std::getline(lines, line);)
		if (line.size() >= 2)
			script.add(line[0], line[1] & 15, line.substr(2));
	if (script.shutdown_at > 0)
		play_with_shutdown(script);
	Link whole, split;
	play(script, pieces_of(script.bytes, kLargestPiece), whole);
	play(script, small_pieces_of(script.bytes), split);
	if (lines.view().starts_with("h1/a\nM1ok\n"))
		require(!whole.calls().empty() && whole.calls()[0]->framed == message(0, "ok"), "a plain call arrives");
	if (whole.calls().size() < split.calls().size())
		compare(whole, split);
	else
		compare(split, whole);
	return 0;
}
