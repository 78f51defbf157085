/*
 * options.cpp: see options.h.
 */
#include <algorithm>
#include <charconv>
#include <string_view>

#include "foreign/options.h"

extern "C" {
#include "access/reloptions.h"
#include "access/xlog.h"
#include "catalog/pg_foreign_server.h"
#include "catalog/pg_foreign_table.h"
#include "catalog/pg_user_mapping.h"
#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "utils/lsyscache.h"
#include "utils/plancache.h"
#include "utils/syscache.h"
}

#include "pg/settings.h"

namespace vecext::foreign {

char *read_consistency;

namespace {

constexpr int kDefaultTimeout = 60, kMaxTimeout = 1'000'000;

struct KnownOption {
	std::string_view name;
	Oid catalog;
	bool names_file; /* of the server's machine */
};

constexpr KnownOption kKnownOptions[] = {
	{"url", ForeignServerRelationId, false},      {"timeout", ForeignServerRelationId, false},
	{"socket", ForeignServerRelationId, true},    {"ca_file", ForeignServerRelationId, true},
	{"cert_file", ForeignServerRelationId, true}, {"key_file", ForeignServerRelationId, true},
	{"home", ForeignServerRelationId, false},     {"api_key", UserMappingRelationId, false},
	{"collection", ForeignTableRelationId, false}};

const char *option_in(const List *options, std::string_view name)
{
	ListCell *cell;
	foreach (cell, options)
		if (name == lfirst_node(DefElem, cell)->defname)
			return defGetString(lfirst_node(DefElem, cell));
	return nullptr;
}

/* 0 for anything else. */
int positive_number(std::string_view text)
{
	int number = 0;
	const char *end = text.data() + text.size();
	return std::from_chars(text.data(), end, number).ptr == end ? std::max(number, 0) : 0;
}

int parse_timeout(const char *text)
{
	const int seconds = text ? positive_number(text) : kDefaultTimeout;
	if (seconds < 1 || seconds > kMaxTimeout)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("timeout must be a number of seconds from 1 to %d, not \"%s\"", kMaxTimeout, text)));
	return seconds;
}

List *parse_urls(const char *text)
{
	constexpr char kSeparators[] = ", \t\r\n";
	List *urls = NIL;
	text += strspn(text, kSeparators);
	do {
		const std::string_view given(text, strcspn(text, kSeparators));
		char *url = pnstrdup(text, given.find_last_not_of('/') + 1);
		if ((pg_strncasecmp(url, "http://", 7) != 0 && pg_strncasecmp(url, "https://", 8) != 0) || strpbrk(url, "?#@"))
			ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("invalid url \"%s\"", url),
							errhint("Write addresses such as http://host:6333, separated by commas.")));
		urls = lappend(urls, url);
		text += given.size();
		text += strspn(text, kSeparators);
	} while (*text);
	return urls;
}

void check_option(DefElem *option, Oid catalog)
{
	const char *name = option->defname;
	const auto *known = std::ranges::find(kKnownOptions, name, &KnownOption::name);
	if (known == std::end(kKnownOptions) || known->catalog != catalog)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_OPTION_NAME), errmsg("invalid option \"%s\"", name),
						errhint("A server takes url, timeout, socket, ca_file, cert_file and key_file. "
								"A user mapping takes api_key, and a table takes collection.")));
	if (known->names_file && !superuser())
		ereport(ERROR,
				(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE), errmsg("only a superuser may set the option \"%s\"", name)));
	const std::string_view value = defGetString(option);
	if (value.empty())
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("option \"%s\" is empty", name)));
	if (known->name == "api_key" && std::ranges::any_of(value, [](unsigned char c) { return c < ' '; }))
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("api_key has a line break or a control character")));
}

