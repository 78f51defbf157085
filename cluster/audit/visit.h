/*
 * visit.h: one request in the audit log.
 *
 * A request is recorded when it is let in, before it does anything. So a crash hides no request.
 * If its handler then finds that it needs more access or another collection, it gets another entry.
 */
#pragma once

#include <array>
#include <set>
#include <string>
#include <string_view>

#include "model/error.h"

namespace vecext::audit {

class Log;

/* Over gRPC there is no HTTP method, and both others are the method's name. */
struct Target {
	std::string_view http_method, pattern, path;
	std::string_view body{}; /* only to name the operation */
};

/* Empty where unknown. */
struct Origin {
	std::string_view remote, forwarded_for;
	std::array<std::string_view, 3> tracing_ids; /* the first that is given counts */
};

class Visit {
public:
	/* With a null log it does nothing. The texts outlive it. */
	Visit(Log *log, const Target &target, const Origin &origin) : log_(log), target_(target), origin_(origin) {}

	/* The caller has shown a token with these claims, or a key if they are empty. */
	void identify(const std::string &claims);

	/* The embedded PostgreSQL vouches for this user. */
	void identify_login(std::string_view user);

	/* Any client can claim one, so it has its own field. */
	void set_sql_role(std::string_view role) { sql_role_ = role; }

	void allow(std::string_view collection); /* records each collection once */
	void deny(std::string_view collection, std::string_view reason) const;
	void fail(std::string_view collection, const model::Error &error) const; /* records only a lack of access */

private:
	void record(std::string_view result, std::string_view collection, std::string_view error) const;

	Log *log_;
	Target target_;
	Origin origin_;
	std::string_view auth_type_ = "None";
	std::string subject_, sql_role_;
	std::set<std::string> allowed_;
};

} /* namespace vecext::audit */
