/*
 * static_file.h: the answer to a browser's request for a file.
 *
 * The type follows from the name. Browsers may keep the file, but must ask each time whether it
 * has changed (RFC 9110, section 13.1.2).
 */
#pragma once

#include "api/http/compression.h"
#include "api/http/message.h"

namespace vecext::api::http {

struct StaticFile {
	std::string name;
	files::BytesPtr bytes;
	std::string version;               /* differs whenever the bytes do; letters, digits and hyphens */
	Coding coding = Coding::kIdentity; /* of the bytes; a client that lacks it gets them plain */
};

/* 200 or 304. */
Response static_file_response(const Request &request, const StaticFile &file);

} /* namespace vecext::api::http */
