/*
 * request_reader_fuzz.cpp: a connection's bytes give the same requests and the same refusal,
 * however they are split, and whether or not bodies are held. A body arrives as it was sent.
 */
#include <sys/mman.h>

#include <charconv>

#include "api/http/request_reader.h"
#include "fuzz_target.h"
#include "pieces.h"

namespace {

using namespace vecext;
using namespace vecext::api::http;
using namespace vecext::fuzz;
using State = RequestReader::State;

constexpr size_t kMaxBodyBytes = 64, kPadding = 64;

UploadDecision admit_upload(const Request &head, std::optional<uint64_t>)
{
	if (head.path == "/forbidden")
		return refusal(403, "no uploads");
	if (head.path == "/upload")
		return std::make_shared<files::File>(memfd_create("upload", 0), "upload", 0);
	return nullptr;
}

std::string body_of(const Request &request)
{
	require(request.body.size() <= kMaxBodyBytes, "a body keeps to the limit");
	require(request.body.empty() || request.body.capacity() - request.body.size() >= kPadding, "a body is padded");
	if (!request.upload)
		return request.body;
	require(request.body.empty(), "an upload is not in memory");
	std::string bytes(request.upload->size(), 0);
	request.upload->read(0, bytes);
	return bytes;
}

std::string head_of(const RequestReader::Taken &taken)
{
	const Request &request = taken.request;
	std::string text = std::to_string(static_cast<int>(request.method)) + " " + request.path + " " + request.query +
					   " " + std::to_string(taken.version) + (taken.keep_alive ? " keep" : " close");
	for (const auto &[name, value] : request.headers)
		text.append("\n").append(name).append(":").append(value);
	return text;
}

struct Outcome {
	std::vector<std::string> heads, bodies;
	State state = State::kNothing;
	std::string refusal;

	bool operator==(const Outcome &) const = default;
};

void take_requests(RequestReader &reader, Outcome &outcome)
{
	while (reader.state() == State::kComplete || reader.state() == State::kHeld) {
		if (reader.state() == State::kHeld) {
			reader.hold_bodies(false);
			require(reader.feed({}) != State::kHeld, "a released body begins");
			reader.hold_bodies(true);
			continue;
		}
		const RequestReader::Taken taken = reader.take();
		outcome.heads.push_back(head_of(taken));
		outcome.bodies.push_back(body_of(taken.request));
	}
}

enum class Bodies : uint8_t { kFlow, kHeld };

Outcome read_all(const Pieces &pieces, Bodies bodies)
{
	const UploadGate gate = admit_upload;
	RequestReader reader(kMaxBodyBytes, gate);
	reader.hold_bodies(bodies == Bodies::kHeld);
	Outcome outcome;
	for (const std::vector<char> &piece : pieces) {
		reader.feed({piece.data(), piece.size()});
		take_requests(reader, outcome);
		outcome.state = reader.state();
		if (outcome.state == State::kRefused) {
			require(reader.refusal_of().status / 100 == 4, "a refusal blames the client");
			outcome.refusal = std::to_string(reader.refusal_of().status) + reader.refusal_of().body;
			break;
		}
	}
	return outcome;
}

void check_as_body(const std::string &body)
{
	std::string sent = "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
	for (const std::vector<char> &chunk : small_pieces_of(body)) {
		char digits[16];
		sent.append(digits, std::to_chars(digits, std::end(digits), chunk.size(), 16).ptr);
		sent.append("\r\n").append(chunk.data(), chunk.size()).append("\r\n");
	}
	sent += "0\r\n\r\nPUT / HTTP/1.1\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
	const Outcome outcome = read_all(small_pieces_of(sent), Bodies::kFlow);
	require(outcome.bodies == std::vector{body, body} && outcome.state == State::kNothing, "a body arrives as sent");
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string input(reinterpret_cast<const char *>(data), size);
	/* The parser may wait for the end of a header before it notices a mistake in it. */
	const std::string sent = input + "GET / HTTP/1.1\r\n\r\n";
	require(read_all(pieces_of(sent, sent.size()), Bodies::kFlow) == read_all(small_pieces_of(sent), Bodies::kHeld),
			"the outcome does not depend on how the bytes arrive");
	check_as_body(input.substr(0, kMaxBodyBytes));
	return 0;
}
