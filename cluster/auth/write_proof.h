/*
 * write_proof.h: lets a session of the node's own database check that a foreign server can write a collection.
 *
 * The session sends a random challenge through that server, and asks the node through a server that it trusts whether
 * the answer is genuine. A proof is an HMAC under a secret that lasts as long as the process. Any thread may call these.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace vecext::auth {

/* In hex. Give it only to a caller who may write the collection's points. `collection` is no alias. */
std::string write_proof(uint64_t challenge, std::string_view collection);

/* It takes the same time for every wrong proof of one length. */
bool is_write_proof(std::string_view proof, uint64_t challenge, std::string_view collection);

} /* namespace vecext::auth */
