/*
 * router_test.cpp: what is said of paths and query strings before a handler sees them,
 * and what listings show.
 */
#include <gtest/gtest.h>

#include "api/common/alias_access.h"
#include "api/rest/parameters.h"
#include "api/rest/route.h"
#include "model/usage.h"

namespace vecext::api::rest {
namespace {

using auth::Access;
using auth::CollectionAccess;
using http::Method;

/* A route that reads its query string as reads do and answers its collection's name. */
Router router()
{
	const auto answer = [](const Call &call) -> Answer {
		read_params(call);
		return {Answer::kBare, call.path("collection_name"), 200, "text/plain"};
	};
	return {{{Method::kPost, "/collections/{collection_name}/points/scroll", auth::Need::kRead, answer}},
			std::make_shared<auth::Authenticator>(auth::Keys(), nullptr)};
}

http::Response scroll(const std::string &collection, const std::string &query = "", Method method = Method::kPost)
{
	http::Request request;
	request.method = method;
	request.path = "/collections/" + collection + "/points/scroll";
	request.query = query;
	return router().handle(request);
}

void expect_error(const http::Response &response, unsigned status, const std::string &text)
{
	EXPECT_EQ(response.status, status);
	EXPECT_EQ(response.body.substr(0, response.body.find("\"},\"time\":")), R"({"status":{"error":")" + text);
}

TEST(Router, KnowsAPathByItsMethodToo)
{
	EXPECT_EQ(scroll("a%20b").body, "a b");
	const http::Response other = scroll("a", "", Method::kPut);
	EXPECT_EQ(other.status, 404u);
	EXPECT_EQ(other.body, "");
}

TEST(Router, GivesTheRestOfAPathToALastParameter)
{
	const auto echo = [](const Call &call) -> Answer {
		return {Answer::kBare, call.path("site") + " " + call.path("file"), 200, "text/plain"};
	};
	const Router pages({{Method::kGet, "/pages/{site}/{file...}", auth::Need::kNothing, echo}},
					   std::make_shared<auth::Authenticator>(auth::Keys(), nullptr));
	const auto get = [&](const std::string &path) {
		http::Request request;
		request.path = path;
		return pages.handle(request);
	};
	EXPECT_EQ(get("/pages/s/a").body, "s a");
	EXPECT_EQ(get("/pages/s/a%20b//c/d.js/").body, "s a b//c/d.js");
	for (const char *path : {"", "/", "/pages/s", "/pages/s/", "/pages/s//a", "/other/s/a/b"})
		EXPECT_EQ(get(path).status, 404u) << path;
}

TEST(Router, AddsUpTheTokensOfOneRequest)
{
	const auto embed = [](const Call &) {
		model::RequestUsage::report_tokens("mine", 3);
		model::RequestUsage::report_tokens("mine", 4);
		model::RequestUsage::report_tokens("silent", 0);
		return Answer{Answer::kResult, "true"};
	};
	const Router embedding({{Method::kGet, "/", auth::Need::kNothing, embed}}, nullptr);
	http::Request request;
	request.path = "/";
	for (int i = 0; i < 2; i++)
		EXPECT_TRUE(
			embedding.handle(request).body.ends_with(R"("usage":{"inference":{"models":{"mine":{"tokens":7}}}}})"));
}

TEST(Router, BoundsTheNameOfAnyCollection)
{
	std::string name;
	for (int i = 0; i < 255; i++)
		name += "%C3%A4";
	EXPECT_EQ(scroll(name).status, 200u) << "characters, not bytes";
	expect_error(scroll(std::string(256, 'a')), 422,
				 "Validation error in path parameters: [collection_name: value \\\"" + std::string(256, 'a') +
					 "\\\" invalid, must be from 1 to 255 characters]");
}

TEST(Router, RefusesParametersOfReads)
{
	const std::string head = "Deserialize error in query parameters: ";
	EXPECT_EQ(scroll("a", "timeout=1&consistency=majority").status, 200u);
	EXPECT_EQ(scroll("a", "consistency=").status, 200u);
	expect_error(scroll("a", "timeout=0"), 400, head + "invalid value: integer `0`, expected a nonzero u64");
	for (const std::string value : {"0", "most"})
		expect_error(scroll("a", "consistency=" + value), 400,
					 head + "failed to deserialize read consistency query parameter value '" + value + "'");
}

TEST(Aliases, AreShownToWhoMaySeeBothNames)
{
	const model::AliasDescription alias{"alias", "collection"};
	const auto reader_of = [](std::initializer_list<const char *> names) {
		std::map<std::string, CollectionAccess> collections;
		for (const char *name : names)
			collections[name] = CollectionAccess::kRead;
		return Access::collections(collections);
	};
	EXPECT_TRUE(sees_alias(Access::read_only(), alias));
	EXPECT_TRUE(sees_alias(reader_of({"alias", "collection"}), alias));
	EXPECT_FALSE(sees_alias(reader_of({"alias"}), alias));
	EXPECT_FALSE(sees_alias(reader_of({"collection"}), alias));
}

} /* namespace */
} /* namespace vecext::api::rest */
