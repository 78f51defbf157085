/*
 * s3.cpp: see s3.h.
 */
#include "config/s3.h"

namespace vecext::config {

namespace {

/* Regions outside Amazon's main partition have their own domains. */
std::string amazon_endpoint(const std::string &service, const std::string &region)
{
	constexpr std::pair<const char *, const char *> kDomains[] = {
		{"cn-", "amazonaws.com.cn"},   {"eusc-", "amazonaws.eu"},      {"us-iso-", "c2s.ic.gov"},
		{"us-isob-", "sc2s.sgov.gov"}, {"us-isof-", "csp.hci.ic.gov"}, {"eu-isoe-", "cloud.adc-e.uk"}};
	const std::string start = "https://" + service + "." + region + ".";
	for (const auto &[prefix, domain] : kDomains)
		if (region.starts_with(prefix))
			return start + domain;
	return start + "amazonaws.com";
}

/* The first kind that the variables describe, in the order of Amazon's SDKs. */
S3Role s3_role(const char *const *environment, const std::string &region)
{
	const auto variable = [environment](const char *name, const std::string &otherwise = "") {
		const std::string value = variable_of(environment, name).value_or("");
		return value.empty() ? otherwise : value;
	};
	if (const std::string file = variable("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty())
		return {.kind = S3Role::kWebIdentity,
				.url = variable("AWS_ENDPOINT_URL_STS", variable("AWS_ENDPOINT_URL", amazon_endpoint("sts", region))),
				.token_file = file,
				.arn = variable("AWS_ROLE_ARN"),
				.session_name = variable("AWS_ROLE_SESSION_NAME", "vecextd")};
	const std::string path = variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
	std::string url =
		path.starts_with('/') ? "http://169.254.170.2" + path : variable("AWS_CONTAINER_CREDENTIALS_FULL_URI");
	if (!url.empty())
		return {S3Role::kContainer, url, variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
				variable("AWS_CONTAINER_AUTHORIZATION_TOKEN")};
	if (Reader::same_word(variable("AWS_EC2_METADATA_DISABLED"), "true"))
		return {};
	url = variable("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://169.254.169.254");
	return {S3Role::kInstance, url.substr(0, url.find_last_not_of('/') + 1)};
}

} /* namespace */

void read_s3(const Reader &reader, const char *const *environment, S3Settings &out)
{
	const auto read = [&](const char *key, std::string &value, std::initializer_list<const char *> variables) {
		reader.read(std::string("storage.snapshots_config.s3_config.") + key, value);
		const bool is_set = !value.empty();
		for (const char *name : variables)
			if (value.empty())
				value = variable_of(environment, name).value_or("");
		return is_set;
	};
	read("bucket", out.bucket, {});
	read("region", out.region, {"AWS_REGION", "AWS_DEFAULT_REGION"});
	read("endpoint_url", out.endpoint_url, {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL", "AWS_ENDPOINT"});
	read("secret_key", out.secret_key, {"AWS_SECRET_ACCESS_KEY"});
	if (!read("access_key", out.access_key, {"AWS_ACCESS_KEY_ID"}))
		out.session_token = variable_of(environment, "AWS_SESSION_TOKEN").value_or("");
	if (out.region.empty())
		out.region = "us-east-1";
	if (out.endpoint_url.empty())
		out.endpoint_url = amazon_endpoint("s3", out.region);
	if (out.access_key.empty() && out.secret_key.empty())
		out.role = s3_role(environment, out.region);
}

} /* namespace vecext::config */
