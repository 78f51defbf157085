/*
 * asked_keys.h: which keys of a JSON document its decoders have asked for.
 *
 * An object in which a decoder looks up a name is a struct. Its other keys are unknown fields.
 * Other objects, such as payloads, have keys of the client's choice.
 *
 * Each key has a place of its own in the parser's buffer of strings, so a mark is one byte at
 * an index. A count says at the end whether anything is left. Only then is the document walked.
 */
#pragma once

#include <simdjson.h>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace vecext::api::rest {

class AskedKeys {
public:
	using Visitor = std::function<void(std::string_view path)>;

	AskedKeys() = default;
	AskedKeys(const simdjson::dom::document &document, size_t json_bytes);

	void mark_struct(simdjson::dom::object object);
	/* Does nothing for a key that is no view into the document. */
	void mark_key(simdjson::dom::object object, std::string_view key);

	/* Visits each unknown field that is not null, as "prefetch[].params.name". */
	void for_each_unknown(simdjson::dom::element root, const Visitor &visit) const;

private:
	enum Mark : uint8_t { kAsked = 1, kFirstOfStruct = 2 };

	size_t slot_of(const char *key) const;
	bool has(const char *key, Mark mark) const;
	bool set(const char *key, Mark mark); /* whether it is new */
	bool is_struct(simdjson::dom::object object) const;
	void walk(simdjson::dom::element value, std::string *path, const Visitor &visit) const;
	void walk_object(simdjson::dom::object object, std::string *path, const Visitor &visit) const;

	uintptr_t strings_ = 0;
	size_t slots_ = 0;
	std::vector<uint8_t> marks_; /* up to the last that is set */
	int64_t unasked_ = 0;        /* of all structs; it may be too high */
};

} /* namespace vecext::api::rest */
