/*
 * token.h: a JSON Web Token (RFC 7519) in the compact form, signed with HS256.
 */
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace vecext::auth {

/* Its views point into the text that it was read from. */
struct Token {
	std::string_view signed_part, signature;
	/* Compact JSON with sorted names. Of members with one name, only the last is left, so all readers agree. */
	std::string payload;
};

/* Unset if the text is no token, or names another algorithm or a critical extension. The signature is not checked. */
std::optional<Token> read_token(std::string_view text);

/* An empty key signs nothing. The time does not depend on where a signature differs. */
bool is_signed_by(const Token &token, std::string_view key);

} /* namespace vecext::auth */
