/*
 * auth_test.cpp: keys and tokens.
 */
#include <gtest/gtest.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <ctime>

#include "auth/authenticator.h"
#include "model/error.h"

namespace vecext::auth {
namespace {

constexpr char kKey[] = "the full key", kOther[] = "another full key", kReadOnly[] = "reader";

std::string base64(const std::string &bytes)
{
	std::string text(2 * bytes.size() + 5, '\0');
	text.resize(EVP_EncodeBlock(reinterpret_cast<unsigned char *>(text.data()),
								reinterpret_cast<const unsigned char *>(bytes.data()), static_cast<int>(bytes.size())));
	return text;
}

std::string base64url(const std::string &bytes)
{
	std::string text = base64(bytes);
	std::erase(text, '=');
	std::ranges::replace(text, '+', '-');
	std::ranges::replace(text, '/', '_');
	return text;
}

std::string with_signature(const std::string &parts, const std::string &key = kKey, const EVP_MD *hash = EVP_sha256())
{
	unsigned char digest[EVP_MAX_MD_SIZE];
	unsigned size = 0;
	HMAC(hash, key.data(), static_cast<int>(key.size()), reinterpret_cast<const unsigned char *>(parts.data()),
		 parts.size(), digest, &size);
	return parts + "." + base64url(std::string(digest, digest + size));
}

std::string parts_of(const std::string &claims, const std::string &header = R"({"alg":"HS256","typ":"JWT"})")
{
	return base64url(header) + "." + base64url(claims);
}

std::string token(const std::string &claims, const std::string &key = kKey)
{
	return with_signature(parts_of(claims), key);
}

Authenticator authenticator(std::function<bool(const ValueExists &)> exists = {})
{
	return Authenticator(Keys{kKey, kOther, kReadOnly, true}, std::move(exists));
}

/* "full", "read", "listed", or status and text of the refusal. */
std::string outcome(const Authenticator &authenticator, const std::string &key, const std::string &authorization = "")
{
	const auto result = authenticator.authenticate(key, authorization);
	if (const auto *refusal = std::get_if<Refusal>(&result))
		return std::to_string(refusal->http_status) + " " + refusal->text;
	switch (std::get<Access>(result).global()) {
	case GlobalAccess::kManage:
		return "full";
	case GlobalAccess::kRead:
		return "read";
	case GlobalAccess::kNone:
		break;
	}
	return "listed";
}

const std::string kInvalid = "401 Invalid API key or JWT";

TEST(Authenticator, WithoutKeysLetsEverybodyIn)
{
	const Authenticator open({}, {});
	EXPECT_TRUE(open.is_open());
	EXPECT_EQ(outcome(open, ""), "full");
	EXPECT_EQ(outcome(open, "anything"), "full");
}

TEST(Authenticator, KnowsItsKeys)
{
	const Authenticator a = authenticator();
	EXPECT_EQ(outcome(a, ""), "401 Must provide an API key or an Authorization bearer token");
	EXPECT_EQ(outcome(a, "", "Basic abc"), "401 Must provide an API key or an Authorization bearer token");
	EXPECT_EQ(outcome(a, kKey), "full");
	EXPECT_EQ(outcome(a, kOther), "full");
	EXPECT_EQ(outcome(a, kReadOnly), "read");
	EXPECT_EQ(outcome(a, "", std::string("Bearer ") + kKey), "full");
	EXPECT_EQ(outcome(a, "the full ke"), kInvalid);
	EXPECT_EQ(outcome(a, "the full key "), kInvalid);
	EXPECT_EQ(outcome(a, kInvalid), kInvalid);
}

TEST(Authenticator, UnsetKeysMatchNothing)
{
	const Authenticator a(Keys{"", "", kReadOnly, false}, {});
	EXPECT_EQ(outcome(a, ""), "401 Must provide an API key or an Authorization bearer token");
	EXPECT_EQ(outcome(a, kReadOnly), "read");
}

TEST(Token, CarriesAccess)
{
	const Authenticator a = authenticator();
	EXPECT_EQ(outcome(a, token("{}")), "full");
	EXPECT_EQ(outcome(a, "", "Bearer " + token(R"({"access":"m"})")), "full");
	EXPECT_EQ(outcome(a, token(R"({"access":"r"})")), "read");
	EXPECT_EQ(outcome(a, token(R"({"access":[{"collection":"c","access":"rw"}]})")), "listed");
	EXPECT_EQ(outcome(a, token(R"({"access":"r"})", kOther)), "read");
	EXPECT_EQ(outcome(a, token(R"({"access":"r","aud":"elsewhere","sub":"s"})")), "read");
}

TEST(Token, IsCheckedOnlyWhereSwitchedOn)
{
	const Authenticator a(Keys{kKey, "", "", false}, {});
	EXPECT_EQ(outcome(a, token("{}")), kInvalid);
}

TEST(Token, MustBeSignedByAFullKey)
{
	const Authenticator a = authenticator();
	EXPECT_EQ(outcome(a, token("{}", "wrong")), "403 InvalidSignature");
	EXPECT_EQ(outcome(a, token("{}", kReadOnly)), "403 InvalidSignature");
	EXPECT_EQ(outcome(a, with_signature(parts_of("{}", R"({"alg":"HS384"})"), kKey, EVP_sha384())), kInvalid);
	EXPECT_EQ(outcome(a, parts_of("{}", R"({"alg":"none"})") + "."), kInvalid);
	std::string altered = token(R"({"access":"r"})");
	altered[altered.size() / 2] ^= 1;
	EXPECT_NE(outcome(a, altered), "read");
	EXPECT_EQ(outcome(a, "a.b.c"), kInvalid);
	EXPECT_EQ(outcome(a, "a.b"), kInvalid);
}

/* The example of RFC 7515, A.1. Its signature is right, and it expired in 2011. */
TEST(Token, HasTheSignatureOfTheStandard)
{
	const std::string encoded_key =
		"AyM1SysPpbyDfgZld3umj1qzKObwVMkoqQ+EstJQLr/T+1qS0gZH75aKtMN3Yj0iPS4hcgUuTwjAzZr1Z9CAow==";
	unsigned char key[66];
	EVP_DecodeBlock(key, reinterpret_cast<const unsigned char *>(encoded_key.data()),
					static_cast<int>(encoded_key.size()));
	EXPECT_EQ(outcome(Authenticator(Keys{std::string(key, key + 64), "", "", true}, {}),
					  "eyJ0eXAiOiJKV1QiLA0KICJhbGciOiJIUzI1NiJ9."
					  "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLmNvbS9pc19yb290Ijp0cnVlfQ."
					  "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk"),
			  "403 ExpiredSignature");
}

TEST(Token, NeedsItsWholeSignatureAndNoMore)
{
	const std::string good = token("{}");
	for (const std::string &text : {parts_of("{}") + ".", good.substr(0, good.size() - 1), good + "=", good + ".x"})
		EXPECT_EQ(outcome(authenticator(), text), "403 InvalidSignature") << text;
	EXPECT_EQ(outcome(Authenticator(Keys{kKey, "", "", true}, {}), token("{}", "")), "403 InvalidSignature");
}

TEST(Token, NeedsAHeaderForHs256)
{
	const auto with_header = [](const char *header) {
		return outcome(authenticator(), with_signature(parts_of("{}", header)));
	};
	for (const char *header : {R"({"alg":"HS256"})", R"({"alg":"HS256","typ":"jwt","kid":"a"})",
							   R"({"alg":"HS256","typ":null})", R"({"alg":"HS256","typ":"at+jwt"})"})
		EXPECT_EQ(with_header(header), "full") << header;
	for (const char *header :
		 {"", "{}", "[]", R"({"alg":"hs256"})", R"({"alg":256})", R"({"alg":"HS256","alg":"none"})",
		  R"({"alg":"HS256","crit":["x"],"x":1})", R"({"alg":"HS256","crit":[]})"})
		EXPECT_EQ(with_header(header), kInvalid) << header;
}

TEST(Token, TakesIntegersOf64Bits)
{
	for (const char *claims : {R"({"a":9223372036854775808})", R"({"exp":18446744073709551615})"})
		EXPECT_EQ(outcome(authenticator(), token(claims)), "full") << claims;
}

TEST(Token, NeedsAnObjectThatPostgresqlCanRead)
{
	for (const char *claims :
		 {"", "7", "[]", "{} x", R"({"a":"\u0000"})", R"({"a":[{"\u0000":1}]})", "{\"a\":\"\xff\"}"})
		EXPECT_EQ(outcome(authenticator(), token(claims)), kInvalid) << claims;
	EXPECT_EQ(outcome(authenticator(), token("{\"a\":" + std::string(5000, '[') + std::string(5000, ']') + "}")),
			  kInvalid);
	for (const char *part : {"e30!", "e3 0", "e", "===="})
		EXPECT_EQ(outcome(authenticator(), with_signature(base64url(R"({"alg":"HS256"})") + "." + part)), kInvalid)
			<< part;
}

TEST(Token, MayHaveEitherAlphabetAndPadding)
{
	for (const char *claims : {R"({"a":"???>>>"})", R"({"a":"???>>>1"})", R"({"a":"???>>>12"})"}) {
		EXPECT_EQ(outcome(authenticator(), token(claims)), "full") << claims;
		EXPECT_EQ(outcome(authenticator(), with_signature(base64(R"({"alg":"HS256"})") + "." + base64(claims))), "full")
			<< claims;
	}
}

/* PostgreSQL's policies read the claims too, and jsonb keeps the last of two members. */
TEST(Token, GivesAllReadersTheSameClaims)
{
	const std::string text = token(R"({"access":"m", "a":{"z":1.0,"y":"\u00e4\n"}, "b":[null,true,-1], "access":"r"})");
	EXPECT_EQ(outcome(authenticator(), text), "read");
	EXPECT_EQ(std::get<Access>(authenticator().authenticate(text, "")).claims(),
			  R"({"a":{"y":"ä\n","z":1.0},"access":"r","b":[null,true,-1]})");
}

TEST(Token, ExpiresWithLeeway)
{
	const Authenticator a = authenticator();
	const auto with_exp = [&](long seconds) {
		return outcome(a, token("{\"exp\":" + std::to_string(time(nullptr) + seconds) + "}"));
	};
	EXPECT_EQ(with_exp(60), "full");
	EXPECT_EQ(with_exp(-20), "full");
	EXPECT_EQ(with_exp(-40), "403 ExpiredSignature");
	EXPECT_EQ(outcome(a, token(R"({"exp":"soon"})")), kInvalid);
	for (const char *claims : {R"({"exp":99999999999.5})", R"({"exp":-1})", R"({"sub":7})", R"({"subject":[]})"})
		EXPECT_EQ(outcome(a, token(claims)), kInvalid) << claims;
}

TEST(Token, RefusesClaimsOfTheWrongForm)
{
	const Authenticator a = authenticator();
	for (const char *claims : {
			 R"({"access":"w"})",
			 R"({"access":1})",
			 R"({"access":null})",
			 R"({"access":[{"collection":"c","access":"m"}]})",
			 R"({"access":[{"collection":"c"}]})",
			 R"({"access":[{"collection":"c","access":"r"},{"collection":"c","access":"rw"}]})",
			 R"({"access":[{"collection":"c","access":"r","payload":{"a":1}}]})",
			 R"({"value_exists":{"collection":"c"}})",
			 R"({"value_exists":{"collection":"c","matches":[{"key":"a"}]}})",
		 })
		EXPECT_EQ(outcome(a, token(claims)), kInvalid) << claims;
}

TEST(Token, IsValidWhileItsPointExists)
{
	const std::string text =
		token(R"({"access":"r","value_exists":{"collection":"c","matches":[{"key":"user","value":"x"}]}})");
	bool exists = true;
	const Authenticator a = authenticator([&](const ValueExists &claim) {
		EXPECT_EQ(claim.collection, "c");
		EXPECT_EQ(claim.matches.at(0).first, "user");
		EXPECT_EQ(claim.matches.at(0).second, "\"x\"");
		return exists;
	});
	EXPECT_EQ(outcome(a, text), "read");
	exists = false;
	EXPECT_EQ(outcome(a, text), "401 Invalid JWT, stateful validation failed");
	const Authenticator missing =
		authenticator([](const ValueExists &) -> bool { throw model::collection_not_found("c"); });
	EXPECT_EQ(outcome(missing, text).substr(0, 4), "403 ");
}

std::string refusal(const Access &access, Need need, const char *collection = "")
{
	try {
		access.require(need, collection);
	} catch (const model::Error &error) {
		EXPECT_EQ(error.kind(), model::ErrorKind::kForbidden);
		return error.what();
	}
	return "allowed";
}

TEST(Access, RefusesInQdrantsWords)
{
	const Access listed = Access::collections({{"r", CollectionAccess::kRead},
											   {"p", CollectionAccess::kPointsReadWrite},
											   {"w", CollectionAccess::kReadWrite}});
	EXPECT_EQ(refusal(listed, Need::kGlobalRead), "Forbidden: Global access is required");
	EXPECT_EQ(refusal(listed, Need::kManage, "w"), "Forbidden: Global access is required");
	EXPECT_EQ(refusal(Access::read_only(), Need::kManage), "Forbidden: Global manage access is required");
	EXPECT_EQ(refusal(listed, Need::kPointsWrite, "r"), "Forbidden: Write access to collection r is required");
	EXPECT_EQ(refusal(listed, Need::kWrite, "p"), "Forbidden: Only points access is allowed for collection p");
	EXPECT_EQ(refusal(listed, Need::kRead, "x"), "Forbidden: Access to collection x is required");
	EXPECT_EQ(refusal(listed, Need::kPointsWrite, "p"), "allowed");
	EXPECT_EQ(refusal(listed, Need::kWrite, "w"), "allowed");
	EXPECT_TRUE(listed.sees("r"));
	EXPECT_FALSE(listed.sees("x"));
}

} /* namespace */
} /* namespace vecext::auth */
