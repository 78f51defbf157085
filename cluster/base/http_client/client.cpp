/*
 * client.cpp: see client.h.
 */
#include "base/http_client/client.h"

#include <curl/curl.h>
#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <exception>

#include "model/text.h"
#include "vecext/system_authorities.h"

namespace vecext::http_client {

namespace {

constexpr long kConnectSeconds = 30, kSilenceSeconds = 60, kTransferBufferBytes = 256 << 10;

using UrlHandle = std::unique_ptr<CURLU, void (*)(CURLU *)>;

/* Null for what is no URL. */
UrlHandle url_handle(const std::string &text)
{
	UrlHandle url(curl_url(), curl_url_cleanup);
	constexpr unsigned flags = CURLU_NON_SUPPORT_SCHEME | CURLU_ALLOW_SPACE | CURLU_PATH_AS_IS;
	if (url &&
		(text.find('\0') != std::string::npos || curl_url_set(url.get(), CURLUPART_URL, text.c_str(), flags) != 0))
		url.reset();
	return url;
}

std::optional<std::string> url_part(CURLU *url, CURLUPart part, unsigned flags = 0)
{
	char *text = nullptr;
	if (curl_url_get(url, part, &text, flags) != CURLUE_OK)
		return std::nullopt;
	const std::unique_ptr<char, void (*)(void *)> owner(text, curl_free);
	return text;
}

/* As a browser sends what somebody typed. */
std::string sendable(const std::string &url)
{
	const size_t path_at = url.find('/', url.find("://") + 3);
	std::string out = url.substr(0, path_at);
	for (const unsigned char c : std::string_view(url).substr(out.size()))
		out += c == ' ' || c >= 0x80 ? fmt::format("%{:02X}", c) : std::string(1, static_cast<char>(c));
	return out;
}

/* One request's side of libcurl's callbacks, through which no exception may pass. */
struct Exchange {
	CURL *handle;
	const Request &request;
	const Client::Receiver &receive;
	Response response{};
	uint64_t sent = 0;
	std::exception_ptr failure{};

	template <class Work> static size_t guarded(void *self, size_t when_failed, const Work &work)
	{
		Exchange &exchange = *static_cast<Exchange *>(self);
		try {
			return work(exchange);
		} catch (...) {
			exchange.failure = std::current_exception();
			return when_failed;
		}
	}

	static size_t on_header(char *bytes, size_t, size_t count, void *self)
	{
		return guarded(self, 0, [&](Exchange &exchange) {
			exchange.take_header({bytes, count});
			return count;
		});
	}

	static size_t on_body(char *bytes, size_t, size_t count, void *self)
	{
		return guarded(self, 0, [&](Exchange &exchange) {
			exchange.receive(exchange.response, {bytes, count});
			return count;
		});
	}

	static size_t on_upload(char *buffer, size_t, size_t room, void *self)
	{
		return guarded(self, CURL_READFUNC_ABORT, [&](Exchange &exchange) {
			const size_t count = std::min<uint64_t>(room, exchange.request.body->size() - exchange.sent);
			exchange.request.body->read(exchange.sent, {buffer, count});
			exchange.sent += count;
			return count;
		});
	}

	static int on_progress(void *self, curl_off_t, curl_off_t, curl_off_t, curl_off_t)
	{
		const Request &asked = static_cast<Exchange *>(self)->request;
		return (asked.stop && *asked.stop) || asked.deadline.is_over() ? 1 : 0;
	}

