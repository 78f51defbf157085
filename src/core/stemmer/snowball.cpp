/* snowball.cpp: stemmer.h with libstemmer. */
#include "core/stemmer/stemmer.h"

#include <libstemmer.h>

namespace vecext::stemmer {

namespace {

/* Each thread keeps its stemmers, because making one costs more than cutting a document. */
sb_stemmer *stemmer_for(const char *algorithm)
{
	static thread_local struct {
		const char *algorithm;
		sb_stemmer *stemmer;
	} cache[64];
	for (auto &entry : cache) {
		if (entry.algorithm == nullptr)
			entry = {algorithm, sb_stemmer_new(algorithm, "UTF_8")};
		if (entry.algorithm == algorithm)
			return entry.stemmer;
	}
	return nullptr;
}

} /* namespace */

const char *const *algorithms() noexcept
{
	return sb_stemmer_list();
}

void stem(const char *algorithm, std::string *token)
{
	sb_stemmer *stemmer = stemmer_for(algorithm);
	if (stemmer == nullptr)
		return;
	const auto *stemmed =
		sb_stemmer_stem(stemmer, reinterpret_cast<const sb_symbol *>(token->data()), static_cast<int>(token->size()));
	if (stemmed != nullptr)
		token->assign(reinterpret_cast<const char *>(stemmed), static_cast<size_t>(sb_stemmer_length(stemmer)));
}

} /* namespace vecext::stemmer */