/* libcurl needs a host even for a socket. */
Endpoint server_options(const List *options)
{
	const char *urls = option_in(options, "url"), *socket = option_in(options, "socket");
	if ((urls == nullptr) == (socket == nullptr))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("a server needs either url or socket")));
	return {InvalidOid,
			nullptr,
			parse_urls(urls ? urls : "http://localhost"),
			socket,
			nullptr,
			option_in(options, "ca_file"),
			option_in(options, "cert_file"),
			option_in(options, "key_file"),
			parse_timeout(option_in(options, "timeout"))};
}

/* vecextd names the database of its own server. A restored dump must not change the original's collections. */
bool is_at_home(const ForeignServer *server)
{
	const char *home = option_in(server->options, "home");
	return !home ||
		   strcmp(home, psprintf(INT64_FORMAT "/%u", static_cast<int64>(GetSystemIdentifier()), MyDatabaseId)) == 0;
}

void require_home(const ForeignServer *server)
{
	if (!is_at_home(server))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("server \"%s\" was copied from another database", server->servername),
						errhint("To reach the vecextd of that database, drop the server's option home.")));
}

bool has_mapping(Oid user, Oid server)
{
	return SearchSysCacheExists2(USERMAPPINGUSERSERVER, ObjectIdGetDatum(user), ObjectIdGetDatum(server));
}

bool check_consistency(char **value, void **, GucSource)
{
	for (char *letter = *value; *letter; letter++)
		*letter = static_cast<char>(pg_ascii_tolower(*letter));
	const std::string_view text = *value;
	if (text.empty() || text == "all" || text == "majority" || text == "quorum" || positive_number(text) > 0)
		return true;
	GUC_check_errhint("Available values: all, majority, quorum, a number of replicas, or an empty text.");
	return false;
}

/* Plans that read local tables depend on it. */
void assign_consistency(const char *value, void *)
{
	if (read_consistency && (*value == '\0') != (*read_consistency == '\0'))
		ResetPlanCache();
}

} /* namespace */

Endpoint endpoint_of(Oid server, Oid user)
{
	const ForeignServer *found = GetForeignServer(server);
	require_home(found);
	Endpoint endpoint = server_options(found->options);
	endpoint.server = server;
	endpoint.role = GetOuterUserId();
	endpoint.name = found->servername;
	user = OidIsValid(user) ? user : GetUserId();
	if (has_mapping(user, server) || has_mapping(InvalidOid, server))
		if (const char *key = option_in(GetUserMapping(user, server)->options, "api_key"))
			endpoint.key_header = psprintf("api-key: %s", key);
	return endpoint;
}

Oid own_server_oid()
{
	const ForeignServer *server = GetForeignServerByName(kOwnServer, false);
	if (strcmp(GetForeignDataWrapper(server->fdwid)->fdwname, "vecext_fdw") != 0)
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE), errmsg("server \"%s\" does not use vecext_fdw", kOwnServer)));
	return server->serverid;
}

std::optional<Endpoint> own_endpoint(Oid user)
{
	const ForeignServer *server = GetForeignServerByName(kOwnServer, true);
	return server && is_at_home(server) ? std::optional(endpoint_of(server->serverid, user)) : std::nullopt;
}

RemoteTable remote_table(Oid table, Oid user)
{
	const ForeignTable *found = GetForeignTable(table);
	const char *collection = option_in(found->options, "collection");
	return {endpoint_of(found->serverid, user), collection ? collection : get_rel_name(table)};
}

void define_read_consistency()
{
	pg::define_setting(DefineCustomStringVariable, "vecext.read_consistency",
					   "How many replicas must agree on a read of a collection.", nullptr, &read_consistency, "",
					   PGC_USERSET, GUC_EXPLAIN, check_consistency, assign_consistency, nullptr);
}

VECEXT_FUNCTION(vecext_fdw_validator)
{
	const List *options = untransformRelOptions(PG_GETARG_DATUM(0));
	ListCell *cell;
	foreach (cell, options)
		check_option(lfirst_node(DefElem, cell), PG_GETARG_OID(1));
	if (PG_GETARG_OID(1) == ForeignServerRelationId)
		server_options(options);
	PG_RETURN_VOID();
}

} /* namespace vecext::foreign */
