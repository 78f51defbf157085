/*
 * layers.cpp: merging files and variables.
 */
#include "config/layers.h"

#include <unistd.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "config/load.h"
#include "config/typos.h"

namespace vecext::config {

namespace {

std::string place(const std::string &path, const YAML::Mark &mark)
{
	return mark.line < 0 ? path : path + " line " + std::to_string(mark.line + 1);
}

std::string child(const std::string &key, const std::string &name)
{
	return key.empty() ? name : key + "." + name;
}

/* SERVICE__HTTP_PORT to service.http_port */
std::string key_of_variable(std::string_view name)
{
	std::string key;
	for (size_t i = 0; i < name.size(); i++) {
		if (name.substr(i, 2) == "__") {
			key.push_back('.');
			i++;
		} else {
			key.push_back(static_cast<char>(std::tolower(static_cast<unsigned char>(name[i]))));
		}
	}
	return key;
}

std::string read_file(const std::string &path)
{
	std::ifstream file(path, std::ios::binary);
	if (!file || std::filesystem::is_directory(path))
		throw ConfigError(path + ": the file cannot be read" +
						  (!file && errno == EACCES ? " by user id " + std::to_string(geteuid()) : ""));
	std::ostringstream text;
	text << file.rdbuf();
	return text.str();
}

/* A dangling link or a closed folder may hide an API key. A closed working directory, as after sudo -u, is
 * not meant to hold any configuration. */
bool may_exist(const std::filesystem::path &path)
{
	std::error_code error;
	if (std::filesystem::exists(std::filesystem::symlink_status(path, error)))
		return true;
	return error == std::errc::permission_denied && (path.is_absolute() || std::filesystem::exists("./.", error));
}

void refuse_typo(const std::string &path, const std::optional<Typo> &typo)
{
	if (typo)
		throw ConfigError(path + " line " + std::to_string(typo->line) + ": " + typo->problem);
}

/* Those that are not empty. */
std::vector<YAML::Node> read_documents(const std::string &path)
{
	const std::string text = read_file(path);
	refuse_typo(path, find_invisible_typo(text));
	std::vector<YAML::Node> documents;
	try {
		for (const YAML::Node &document : YAML::LoadAll(text))
			if (!document.IsNull())
				documents.push_back(document);
	} catch (const YAML::Exception &error) {
		refuse_typo(path, find_syntax_typo(text));
		throw ConfigError(place(path, error.mark) + ": " + error.msg);
	}
	return documents;
}

/* YAML reads {api_key:secret} as one name without a value. */
std::string name_of(const YAML::Node &node, const std::string &section, const std::string &path)
{
	const std::string &name = node.Scalar();
	if (name.find_first_of(":=") != name.npos)
		throw ConfigError(place(path, node.Mark()) + ": " + child(section, std::string(leading_name(name))) +
						  ": a colon and a space must follow the name");
	return name;
}

/* Of a text in the place of a section. "tls: false" and a variable of one word lose nothing. */
bool may_hold_setting(const Value &value)
{
	bool ignored;
	if (!value.is_of_file)
		return leading_name(value.text) != value.text;
	return !value.is_unset() && !YAML::convert<bool>::decode(YAML::Node(value.text), ignored);
}

} /* namespace */

void Layers::add_file(const std::string &path)
{
	const std::vector<YAML::Node> documents = read_documents(path);
	files_.push_back(path);
	if (documents.empty())
		return;
	if (!documents[0].IsMap())
		throw ConfigError(path + ": the file must hold a map of settings");
	if (documents.size() > 1)
		throw ConfigError(place(path, documents[1].Mark()) +
						  ": a second YAML document begins; check the indentation and remove any \"---\"");
	merge("", documents[0], path);
}

bool Layers::add_file_if_present(const std::string &stem)
{
	for (const char *extension : {".yaml", ".yml", ".json"}) {
		if (may_exist(stem + extension)) {
			add_file(stem + extension);
			return true;
		}
	}
	return false;
}

void Layers::add_environment(std::string_view prefix, const char *const *environment)
{
	const std::string start = std::string(prefix) + "__";
	for (; *environment; environment++) {
		const std::string_view entry = *environment;
		const size_t equals = entry.find('=');
		if (!entry.starts_with(start) || equals == std::string_view::npos || equals <= start.size())
			continue;
		const std::string name(entry.substr(0, equals));
		set(key_of_variable(std::string_view(name).substr(start.size())), std::string(entry.substr(equals + 1)), name);
	}
}

void Layers::set(const std::string &key, const std::string &text, const std::string &source)
{
	put(key, Value{Value::kScalar, text, source});
}

const Value *Layers::find(const std::string &key)
{
	require_sections_above(key);
	require_leaf(key);
	const auto found = values_.find(key);
	if (found == values_.end())
		return nullptr;
	found->second.seen = true;
	return &found->second;
}

bool Layers::has_section(const std::string &key)
{
	const auto found = values_.find(key);
	if (found != values_.end())
		found->second.seen = true;
	return !below(key).empty() || found != values_.end();
}

std::map<std::string, const Value *> Layers::below(const std::string &key)
{
	std::map<std::string, const Value *> leaves;
	const std::string start = key + ".";
	require_sections_above(start);
	for (auto i = values_.lower_bound(start); i != values_.end() && i->first.starts_with(start); ++i) {
		i->second.seen = true;
		leaves[i->first.substr(start.size())] = &i->second;
	}
	return leaves;
}

void Layers::merge(const std::string &key, const YAML::Node &node, const std::string &path)
{
	if (node.IsMap()) {
		given_.emplace(key, Value{Value::kMap, {}, place(path, node.Mark())});
		for (const auto &member : node)
			merge(child(key, name_of(member.first, key, path)), member.second, path);
		return;
	}
	Value value{Value::kScalar, {}, place(path, node.Mark())};
	value.is_of_file = true;
	if (node.IsNull())
		value.kind = Value::kNull;
	else if (node.IsSequence())
		value.kind = Value::kList;
	else
		value.text = node.Scalar();
	if (value.is_unset() && node.Tag().size() > 1 && node.Tag().starts_with('!'))
		throw ConfigError(value.source + ": " + key + ": a value that begins with \"!\" needs quotes");
	put(key, std::move(value));
}

void Layers::put(const std::string &key, Value value)
{
	given_.emplace(key, value);
	const std::string start = key + ".";
	auto first = values_.lower_bound(start);
	auto last = first;
	while (last != values_.end() && last->first.starts_with(start))
		++last;
	if (first != last && value.is_unset() && key.find('.') == key.npos)
		return; /* "service:" above lines that are commented out must not remove an API key */
	values_.erase(first, last);
	for (size_t dot = key.find('.'); dot != std::string::npos; dot = key.find('.', dot + 1))
		values_.erase(key.substr(0, dot));
	values_[key] = std::move(value);
}

/* The text is not shown: it may be "api_key:secret". */
void Layers::require_sections_above(const std::string &key) const
{
	for (size_t dot = key.find('.'); dot != key.npos; dot = key.find('.', dot + 1))
		for (auto [i, end] = given_.equal_range(key.substr(0, dot)); i != end; ++i) {
			const auto &[section, value] = *i;
			if (value.kind == Value::kList)
				throw ConfigError(value.source + ": " + section + ": a list is not a map of settings");
			if (value.kind == Value::kScalar && may_hold_setting(value))
				throw ConfigError(
					value.source + ": " + section +
					": a text is not a map of settings; write \"name: value\" with a space after the colon");
		}
}

void Layers::require_leaf(const std::string &key) const
{
	for (auto i = given_.lower_bound(key); i != given_.end() && i->first.starts_with(key); ++i)
		if (i->first == key ? i->second.kind == Value::kMap : i->first[key.size()] == '.')
			throw ConfigError(i->second.source + ": " + key + ": a map is not a single value");
}

std::optional<std::string> variable_of(const char *const *environment, const std::string &name)
{
	const std::string start = name + "=";
	for (; *environment; environment++)
		if (std::string_view(*environment).starts_with(start))
			return *environment + start.size();
	return std::nullopt;
}

} /* namespace vecext::config */
