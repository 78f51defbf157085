/*
 * endpoint.cpp: see endpoint.h.
 */
#include "inference/endpoint.h"

#include <spdlog/spdlog.h>

#include "base/http_client/retries.h"
#include "inference/protocols.h"

namespace vecext::inference {

namespace {

constexpr size_t kMaxAnswerBytes = 256 << 20;

/* llama.cpp answers a text that is too long with 500. */
bool refuses_input(const http_client::Answer &answer)
{
	const long status = answer.head.status;
	return status == 400 || status == 413 || status == 422 ||
		   (status == 500 && complaint_in(answer.body, "").find("too large to process") != std::string::npos);
}

} /* namespace */

Endpoint::Endpoint(Options options) : options_(std::move(options))
{
	options_.headers.emplace_back("Content-Type: application/json");
	options_.headers.emplace_back("Expect:"); /* or libcurl waits for a 100 before each body */
}

std::string Endpoint::post(std::string json, const std::string &model_name, model::Deadline deadline)
{
	const std::string service = "The inference service of model `" + model_name + "`";
	http_client::Answer answer;
	try {
		answer = send_with_retries({.method = "POST",
									.url = options_.url,
									.headers = options_.headers,
									.body = files::bytes_of(std::move(json)),
									.timeout = options_.timeout,
									.deadline = deadline,
									.stop = options_.stop});
	} catch (const model::Error &error) {
		spdlog::warn("inference: {}", model::bare_text(error));
		if (deadline.is_over() || dynamic_cast<const http_client::TimeoutError *>(&error))
			throw model::Error(model::ErrorKind::kTimeout, service + " did not answer in time");
		throw model::internal(service + " gave no answer. The server's log has the reason");
	}
	if (!answer.head.is_success())
		throw refusal(answer, service);
	return std::move(answer.body);
}

http_client::Answer Endpoint::send_with_retries(const http_client::Request &request)
{
	for (scheduling::Retries retries(request.deadline, http_client::pauses(options_.retries), options_.stop);;) {
		try {
			http_client::Answer answer = send_once(request);
			if (!http_client::is_passing_status(answer.head.status) || refuses_input(answer) ||
				!retries.pause(http_client::retry_after(answer.head)))
				return answer;
		} catch (const http_client::TransferError &) {
			if (!retries.pause())
				throw;
		}
	}
}

http_client::Answer Endpoint::send_once(const http_client::Request &request)
{
	std::unique_lock lock(mutex_);
	if (idle_.empty())
		idle_.emplace_back();
	http_client::Client client = std::move(idle_.back());
	idle_.pop_back();
	lock.unlock();
	http_client::Answer answer = client.ask(request, kMaxAnswerBytes);
	lock.lock();
	idle_.push_back(std::move(client));
	return answer;
}

/* Only a complaint about the input is the client's business. Others may tell of the operator's account. */
model::Error Endpoint::refusal(const http_client::Answer &answer, const std::string &service) const
{
	const long status = answer.head.status;
	std::string complaint = complaint_in(answer.body, options_.secret);
	if (!complaint.empty())
		complaint.insert(0, ": ");
	if (refuses_input(answer))
		return {model::ErrorKind::kInference,
				fmt::format("{} refused the input with status {}{}", service, status, complaint)};
	spdlog::warn("inference: POST {} got status {}{}",
				 http_client::parse_url(options_.url).value_or(http_client::Url{}).shown(), status, complaint);
	if (status != 429)
		return model::internal(fmt::format("{} answered with status {}. The server's log has more", service, status));
	model::Error error(model::ErrorKind::kRateLimited,
					   service + " has too many requests. Try again later, or pass a longer `timeout`");
	error.retry_after_seconds = std::max(1.0, static_cast<double>(http_client::retry_after(answer.head).count()));
	return error;
}

} /* namespace vecext::inference */
