/*
 * audit_route.cpp: see audit_route.h.
 */
#include "api/rest/audit_route.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "api/rest/handler.h"
#include "api/rest/parameters.h"
#include "vecext/filter/datetime.h"

namespace vecext::api::rest {

namespace {

void read_audit_time(const Node &root, std::string_view name, int64_t *microseconds)
{
	if (const auto time = root.field(name); time && !filter::read_datetime(time->text(), microseconds))
		time->malformed(
			fmt::format("invalid {} `{}`, expected a time such as 2026-01-02T03:04:05Z", name, time->text()));
}

/* A misspelled field would match nothing, which looks like good news. */
void read_audit_filters(const Node &filters, audit::Query *query)
{
	for (const auto member : filters.object()) {
		const Node value = filters.member(member.value, member.key);
		if (std::ranges::count(audit::kFilterFields, member.key) == 0)
			value.violation(fmt::format("unknown field, must be one of {}", fmt::join(audit::kFilterFields, ", ")));
		query->filters.emplace(member.key, value.text());
	}
}

audit::Query decode_audit_query(const Node &root)
{
	constexpr uint64_t kMostEntries = 10'000;
	audit::Query query;
	read_audit_time(root, "time_from", &query.from);
	read_audit_time(root, "time_to", &query.to);
	if (const auto limit = root.field("limit"))
		query.limit = limit->between(1, kMostEntries);
	if (const auto filters = root.field("filters"))
		read_audit_filters(*filters, &query);
	return query;
}

Answer audit_entries(const config::AuditSettings &settings, peer::Network *network, const Call &call)
{
	constexpr uint64_t kUsualSeconds = 60, kMostSeconds = 1'000'000;
	const std::chrono::seconds timeout(
		std::min(query_integer(call, "timeout", 1).value_or(kUsualSeconds), kMostSeconds));
	const model::Deadline deadline = std::chrono::steady_clock::now() + timeout;
	const audit::Query query = decoded(call, decode_audit_query);
	const std::vector<audit::Entry> entries = query_flag(call, "local", false) || !network
												  ? audit::find_entries(settings, query, deadline)
												  : audit::gather_entries(*network, settings, query, deadline);
	const std::string list = model::json_array(entries, [](const audit::Entry &entry) { return entry.json; });
	return {Answer::kResult, model::json_object().raw("entries", list).take_object()};
}

} /* namespace */

Route audit_route(const config::AuditSettings &settings, const std::shared_ptr<peer::Network> &network)
{
	return {http::Method::kPost, "/audit/logs", auth::Need::kManage,
			[settings, network](const Call &call) { return audit_entries(settings, network.get(), call); }};
}

} /* namespace vecext::api::rest */
