/*
 * message.h: an HTTP request that has been read whole, and its answer.
 *
 * The HTTP server (server.h) reads, decompresses and bounds requests; handlers
 * see these structs and never a socket. A handler runs on a worker thread and may
 * block; it does not throw. Bodies of any size come in a file and go out from a source.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/files/file.h"

namespace vecext::api::http {

enum class Method : uint8_t { kGet, kHead, kPost, kPut, kPatch, kDelete, kOptions, kOther };

/* Tells a handler that its client has gone. It must ask for that, since some clients close their half of the
 * connection and still read the answer. */
struct HangUp {
	std::atomic<bool> is_watched = false, has_happened = false;

	const std::atomic<bool> *watch()
	{
		is_watched = true;
		return &has_happened;
	}
};

struct Request {
	Method method = Method::kGet;
	std::string path;  /* as sent, percent-encoded, without the query string */
	std::string query; /* behind the "?", percent-encoded */
	std::string body;  /* of simdjson's padding behind it: body.capacity() - body.size() >= 64 */
	std::vector<std::pair<std::string, std::string>> headers; /* names in lower case */
	std::shared_ptr<files::File> upload;                      /* in place of `body`; see UploadGate */
	std::chrono::steady_clock::time_point waits_since{};      /* of an update, for its turn */
	HangUp *hang_up = nullptr;                                /* the connection's */
	std::string_view remote{};                                /* Socket::remote() of the connection */

	/* "" when absent. */
	std::string_view header(std::string_view name) const;
};

struct Response {
	unsigned status = 200;
	std::string content_type{}; /* "" for an empty body */
	std::string body{};
	/* In place of `body`. Its destructor must not block. If it throws, the connection is cut, so that
	 * the client sees an incomplete answer. Without a length it is sent in chunks. */
	std::shared_ptr<files::Source> source{};
	std::optional<uint64_t> source_length{};
	std::vector<std::pair<std::string, std::string>> headers{};
	/* For logs and metrics: the route's pattern ("/collections/{collection_name}"), "" when none matched. */
	std::string_view endpoint{};
	std::string collection{}; /* that the route's path names; "" for none */
};

/* For logs and metrics. HEAD counts as GET. */
std::string_view method_name(Method method);

/* "Not Found" for 404; "Status" for one that we never send. */
std::string_view status_text(unsigned status);

using Handler = std::function<Response(const Request &)>;

/* How long an update may wait until it begins; unset for other requests. Does not block. */
using UpdatePatience = std::function<std::optional<std::chrono::seconds>(const Request &)>;

/* Sees the head of a request whose body is multipart or beyond the size limit, before any of the body
 * is read. It refuses the request, or gives the file that takes the body without a limit. A null file
 * means an ordinary body. `length` is unset for a chunked body. It may block, and does not throw. */
using UploadDecision = std::variant<std::shared_ptr<files::File>, Response>;
using UploadGate = std::function<UploadDecision(const Request &head, std::optional<uint64_t> length)>;

} /* namespace vecext::api::http */
