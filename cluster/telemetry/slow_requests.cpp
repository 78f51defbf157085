/*
 * slow_requests.cpp: see slow_requests.h.
 */
#include "telemetry/slow_requests.h"

#include <fmt/core.h>

#include <algorithm>
#include <numeric>

namespace vecext::telemetry {

namespace {

using tracing::SpanRecord;
using tracing::TraceRecord;

bool is_longer(const SlowRequest &a, const SlowRequest &b)
{
	return a.root().seconds() > b.root().seconds();
}

/* In nanoseconds, for each span: the time in which none of its children ran. */
std::vector<int64_t> own_times(const std::vector<SpanRecord> &spans)
{
	std::vector<int64_t> own, covered_until;
	for (const SpanRecord &span : spans) {
		own.push_back(span.end - span.start);
		covered_until.push_back(span.start);
	}
	std::vector<size_t> children(spans.size() - 1);
	std::iota(children.begin(), children.end(), 1);
	std::ranges::sort(children, {}, [&](size_t place) { return spans[place].start; });
	for (const size_t place : children) {
		const SpanRecord &child = spans[place];
		int64_t &until = covered_until[child.parent];
		own[child.parent] -= std::max<int64_t>(child.end - std::max(child.start, until), 0);
		until = std::max(until, child.end);
	}
	return own;
}

/* "stage 0: rrf > shard 1 > SELECT" */
std::string path_to(const std::vector<SpanRecord> &spans, size_t place)
{
	if (place == 0)
		return "the request itself";
	const SpanRecord &span = spans[place];
	const std::string awaited = span.text_of(tracing::kWaitsForKey);
	const std::string name = awaited.empty() ? span.name : span.name + " for " + awaited;
	return span.parent == 0 ? name : path_to(spans, span.parent) + " > " + name;
}

std::string longest_spans(const std::vector<SpanRecord> &spans)
{
	constexpr size_t shown = 3;
	const std::vector<int64_t> own = own_times(spans);
	std::vector<size_t> places(spans.size());
	std::iota(places.begin(), places.end(), 0);
	std::ranges::sort(places, std::greater(), [&](size_t place) { return own[place]; });
	std::string text;
	for (size_t i = 0; i < std::min(shown, places.size()); i++)
		text += fmt::format("{}{} {:.3f} s", i == 0 ? "" : "; ", path_to(spans, places[i]),
							static_cast<double>(own[places[i]]) / 1e9);
	return text;
}

} /* namespace */

void SlowRequests::add(SlowRequest request)
{
	const std::string collection = request.collection();
	const std::lock_guard lock(mutex_);
	std::vector<SlowRequest> &list = by_kind_[request.kind];
	const auto equal = std::ranges::find_if(
		list, [&](const SlowRequest &known) { return known.body == request.body && known.collection() == collection; });
	if (equal == list.end()) {
		list.push_back(std::move(request));
	} else {
		equal->count++;
		if (is_longer(request, *equal))
			equal->trace = std::move(request.trace);
	}
	if (list.size() > kOfEachKind)
		list.erase(std::ranges::max_element(list, is_longer));
}

std::vector<SlowRequest> SlowRequests::longest(size_t limit, std::string_view kind) const
{
	std::vector<SlowRequest> all;
	{
		const std::lock_guard lock(mutex_);
		for (const auto &entry : by_kind_)
			if (entry.first.find(kind) != std::string_view::npos)
				all.insert(all.end(), entry.second.begin(), entry.second.end());
	}
	std::ranges::sort(all, is_longer);
	all.resize(std::min(all.size(), limit));
	return all;
}

std::string slow_line(const TraceRecord &trace)
{
	const SpanRecord &root = trace.spans.front();
	int64_t rows = 0;
	for (const SpanRecord &span : trace.spans)
		if (const tracing::Attribute *returned = span.find(tracing::kDbRows))
			rows += returned->number;
	std::string line = fmt::format("{} took {:.3f} s: trace={}", root.name, root.seconds(), tracing::hex_of(trace.id));
	if (const std::string collection = root.text_of(tracing::kDbCollection); !collection.empty())
		line += " collection=" + collection;
	if (const std::string id = root.text_of(tracing::kRequestIdKey); !id.empty())
		line += " request_id=" + id;
	line += fmt::format(" rows={} longest: {}", rows, longest_spans(trace.spans));
	/* Clients choose some of these texts, and must not begin a line of their own. */
	std::ranges::replace_if(
		line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
	return line;
}

} /* namespace vecext::telemetry */