	void take_header(std::string_view line)
	{
		constexpr size_t most_headers = 200;
		if (line.starts_with("HTTP/"))
			response.headers.clear();
		curl_easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &response.status);
		const size_t colon = line.find(':'), begin = line.find_first_not_of(" \t\r\n", colon + 1);
		if (colon == std::string_view::npos || begin == std::string_view::npos ||
			response.headers.size() > most_headers)
			return;
		response.headers[model::lower_case(line.substr(0, colon))] =
			line.substr(begin, line.find_last_not_of(" \t\r\n") + 1 - begin);
	}
};

void set_callbacks(Exchange *exchange)
{
	CURL *handle = exchange->handle;
	curl_easy_setopt(handle, CURLOPT_HEADERFUNCTION, Exchange::on_header);
	curl_easy_setopt(handle, CURLOPT_WRITEFUNCTION, Exchange::on_body);
	curl_easy_setopt(handle, CURLOPT_READFUNCTION, Exchange::on_upload);
	curl_easy_setopt(handle, CURLOPT_XFERINFOFUNCTION, Exchange::on_progress);
	for (const CURLoption data : {CURLOPT_HEADERDATA, CURLOPT_WRITEDATA, CURLOPT_READDATA, CURLOPT_XFERINFODATA})
		curl_easy_setopt(handle, data, exchange);
	curl_easy_setopt(handle, CURLOPT_NOPROGRESS, 0L);
}

void find_system_authorities(CURL *handle)
{
	const char *built_in = nullptr;
	curl_easy_getinfo(handle, CURLINFO_CAINFO, &built_in);
	if (const char *file = substitute_authorities(built_in))
		curl_easy_setopt(handle, CURLOPT_CAINFO, file);
}

void set_connection(CURL *handle, const Certificates &certificates)
{
	curl_easy_setopt(handle, CURLOPT_PROTOCOLS_STR, "http,https");
	curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(handle, CURLOPT_PATH_AS_IS, 1L);
	curl_easy_setopt(handle, CURLOPT_USERAGENT, "vecextd");
	curl_easy_setopt(handle, CURLOPT_CONNECTTIMEOUT, kConnectSeconds);
	curl_easy_setopt(handle, CURLOPT_LOW_SPEED_LIMIT, 1L);
	curl_easy_setopt(handle, CURLOPT_LOW_SPEED_TIME, kSilenceSeconds);
	curl_easy_setopt(handle, CURLOPT_BUFFERSIZE, kTransferBufferBytes);
	curl_easy_setopt(handle, CURLOPT_UPLOAD_BUFFERSIZE, kTransferBufferBytes);
	if (!certificates.authority.empty()) /* the system's stay in force through CURLOPT_CAPATH */
		curl_easy_setopt(handle, CURLOPT_CAINFO, certificates.authority.c_str());
	else
		find_system_authorities(handle);
	if (!certificates.certificate.empty()) {
		curl_easy_setopt(handle, CURLOPT_SSLCERT, certificates.certificate.c_str());
		curl_easy_setopt(handle, CURLOPT_SSLKEY, certificates.key.c_str());
	}
}

/* 0 for none. */
long timeout_ms(const Request &request)
{
	using std::chrono::milliseconds;
	const milliseconds own = request.timeout;
	if (request.deadline.time == model::kNoDeadline.time)
		return own.count();
	const auto left = std::chrono::ceil<milliseconds>(request.deadline.time - std::chrono::steady_clock::now());
	return std::clamp<long>(left.count(), 1, own.count() > 0 ? own.count() : INT32_MAX);
}

void set_request(CURL *handle, const Request &request)
{
	curl_easy_setopt(handle, CURLOPT_URL, sendable(request.url).c_str());
	curl_easy_setopt(handle, CURLOPT_CUSTOMREQUEST, request.method.c_str());
	curl_easy_setopt(handle, CURLOPT_TIMEOUT_MS, timeout_ms(request));
	if (request.timeout.count() > 0) /* a model may be silent for longer than a minute */
		curl_easy_setopt(handle, CURLOPT_LOW_SPEED_TIME, 0L);
	if (request.avoids_proxy || request.is_own_probe)
		curl_easy_setopt(handle, CURLOPT_PROXY, "");
	if (request.is_own_probe) {
		curl_easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, 0L);
		curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
	}
	if (request.body) {
		curl_easy_setopt(handle, CURLOPT_UPLOAD, 1L);
		curl_easy_setopt(handle, CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(request.body->size()));
	}
	if (const std::optional<AwsSigner> &signer = request.signer) {
		curl_easy_setopt(handle, CURLOPT_AWS_SIGV4, ("aws:amz:" + signer->region + ":" + signer->service).c_str());
		curl_easy_setopt(handle, CURLOPT_USERNAME, signer->access_key.c_str());
		curl_easy_setopt(handle, CURLOPT_PASSWORD, signer->secret_key.c_str());
	}
}

using HeaderList = std::unique_ptr<curl_slist, void (*)(curl_slist *)>;

