/*
 * cbor.h: an operation of Qdrant's log as JSON, which the REST API's decoders can read.
 */
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace vecext::snapshot::qdrant {

/* One CBOR item (RFC 8949). A string of 16 bytes becomes a UUID, and other byte strings become null.
 * Floats stay floats. Unset if the item is malformed, is nested deeper than 256, or has what JSON
 * lacks: tags, keys other than text, or numbers that are not finite. */
std::optional<std::string> json_of_cbor(std::string_view cbor);

} /* namespace vecext::snapshot::qdrant */
