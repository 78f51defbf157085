/*
 * layers.h: configuration as a flat map from key ("service.http_port") to the
 * value of the last layer that names it, with where that stood.
 *
 * A map in a file becomes its leaves. A later layer that gives null where there was a map
 * removes the map, but an empty top-level section changes nothing.
 *
 * No layer may have a text where a section belongs, or a map where a value belongs. Such a
 * mistake swallows settings, so it is an error even if a later layer covers it.
 */
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>
#include <string_view>

namespace YAML {
class Node;
}

namespace vecext::config {

struct Value {
	enum Kind : uint8_t { kNull, kScalar, kList, kMap };

	Kind kind = kScalar;
	std::string text;   /* of a scalar */
	std::string source; /* "config/config.yaml line 12", "QDRANT__SERVICE__HTTP_PORT" */
	bool seen = false;  /* somebody asked for it */
	bool is_of_file = false;

	/* Null, or how a variable says so. */
	bool is_unset() const { return kind == kNull || (kind == kScalar && (text.empty() || text == "null")); }
};

class Layers {
public:
	/* Merges a file that must exist. Throws ConfigError. */
	void add_file(const std::string &path);

	/* `stem`.yaml, .yml or .json where there is one; false where there is none. */
	bool add_file_if_present(const std::string &stem);

	/* The variables PREFIX__A__B, as keys a.b. */
	void add_environment(std::string_view prefix, const char *const *environment);

	void set(const std::string &key, const std::string &text, const std::string &source);

	/* Marks it as seen; nullptr where no layer has it. This and the next two throw ConfigError
	 * for a layer of the wrong shape. */
	const Value *find(const std::string &key);

	/* Whether the section is there, even as null; marked as seen. */
	bool has_section(const std::string &key);

	/* Leaves below the key, their names without it; marked as seen. */
	std::map<std::string, const Value *> below(const std::string &key);

	const std::map<std::string, Value> &values() const { return values_; }
	const std::vector<std::string> &files() const { return files_; }

private:
	void merge(const std::string &key, const YAML::Node &node, const std::string &path);
	void put(const std::string &key, Value value);
	void require_sections_above(const std::string &key) const;
	void require_leaf(const std::string &key) const;

	std::vector<std::string> files_;
	std::map<std::string, Value> values_;
	std::multimap<std::string, Value> given_; /* by all layers, maps included */
};

/* `environment` as environ(7). */
std::optional<std::string> variable_of(const char *const *environment, const std::string &name);

} /* namespace vecext::config */
