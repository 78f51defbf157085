/*
 * fetch.cpp: see fetch.h.
 */
#include "base/http_client/fetch.h"

#include <fmt/core.h>

#include <cstdlib>
#include <utility>

#include "base/http_client/retries.h"

namespace vecext::http_client {

namespace {

constexpr int kMaxRedirects = 10;

class Fetcher {
public:
	Fetcher(const Fetch &wanted, files::File *into)
		: wanted_(wanted), origin_(parse_url(wanted.url).value_or(Url{}).origin), client_(wanted.certificates),
		  file_(into), retries_(model::kNoDeadline, pauses(), wanted.stop)
	{
	}

	void run()
	{
		for (;;) {
			try {
				const long status = follow_redirects();
				if (status == 200 || (status == 206 && file_->size() == total_))
					return;
				if ((status != 206 && !is_passing_status(status)) || !retries_.pause())
					throw model::bad_request(fmt::format("Failed to download the snapshot from {}: status {}",
														 parse_url(wanted_.url).value_or(Url{}).shown(), status));
			} catch (const TransferError &) {
				if (!retries_.pause())
					throw;
			}
		}
	}

private:
	long follow_redirects()
	{
		std::string url = wanted_.url;
		for (int redirects = 0;; redirects++) {
			const Response response = get(url);
			if (response.redirect.empty() || redirects == kMaxRedirects)
				return response.status;
			url = response.redirect;
		}
	}

	Response get(const std::string &url)
	{
		Request request{.url = url, .stop = wanted_.stop};
		if (parse_url(url).value_or(Url{}).origin == origin_)
			request.headers = wanted_.secret_headers;
		if (!validator_.empty() && file_->size() > 0 && file_->size() < total_) {
			request.headers.push_back(fmt::format("Range: bytes={}-", file_->size()));
			request.headers.push_back("If-Range: " + validator_);
		}
		bool has_begun = false;
		const auto receive = [&](const Response &response, std::string_view bytes) {
			if (response.status != 200 && response.status != 206)
				return;
			if (!std::exchange(has_begun, true))
				begin_body(response);
			store(bytes);
		};
		Response response = client_.send(request, receive);
		receive(response, "");
		return response;
	}

	void begin_body(const Response &response)
	{
		if (response.status == 206) {
			if (!response.header("content-range").starts_with(fmt::format("bytes {}-", file_->size())))
				throw model::bad_request("Failed to download the snapshot: the server sent another range than asked");
			return;
		}
		file_->rewind();
		total_ = std::strtoull(response.header("content-length").c_str(), nullptr, 10);
		validator_ = response.header("etag");
		if (validator_.empty() || validator_.starts_with("W/"))
			validator_ = response.header("last-modified");
	}

	void store(std::string_view bytes)
	{
		wanted_.on_progress(file_->size(), total_);
		file_->append(bytes);
		if (file_->size() > furthest_ && !validator_.empty())
			retries_.note_progress();
		furthest_ = std::max(furthest_, file_->size());
	}

	const Fetch &wanted_;
	const std::string origin_;
	Client client_;
	files::File *const file_;
	scheduling::Retries retries_;
	std::string validator_; /* names the version of which file_ is a part; "" if the server gave none */
	uint64_t total_ = 0, furthest_ = 0;
};

} /* namespace */

void fetch(const Fetch &wanted, files::File *into)
{
	Fetcher(wanted, into).run();
}

} /* namespace vecext::http_client */
