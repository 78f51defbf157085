/*
 * record.h: the spans of a trace as plain values, for those who read them after the request.
 */
#pragma once

#include <string>
#include <vector>

#include "tracing/context.h"
#include "tracing/span.h"

namespace vecext::tracing {

enum class ValueType : uint8_t { kText, kNumber, kFlag };

struct Attribute {
	std::string key;
	ValueType type = ValueType::kText;
	int64_t number = 0; /* of a flag too */
	std::string text{};
};

struct SpanRecord {
	SpanId id = 0;
	uint32_t parent = 0; /* its place in the trace, before this one; 0 for the first span */
	Kind kind = Kind::kInternal;
	bool has_failed = false;
	int64_t start = 0, end = 0; /* nanoseconds since 1970; within the parent's */
	std::string name{}, error{};
	std::vector<Attribute> attributes{};

	double seconds() const { return static_cast<double>(end - start) / 1e9; }

	const Attribute *find(std::string_view key) const
	{
		for (const Attribute &attribute : attributes)
			if (attribute.key == key)
				return &attribute;
		return nullptr;
	}

	std::string text_of(std::string_view key) const
	{
		const Attribute *found = find(key);
		return found ? found->text : "";
	}
};

/* One tree, with its root first. All texts are valid UTF-8. */
struct TraceRecord {
	TraceId id;
	SpanId caller = 0; /* the parent of the root */
	std::string state{};
	std::vector<SpanRecord> spans{};
};

} /* namespace vecext::tracing */
