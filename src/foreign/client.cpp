/*
 * client.cpp: see client.h.
 */
#include "foreign/client.h"

extern "C" {
#include "mb/pg_wchar.h"
#include "utils/timestamp.h"
#include "utils/wait_event.h"
}

#include "foreign/http/transport.h"
#include "foreign/values.h"

namespace vecext::foreign {

namespace {

constexpr int kGraceSeconds = 5; /* for the server to report its own timeout */
constexpr int kDetourMilliseconds = 30'000;

/* After a failure, requests begin at the address that has answered instead, for a while. */
struct Detour {
	Oid server;
	int first;
	TimestampTz until;
} detour;

const Transport &transport()
{
	static const Transport *loaded;
	if (!loaded)
		loaded = reinterpret_cast<const Transport *(*)()>(
			load_external_function("$libdir/vecext_fdw", kTransportFunction, true, nullptr))();
	return *loaded;
}

void await_outcome(const Transport &http, HttpOutcome *kept)
{
	const HttpOutcome *outcome;
	while (!(outcome = http.advance()))
		CHECK_FOR_INTERRUPTS();
	const size_t size = outcome->body.size();
	auto *body = static_cast<char *>(palloc_extended(size + 1, MCXT_ALLOC_HUGE));
	body[outcome->body.copy(body, size)] = '\0';
	*kept = *outcome;
	kept->body = {body, size};
}

void exchange(const HttpRequest &request, HttpOutcome *outcome)
{
	const Transport &http = transport();
	pgstat_report_wait_start(PG_WAIT_EXTENSION);
	http.begin(request);
	PG_TRY();
	{
		await_outcome(http, outcome);
	}
	PG_FINALLY();
	{
		http.end();
		pgstat_report_wait_end();
	}
	PG_END_TRY();
}

/* Other SQLSTATEs of a shard tell of that server, not of the statement. */
int sqlstate_of(const HttpOutcome &outcome)
{
	const std::string_view named = outcome.sqlstate;
	for (const char *kept : {"22", "54", "2B", "40001", "40003", "42804"})
		if (named.size() == 5 && named.starts_with(kept))
			return MAKE_SQLSTATE(named[0], named[1], named[2], named[3], named[4]);
	switch (outcome.status) {
	case 400:
	case 422:
		return ERRCODE_INVALID_PARAMETER_VALUE;
	case 401:
	case 403:
		return ERRCODE_INSUFFICIENT_PRIVILEGE;
	case 404:
		return ERRCODE_UNDEFINED_OBJECT;
	case 405:
		return ERRCODE_FEATURE_NOT_SUPPORTED;
	case 409:
		return ERRCODE_DUPLICATE_OBJECT;
	case 413:
		return ERRCODE_PROGRAM_LIMIT_EXCEEDED;
	case 429:
	case 507:
		return ERRCODE_CONFIGURATION_LIMIT_EXCEEDED;
	default:
		return ERRCODE_SYSTEM_ERROR;
	}
}

/* Null if something else has answered, such as a proxy. */
const char *api_error(std::string_view body)
{
	if (!body.starts_with(R"({"status":{"error":)") || body.find("\\u0000") != body.npos ||
		!pg_verify_mbstr(PG_UTF8, body.data(), static_cast<int>(body.size()), true))
		return nullptr;
	const JsonbValue *text = member_of(member_of(result_of(body), "status"), "error");
	return text && text->type == jbvString ? pnstrdup(text->val.string.val, text->val.string.len) : nullptr;
}

char *ascii_excerpt(std::string_view text)
{
	constexpr size_t kShownBytes = 300;
	char *excerpt = pnstrdup(text.data(), kShownBytes);
	for (char *letter = excerpt; *letter; letter++)
		*letter = IS_HIGHBIT_SET(*letter) ? '?' : *letter;
	return excerpt;
}

/* A session outlives the dropping of its role. Roles are shared, so a name may have another database's encoding. */
const char *role_parameter(Oid role)
{
	const char *name = GetUserNameFromId(role, true);
	if (!name)
		return psprintf("%u", role);
	const int encoding = GetDatabaseEncoding() == PG_SQL_ASCII ? PG_UTF8 : GetDatabaseEncoding();
	const bool is_valid = pg_verify_mbstr(encoding, name, static_cast<int>(strlen(name)), true);
	return percent_encoded(is_valid ? name : ascii_excerpt(name), "_");
}

Reply request_at(const Endpoint &endpoint, const char *url, const Request &request)
{
	const char *target =
		psprintf("%s%s%csql_login=%s&sql_role=%s", url, request.path, strchr(request.path, '?') ? '&' : '?',
				 role_parameter(GetSessionUserId()), role_parameter(endpoint.role));
	HttpOutcome outcome;
	exchange({request.method, target, request.body, request.is_json, !request.changes,
			  request.has_timeout ? endpoint.timeout + kGraceSeconds : 0, endpoint.socket, endpoint.key_header,
			  endpoint.ca_file, endpoint.cert_file, endpoint.key_file},
			 &outcome);
	if (outcome.status / 100 == 2)
		return {0, outcome.body, false};
	const int sqlstate = sqlstate_of(outcome);
	if (const char *text = api_error(outcome.body))
		return {sqlstate, text, sqlstate == ERRCODE_T_R_STATEMENT_COMPLETION_UNKNOWN, true};
	const char *place = psprintf("server \"%s\" at %s", endpoint.name, endpoint.socket ? endpoint.socket : url);
	if (outcome.status == 0)
		return {sqlstate, psprintf("no answer from %s: %s", place, ascii_excerpt(outcome.body)), outcome.was_sent};
	return {sqlstate,
			psprintf("%s answered %s %s with status %ld%s%s", place, request.method, request.path, outcome.status,
					 outcome.body.empty() ? "" : ": ", ascii_excerpt(outcome.body)),
			outcome.was_sent && outcome.status >= 500};
}

/* Only the routes of rows say whether a failure has had an effect. A peer of 0.2.0 lacks them. */
bool may_try_next(const Request &request, const Reply &reply)
{
	if (reply.is_in_doubt)
		return false;
	if (request.is_json && request.changes)
		return !reply.is_answer;
	return reply.sqlstate == ERRCODE_SYSTEM_ERROR || reply.sqlstate == ERRCODE_UNDEFINED_OBJECT;
}

} /* namespace */

Reply try_request(const Endpoint &endpoint, const Request &request)
{
	const int count = list_length(endpoint.urls);
	const int first = detour.server == endpoint.server && GetCurrentTimestamp() < detour.until ? detour.first : 0;
	Reply best{};
	for (int tried = 0; tried < count; tried++) {
		const int place = (first + tried) % count;
		const Reply reply = request_at(endpoint, static_cast<const char *>(list_nth(endpoint.urls, place)), request);
		if (reply.sqlstate == 0 && tried > 0)
			detour = {endpoint.server, place, TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kDetourMilliseconds)};
		if (reply.sqlstate == 0 || !may_try_next(request, reply))
			return reply;
		if (!best.is_answer)
			best = reply;
	}
	return best;
}

