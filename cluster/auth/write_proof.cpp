/*
 * write_proof.cpp: see write_proof.h.
 */
#include "auth/write_proof.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <array>
#include <stdexcept>

namespace vecext::auth {

namespace {

using ProofBytes = std::array<unsigned char, SHA256_DIGEST_LENGTH>;

ProofBytes new_proof_secret()
{
	ProofBytes secret{};
	if (RAND_bytes(secret.data(), secret.size()) != 1)
		throw std::runtime_error("cannot generate a random secret");
	return secret;
}

} /* namespace */

std::string write_proof(uint64_t challenge, std::string_view collection)
{
	static const ProofBytes secret = new_proof_secret();
	const std::string message = fmt::format("{} {}", challenge, collection);
	ProofBytes digest{};
	if (HMAC(EVP_sha256(), secret.data(), secret.size(), reinterpret_cast<const unsigned char *>(message.data()),
			 message.size(), digest.data(), nullptr) == nullptr)
		throw std::runtime_error("cannot compute an HMAC");
	return fmt::format("{:02x}", fmt::join(digest, ""));
}

bool is_write_proof(std::string_view proof, uint64_t challenge, std::string_view collection)
{
	const std::string right = write_proof(challenge, collection);
	return proof.size() == right.size() && CRYPTO_memcmp(proof.data(), right.data(), right.size()) == 0;
}

} /* namespace vecext::auth */
