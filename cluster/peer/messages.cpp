/*
 * messages.cpp: the one file that knows peer.proto.
 */
#include "peer/messages.h"

#include <endian.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <cstring>

#include "peer.pb.h"
#include "tracing/recorder.h"

namespace vecext::peer {

namespace {

constexpr uint32_t kBookFormat = 1;

/* The last byte of an outcome. There it comes off without a copy. */
constexpr char kAnswerMark = 'A', kErrorMark = 'E';
/* Ends an outcome that is followed by Spans and by their size, as eight bytes with the lowest first. */
constexpr char kSpansMark = 'S';

template <class Message> Message with_entries(const std::vector<Address> &addresses)
{
	Message message;
	for (const Address &address : addresses) {
		Entry *entry = message.add_address();
		entry->set_peer(address.peer);
		entry->set_member(address.member);
		entry->set_boot(address.boot);
		entry->set_uri(address.uri);
		entry->set_removed(address.removed);
	}
	return message;
}

template <class Message> std::vector<Address> entries_of(const Message &message)
{
	std::vector<Address> addresses;
	for (const Entry &entry : message.address())
		addresses.push_back({entry.peer(), entry.member(), entry.boot(), entry.uri(), entry.removed()});
	return addresses;
}

/* A newer peer may know more kinds. */
model::Error error_of(const HandlerError &message)
{
	const bool is_known = message.kind() <= static_cast<uint32_t>(model::ErrorKind::kUnsupported);
	model::Error error(is_known ? static_cast<model::ErrorKind>(message.kind()) : model::ErrorKind::kInternal,
					   message.text());
	if (message.has_retry_after_seconds())
		error.retry_after_seconds = message.retry_after_seconds();
	return error.with_sqlstate(message.sqlstate());
}

void encode_span(const tracing::SpanRecord &span, Spans::Span *out)
{
	out->set_parent(span.parent);
	out->set_kind(static_cast<uint32_t>(span.kind));
	out->set_has_failed(span.has_failed);
	out->set_start(span.start);
	out->set_end(span.end);
	out->set_name(span.name);
	out->set_error(span.error);
	for (const tracing::Attribute &attribute : span.attributes) {
		Spans::Attribute *added = out->add_attribute();
		added->set_key(attribute.key);
		added->set_type(static_cast<uint32_t>(attribute.type));
		added->set_number(attribute.number);
		added->set_text(attribute.text);
	}
}

/* A newer peer may know more kinds and types. */
tracing::SpanRecord decode_span(const Spans::Span &message)
{
	const bool is_known = message.kind() >= 1 && message.kind() <= static_cast<uint32_t>(tracing::Kind::kClient);
	tracing::SpanRecord span{.parent = message.parent(),
							 .kind = is_known ? static_cast<tracing::Kind>(message.kind()) : tracing::Kind::kInternal,
							 .has_failed = message.has_failed(),
							 .start = message.start(),
							 .end = message.end(),
							 .name = message.name(),
							 .error = message.error()};
	for (const Spans::Attribute &attribute : message.attribute())
		if (attribute.type() <= static_cast<uint32_t>(tracing::ValueType::kFlag))
			span.attributes.push_back({attribute.key(), static_cast<tracing::ValueType>(attribute.type()),
									   attribute.number(), attribute.text()});
	return span;
}

} /* namespace */

std::string encode_introduction(const Introduction &introduction)
{
	Header header;
	header.set_key_digest(introduction.key_digest);
	header.set_cluster(introduction.cluster);
	header.set_version(introduction.version);
	header.set_peer(introduction.peer);
	header.set_member(introduction.member);
	if (introduction.intended_peer)
		header.set_intended_peer(*introduction.intended_peer);
	header.set_lowest_level(introduction.levels.lowest);
	header.set_highest_level(introduction.levels.highest);
	return header.SerializeAsString();
}

Introduction decode_introduction(std::string_view bytes)
{
	const auto header = parse<Header>(bytes);
	return {.key_digest = header.key_digest(),
			.cluster = header.cluster(),
			.version = header.version(),
			.peer = header.peer(),
			.member = header.member(),
			.intended_peer = header.has_intended_peer() ? std::optional(header.intended_peer()) : std::nullopt,
			.levels = {header.lowest_level(), header.highest_level()},
			.trace = tracing::parse_traceparent(header.traceparent()),
			.wants_plans = header.wants_plans()};
}

/* Protobuf reads two messages in a row as one. */
std::string encode_trace_wish(tracing::SpanRef span)
{
	Header header;
	header.set_traceparent(tracing::traceparent_of(span.recorder->context_of(span.index)));
	header.set_wants_plans(span.recorder->wants_plans());
	return header.SerializeAsString();
}

std::string encode_hello(const Hello &hello)
{
	auto greeting = with_entries<Greeting>(hello.addresses);
	greeting.set_peer(hello.peer);
	return greeting.SerializeAsString();
}

Hello decode_hello(std::string_view bytes)
{
	const auto greeting = parse<Greeting>(bytes);
	return {greeting.peer(), entries_of(greeting)};
}

std::string encode_book(const std::vector<Address> &addresses)
{
	auto book = with_entries<Book>(addresses);
	book.set_format(kBookFormat);
	std::string text;
	google::protobuf::TextFormat::PrintToString(book, &text);
	return text;
}

std::vector<Address> decode_book(const std::string &text)
{
	Book book;
	if (!google::protobuf::TextFormat::ParseFromString(text, &book) || book.format() == 0)
		throw std::runtime_error("the file is damaged");
	if (book.format() != kBookFormat)
		throw std::runtime_error("format " + std::to_string(book.format()) + " needs a newer version of vecextd");
	return entries_of(book);
}

std::string bare_text(const std::exception &error)
{
	const auto *ours = dynamic_cast<const model::Error *>(&error);
	return ours ? model::bare_text(*ours) : error.what();
}

std::string encode_answer(std::string answer)
{
	answer.push_back(kAnswerMark);
	return answer;
}

std::string encode_error(const model::Error &error)
{
	HandlerError message;
	message.set_kind(static_cast<uint32_t>(error.kind()));
	message.set_text(model::bare_text(error));
	message.set_sqlstate(error.sqlstate());
	if (error.retry_after_seconds)
		message.set_retry_after_seconds(*error.retry_after_seconds);
	return message.SerializeAsString() + kErrorMark;
}

void append_spans(std::string *outcome, const std::vector<tracing::SpanRecord> &spans)
{
	Spans all;
	for (const tracing::SpanRecord &span : spans)
		encode_span(span, all.add_span());
	const size_t before = outcome->size();
	all.AppendToString(outcome);
	const uint64_t size = htole64(outcome->size() - before);
	outcome->append(reinterpret_cast<const char *>(&size), sizeof(size)).push_back(kSpansMark);
}

std::vector<tracing::SpanRecord> take_spans(std::string *outcome)
{
	uint64_t size = 0;
	if (!outcome->ends_with(kSpansMark) || outcome->size() <= sizeof(size))
		return {};
	const size_t end = outcome->size() - 1 - sizeof(size);
	std::memcpy(&size, outcome->data() + end, sizeof(size));
	size = le64toh(size);
	if (size > end)
		throw Malformed("answer");
	const auto all = parse<Spans>(std::string_view(*outcome).substr(end - size, size));
	outcome->resize(end - size);
	std::vector<tracing::SpanRecord> spans;
	spans.reserve(all.span().size());
	for (const Spans::Span &span : all.span())
		spans.push_back(decode_span(span));
	return spans;
}

std::string decode_outcome(std::string bytes)
{
	const bool is_answer = bytes.ends_with(kAnswerMark);
	if (!is_answer && !bytes.ends_with(kErrorMark))
		throw Malformed("answer");
	bytes.pop_back();
	if (!is_answer)
		throw error_of(parse<HandlerError>(bytes));
	return bytes;
}

} /* namespace vecext::peer */
