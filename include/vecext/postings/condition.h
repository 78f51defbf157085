/* condition.h: which documents have certain keys or tokens. A NULL or empty document meets no condition. */
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "vecext/postings/row_map.h"

namespace vecext::postings {

struct Condition {
	/* kKey is for vectors and pairs. A phrase has its tokens as parts, and for an index also their pairs. kNot has one.
	 * kText to kStopPrefix ask for words as they are written (vecext/phrases.h), and kSign and kSubstring for bytes.
	 * Here they leave all documents in doubt. */
	enum Kind : uint8_t {
		kKey,
		kToken,
		kPrefix,
		kPhrase,
		kText,
		kUnstemmed,
		kAbbreviation,
		kStopPrefix,
		kSign,
		kSubstring,
		kAll,
		kAny,
		kNot
	};

	Kind kind;
	uint32_t key = 0;           /* of kKey and kToken */
	std::string_view word = {}; /* of kToken, kPrefix, and words as they are written */
	const Condition *first = nullptr;
	uint32_t count = 0;

	std::span<const Condition> parts() const { return {first, count}; }
	bool is_as_written() const { return kind >= kText && kind <= kSubstring; }
	bool is_of_bytes() const { return kind == kSign || kind == kSubstring; }
};

/* With kMaybe only the text can tell, because the index has no positions, or tokens may share a key. */
enum class Verdict : uint8_t { kNo, kMaybe, kYes };

/* For a document outside of segments. `words` are its packed spellings, or empty if they are unknown. */
Verdict judge(const Condition &condition, VectorView document, std::string_view words) noexcept;

struct Match {
	RowEntry entry; /* may be killed, but is not removed */
	bool is_certain;
};

struct MatchVisitor {
	void (*visit)(void *context, std::span<const Match> matches);
	void *context;
};

/* Visits the documents that may meet the condition. For each document it takes two bits, and two more for each
 * level of the condition. */
Status visit_matches(Arena arena, PageReader &reader, const Segment &segment, const Condition &condition,
					 MatchVisitor visitor);

/* Adds an estimate of their number, without reading a list. */
Status estimate_matches(Arena arena, PageReader &reader, const Segment &segment, const Condition &condition,
						double *documents);

} /* namespace vecext::postings */
