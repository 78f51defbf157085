/*
 * request_reader.h: turns what arrives on a connection into requests, one after the
 * other. Boost.Beast's parser is behind it.
 */
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "api/http/message.h"

namespace vecext::api::http {

/* Qdrant's form of errors, for requests that never reach a handler. */
Response refusal(unsigned status, const std::string &text);

/* A body beyond the limit; `length` as announced, if it was. */
Response too_large(std::optional<uint64_t> length, uint64_t limit);

class RequestReader {
public:
	/* `upload_gate` may be empty. It and `remote`, which it is told, outlive the reader. */
	RequestReader(uint64_t max_body_bytes, const UploadGate &upload_gate, std::string_view remote = {});
	~RequestReader();

	enum class State : uint8_t {
		kNothing, /* not a byte of the next request */
		kHeader,
		kHeld,     /* the header announces a body, and bodies are held: feed() again when they are not */
		kBody,     /* the header is there, the body not yet */
		kComplete, /* take() it */
		kRefused,  /* this is no request: answer with refusal_of() and close */
	};

	State state() const { return state_; }

	/* While bodies are held, none is begun. So neither the upload gate nor a file can block. */
	void hold_bodies(bool hold) { holds_bodies_ = hold; }

	/* Takes bytes in. What lies behind the request's end is kept for the next. */
	State feed(std::string_view bytes);

	/* In kBody: how many bytes are still to come, 0 when the header does not tell. */
	uint64_t missing() const;

	/* In kBody: the memory that the body is known to need. It is 0 for an upload. */
	uint64_t known_bytes() const;

	/* In kBody: the path with its query, as it was sent. */
	std::string_view target() const;

	/* Frees the body. The state becomes kRefused. */
	void refuse(Response response);

	/* In kBody: whether the client waits for "100 Continue" before it sends more. */
	bool expects_continue() const;

	/* The request, with simdjson's padding behind its body. The next one begins. */
	struct Taken {
		Request request;
		bool keep_alive;
		unsigned version; /* 10 or 11 */
	};
	Taken take();

	/* In kRefused. */
	const Response &refusal_of() const { return refusal_; }

private:
	struct Parser;

	void start();
	size_t parse(std::string_view bytes);
	void admit_body();
	State state_after(std::string_view bytes) const;

	const uint64_t max_body_bytes_;
	const UploadGate &upload_gate_;
	const std::string_view remote_;
	std::unique_ptr<Parser> parser_;
	std::string waiting_; /* bytes that are not parsed yet */
	State state_ = State::kNothing;
	bool holds_bodies_ = false;
	Response refusal_;
};

} /* namespace vecext::api::http */
