/*
 * health_check.cpp: see health_check.h.
 */
#include "health_check.h"

#include <stdexcept>

#include "address_file.h"
#include "base/http_client/client.h"

namespace vecext {

namespace {

constexpr std::chrono::seconds kHealthTimeout{4};

} /* namespace */

void check_health(const config::Settings &settings)
{
	const config::ServiceSettings &service = settings.service;
	const std::string url = local_url(service.host, service.http_port, service.enable_tls) + "/readyz";
	http_client::Certificates certificates;
	if (service.enable_tls && service.verify_https_client_certificate)
		certificates = {"", settings.tls.cert, settings.tls.key};
	std::string body;
	const http_client::Response response =
		http_client::Client(certificates)
			.send({.url = url, .timeout = kHealthTimeout, .is_own_probe = true},
				  [&](const http_client::Response &, std::string_view part) { body = part.substr(0, 200); });
	if (!response.is_success())
		throw std::runtime_error(url + " answers " + std::to_string(response.status) + ": " + body);
}

} /* namespace vecext */
