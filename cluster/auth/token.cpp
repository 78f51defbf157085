/*
 * token.cpp: see token.h.
 */
#include "auth/token.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <simdjson.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>

#include "model/json_writer.h"

namespace vecext::auth {

namespace {

const unsigned char *bytes_of(std::string_view text)
{
	return reinterpret_cast<const unsigned char *>(text.data());
}

/* Some issuers pad their parts, or use the standard alphabet. */
std::optional<std::string> from_base64url(std::string_view part)
{
	std::string text(part.substr(0, part.find_last_not_of('=') + 1));
	std::ranges::replace(text, '-', '+');
	std::ranges::replace(text, '_', '/');
	const size_t size = text.size() * 3 / 4;
	text.append((4 - (text.size() % 4)) % 4, 'A');
	std::string bytes(text.size() / 4 * 3, '\0');
	const int decoded =
		EVP_DecodeBlock(reinterpret_cast<unsigned char *>(bytes.data()), bytes_of(text), static_cast<int>(text.size()));
	if (decoded != static_cast<int>(bytes.size()))
		return std::nullopt;
	bytes.resize(size);
	return bytes;
}

std::string to_base64url(const unsigned char *digest, unsigned size)
{
	std::array<unsigned char, size_t{2} * EVP_MAX_MD_SIZE> digits{};
	std::string text(digits.begin(), digits.begin() + EVP_EncodeBlock(digits.data(), digest, static_cast<int>(size)));
	std::erase(text, '=');
	std::ranges::replace(text, '+', '-');
	std::ranges::replace(text, '/', '_');
	return text;
}

std::map<std::string_view, simdjson::dom::element> last_members(const simdjson::dom::object &object)
{
	std::map<std::string_view, simdjson::dom::element> members;
	for (const auto &[name, value] : object)
		members[name] = value;
	return members;
}

/* False for a NUL, which PostgreSQL cannot take. The parser bounds the depth. */
bool write_normalized(const simdjson::dom::element &value, model::JsonWriter &out)
{
	if (simdjson::dom::object object; value.get(object) == simdjson::SUCCESS) {
		out.begin_object();
		for (const auto &[name, member] : last_members(object)) {
			out.name(name);
			if (name.find('\0') != std::string_view::npos || !write_normalized(member, out))
				return false;
		}
		out.end_object();
	} else if (simdjson::dom::array items; value.get(items) == simdjson::SUCCESS) {
		out.begin_array();
		for (const simdjson::dom::element item : items)
			if (!write_normalized(item, out))
				return false;
		out.end_array();
	} else if (std::string_view text; value.get(text) == simdjson::SUCCESS) {
		out.text(text);
		return text.find('\0') == std::string_view::npos;
	} else if (value.type() == simdjson::dom::element_type::DOUBLE) {
		out.number(value.get_double().value_unsafe());
	} else {
		out.raw(simdjson::minify(value));
	}
	return true;
}

bool parse_part(std::string_view part, simdjson::dom::parser &parser, simdjson::dom::element &root)
{
	const std::optional<std::string> json = from_base64url(part);
	return json && parser.parse(*json).get(root) == simdjson::SUCCESS;
}

/* We know no extension, so any `crit` makes a token invalid (RFC 7515, 4.1.11). As in Qdrant, `typ` is ignored. */
bool is_hs256_header(const simdjson::dom::element &header)
{
	simdjson::dom::object object;
	if (header.get(object) != simdjson::SUCCESS)
		return false;
	const auto members = last_members(object);
	const auto algorithm = members.find("alg");
	std::string_view name;
	if (members.contains("crit"))
		return false;
	return algorithm != members.end() && algorithm->second.get(name) == simdjson::SUCCESS && name == "HS256";
}

} /* namespace */

std::optional<Token> read_token(std::string_view text)
{
	const size_t first = text.find('.');
	const size_t second = first == std::string_view::npos ? first : text.find('.', first + 1);
	if (second == std::string_view::npos)
		return std::nullopt;
	simdjson::dom::parser parser;
	simdjson::dom::element root;
	if (!parse_part(text.substr(0, first), parser, root) || !is_hs256_header(root))
		return std::nullopt;
	model::JsonWriter payload;
	if (!parse_part(text.substr(first + 1, second - first - 1), parser, root) || !write_normalized(root, payload))
		return std::nullopt;
	return Token{text.substr(0, second), text.substr(second + 1), payload.take()};
}

bool is_signed_by(const Token &token, std::string_view key)
{
	std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
	unsigned size = 0;
	if (key.empty() || HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), bytes_of(token.signed_part),
							token.signed_part.size(), digest.data(), &size) == nullptr)
		return false;
	const std::string right = to_base64url(digest.data(), size);
	return token.signature.size() == right.size() &&
		   CRYPTO_memcmp(token.signature.data(), right.data(), right.size()) == 0;
}

} /* namespace vecext::auth */
