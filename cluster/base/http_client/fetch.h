/*
 * fetch.h: downloads a URL into a file, and goes on after an interruption.
 */
#pragma once

#include "base/files/file.h"
#include "base/http_client/client.h"

namespace vecext::http_client {

struct Fetch {
	std::string url;
	std::vector<std::string> secret_headers; /* a redirect to another origin does not get them */
	Certificates certificates;
	const std::atomic<bool> *stop = nullptr;
	/* Called before each part is stored. `total` is 0 if the server does not tell. It may throw. */
	std::function<void(uint64_t done, uint64_t total)> on_progress;
};

/* An interrupted download resumes with Range and If-Range, or begins again where the server or a changed
 * file requires that. A status other than success is kBadRequest; its body is never shown. */
void fetch(const Fetch &wanted, files::File *into);

} /* namespace vecext::http_client */
