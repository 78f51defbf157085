/*
 * client.h: requests to a foreign server, and their failures as errors of SQL.
 *
 * A request can be cancelled, which closes its connection. Results are allocated in the current memory context.
 */
#pragma once

#include <string_view>

#include "foreign/options.h"

extern "C" {
#include "utils/jsonb.h"
}

namespace vecext::foreign {

struct Request {
	const char *method, *path;
	std::string_view body{};
	bool is_json = false;
	bool changes = false;    /* then it needs a body, and is never sent twice */
	bool has_timeout = true; /* the server's option */
};

struct Reply {
	int sqlstate;           /* as errcode() takes it; 0 for a success */
	std::string_view body;  /* of a failure, its message as a C string */
	bool is_in_doubt;       /* a failed change may have had an effect */
	bool is_answer = false; /* the failure has the text of the API */
};

/* Tries the addresses in order. Raises only interrupts. */
Reply try_request(const Endpoint &endpoint, const Request &request);

[[noreturn]] void raise_failure(const Reply &reply);

/* Returns the body of a success. */
std::string_view send_request(const Endpoint &endpoint, const Request &request);

/* For a parameter of a request. It is odd, and below 2^63. */
uint64 unguessable_number();

/* Turns the text into UTF-8, and writes all but letters, digits and `kept` as %XX. */
char *percent_encoded(const char *text, const char *kept);

/* The member "result" of an answer in JSON, or else the whole answer. */
JsonbValue *result_of(std::string_view body);

/* Null unless `object`, which may be null, has that member. */
JsonbValue *member_of(const JsonbValue *object, const char *name);

/* The same for a member that is a string. */
const char *text_member_of(const JsonbValue *object, const char *name);

} /* namespace vecext::foreign */
