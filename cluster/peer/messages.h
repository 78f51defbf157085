/*
 * messages.h: the transport's own messages as values and as bytes.
 *
 * The decoders throw Malformed for bytes that they cannot read. That of the book throws std::runtime_error.
 */
#pragma once

#include "model/error.h"
#include "peer/network.h"
#include "tracing/record.h"

namespace vecext::peer {

class Malformed : public model::Error {
public:
	explicit Malformed(const std::string &what) : Error(model::ErrorKind::kInternal, "a peer sent a malformed " + what)
	{
	}
};

/* Reads any protobuf message that a peer has sent. */
template <class Message> Message parse(std::string_view bytes)
{
	Message message;
	if (bytes.size() > INT32_MAX || !message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
		throw Malformed(message.GetTypeName());
	return message;
}

/* What a caller says about itself with every call. */
struct Introduction {
	std::string key_digest, cluster, version;
	PeerId peer = 0;
	uint64_t member = 0;
	std::optional<PeerId> intended_peer;
	Levels levels;
	tracing::Context trace{}; /* these two are not encoded here; see encode_trace_wish() */
	bool wants_plans = false;
};
std::string encode_introduction(const Introduction &introduction);
Introduction decode_introduction(std::string_view bytes);

/* To be appended to an encoded introduction, by a caller whose `span` is recorded. */
std::string encode_trace_wish(tracing::SpanRef span);

struct Hello {
	PeerId peer = 0;
	std::vector<Address> addresses;
};
std::string encode_hello(const Hello &hello);
Hello decode_hello(std::string_view bytes);

std::string encode_book(const std::vector<Address> &addresses);
std::vector<Address> decode_book(const std::string &text);

/* what(), without the prefix that a model::Error has for its kind. */
std::string bare_text(const std::exception &error);

/* The outcome of a handler. An error travels as a message, because a status would limit its text. */
std::string encode_answer(std::string answer);
std::string encode_error(const model::Error &error);

/* The spans of a call follow its outcome, if the caller wished for them. take_spans() removes them. */
void append_spans(std::string *outcome, const std::vector<tracing::SpanRecord> &spans);
std::vector<tracing::SpanRecord> take_spans(std::string *outcome);

/* Returns the answer, or throws the model::Error. */
std::string decode_outcome(std::string bytes);

} /* namespace vecext::peer */
