/*
 * admin.cpp: qdrant_admin.request() and get(), on which the other procedures of sql/fdw are built.
 */
#include "foreign/values.h"

extern "C" {
#include "executor/spi.h"
#include "foreign/foreign.h"
#include "funcapi.h"
#include "utils/builtins.h"
}

#include "foreign/client.h"

namespace vecext::foreign {

namespace {

Endpoint admin_endpoint()
{
	const Oid server = own_server_oid();
	if (!DatumGetBool(
			DirectFunctionCall2(has_server_privilege_id, ObjectIdGetDatum(server), CStringGetTextDatum("USAGE"))))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FOREIGN_SERVER, kOwnServer);
	return endpoint_of(server, InvalidOid);
}

/* Without its slash, a path would continue the server's address. */
const char *checked_path(Datum given)
{
	const char *path = TextDatumGetCString(given);
	if (path[0] != '/')
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("path \"%s\" must begin with a slash", path)));
	return percent_encoded(path, "/?&=%-._~,+");
}

const char *checked_method(Datum given)
{
	const char *name = TextDatumGetCString(given);
	for (const char *method : {"GET", "POST", "PUT", "PATCH", "DELETE"})
		if (pg_strcasecmp(name, method) == 0)
			return method;
	ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
					errmsg("method must be GET, POST, PUT, PATCH or DELETE, not \"%s\"", name)));
	pg_unreachable();
}

Datum json_result(const Endpoint &endpoint, const Request &request)
{
	return JsonbPGetDatum(JsonbValueToJsonb(result_of(send_request(endpoint, request))));
}

/* vecextd may wait for the caller's locks or its snapshot, and PostgreSQL cannot see that as a deadlock. */
void commit_first(FunctionCallInfo fcinfo)
{
	if (!fcinfo->context || !IsA(fcinfo->context, CallContext) || castNode(CallContext, fcinfo->context)->atomic)
		ereport(ERROR, (errcode(ERRCODE_INVALID_TRANSACTION_TERMINATION),
						errmsg("the procedures of qdrant_admin cannot run inside a transaction block"),
						errhint("Send the CALL by itself, in autocommit mode.")));
	SPI_connect_ext(SPI_OPT_NONATOMIC);
	SPI_commit();
	SPI_finish();
}

} /* namespace */

VECEXT_FUNCTION(vecext_fdw_get)
{
	return json_result(admin_endpoint(), {"GET", checked_path(PG_GETARG_DATUM(0))});
}

/* request(method, path, body, INOUT result) */
VECEXT_FUNCTION(vecext_fdw_request)
{
	if (PG_ARGISNULL(0) || PG_ARGISNULL(1))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("the method and the path cannot be null")));
	Request request{.method = checked_method(PG_GETARG_DATUM(0)),
					.path = checked_path(PG_GETARG_DATUM(1)),
					.is_json = true,
					.has_timeout = false};
	request.changes = strcmp(request.method, "GET") != 0;
	if (request.changes) {
		PreventCommandIfReadOnly("qdrant_admin.request()");
		request.body =
			PG_ARGISNULL(2) ? "{}" : to_utf8(DatumGetCString(DirectFunctionCall1(jsonb_out, PG_GETARG_DATUM(2))));
	}
	const Endpoint endpoint = admin_endpoint();
	commit_first(fcinfo);
	Datum result = json_result(endpoint, request);
	bool is_null = false;
	TupleDesc row;
	get_call_result_type(fcinfo, nullptr, &row);
	return HeapTupleGetDatum(heap_form_tuple(BlessTupleDesc(row), &result, &is_null));
}

} /* namespace vecext::foreign */
