/*
 * s3_account.cpp: see s3_account.h. No error quotes an answer, which may hold keys.
 */
#include "snapshot/store/s3_account.h"

#include <pugixml.hpp>
#include <simdjson.h>
#include <spdlog/spdlog.h>

#include <ctime>
#include <fstream>

#include "base/http_client/retries.h"
#include "snapshot/refusals.h"

namespace vecext::snapshot {

namespace {

constexpr std::chrono::seconds kRenewalMargin{300}, kRenewalPause{10};
constexpr std::chrono::seconds kInstanceTimeout{2},
	kRoleTimeout{10}; /* outside EC2, the first often passes in silence */
constexpr size_t kMaxRoleAnswerBytes = 1 << 20;

/* Kubernetes rotates the file behind a symbolic link, so it is read each time. */
std::string token_in_file(const std::string &path)
{
	std::string token;
	if (std::ifstream file(path); !std::getline(file, token))
		throw model::internal("the token file " + path + " is empty or cannot be read");
	return std::string(model::trimmed(token, " \t\r"));
}

std::string ask_role_service(const http_client::Request &request)
{
	http_client::Answer answer = http_client::Client().ask(request, kMaxRoleAnswerBytes);
	if (answer.head.is_success())
		return std::move(answer.body);
	pugi::xml_document failure;
	failure.load_string(answer.body.c_str());
	const std::string_view code = failure.child("ErrorResponse").child("Error").child_value("Code");
	const std::string text = fmt::format("{} answered with status {} {}",
										 http_client::parse_url(request.url).value_or(http_client::Url{}).origin,
										 answer.head.status, printable(code));
	if (http_client::is_passing_status(answer.head.status) || code == "Throttling" || code == "IDPCommunicationError")
		throw http_client::TransferError(text);
	throw model::internal(text);
}

S3Keys keys_in_json(const std::string &json)
{
	simdjson::dom::parser parser;
	const auto root = parser.parse(json);
	const auto text = [&](const char *name) { return root[name].is_string() ? root[name].get_c_str().value() : ""; };
	return {text("AccessKeyId"), text("SecretAccessKey"), text("Token"), aws_time(text("Expiration"))};
}

S3Keys web_identity_keys(const config::S3Role &role, const std::atomic<bool> *stop)
{
	using http_client::percent_encoded;
	const std::string form = fmt::format(
		"Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn={}&RoleSessionName={}&WebIdentityToken={}",
		percent_encoded(role.arn), percent_encoded(role.session_name), percent_encoded(token_in_file(role.token_file)));
	const std::string xml = ask_role_service({.method = "POST",
											  .url = role.url,
											  .headers = {"Content-Type: application/x-www-form-urlencoded", "Expect:"},
											  .body = files::bytes_of(form),
											  .timeout = kRoleTimeout,
											  .stop = stop});
	pugi::xml_document document;
	document.load_string(xml.c_str());
	const pugi::xml_node keys = document.first_child().child("AssumeRoleWithWebIdentityResult").child("Credentials");
	return {keys.child_value("AccessKeyId"), keys.child_value("SecretAccessKey"), keys.child_value("SessionToken"),
			aws_time(keys.child_value("Expiration"))};
}

S3Keys container_keys(const config::S3Role &role, const std::atomic<bool> *stop)
{
	http_client::Request request{.url = role.url, .timeout = kRoleTimeout, .stop = stop, .avoids_proxy = true};
	if (const std::string token = role.token_file.empty() ? role.token : token_in_file(role.token_file); !token.empty())
		request.headers.push_back("Authorization: " + token);
	return keys_in_json(ask_role_service(request));
}

/* Version 2 of EC2's metadata service: a session, then the role's name, then its keys. */
S3Keys instance_keys(const config::S3Role &role, const std::atomic<bool> *stop)
{
	const auto ask = [&](const std::string &method, const std::string &path, const std::string &header) {
		return ask_role_service({.method = method,
								 .url = role.url + path,
								 .headers = {header, "Expect:"},
								 .body = method == "PUT" ? files::bytes_of("") : nullptr,
								 .timeout = kInstanceTimeout,
								 .stop = stop,
								 .avoids_proxy = true});
	};
	std::string session = "X-aws-ec2-metadata-token: ";
	try {
		session += ask("PUT", "/latest/api/token", "X-aws-ec2-metadata-token-ttl-seconds: 60");
	} catch (const http_client::TimeoutError &error) {
		throw http_client::TimeoutError(
			model::bare_text(error) + ". A container on EC2 needs a hop limit of 2 in the instance's metadata options");
	}
	const std::string roles = "/latest/meta-data/iam/security-credentials/", names = ask("GET", roles, session);
	return keys_in_json(ask("GET", roles + names.substr(0, names.find_first_of("\r\n")), session));
}

S3Keys role_keys(const config::S3Role &role, const std::atomic<bool> *stop)
{
	const std::string context = "S3 has no access_key, and a role's keys cannot be fetched: ";
	try {
		S3Keys keys = role.kind == config::S3Role::kWebIdentity ? web_identity_keys(role, stop)
					  : role.kind == config::S3Role::kContainer ? container_keys(role, stop)
																: instance_keys(role, stop);
		if (keys.access_key.empty() || keys.secret_key.empty())
			throw model::internal("the answer has no keys");
		return keys;
	} catch (const http_client::TransferError &error) {
		throw http_client::TransferError(context + model::bare_text(error));
	} catch (const model::Error &error) {
		throw model::internal(context + model::bare_text(error));
	}
}

} /* namespace */

S3Keys S3Account::keys(const std::atomic<bool> *stop)
{
	if (settings_.role.kind == config::S3Role::kNone)
		return {settings_.access_key, settings_.secret_key, settings_.session_token};
	const auto now = std::chrono::system_clock::now();
	std::unique_lock lock(mutex_);
	S3Keys current = held_;
	if (now < std::min(renewal_, current.expiry))
		return current;
	renewal_ = now + kRenewalPause;
	lock.unlock();
	try {
		current = role_keys(settings_.role, stop);
	} catch (const model::Error &error) {
		if (now >= current.expiry)
			throw;
		spdlog::warn("the former keys stay in use: {}", model::bare_text(error));
		return current;
	}
	lock.lock();
	held_ = current;
	renewal_ = current.expiry - kRenewalMargin;
	return current;
}

void S3Account::forget_keys()
{
	const std::lock_guard lock(mutex_);
	held_ = {};
}

std::chrono::system_clock::time_point aws_time(const char *iso)
{
	constexpr std::time_t kLatest = std::time_t{1} << 33; /* the clock's nanoseconds end soon after it */
	std::tm parts{};
	const std::time_t seconds = strptime(iso, "%Y-%m-%dT%H:%M:%S", &parts) ? timegm(&parts) : 0;
	return std::chrono::system_clock::from_time_t(std::clamp<std::time_t>(seconds, 0, kLatest));
}

} /* namespace vecext::snapshot */
