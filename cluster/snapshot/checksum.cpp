/*
 * checksum.cpp: see checksum.h.
 */
#include "snapshot/checksum.h"

#include <fmt/core.h>
#include <openssl/evp.h>

#include <array>

#include "model/error.h"

namespace vecext::snapshot {

namespace {

void require_digest(bool has_worked)
{
	if (!has_worked)
		throw model::internal("OpenSSL cannot compute SHA-256");
}

} /* namespace */

Checksum::Checksum() : state_(EVP_MD_CTX_new(), EVP_MD_CTX_free)
{
	require_digest(state_ && EVP_DigestInit_ex(state_.get(), EVP_sha256(), nullptr) == 1);
}

void Checksum::append(std::string_view bytes)
{
	require_digest(EVP_DigestUpdate(state_.get(), bytes.data(), bytes.size()) == 1);
}

std::string Checksum::finish()
{
	std::array<unsigned char, 32> digest{};
	require_digest(EVP_DigestFinal_ex(state_.get(), digest.data(), nullptr) == 1);
	std::string hex;
	for (const unsigned char byte : digest)
		hex += fmt::format("{:02x}", byte);
	return hex;
}

} /* namespace vecext::snapshot */
