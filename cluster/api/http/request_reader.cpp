/*
 * request_reader.cpp: the only file that includes Boost.
 */
#include "api/http/request_reader.h"

#include <boost/beast/http/fields.hpp>
#include <boost/beast/http/parser.hpp>

#include <algorithm>
#include <limits>
#include <utility>

#include "api/error_status.h"
#include "model/json_writer.h"
#include "model/text.h"

namespace vecext::api::http {

namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace wire = boost::beast::http;
using Error = beast::error_code;

constexpr size_t kHeaderLimit = 64 * 1024;
constexpr size_t kBodyPadding = 64; /* simdjson reads that far behind a text */

/* A request's body: a string with room behind its end, or a file. */
struct PaddedBody {
	struct value_type {
		std::string text;
		std::shared_ptr<files::File> file;
	};

	class reader {
	public:
		template <bool is_request, class Fields>
		reader(wire::header<is_request, Fields> &, value_type &body) : body_(body)
		{
		}

		void init(const boost::optional<uint64_t> &length, Error &error)
		{
			error = {};
			if (length && !body_.file)
				body_.text.reserve(*length + kBodyPadding);
		}

		template <class Buffers> size_t put(const Buffers &buffers, Error &error)
		{
			error = {};
			for (auto i = asio::buffer_sequence_begin(buffers); i != asio::buffer_sequence_end(buffers); ++i) {
				const asio::const_buffer part = *i;
				const std::string_view bytes(static_cast<const char *>(part.data()), part.size());
				if (body_.file)
					body_.file->append(bytes);
				else
					body_.text.append(bytes);
			}
			return asio::buffer_size(buffers);
		}

		void finish(Error &error)
		{
			error = {};
			body_.text.reserve(body_.text.size() + kBodyPadding);
		}

	private:
		value_type &body_;
	};
};

using BeastParser = wire::request_parser<PaddedBody>;
using WireRequest = BeastParser::value_type;

Method method_of(wire::verb verb)
{
	switch (verb) {
	case wire::verb::get:
		return Method::kGet;
	case wire::verb::head:
		return Method::kHead;
	case wire::verb::post:
		return Method::kPost;
	case wire::verb::put:
		return Method::kPut;
	case wire::verb::patch:
		return Method::kPatch;
	case wire::verb::delete_:
		return Method::kDelete;
	case wire::verb::options:
		return Method::kOptions;
	default:
		return Method::kOther;
	}
}

std::string_view view(beast::string_view text)
{
	return {text.data(), text.size()};
}

/* "/path?query", also out of "http://host/path?query". */
void set_target(std::string_view target, Request &request)
{
	const size_t scheme = target.find("://");
	if (!target.starts_with('/') && scheme != std::string_view::npos) {
		const size_t slash = target.find('/', scheme + 3);
		target = slash == std::string_view::npos ? "/" : target.substr(slash);
	}
	const size_t question = target.find('?');
	request.path = target.substr(0, question);
	if (question != std::string_view::npos)
		request.query = target.substr(question + 1);
}

Request head_of(const WireRequest &from)
{
	Request request;
	request.method = method_of(from.method());
	set_target(view(from.target()), request);
	for (const auto &field : from)
		request.headers.emplace_back(model::lower_case(view(field.name_string())), view(field.value()));
	return request;
}

bool is_multipart(const WireRequest &request)
{
	const beast::string_view type = "multipart/";
	return beast::iequals(request[wire::field::content_type].substr(0, type.size()), type);
}

Response refusal_for(const Error &error, uint64_t limit)
{
	if (error == wire::error::body_limit)
		return too_large(std::nullopt, limit);
	Response response;
	response.status = error == wire::error::header_limit ? 431 : 400;
	return response;
}

} /* namespace */

Response refusal(unsigned status, const std::string &text)
{
	model::JsonWriter out;
	out.begin_object();
	out.begin_object("status");
	out.text("error", text).end_object();
	return {status, "application/json", out.number("time", 0).take_object()};
}

Response too_large(std::optional<uint64_t> length, uint64_t limit)
{
	const std::string bound = std::to_string(limit) + " bytes";
	if (!length)
		return refusal(400, "Payload error: JSON payload has exceeded limit (" + bound + ").");
	return refusal(400, "Payload error: JSON payload (" + std::to_string(*length) +
							" bytes) is larger than allowed (limit: " + bound + ").");
}

struct RequestReader::Parser {
	std::optional<BeastParser> beast;
	bool is_refused = false;
	bool awaits_admission = false; /* of its body */
	size_t header_bytes = 0;

