/*
 * multipart.h: finds a field of a multipart/form-data body (RFC 7578) without copying it.
 */
#pragma once

#include "base/files/bytes.h"

namespace vecext::api::http {

/* Throws kMalformed unless the Content-Type is multipart/form-data with a boundary. */
std::string boundary_of(std::string_view content_type);

/* The value of the first field of that name. Throws kMalformed if it is absent or incomplete. */
files::BytesPtr form_field(const files::BytesPtr &body, std::string_view boundary, std::string_view name);

} /* namespace vecext::api::http */
