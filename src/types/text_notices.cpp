/*
 * text_notices.cpp: see text_notices.h.
 */
#include "types/text_notices.h"

#include <utility>

#include "pg/error.h"

namespace vecext::types {

namespace {

constexpr char kVersionHint[] = R"(Add "tokenizer_version": 3 to the parameters, for both texts and queries.)";

} /* namespace */

uint32 text_library_version(filter::TextLibrary library)
{
	uint32 version = 0;
	pg::raise_if_error(pg::guarded([&] {
		version = filter::library_version(library);
		return Status::ok();
	}));
	return version;
}

void notice_unfit_index(const filter::TextOptions &options, const char *index)
{
	if (options.needs_version_2)
		ereport(NOTICE, errmsg("index \"%s\" has tokenizer version 1, which misses words of its language", index),
				errhint(R"(Create it with the option language, or add "tokenizer_version": 3 to its parameters.)"));
}

void notice_unfit_tokenizer(const filter::TextOptions &options, std::string_view query)
{
	static bool was_told = false;
	if (was_told || !(options.needs_version_2 || filter::has_unfit_script(options, query)))
		return;
	was_told = true;
	ereport(NOTICE, errmsg("tokenizer version 1 misses words of this language"), errhint("%s", kVersionHint));
}

void notice_other_stems(const filter::TextOptions &options)
{
	static bool was_told = false;
	if (options.stemmer != nullptr && !std::exchange(was_told, true) &&
		text_library_version(filter::TextLibrary::kSnowball) != filter::kSnowball22)
		ereport(NOTICE, errmsg("this vecext does not have Snowball 2.2, so some stems in BM25 vectors differ"),
				errhint("Make vectors that come from another installation again from their texts."));
}

} /* namespace vecext::types */
