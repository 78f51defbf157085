/*
 * languages.cpp: see vecext/languages.h.
 */
#include "vecext/languages.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "core/bm25/condition_json.h"
#include "core/bm25/tokens.h"
#include "core/filter/stopwords.h"

namespace vecext::bm25 {

namespace {

constexpr int kBestTokenizerVersion = 3;

/* Languages that have no list of stopwords, and further spellings. PostgreSQL calls "none" "simple". */
constexpr filter::LanguageName kFurtherLanguages[] = {{"hi", "hindi"},         {"ko", "korean"},    {"th", "thai"},
													  {"ja", "japanese"},      {"nb", "norwegian"}, {"simple", "none"},
													  {"slovenian", "slovene"}};

std::vector<filter::LanguageName> all_languages()
{
	std::vector<filter::LanguageName> languages = filter::listed_languages();
	languages.insert(languages.end(), std::begin(kFurtherLanguages), std::end(kFurtherLanguages));
	return languages;
}

/* As in en-US and pt_BR. */
std::string_view without_region(std::string_view spelling)
{
	constexpr size_t kCodeBytes = 2;
	return spelling.find_first_of("-_") == kCodeBytes ? spelling.substr(0, kCodeBytes) : spelling;
}

} /* namespace */

std::string_view name_of_language(std::string_view spelling, Arena arena)
{
	std::string lower(spelling);
	for (char &c : lower)
		c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
	for (const std::string_view wanted : {std::string_view(lower), without_region(lower)})
		for (const filter::LanguageName &language : all_languages())
			if (language.code == wanted || language.name == wanted)
				return copy_to(arena, language.name);
	return {};
}

std::string_view known_languages(Arena arena)
{
	std::set<std::string_view> names;
	for (const filter::LanguageName &language : all_languages())
		names.insert(language.name);
	std::string list;
	for (const std::string_view name : names)
		list.append(list.empty() ? "" : ", ").append(name);
	return copy_to(arena, list);
}

Result<std::string_view> parameters_for_language(std::string_view name, std::string_view given, Arena arena)
{
	const filter::JsonValue &object = *filter::parse_json(given, arena).value();
	std::string json = R"({"language": )";
	append_string(json, name);
	bool has_version = false;
	for (const filter::JsonMember &member : std::span(object.begin_members(), object.end_members())) {
		if (member.value.kind() == filter::JsonKind::kNull)
			continue;
		if (member.key != "language") {
			append_string(json += ", ", member.key);
			json.append(": ").append(member.value.source());
		} else if (name_of_language(member.value.text(), arena) != name) {
			return Status::error(ErrorKind::kInvalidParameter,
								 "option language is \"%s\", but the parameters have the language %s",
								 excerpt_of(name).c_str(), excerpt_of(member.value.source()).c_str())
				.hint("Name the language only once.");
		}
		has_version = has_version || member.key == "tokenizer_version";
	}
	if (!has_version)
		json.append(R"(, "tokenizer_version": )").append(std::to_string(kBestTokenizerVersion));
	return copy_to(arena, json + "}");
}

} /* namespace vecext::bm25 */
