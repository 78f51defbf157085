/* none.cpp: stemmer.h for a build without libstemmer. filter::check_stemmer() refuses all that would need it. */
#include "core/stemmer/stemmer.h"

namespace vecext::stemmer {

const char *const *algorithms() noexcept
{
	static const char *const end = nullptr;
	return &end;
}

void stem(const char * /* algorithm */, std::string * /* token */) {}

} /* namespace vecext::stemmer */
