/*
 * asked_keys.cpp: see asked_keys.h.
 */
#include "api/rest/asked_keys.h"

#include <algorithm>

namespace vecext::api::rest {

namespace {

/* The parser stores a string with four bytes of length and a zero. In JSON it takes at least three. */
constexpr size_t kLeastStoredString = 5, kLeastJsonString = 3;
constexpr size_t kLongestKeyInPath = 100;

} /* namespace */

AskedKeys::AskedKeys(const simdjson::dom::document &document, size_t json_bytes)
	: strings_(reinterpret_cast<uintptr_t>(document.string_buf.get())), slots_(json_bytes / kLeastJsonString + 1)
{
}

size_t AskedKeys::slot_of(const char *key) const
{
	return (reinterpret_cast<uintptr_t>(key) - strings_) / kLeastStoredString;
}

bool AskedKeys::has(const char *key, Mark mark) const
{
	const size_t slot = slot_of(key);
	return slot < marks_.size() && (marks_[slot] & mark);
}

bool AskedKeys::set(const char *key, Mark mark)
{
	const size_t slot = slot_of(key);
	if (slot >= slots_ || has(key, mark))
		return false;
	if (slot >= marks_.size())
		marks_.resize(std::max<size_t>(2 * slot, 128));
	marks_[slot] |= mark;
	return true;
}

bool AskedKeys::is_struct(simdjson::dom::object object) const
{
	return object.size() > 0 && has(object.begin().key_c_str(), kFirstOfStruct);
}

void AskedKeys::mark_struct(simdjson::dom::object object)
{
	if (object.size() > 0 && set(object.begin().key_c_str(), kFirstOfStruct))
		unasked_ += static_cast<int64_t>(object.size());
}

void AskedKeys::mark_key(simdjson::dom::object object, std::string_view key)
{
	if (set(key.data(), kAsked) && is_struct(object))
		unasked_--;
}

void AskedKeys::for_each_unknown(simdjson::dom::element root, const Visitor &visit) const
{
	std::string path;
	if (unasked_ != 0)
		walk(root, &path, visit);
}

void AskedKeys::walk(simdjson::dom::element value, std::string *path, const Visitor &visit) const
{
	if (simdjson::dom::object object; !value.get(object))
		return walk_object(object, path, visit);
	simdjson::dom::array items;
	if (value.get(items))
		return;
	path->append("[]");
	for (const simdjson::dom::element item : items)
		walk(item, path, visit);
	path->resize(path->size() - 2);
}

void AskedKeys::walk_object(simdjson::dom::object object, std::string *path, const Visitor &visit) const
{
	const size_t length = path->size();
	const bool has_fixed_keys = is_struct(object);
	for (const simdjson::dom::key_value_pair member : object) {
		path->append(length == 0 ? "" : ".").append(member.key.substr(0, kLongestKeyInPath));
		if (!has_fixed_keys || has(member.key.data(), kAsked))
			walk(member.value, path, visit);
		else if (!member.value.is_null())
			visit(*path);
		path->resize(length);
	}
}

} /* namespace vecext::api::rest */
