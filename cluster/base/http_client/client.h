/*
 * client.h: HTTP and HTTPS requests to other servers, on libcurl. Bodies are streamed both ways.
 *
 * Redirects are not followed here. The usual proxy variables apply.
 */
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/files/bytes.h"
#include "model/deadline.h"
#include "model/error.h"

namespace vecext::http_client {

/* Paths of PEM files; "" for none. The system's authorities are always trusted. */
struct Certificates {
	std::string authority, certificate, key;
};

/* Signature Version 4. libcurl 7.88 signs the URL as it is. So its path must be encoded by
 * percent_encoded(), and its query sorted, with a "=" after every name. */
struct AwsSigner {
	std::string region, service, access_key, secret_key;
};

struct Request {
	std::string method = "GET"; /* not HEAD: a body is expected */
	std::string url;
	std::vector<std::string> headers{}; /* "name: value" */
	files::BytesPtr body{};
	std::optional<AwsSigner> signer{};
	std::chrono::seconds timeout{0};         /* for all of it; 0 for none */
	model::Deadline deadline{};              /* its flag acts as `stop` does */
	const std::atomic<bool> *stop = nullptr; /* ends the request within a second */
	bool avoids_proxy = false;
	bool is_own_probe = false; /* to this node and without secrets: no proxy, and any certificate will do */
};

struct Response {
	long status = 0;
	std::map<std::string, std::string> headers; /* names in lower case */
	std::string redirect;                       /* the absolute URL that a 3xx names */

	bool is_success() const { return status >= 200 && status < 300; }
	std::string header(const std::string &name) const; /* "" when absent */
};

struct Answer {
	Response head;
	std::string body;
};

/* The connection failed or went silent for a minute. Another attempt may succeed. */
class TransferError : public model::Error {
public:
	explicit TransferError(const std::string &text) : Error(model::ErrorKind::kInternal, text) {}
};

class TimeoutError : public TransferError {
public:
	using TransferError::TransferError;
};

/* Keeps its connections between requests. For one thread at a time. */
class Client {
public:
	explicit Client(Certificates certificates = {});

	/* `receive` gets each part of the body. What it throws ends the request. */
	using Receiver = std::function<void(const Response &, std::string_view)>;
	Response send(const Request &request, const Receiver &receive);

	/* For a body that fits into memory. Throws kInternal for a larger one. */
	Answer ask(const Request &request, size_t most_bytes);

private:
	std::unique_ptr<void, void (*)(void *)> handle_;
	Certificates certificates_;
};

struct Url {
	std::string scheme; /* in lower case */
	std::string origin; /* scheme, host and port */
	std::string path;   /* decoded */

	std::string shown() const { return origin + path; } /* without the password and the query, which may be secret */
};

/* Unset unless it is an absolute URL. Blanks and other letters than ASCII may stand in its path. */
std::optional<Url> parse_url(const std::string &text);

/* All but RFC 3986's unreserved characters. */
std::string percent_encoded(std::string_view text);

} /* namespace vecext::http_client */
