/*
 * library_keys.cpp: see library_keys.h.
 */
#include "payload/library_keys.h"

#include <algorithm>

extern "C" {
#include "utils/builtins.h"
}

#include "pg/storage/gin_pages.h"

namespace vecext::payload {

namespace {

constexpr std::string_view kLibraryMark = "\xff\x04";
constexpr size_t kLibraryKeyBytes = kLibraryMark.size() + 1 + sizeof(uint32);

/* The marks of keys have only the byte ff beyond ASCII, and UTF-8 never has it. */
bool has_token_beyond_ascii(const filter::IndexKey &key)
{
	return std::ranges::any_of(key.bytes, [](unsigned char byte) { return byte >= 0x80 && byte != 0xff; });
}

struct VersionSearch {
	LibraryVersions current, found;
};

void note_library_key(Datum stored, void *search)
{
	const std::string_view key = view_of(DatumGetByteaPP(stored));
	if (key.size() != kLibraryKeyBytes || !key.starts_with(kLibraryMark))
		return;
	auto &[current, found] = *static_cast<VersionSearch *>(search);
	const auto library = static_cast<uint8>(key[kLibraryMark.size()]);
	if (library < found.size() && (found[library] == 0 || found[library] == current[library]))
		memcpy(&found[library], &key[kLibraryMark.size() + 1], sizeof(uint32));
}

} /* namespace */

void add_library_keys(const filter::TextOptions &options, Arena arena, ArenaVector<filter::IndexKey> *keys)
{
	if (keys->empty() || (*keys)[0].bytes == filter::kTokenlessLookup.key.bytes)
		return;
	const bool needs_icu = std::ranges::any_of(*keys, has_token_beyond_ascii);
	for (const filter::TextLibrary library : filter::kTextLibraries) {
		if (library == filter::TextLibrary::kIcu ? !needs_icu : !filter::uses_library(options, library))
			continue;
		const uint32 version = filter::library_version(library);
		char *key = arena.allocate<char>(kLibraryKeyBytes);
		key[kLibraryMark.copy(key, kLibraryMark.size())] = static_cast<char>(library);
		memcpy(key + kLibraryMark.size() + 1, &version, sizeof version);
		keys->push_back({{key, kLibraryKeyBytes}, 0, 0});
	}
}

LibraryVersions read_library_keys(Relation index, const LibraryVersions &current)
{
	VersionSearch search = {current, {}};
	const text *first = cstring_to_text_with_len(kLibraryMark.data(), kLibraryMark.size());
	for (AttrNumber column = 1; column <= IndexRelationGetNumberOfKeyAttributes(index); column++)
		if (text_options_of(index, column) != nullptr)
			pg::gin::visit_last_keys(index, column, PointerGetDatum(first), note_library_key, &search);
	return search.found;
}

} /* namespace vecext::payload */