	/* Beast's own limit forgets the fields that earlier calls took. It has none for the lines around chunks. */
	size_t put(std::string_view bytes, Error &error)
	{
		const bool in_header = !beast->is_header_done();
		const size_t room = in_header ? kHeaderLimit - header_bytes : beast->chunked() ? kHeaderLimit : SIZE_MAX;
		const size_t taken = beast->put(asio::const_buffer(bytes.data(), std::min(bytes.size(), room)), error);
		header_bytes = beast->is_header_done() ? 0 : header_bytes + taken;
		if (error == wire::error::need_more && bytes.size() >= room)
			error = wire::error::header_limit;
		return taken;
	}
};

RequestReader::RequestReader(uint64_t max_body_bytes, const UploadGate &upload_gate, std::string_view remote)
	: max_body_bytes_(max_body_bytes), upload_gate_(upload_gate), remote_(remote), parser_(std::make_unique<Parser>())
{
	start();
}

RequestReader::~RequestReader() = default;

void RequestReader::start()
{
	parser_->beast.emplace();
	parser_->beast->header_limit(kHeaderLimit);
	parser_->beast->body_limit(std::numeric_limits<uint64_t>::max()); /* until admit_body() */
}

/* Most requests arrive whole and are parsed where they lie. */
RequestReader::State RequestReader::feed(std::string_view bytes)
{
	if (waiting_.empty()) {
		waiting_ = bytes.substr(parse(bytes));
	} else {
		waiting_ += bytes;
		waiting_.erase(0, parse(waiting_));
	}
	return state_ = state_after(waiting_);
}

/* How many bytes were taken. The parser pauses after the header. */
size_t RequestReader::parse(std::string_view bytes)
{
	BeastParser &beast = *parser_->beast;
	Error error;
	size_t done = 0;
	try {
		while (!beast.is_done()) {
			if (!holds_bodies_ && std::exchange(parser_->awaits_admission, false))
				admit_body();
			if (done == bytes.size() || parser_->is_refused || parser_->awaits_admission)
				break;
			const bool had_header = beast.is_header_done();
			const size_t taken = parser_->put(bytes.substr(done), error);
			done += taken;
			if (error || taken == 0)
				break;
			parser_->awaits_admission = !had_header && beast.is_header_done() && !beast.is_done();
		}
	} catch (const model::Error &failure) { /* of the upload's file */
		refuse(refusal(http_status(failure.kind()), failure.what()));
	}
	if (error && error != wire::error::need_more)
		refuse(refusal_for(error, max_body_bytes_));
	return done;
}

void RequestReader::admit_body()
{
	BeastParser &beast = *parser_->beast;
	const std::optional<uint64_t> length = beast.chunked() ? std::nullopt : std::optional(missing());
	const bool is_large = length > max_body_bytes_;
	if (upload_gate_ && (is_large || is_multipart(beast.get()))) {
		Request head = head_of(beast.get());
		head.remote = remote_;
		UploadDecision decision = upload_gate_(head, length);
		if (auto *refused = std::get_if<Response>(&decision))
			return refuse(std::move(*refused));
		beast.get().body().file = std::get<std::shared_ptr<files::File>>(decision);
	}
	if (beast.get().body().file)
		return;
	if (is_large)
		refuse(too_large(length, max_body_bytes_));
	beast.body_limit(max_body_bytes_);
}

RequestReader::State RequestReader::state_after(std::string_view rest) const
{
	if (parser_->is_refused)
		return State::kRefused;
	if (parser_->beast->is_done())
		return State::kComplete;
	if (parser_->beast->is_header_done())
		return parser_->awaits_admission ? State::kHeld : State::kBody;
	return rest.empty() && !parser_->beast->got_some() ? State::kNothing : State::kHeader;
}

void RequestReader::refuse(Response response)
{
	parser_->is_refused = true;
	state_ = State::kRefused;
	std::exchange(parser_->beast->get().body(), {}); /* an assignment would keep the text's memory */
	refusal_ = std::move(response);
}

uint64_t RequestReader::missing() const
{
	return parser_->beast->content_length_remaining().value_or(0);
}

uint64_t RequestReader::known_bytes() const
{
	const PaddedBody::value_type &body = parser_->beast->get().body();
	return body.file ? 0 : body.text.size() + missing();
}

std::string_view RequestReader::target() const
{
	const auto target = parser_->beast->get().target();
	return {target.data(), target.size()};
}

bool RequestReader::expects_continue() const
{
	return beast::iequals(parser_->beast->get()[wire::field::expect], "100-continue");
}

RequestReader::Taken RequestReader::take()
{
	WireRequest whole = parser_->beast->release();
	Taken taken{{}, whole.keep_alive(), static_cast<unsigned>(whole.version())};
	taken.request = head_of(whole);
	taken.request.body = std::move(whole.body().text);
	taken.request.upload = std::move(whole.body().file);
	start();
	const std::string rest = std::move(waiting_);
	waiting_.clear();
	state_ = State::kNothing;
	if (!rest.empty())
		feed(rest);
	return taken;
}

} /* namespace vecext::api::http */
