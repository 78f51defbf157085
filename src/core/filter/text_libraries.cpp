/*
 * text_libraries.cpp: see vecext/filter/text_libraries.h.
 */
#include "vecext/filter/text_libraries.h"

#include <cstdio>
#include <string>

#include <unicode/uversion.h>

#include "core/filter/stopwords.h"
#include "core/murmur_hash.h"
#include "core/stemmer/stemmer.h"

namespace vecext::filter {

namespace {

/* All fingerprints are odd. */
constexpr uint32_t kNoSnowball = 2;

/* A change to this list would make all indexes look outdated. */
constexpr struct {
	std::string_view language, words;
} kStemProbes[] = {
	{"en", "university organization international added emergency evening biologist generously skis lateral pasted"},
	{"de", "häuser haeuser lehrerinnen systeme ergebnisse wandeln straße"},
	{"nl", "gelopen huisjes lichamelijk mogelijkheden"},
	{"fr", "bijoux mauvais aiguë maîtresses continuellement"},
	{"es", "organizacion organizaciones rápidamente"},
	{"it", "divano abbandonarlo"},
	{"pt", "organizações felizmente"},
	{"ro", "organizație organizaţie"},
	{"sv", "huset generöst"},
	{"no", "havers kjærlighetens"},
	{"da", "undersøgelserne 0x0e00"},
	{"fi", "taloissamme 2000"},
	{"ru", "ёлками важнейшими"},
	{"tr", "kitaplarımızdan"},
};

uint32_t snowball_fingerprint()
{
	std::string behaviour;
	const auto append = [](void *to, std::string_view word) {
		static_cast<std::string *>(to)->append(word).push_back(' ');
		return false;
	};
	for (const char *const *name = stemmer::algorithms(); *name != nullptr; name++)
		append(&behaviour, *name);
	for (const auto &[language, words] : kStemProbes)
		visit_tokens({.tokenizer = Tokenizer::kWhitespace, .lowercase = false, .stemmer = snowball_algorithm(language)},
					 words, TextSide::kDocument, {append, &behaviour});
	return murmur_hash(behaviour, 0) | 1;
}

uint32_t icu_major_version()
{
	UVersionInfo version;
	u_getVersion(version);
	return version[0];
}

} /* namespace */

bool has_stemmers() noexcept
{
	return *stemmer::algorithms() != nullptr;
}

Status check_stemmer(const TextOptions &options) noexcept
{
	if (options.stemmer == nullptr || has_stemmers())
		return Status::ok();
	return Status::error(ErrorKind::kUnsupported,
						 "the stemmer \"%s\" needs libstemmer, which this build of vecext lacks", options.stemmer)
		.hint(
			R"(Install Snowball's libstemmer, run "make clean", and build again. Or set "stemmer": {"type": "none"}.)");
}

uint32_t library_version(TextLibrary library)
{
	if (library == TextLibrary::kIcu) {
		static const uint32_t icu = icu_major_version();
		return icu;
	}
	static const uint32_t snowball = has_stemmers() ? snowball_fingerprint() : kNoSnowball;
	return snowball;
}

const char *library_name(TextLibrary library) noexcept
{
	return library == TextLibrary::kIcu ? "ICU" : "Snowball";
}

std::array<char, 16> version_name(TextLibrary library, uint32_t version) noexcept
{
	if (library == TextLibrary::kSnowball && version == kNoSnowball)
		return {"none"};
	std::array<char, 16> name = {"2.2"};
	if (library == TextLibrary::kIcu || version != kSnowball22)
		(void)snprintf(name.data(), name.size(), library == TextLibrary::kIcu ? "%u" : "%08x", version);
	return name;
}

} /* namespace vecext::filter */
