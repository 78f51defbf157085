/*
 * recorder.cpp: see recorder.h.
 */
#include "tracing/recorder.h"

#include <algorithm>
#include <new>

namespace vecext::tracing {

namespace {

static_assert(std::is_same_v<Time::duration, std::chrono::nanoseconds>);

constexpr size_t kMaxNameBytes = 256, kMaxErrorBytes = 512;

/* What is added to the steady clock to get the time since 1970. */
int64_t offset_of_clocks()
{
	const std::chrono::nanoseconds since_1970 = std::chrono::system_clock::now().time_since_epoch();
	return (since_1970 - std::chrono::steady_clock::now().time_since_epoch()).count();
}

} /* namespace */

Recorder::Recorder(const Context &own, std::string_view state, Kind kind, Time start) : context_(own), state_(state)
{
	begin(0, {}, kind, start);
}

SpanId Recorder::id_of(uint32_t span) const
{
	return std::max<uint64_t>(first_id_ + span * 0x9e3779b97f4a7c15, 1);
}

char *Recorder::take_bytes(size_t bytes)
{
	const size_t rounded = (bytes + alignof(Entry) - 1) / alignof(Entry) * alignof(Entry);
	const size_t before = taken_.fetch_add(rounded, std::memory_order_relaxed);
	if (before + rounded <= sizeof(bytes_))
		return bytes_ + before;
	const std::lock_guard lock(mutex_);
	return overflow_.emplace_back(std::make_unique<char[]>(rounded)).get();
}

Recorder::Text Recorder::keep(std::string_view text)
{
	if (text.empty())
		return {"", 0};
	char *copy = take_bytes(text.size());
	return {copy, text.copy(copy, text.size())};
}

SpanRef Recorder::begin(uint32_t parent, std::string_view name, Kind kind, Time start)
{
	const uint32_t index = begun_.fetch_add(1, std::memory_order_relaxed);
	if (index >= kMaxSpans)
		return {};
	const Text kept = keep(name.substr(0, kMaxNameBytes));
	slots_[index] = {start.time_since_epoch().count(), 0, kept, {"", 0}, nullptr, parent, kind, false, false};
	return {this, index};
}

void Recorder::add(uint32_t span, const char *key, ValueType type, int64_t number, std::string_view text)
{
	if (span > 0 && taken_.load(std::memory_order_relaxed) > (wants_plans_ ? kMaxBytesWithPlans : kMaxBytes))
		return;
	char *room = take_bytes(sizeof(Entry) + text.size());
	if (type == ValueType::kText)
		number = static_cast<int64_t>(text.copy(room + sizeof(Entry), text.size()));
	slots_[span].last = new (room) Entry{slots_[span].last, key, number, type};
}

void Recorder::fail(uint32_t span, std::string_view message)
{
	Slot &slot = slots_[span];
	slot.has_failed = true;
	if (slot.error.size == 0)
		slot.error = keep(message.substr(0, kMaxErrorBytes));
}

void Recorder::rename(uint32_t span, std::string_view first, std::string_view second)
{
	if (second.empty()) {
		slots_[span].name = keep(first);
		return;
	}
	const size_t size = first.size() + 1 + second.size();
	char *name = take_bytes(size);
	name[first.copy(name, first.size())] = ' ';
	second.copy(name + first.size() + 1, second.size());
	slots_[span].name = {name, size};
}

/* Nothing is trusted: a parent that does not come first counts as the first span. */
Time Recorder::adopt(uint32_t parent, const std::vector<SpanRecord> &spans)
{
	const int64_t first = slots_[parent].start, last = std::max(slots_[parent].end, first);
	if (spans.empty())
		return Time(Time::duration(last));
	const auto distance = [](int64_t from, int64_t to) {
		return to <= from ? 0 : static_cast<uint64_t>(to) - static_cast<uint64_t>(from);
	};
	const auto after = [](int64_t time, uint64_t span, int64_t latest) {
		return time + static_cast<int64_t>(std::min(span, static_cast<uint64_t>(latest - time)));
	};
	const SpanRecord &top = spans.front();
	const int64_t length = after(first, distance(top.start, top.end), last) - first;
	const int64_t start = after(first, distance(first + offset_of_clocks(), top.start), last - length);
	const auto moved = [&](int64_t time) {
		return Time(Time::duration(after(start, distance(top.start, time), last)));
	};
	std::vector<uint32_t> places;
	for (const SpanRecord &span : spans) {
		const uint32_t above = places.empty() ? parent : places[span.parent < places.size() ? span.parent : 0];
		const SpanRef own = begin(above, span.name, span.kind, moved(span.start));
		places.push_back(own ? own.index : above);
		if (!own)
			continue;
		end(own.index, moved(span.end));
		if (span.has_failed)
			fail(own.index, span.error);
		for (const Attribute &attribute : span.attributes)
			add(own.index, keep({attribute.key.c_str(), attribute.key.size() + 1}).data, attribute.type,
				attribute.number, attribute.text);
	}
	return moved(top.end);
}

SpanRecord Recorder::record_of(uint32_t span, int64_t clock_offset) const
{
	const Slot &slot = slots_[span];
	SpanRecord record{.id = id_of(span),
					  .kind = slot.kind,
					  .has_failed = slot.has_failed,
					  .start = slot.start + clock_offset,
					  .end = slot.end == 0 ? INT64_MAX : slot.end + clock_offset,
					  .name = valid_text(slot.name.view()),
					  .error = valid_text(slot.error.view())};
	size_t count = 0;
	for (const Entry *entry = slot.last; entry; entry = entry->earlier)
		count++;
	record.attributes.resize(count);
	for (const Entry *entry = slot.last; entry; entry = entry->earlier) {
		Attribute &attribute = record.attributes[--count];
		attribute.key = valid_text(entry->key);
		attribute.type = entry->type;
		if (entry->type == ValueType::kText)
			attribute.text =
				valid_text({reinterpret_cast<const char *>(entry + 1), static_cast<size_t>(entry->number)});
		else
			attribute.number = entry->number;
	}
	return record;
}

TraceRecord Recorder::record(uint32_t root) const
{
	constexpr uint32_t outside = UINT32_MAX;
	const int64_t offset = offset_of_clocks();
	TraceRecord trace{context_.trace, root == 0 ? context_.span : id_of(slots_[root].parent), state_};
	std::vector<uint32_t> places(size(), outside);
	trace.spans.reserve(size() - root);
	std::vector<int64_t> children_end(size(), 0);
	places[root] = 0;
	trace.spans.push_back(record_of(root, offset));
	for (uint32_t index = root + 1; index < size(); index++) {
		const uint32_t parent = places[slots_[index].parent];
		if (parent == outside)
			continue;
		SpanRecord span = record_of(index, offset);
		const SpanRecord &above = trace.spans[parent];
		span.parent = parent;
		span.start = std::min(std::max(span.start, above.start), above.end);
		span.end = std::min(std::max(span.end, span.start), above.end);
		children_end[slots_[index].parent] = std::max(children_end[slots_[index].parent], span.end);
		places[index] = static_cast<uint32_t>(trace.spans.size());
		trace.spans.push_back(std::move(span));
	}
	for (uint32_t index = root + 1; index < size(); index++)
		if (slots_[index].ends_with_children && children_end[index] != 0)
			trace.spans[places[index]].end = children_end[index];
	if (const uint32_t dropped = begun_ - size(); dropped > 0)
		trace.spans.front().attributes.push_back({kDroppedKey, ValueType::kNumber, dropped});
	return trace;
}

} /* namespace vecext::tracing */
