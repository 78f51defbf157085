/*
 * stopwords.cpp: see stopwords.h. The lists decide the keys of text indexes, so a change
 * to one needs a new key version.
 */
#include "core/filter/stopwords.h"

#include <algorithm>

namespace vecext::filter {

namespace {

struct Language {
	std::string_view code;
	const char *name;
	std::string_view stopwords = {};
};

/* What Snowball stems, of the languages that Qdrant names. */
constexpr Language kStemmed[] = {{"ar", "arabic"},     {"hy", "armenian"},  {"da", "danish"},  {"nl", "dutch"},
								 {"en", "english"},    {"fi", "finnish"},   {"fr", "french"},  {"de", "german"},
								 {"el", "greek"},      {"hu", "hungarian"}, {"it", "italian"}, {"no", "norwegian"},
								 {"pt", "portuguese"}, {"ro", "romanian"},  {"ru", "russian"}, {"es", "spanish"},
								 {"sv", "swedish"},    {"ta", "tamil"},     {"tr", "turkish"}};

constexpr Language kStopped[] = {
#include "core/filter/stopwords/lists.inc"
};

template <size_t n> const Language *find_language(const Language (&languages)[n], std::string_view language)
{
	const auto *found = std::find_if(std::begin(languages), std::end(languages), [language](const Language &known) {
		return known.code == language || known.name == language;
	});
	return found == std::end(languages) ? nullptr : found;
}

} /* namespace */

std::vector<LanguageName> listed_languages()
{
	std::vector<LanguageName> names;
	for (const Language &language : kStopped)
		names.push_back({language.code, language.name});
	for (const Language &language : kStemmed)
		names.push_back({language.code, language.name});
	return names;
}

std::string_view stopwords_of(std::string_view language) noexcept
{
	const Language *found = find_language(kStopped, language);
	return found ? found->stopwords : std::string_view();
}

const char *snowball_algorithm(std::string_view language) noexcept
{
	const Language *found = find_language(kStemmed, language);
	return found ? found->name : nullptr;
}

} /* namespace vecext::filter */
