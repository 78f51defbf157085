/*
 * embed.cpp: vecext_embed(model, text), which has vecextd embed a query.
 *
 * A call of the model takes long and may cost money, and a scan evaluates a stable function for each row. So a
 * transaction keeps its results.
 */
#include "foreign/values.h"

extern "C" {
#include "common/hashfn.h"
#include "utils/builtins.h"
#include "utils/datum.h"
#include "utils/hsearch.h"
#include "utils/json.h"
#include "utils/lsyscache.h"
}

#include "foreign/client.h"

namespace vecext::foreign {

namespace {

struct EmbeddedQuery {
	uint64 hash; /* the key */
	const char *request;
	Datum vector;
};

struct EmbeddedQueries {
	MemoryContext memory; /* null if there are none; it ends with the transaction */
	HTAB *by_hash;
	MemoryContextCallback on_end;
} embedded;

void begin_embedded_queries()
{
	MemoryContext memory = AllocSetContextCreate(TopTransactionContext, "vecext_embed", ALLOCSET_DEFAULT_SIZES);
	HASHCTL entries{};
	entries.keysize = sizeof(uint64);
	entries.entrysize = sizeof(EmbeddedQuery);
	entries.hcxt = memory;
	HTAB *by_hash = hash_create("vecext_embed queries", 16, &entries, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	embedded = {memory, by_hash, {[](void *) { embedded.memory = nullptr; }, nullptr, nullptr}};
	MemoryContextRegisterResetCallback(memory, &embedded.on_end);
}

void keep_embedded_query(uint64 hash, const char *request, Datum vector)
{
	constexpr Size kMostBytes = 16 << 20;
	if (embedded.memory && MemoryContextMemAllocated(embedded.memory, true) > kMostBytes)
		MemoryContextDelete(embedded.memory);
	if (!embedded.memory)
		begin_embedded_queries();
	MemoryContext before = MemoryContextSwitchTo(embedded.memory);
	const EmbeddedQuery kept = {hash, pstrdup(request), datumCopy(vector, false, -1)};
	MemoryContextSwitchTo(before);
	*static_cast<EmbeddedQuery *>(hash_search(embedded.by_hash, &hash, HASH_ENTER, nullptr)) = kept;
}

const char *embedding_request(const char *model, const char *text)
{
	StringInfo json = makeStringInfo();
	appendStringInfoString(json, R"({"model":)");
	escape_json(json, model);
	appendStringInfoString(json, R"(,"text":)");
	escape_json(json, text);
	appendStringInfoChar(json, '}');
	return json->data;
}

/* The privilege to call the function is enough, because USAGE on the server would allow everything. */
Datum embed_remotely(const char *request, Oid vector_type)
{
	const Endpoint endpoint = endpoint_of(own_server_oid(), InvalidOid);
	const char *path = psprintf("/inference/embed?timeout=%d", endpoint.timeout);
	JsonbValue *numbers =
		result_of(send_request(endpoint, {.method = "POST", .path = path, .body = to_utf8(request), .is_json = true}));
	Oid input = InvalidOid, parameter = InvalidOid;
	getTypeInputInfo(vector_type, &input, &parameter);
	return OidInputFunctionCall(input, JsonbToCString(nullptr, &JsonbValueToJsonb(numbers)->root, -1), parameter, -1);
}

} /* namespace */

VECEXT_FUNCTION(vecext_embed)
{
	const char *input = TextDatumGetCString(PG_GETARG_DATUM(1));
	if (*input == '\0')
		PG_RETURN_NULL();
	const char *request = embedding_request(TextDatumGetCString(PG_GETARG_DATUM(0)), input);
	const uint64 hash =
		hash_bytes_extended(reinterpret_cast<const unsigned char *>(request), static_cast<int>(strlen(request)), 0);
	const auto *known = static_cast<const EmbeddedQuery *>(
		embedded.memory ? hash_search(embedded.by_hash, &hash, HASH_FIND, nullptr) : nullptr);
	if (known && strcmp(known->request, request) == 0)
		return datumCopy(known->vector, false, -1);
	const Datum vector = embed_remotely(request, get_func_rettype(fcinfo->flinfo->fn_oid));
	keep_embedded_query(hash, request, vector);
	return vector;
}

} /* namespace vecext::foreign */
