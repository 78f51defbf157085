/*
 * transport.h: HTTP for the wrapper. It is the whole of vecext_fdw.so, so that only sessions which send a request
 * load libcurl.
 *
 * A session has one exchange at a time, and keeps its connections. No function raises an error or throws.
 */
#pragma once

#include <string_view>

namespace vecext::foreign {

/* It must live until the exchange has ended. Absent texts are null. */
struct HttpRequest {
	const char *method, *url;
	std::string_view body;
	bool is_json;
	bool is_repeatable; /* if not, it is never sent twice, and it needs a body */
	long seconds;       /* for the whole exchange; 0 for no limit */
	const char *socket, *key_header, *ca_file, *cert_file, *key_file;
};

/* Valid until end(). */
struct HttpOutcome {
	long status;           /* 0 without a whole answer */
	std::string_view body; /* then the reason */
	char sqlstate[6];      /* "" unless the answer names one */
	bool was_sent;         /* perhaps, of a request that is not repeatable */
};

struct Transport {
	void (*begin)(const HttpRequest &request);
	const HttpOutcome *(*advance)(); /* null while it goes on; returns after a signal or a moment */
	void (*end)();                   /* closes the connection if the exchange still goes on */
};

/* The name of the library's function that returns its Transport. Its number rises when this header changes. */
inline constexpr char kTransportFunction[] = "vecext_transport_1";

} /* namespace vecext::foreign */
