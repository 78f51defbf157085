/*
 * collection_routes.cpp: handlers of collections.
 */
#include "api/rest/collection_routes.h"

#include <algorithm>
#include <functional>

#include "api/common/alias_access.h"
#include "api/rest/decode.h"
#include "api/rest/encode.h"
#include "api/rest/encode_cluster.h"
#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "model/error.h"
#include "model/names.h"

namespace vecext::api::rest {

namespace {

using auth::Need;
using dispatch::Dispatcher;
using http::Method;

Answer flag(bool value)
{
	JsonWriter out;
	out.boolean(value);
	return result(out);
}

Answer list_collections(Dispatcher &dispatcher, const Call &call)
{
	JsonWriter out;
	out.begin_object();
	out.begin_array("collections");
	for (const std::string &name : dispatcher.list_collections()) {
		if (!call.access.sees(name))
			continue;
		out.begin_object();
		out.text("name", name);
		out.end_object();
	}
	out.end_array();
	out.end_object();
	return result(out);
}

Answer aliases_answer(const Call &call, std::vector<model::AliasDescription> aliases)
{
	std::erase_if(aliases, [&](const auto &alias) { return !sees_alias(call.access, alias); });
	return result_of(write_aliases, aliases);
}

Answer exists(Dispatcher &dispatcher, const Call &call)
{
	return {Answer::kResult,
			model::json_object().boolean("exists", dispatcher.collection_exists(collection_of(call))).take_object()};
}

Answer info(Dispatcher &dispatcher, const Call &call)
{
	return result_of(write_collection_info, dispatcher.collection_info(collection_of(call)));
}

Answer cluster_info(Dispatcher &dispatcher, const Call &call)
{
	return result_of(write_collection_cluster_info, dispatcher.collection_cluster_progress(collection_of(call)));
}

/* Which of the optional lists a request wants. */
std::vector<std::string> wanted_lists(const Call &call)
{
	std::vector<std::string> lists;
	const std::string *with = call.query("with");
	if (!with)
		return lists;
	for (size_t start = 0; start <= with->size();) {
		const size_t end = std::min(with->find(',', start), with->size());
		std::string word = with->substr(start, end - start);
		std::erase(word, ' ');
		start = end + 1;
		if (word.empty())
			continue;
		if (word != "queued" && word != "completed" && word != "idle_segments")
			throw model::wrong_input("Unknown field in 'with' parameter: " + word);
		lists.push_back(word);
	}
	return lists;
}

Answer optimizations(Dispatcher &dispatcher, const Call &call)
{
	constexpr uint64_t default_limit = 16;
	const auto lists = wanted_lists(call);
	const uint64_t completed = query_integer(call, "completed_limit", 0).value_or(default_limit);
	return result_of(write_optimizations, dispatcher.optimizations(collection_of(call)), lists, completed);
}

void write_bytes(JsonWriter &out, const model::StoredBytes &bytes)
{
	out.begin_object();
	out.unsigned_integer("disk_bytes", bytes.disk);
	out.unsigned_integer("ram_bytes", bytes.buffered);
	out.unsigned_integer("cached_bytes", bytes.cached);
	out.unsigned_integer("expected_cache_bytes", bytes.expected);
	out.end_object();
}

model::StoredBytes total_of(const model::StorageSizes &sizes)
{
	model::StoredBytes total = sizes.payload_bytes;
	total += sizes.id_index_bytes;
	total += sizes.overhead_bytes;
	for (const auto *parts : {&sizes.vector_bytes, &sizes.vector_index_bytes, &sizes.payload_index_bytes})
		for (const auto &part : *parts)
			total += part.second;
	return total;
}

template <class IsListed>
void write_vector_sizes(JsonWriter &out, const model::StorageSizes &sizes, const IsListed &is_listed)
{
	out.begin_array();
	for (const auto &[name, bytes] : sizes.vector_bytes) {
		if (!is_listed(name))
			continue;
		const auto index = sizes.vector_index_bytes.find(name);
		out.begin_object();
		out.text("name", name);
		out.name("storage");
		write_bytes(out, bytes);
		out.name("index");
		write_bytes(out, index == sizes.vector_index_bytes.end() ? model::StoredBytes{} : index->second);
		out.end_object();
	}
	out.end_array();
}

Answer memory(Dispatcher &dispatcher, const Call &call)
{
	if (dispatcher.hides_rows(collection_of(call)))
		call.access.require(auth::Need::kManage, collection_of(call));
	const model::StorageSizes sizes = dispatcher.storage_sizes(collection_of(call));
	const auto is_sparse = [&](const std::string &name) { return sizes.sparse_vectors.contains(name); };
	JsonWriter out;
	out.begin_object();
	out.name("total");
	write_bytes(out, total_of(sizes));
	out.name("vectors");
	write_vector_sizes(out, sizes, std::not_fn(is_sparse));
	out.name("sparse_vectors");
	write_vector_sizes(out, sizes, is_sparse);
	out.name("payload");
	write_bytes(out, sizes.payload_bytes);
	out.begin_array("payload_index");
	for (const auto &[field, bytes] : sizes.payload_index_bytes) {
		out.begin_object();
		out.text("name", field);
		for (const char *member : {"usage", "index"}) { /* Qdrant's name, and that of version 0.2.0 */
			out.name(member);
			write_bytes(out, bytes);
		}
		out.end_object();
	}
	out.end_array();
	out.begin_object("other");
	out.name("id_tracker");
	write_bytes(out, sizes.id_index_bytes);
	out.name("table_overhead");
	write_bytes(out, sizes.overhead_bytes);
	out.end_object();
	out.end_object();
	return result(out);
}

Answer create_index(Dispatcher &dispatcher, const Call &call)
{
	const auto create = decoded(call, decode_create_field_index);
	return result_of(write_update_result, dispatcher.create_field_index(collection_of(call), create.field,
																		create.schema, update_params(call)));
}

Answer delete_index(Dispatcher &dispatcher, const Call &call)
{
	return result_of(write_update_result,
					 dispatcher.delete_field_index(collection_of(call), call.path("field_name"), update_params(call)));
}

/* Of what is created; what exists may be asked for by any name. */
const std::string &new_name(const Call &call, std::string_view parameter, size_t most_bytes)
{
	const std::string &name = call.path(parameter);
	if (const auto problem = model::name_problem(name, most_bytes))
		throw model::Error(model::ErrorKind::kValidation,
						   "Validation error in path parameters: [" + std::string(parameter) + ": " + *problem + "]");
	return name;
}

Answer create_collection(Dispatcher &dispatcher, const Call &call)
{
	const dispatch::Timeout timeout = query_integer(call, "timeout", 1);
	const std::string &name = new_name(call, "collection_name", model::kMaxCollectionName);
	return flag(dispatcher.create_collection(name, decoded(call, decode_create_collection), timeout));
}

Answer create_vector_name(Dispatcher &dispatcher, const Call &call)
{
	const auto config = decoded(call, decode_vector_name_config);
	return result_of(write_update_result, dispatcher.create_vector_name(
											  collection_of(call), new_name(call, "vector_name", model::kMaxVectorName),
											  config, update_params(call)));
}

Answer delete_vector_name(Dispatcher &dispatcher, const Call &call)
{
	return result_of(write_update_result,
					 dispatcher.delete_vector_name(collection_of(call), call.path("vector_name"), update_params(call)));
}

/* Updates are applied when they are acknowledged: there is nothing to drop. */
Answer truncate_unapplied_wal(Dispatcher &dispatcher, const Call &call)
{
	query_flag(call, "wait", true);
	dispatcher.resolve(collection_of(call));
	return {Answer::kResult, "0", 200, "application/json"};
}

} /* namespace */

std::vector<Route> collection_routes(std::shared_ptr<Dispatcher> dispatcher)
{
	/* Binds the dispatcher to a handler. */
	const auto with = [dispatcher](auto handler) {
		return [dispatcher, handler](const Call &call) { return handler(*dispatcher, call); };
	};
	return {
		{Method::kGet, "/collections", Need::kAnyAccess, with(list_collections)},
		{Method::kPost, "/collections/aliases", Need::kManage, with([](Dispatcher &d, const Call &call) {
			 const dispatch::Timeout timeout = query_integer(call, "timeout", 1);
			 return flag(d.update_aliases(decoded(call, decode_alias_actions), timeout));
		 })},
		{Method::kGet, "/aliases", Need::kAnyAccess,
		 with([](Dispatcher &d, const Call &call) { return aliases_answer(call, d.list_aliases()); })},
		{Method::kGet, "/collections/{collection_name}", Need::kRead, with(info)},
		{Method::kPut, "/collections/{collection_name}", Need::kManage, with(create_collection)},
		{Method::kPatch, "/collections/{collection_name}", Need::kManage, with([](Dispatcher &d, const Call &call) {
			 const dispatch::Timeout timeout = query_integer(call, "timeout", 1);
			 return flag(d.update_collection(collection_of(call), decoded(call, decode_update_collection), timeout));
		 })},
		{Method::kDelete, "/collections/{collection_name}", Need::kManage, with([](Dispatcher &d, const Call &call) {
			 const dispatch::Timeout timeout = query_integer(call, "timeout", 1);
			 return flag(d.delete_collection(collection_of(call), timeout));
		 })},
		{Method::kGet, "/collections/{collection_name}/exists", Need::kRead, with(exists)},
		{Method::kGet, "/collections/{collection_name}/aliases", Need::kRead, with([](Dispatcher &d, const Call &call) {
			 return aliases_answer(call, d.collection_aliases(collection_of(call)));
		 })},
		{Method::kGet, "/collections/{collection_name}/optimizations", Need::kRead, with(optimizations)},
		{Method::kGet, "/collections/{collection_name}/memory", Need::kRead, with(memory)},
		{Method::kPost, "/collections/{collection_name}/truncate_unapplied_wal", Need::kManage,
		 with(truncate_unapplied_wal)},
		{Method::kPut, "/collections/{collection_name}/index", Need::kWrite, with(create_index)},
		{Method::kDelete, "/collections/{collection_name}/index/{field_name}", Need::kWrite, with(delete_index)},
		{Method::kPut, "/collections/{collection_name}/vectors/{vector_name}", Need::kWrite, with(create_vector_name)},
		{Method::kDelete, "/collections/{collection_name}/vectors/{vector_name}", Need::kWrite,
		 with(delete_vector_name)},
		{Method::kGet, "/collections/{collection_name}/cluster", Need::kRead, with(cluster_info)},
	};
}

} /* namespace vecext::api::rest */
