/*
 * endpoint.h: one URL of an inference service, with its connections and retries. For many threads.
 *
 * Errors go to clients, so they name the model, but neither the URL nor the key. The log has the URL.
 */
#pragma once

#include <mutex>

#include "base/http_client/client.h"

namespace vecext::inference {

class Endpoint {
public:
	struct Options {
		std::string url;
		std::vector<std::string> headers;
		std::string secret;           /* is cut out of the service's messages */
		std::chrono::seconds timeout; /* of one attempt */
		unsigned retries;
		const std::atomic<bool> *stop; /* outlives the endpoint */
	};

	explicit Endpoint(Options options);

	/* Returns the body of a success. Throws model::Error: kInference if the service refuses the
	 * input, or kRateLimited, kTimeout or kInternal. */
	std::string post(std::string json, const std::string &model_name, model::Deadline deadline);

private:
	http_client::Answer send_with_retries(const http_client::Request &request);
	http_client::Answer send_once(const http_client::Request &request);
	model::Error refusal(const http_client::Answer &answer, const std::string &service) const;

	Options options_;
	std::mutex mutex_;
	std::vector<http_client::Client> idle_; /* a new connection would cost each search a TLS handshake */
};

} /* namespace vecext::inference */
