/*
 * peers.cpp: see peers.h.
 */
#include "audit/peers.h"

#include <fmt/core.h>

#include "model/json_members.h"
#include "model/json_writer.h"
#include "peer/network.h"

namespace vecext::audit {

namespace {

constexpr char kSearchMethod[] = "Audit/Search";

std::string encode_query(const Query &query)
{
	model::JsonWriter out = model::json_object();
	out.raw("from", std::to_string(query.from)).raw("to", std::to_string(query.to));
	out.unsigned_integer("limit", query.limit);
	out.begin_object("filters");
	for (const auto &filter : query.filters)
		out.text(filter.first, filter.second);
	out.end_object();
	return out.take_object();
}

Query decode_query(std::string_view json)
{
	simdjson::dom::parser parser;
	const simdjson::dom::element root = parser.parse(json.data(), json.size());
	Query query{root["from"].get_int64(), root["to"].get_int64(), {}, root["limit"].get_uint64()};
	for (const auto filter : model::members::members_of(root["filters"]))
		query.filters.emplace(filter.key, model::members::text_from(filter.value));
	return query;
}

std::string encode_entries(const std::vector<Entry> &entries)
{
	return model::json_array(entries, [](const Entry &entry) {
		return model::json_object().raw("time", std::to_string(entry.time)).text("json", entry.json).take_object();
	});
}

void decode_entries(const std::string &json, std::vector<Entry> *entries)
{
	simdjson::dom::parser parser;
	for (const simdjson::dom::element entry : model::members::items_of(parser.parse(json)))
		entries->push_back({entry["time"].get_int64(), model::members::text_from(entry["json"])});
}

} /* namespace */

void serve_entries(peer::Network &network, const config::AuditSettings &settings)
{
	network.serve(kSearchMethod, peer::Pool::kStorage,
				  [settings](std::string_view request, const peer::Caller &caller) {
					  return encode_entries(find_entries(settings, decode_query(request), caller.deadline));
				  });
}

std::vector<Entry> gather_entries(peer::Network &network, const config::AuditSettings &settings, const Query &query,
								  model::Deadline deadline)
{
	std::map<peer::PeerId, peer::PendingCall> calls;
	for (const peer::Address &address : network.addresses())
		if (!address.removed && address.peer != network.options().peer_id)
			calls[address.peer] = network.start_call(address.peer, kSearchMethod, encode_query(query), deadline);
	std::vector<Entry> entries = find_entries(settings, query, deadline);
	for (const auto &call : calls) {
		try {
			decode_entries(call.second->await(), &entries);
		} catch (const model::Error &error) {
			throw model::Error(error.kind(), fmt::format("the audit log of peer {} cannot be read: {}. "
														 "With local=true, a peer reads only its own log",
														 call.first, model::bare_text(error)));
		}
		keep_newest(query.limit, &entries);
	}
	return entries;
}

} /* namespace vecext::audit */
