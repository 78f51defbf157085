/*
 * route.h: the table of REST routes.
 *
 * A route is a method, a pattern with {parameters}, what its caller needs, and a
 * handler. The router finds the route, authenticates, checks the access, calls
 * the handler, and turns a model::Error into Qdrant's answer. Handlers return
 * the JSON text of "result"; the router wraps it with status and time.
 *
 * A last parameter {name...} takes the rest of the path, which is at least one segment.
 */
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/http/message.h"
#include "audit/visit.h"
#include "auth/access.h"
#include "auth/authenticator.h"

namespace vecext::api::rest {

class LateParts;

/* A request on its way through a handler. */
struct Call {
	const http::Request &request;
	const auth::Access &access;
	std::vector<std::pair<std::string_view, std::string>> path_parameters; /* decoded */
	std::vector<std::pair<std::string, std::string>> query_parameters;     /* decoded */
	audit::Visit *visit = nullptr;

	const std::string &path(std::string_view name) const;  /* a parameter of the pattern */
	const std::string *query(std::string_view name) const; /* nullptr when absent */
};

/* What a handler answers. */
struct Answer {
	enum Kind : uint8_t {
		kResult,   /* `text` is the JSON of "result" */
		kAccepted, /* 202, no result */
		kBare,     /* `text` is the whole body, of `content_type` */
	};

	Kind kind = kResult;
	std::string text;
	unsigned status = 200;
	std::string content_type = "application/json";
	std::optional<http::Response> file{}; /* in place of all the others */
	std::shared_ptr<LateParts> late{};    /* if `text` is only an outline */
};

struct Route {
	http::Method method;
	std::string_view pattern; /* "/collections/{collection_name}/points"; static storage */
	auth::Need need;          /* about the parameter collection_name where there is one */
	std::function<Answer(const Call &)> handle;
	/* Of a route that takes an upload: the file for its body. Called before any of the body is read. */
	std::function<std::shared_ptr<files::File>(const Call &, std::optional<uint64_t> length)> open_upload{};
};

class Router {
public:
	Router(std::vector<Route> routes, std::shared_ptr<const auth::Authenticator> authenticator,
		   std::shared_ptr<audit::Log> audit_log = nullptr);

	/* Never throws. */
	http::Response handle(const http::Request &request) const;

	/* An http::UploadGate. A caller without access is refused here. */
	http::UploadDecision admit_upload(const http::Request &head, std::optional<uint64_t> length) const;

	/* How long it may wait for other changes; unset for what changes nothing. */
	std::optional<std::chrono::seconds> change_patience(const http::Request &request) const;

private:
	struct Match {
		const Route *route = nullptr;
		std::vector<std::pair<std::string_view, std::string>> parameters;
	};

	Match find(http::Method method, std::string_view path) const;

	/* What `act` returns if the caller has access, or else the refusal. Errors become responses. */
	http::Response authorized(const http::Request &request, const Match &match,
							  const std::function<Answer(const Call &)> &act) const;

	std::vector<Route> routes_;
	std::vector<std::vector<std::string_view>> patterns_; /* of the routes, by segments */
	std::shared_ptr<const auth::Authenticator> authenticator_;
	std::shared_ptr<audit::Log> audit_log_; /* may be null */
};

} /* namespace vecext::api::rest */
