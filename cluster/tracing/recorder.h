/*
 * recorder.h: the spans of one request while it runs.
 *
 * Every request is recorded, since only its end tells whether it was slow or has failed. So a span
 * costs two readings of the clock and a few stores. The recorder lives on the request's stack, and
 * allocates only when its texts outgrow it.
 *
 * Threads may write different spans at the same time. Reading needs all of them joined.
 */
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <vector>

#include "tracing/record.h"

namespace vecext::tracing {

class Recorder {
public:
	static constexpr uint32_t kMaxSpans = 256; /* further ones are counted */
	/* Beyond these only the root gets attributes. */
	static constexpr size_t kMaxBytes = size_t(256) << 10, kMaxBytesWithPlans = size_t(32) << 20;

	/* Begins the root, which has the index 0. `own` names the trace, and its span is the root's parent. */
	Recorder(const Context &own, std::string_view state, Kind kind, Time start);

	Recorder(const Recorder &) = delete;
	Recorder &operator=(const Recorder &) = delete;

	TraceId trace() const { return context_.trace; }
	bool is_sampled() const { return context_.is_sampled; }
	Context context_of(uint32_t span) const { return {context_.trace, id_of(span), context_.is_sampled}; }

	/* Whether each SELECT is to be explained, in the attribute kPlanKey. */
	bool wants_plans() const { return wants_plans_; }
	void want_plans() { wants_plans_ = true; }

	/* For span.h. */
	SpanRef begin(uint32_t parent, std::string_view name, Kind kind, Time start);
	void add(uint32_t span, const char *key, ValueType type, int64_t number, std::string_view text);
	void fail(uint32_t span, std::string_view message);
	void end(uint32_t span, Time time) { slots_[span].end = time.time_since_epoch().count(); }
	void rename(uint32_t span, std::string_view first, std::string_view second = {}); /* joined by a blank */

	/* Puts another process's spans below one that has ended. They are moved into its time if the clocks differ.
	 * Returns when they ended. */
	Time adopt(uint32_t parent, const std::vector<SpanRecord> &spans);

	/* For work that goes on elsewhere while its thread is busy. The span ends with its last child. */
	void end_with_children(uint32_t span) { slots_[span].ends_with_children = true; }

	/* Of the root, once it has ended. */
	std::chrono::nanoseconds duration() const { return std::chrono::nanoseconds(slots_[0].end - slots_[0].start); }
	bool has_failed() const { return slots_[0].has_failed; }

	uint32_t size() const { return std::min(begun_.load(std::memory_order_relaxed), kMaxSpans); }

	/* A span that has ended, and all below it. */
	TraceRecord record(uint32_t root = 0) const;

private:
	/* These have no initializers, so that what a request does not use costs nothing. */
	struct Text {
		const char *data;
		size_t size;

		std::string_view view() const { return {data, size}; }
	};

	struct Entry {
		const Entry *earlier;
		const char *key;
		int64_t number; /* or the size of the text that follows the entry */
		ValueType type;
	};

	struct Slot {
		int64_t start, end; /* of the steady clock; the end is 0 at first */
		Text name, error;
		const Entry *last;
		uint32_t parent;
		Kind kind;
		bool has_failed, ends_with_children;
	};

	SpanId id_of(uint32_t span) const;
	char *take_bytes(size_t bytes);
	Text keep(std::string_view text);
	SpanRecord record_of(uint32_t span, int64_t clock_offset) const;

	const Context context_;
	const std::string state_;
	const uint64_t first_id_ = random_id();
	bool wants_plans_ = false;
	std::atomic<uint32_t> begun_ = 0;
	std::atomic<size_t> taken_ = 0;
	std::mutex mutex_;
	std::vector<std::unique_ptr<char[]>> overflow_;
	Slot slots_[kMaxSpans];
	alignas(Entry) char bytes_[size_t(32) << 10];
};

} /* namespace vecext::tracing */
