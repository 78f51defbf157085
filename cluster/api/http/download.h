/*
 * download.h: the answer to a request for a file or a range of it (RFC 9110, section 14).
 */
#pragma once

#include "api/http/message.h"

namespace vecext::api::http {

struct Download {
	std::string name; /* for the client to save it under */
	files::BytesPtr bytes;
	std::string version; /* differs whenever the bytes do; letters, digits and hyphens */
	size_t block_bytes;  /* to read at a time */
};

/* 200, 206 or 416. A request for several ranges gets the whole file. */
Response download_response(const Request &request, const Download &download);

/* A file whose length is not known yet. */
Response stream_response(const std::string &name, std::shared_ptr<files::Source> source);

} /* namespace vecext::api::http */