void raise_failure(const Reply &reply)
{
	ereport(ERROR, (errcode(reply.sqlstate), errmsg("%s", reply.body.data()),
					reply.is_in_doubt ? errdetail("The request may have had its effect.") : 0));
	pg_unreachable();
}

std::string_view send_request(const Endpoint &endpoint, const Request &request)
{
	const Reply reply = try_request(endpoint, request);
	if (reply.sqlstate != 0)
		raise_failure(reply);
	return reply.body;
}

uint64 unguessable_number()
{
	uint64 random = 0;
	if (!pg_strong_random(&random, sizeof(random)))
		elog(ERROR, "could not generate a random number for a request");
	return random >> 1 | 1;
}

char *percent_encoded(const char *text, const char *kept)
{
	StringInfo out = makeStringInfo();
	for (const char byte : to_utf8(text))
		if (!IS_HIGHBIT_SET(byte) && (isalnum(byte) || strchr(kept, byte)))
			appendStringInfoChar(out, byte);
		else
			appendStringInfo(out, "%%%02X", static_cast<unsigned char>(byte));
	return out->data;
}

JsonbValue *result_of(std::string_view body)
{
	auto *whole = static_cast<JsonbValue *>(palloc(sizeof(JsonbValue)));
	if (body.starts_with('{')) {
		JsonbToJsonbValue(DatumGetJsonbP(parse_json(body)), whole);
	} else {
		whole->type = jbvString;
		whole->val.string.val = from_utf8(body);
		whole->val.string.len = static_cast<int>(strlen(whole->val.string.val));
	}
	JsonbValue *result = member_of(whole, "result");
	return result ? result : whole;
}

JsonbValue *member_of(const JsonbValue *object, const char *name)
{
	if (!object || object->type != jbvBinary || !JsonContainerIsObject(object->val.binary.data))
		return nullptr;
	return getKeyJsonValueFromContainer(object->val.binary.data, name, static_cast<int>(strlen(name)), nullptr);
}

const char *text_member_of(const JsonbValue *object, const char *name)
{
	const JsonbValue *text = member_of(object, name);
	return text && text->type == jbvString ? pnstrdup(text->val.string.val, text->val.string.len) : nullptr;
}

} /* namespace vecext::foreign */
