/*
 * transport.cpp: see transport.h.
 */
#include "foreign/http/transport.h"

#include <curl/curl.h>
#include <strings.h>

#include <csignal>
#include <string>

#include "vecext/system_authorities.h"

#include "pg/compat.h"

namespace vecext::foreign {

namespace {

constexpr long kConnectSeconds = 3;
constexpr long kIdleSeconds = 2; /* well before the server closes a connection, which could meet a write */
constexpr int kMomentMilliseconds = 100;

struct CurlSession {
	CURLM *multi = nullptr;
	CURL *easy = nullptr;
	curl_slist *headers = nullptr;
	bool is_running = false;
	std::string_view unsent;
	std::string received;
	char error[CURL_ERROR_SIZE] = "";
	HttpOutcome outcome{};
} session;

size_t on_body(char *bytes, size_t, size_t size, void *)
{
	try {
		session.received.append(bytes, size);
		return size;
	} catch (const std::exception &) {
		return 0;
	}
}

size_t on_header(char *line, size_t, size_t size, void *)
{
	constexpr std::string_view kName = "x-sqlstate: ";
	if (size > kName.size() && strncasecmp(line, kName.data(), kName.size()) == 0)
		std::string_view(line, size).copy(session.outcome.sqlstate, sizeof(HttpOutcome::sqlstate) - 1, kName.size());
	return size;
}

/* libcurl repeats a request whose connection has died, unless it cannot rewind the body. */
size_t on_room(char *room, size_t, size_t size, void *)
{
	const size_t count = session.unsent.copy(room, size);
	session.unsent.remove_prefix(count);
	session.outcome.was_sent = true;
	return count;
}

void set_body(const HttpRequest &request)
{
	if (request.body.empty())
		return;
	session.unsent = request.body;
	curl_easy_setopt(session.easy, CURLOPT_POST, 1L);
	curl_easy_setopt(session.easy, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
	if (request.is_repeatable)
		curl_easy_setopt(session.easy, CURLOPT_POSTFIELDS, request.body.data());
	else
		curl_easy_setopt(session.easy, CURLOPT_READFUNCTION, on_room);
}

/* Null for libcurl's own file. Before 7.84, libcurl does not name that, but no such version is bundled. */
const char *authorities_for(const HttpRequest &request)
{
	if (request.ca_file || strncasecmp(request.url, "https:", strlen("https:")) != 0)
		return request.ca_file;
	const char *built_in = nullptr;
#if LIBCURL_VERSION_NUM >= 0x075400
	curl_easy_getinfo(session.easy, CURLINFO_CAINFO, &built_in);
#endif
	return substitute_authorities(built_in);
}

void begin_exchange(const HttpRequest &request)
{
	session.outcome = {0, "libcurl cannot start", "", false};
	session.error[0] = '\0';
	CURL *const easy = session.easy = session.easy ? session.easy : curl_easy_init();
	session.multi = session.multi ? session.multi : curl_multi_init();
	if (!easy || !session.multi)
		return;
	curl_easy_reset(easy);
	const char *type = request.is_json ? "Content-Type: application/json" : "Content-Type: application/octet-stream";
	for (const char *header : {type, "Expect:", request.key_header})
		if (header)
			session.headers = curl_slist_append(session.headers, header);
	const std::pair<CURLoption, const char *> texts[] = {{CURLOPT_URL, request.url},
														 {CURLOPT_CUSTOMREQUEST, request.method},
														 {CURLOPT_PROXY, ""},
														 {CURLOPT_UNIX_SOCKET_PATH, request.socket},
														 {CURLOPT_CAINFO, authorities_for(request)},
														 {CURLOPT_SSLCERT, request.cert_file},
														 {CURLOPT_SSLKEY, request.key_file}};
	for (const auto &[option, text] : texts)
		if (text && curl_easy_setopt(easy, option, text) != CURLE_OK)
			return;
	const std::pair<CURLoption, long> numbers[] = {{CURLOPT_NOSIGNAL, 1},
												   {CURLOPT_PATH_AS_IS, 1},
												   {CURLOPT_TCP_KEEPALIVE, 1},
												   {CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1},
												   {CURLOPT_CONNECTTIMEOUT, kConnectSeconds},
												   {CURLOPT_TIMEOUT, request.seconds},
												   {CURLOPT_MAXAGE_CONN, kIdleSeconds}};
	for (const auto &[option, number] : numbers)
		curl_easy_setopt(easy, option, number);
	curl_easy_setopt(easy, CURLOPT_HTTPHEADER, session.headers);
	curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, session.error);
	curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_body);
	curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, on_header);
	set_body(request);
	session.is_running = curl_multi_add_handle(session.multi, easy) == CURLM_OK;
}

/* libcurl may start a thread to resolve a name. That thread must not run PostgreSQL's signal handlers. */
CURLMcode perform_without_signals(int *running)
{
	sigset_t all, before;
	sigfillset(&all);
	pthread_sigmask(SIG_BLOCK, &all, &before);
	const CURLMcode code = curl_multi_perform(session.multi, running);
	pthread_sigmask(SIG_SETMASK, &before, nullptr);
	return code;
}

const HttpOutcome *advance_exchange()
{
	HttpOutcome *outcome = &session.outcome;
	if (!session.is_running)
		return outcome;
	int count = 0;
	const CURLMcode code = perform_without_signals(&count);
	if (code == CURLM_OK && count > 0) {
		curl_multi_poll(session.multi, nullptr, 0, kMomentMilliseconds, nullptr);
		return nullptr;
	}
	const CURLMsg *done = curl_multi_info_read(session.multi, &count);
	if (!done) {
		outcome->body = curl_multi_strerror(code);
	} else if (done->data.result != CURLE_OK) {
		outcome->body = session.error[0] ? session.error : curl_easy_strerror(done->data.result);
	} else {
		curl_easy_getinfo(session.easy, CURLINFO_RESPONSE_CODE, &outcome->status);
		outcome->body = session.received;
	}
	return outcome;
}

void end_exchange()
{
	if (session.is_running)
		curl_multi_remove_handle(session.multi, session.easy);
	session.is_running = false;
	curl_slist_free_all(session.headers);
	session.headers = nullptr;
	std::string().swap(session.received);
}

constexpr Transport kTransport = {begin_exchange, advance_exchange, end_exchange};

} /* namespace */

} /* namespace vecext::foreign */

extern "C" {
PG_MODULE_MAGIC;

PGDLLEXPORT const vecext::foreign::Transport *vecext_transport_1()
{
	return &vecext::foreign::kTransport;
}
}