HeaderList header_list(const std::vector<std::string> &headers)
{
	HeaderList list(nullptr, curl_slist_free_all);
	for (const std::string &header : headers) {
		if (std::any_of(header.begin(), header.end(), [](unsigned char c) { return std::iscntrl(c); }))
			throw model::wrong_input("the value for the header " + header.substr(0, header.find(':')) +
									 " has a control character");
		curl_slist *longer = curl_slist_append(list.get(), header.c_str());
		if (!longer)
			throw std::bad_alloc();
		if (!list)
			list.reset(longer);
	}
	return list;
}

bool may_pass(CURLcode code)
{
	constexpr CURLcode passing[] = {
		CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_CONNECT, CURLE_PARTIAL_FILE, CURLE_GOT_NOTHING,     CURLE_SEND_ERROR,
		CURLE_RECV_ERROR,           CURLE_HTTP2,           CURLE_HTTP2_STREAM, CURLE_SEND_FAIL_REWIND};
	return std::find(std::begin(passing), std::end(passing), code) != std::end(passing);
}

} /* namespace */

std::string Response::header(const std::string &name) const
{
	const auto found = headers.find(name);
	return found == headers.end() ? "" : found->second;
}

Client::Client(Certificates certificates) : handle_(nullptr, curl_easy_cleanup), certificates_(std::move(certificates))
{
	static const CURLcode started = curl_global_init(CURL_GLOBAL_DEFAULT);
	if (started == CURLE_OK)
		handle_.reset(curl_easy_init());
	if (!handle_)
		throw model::internal("libcurl cannot start");
}

Response Client::send(const Request &request, const Receiver &receive)
{
	CURL *handle = handle_.get();
	Exchange exchange{handle, request, receive};
	const HeaderList headers = header_list(request.headers);
	set_connection(handle, certificates_);
	set_request(handle, request);
	set_callbacks(&exchange);
	curl_easy_setopt(handle, CURLOPT_HTTPHEADER, headers.get());
	const CURLcode code = curl_easy_perform(handle);
	if (char *target = nullptr; curl_easy_getinfo(handle, CURLINFO_REDIRECT_URL, &target) == CURLE_OK && target)
		exchange.response.redirect = target;
	curl_easy_reset(handle);
	if (exchange.failure)
		std::rethrow_exception(exchange.failure);
	if (code == CURLE_OK)
		return std::move(exchange.response);
	const std::string text = fmt::format("{} {} failed: {}", request.method,
										 parse_url(request.url).value_or(Url{}).shown(), curl_easy_strerror(code));
	if (code == CURLE_OPERATION_TIMEDOUT)
		throw TimeoutError(text);
	if (may_pass(code))
		throw TransferError(text);
	throw model::internal(text);
}

Answer Client::ask(const Request &request, size_t most_bytes)
{
	Answer answer;
	answer.head = send(request, [&](const Response &, std::string_view bytes) {
		if (answer.body.append(bytes).size() > most_bytes)
			throw model::internal(fmt::format("an answer of {} has more than {} bytes",
											  parse_url(request.url).value_or(Url{}).origin, most_bytes));
	});
	return answer;
}

std::optional<Url> parse_url(const std::string &text)
{
	const UrlHandle handle = url_handle(text);
	const auto path = handle ? url_part(handle.get(), CURLUPART_PATH, CURLU_URLDECODE) : std::nullopt;
	if (!path)
		return std::nullopt;
	Url url{url_part(handle.get(), CURLUPART_SCHEME).value_or(""), "", *path};
	url.origin = url.scheme + "://" + url_part(handle.get(), CURLUPART_HOST).value_or("");
	if (const std::optional<std::string> port = url_part(handle.get(), CURLUPART_PORT, CURLU_NO_DEFAULT_PORT))
		url.origin += ":" + *port;
	return url;
}

std::string percent_encoded(std::string_view text)
{
	std::string encoded;
	for (const unsigned char c : text)
		if (std::isalnum(c) || c == '-' || c == '.' || c == '_' || c == '~')
			encoded += static_cast<char>(c);
		else
			encoded += fmt::format("%{:02X}", c);
	return encoded;
}

} /* namespace vecext::http_client */
