/*
 * text_notices.h: tells users when their tokenizer or stemmer would miss words.
 */
#pragma once

#include "pg/compat.h"

#include "vecext/filter/text_libraries.h"

namespace vecext::types {

/* filter::library_version(), with PostgreSQL's errors. */
uint32 text_library_version(filter::TextLibrary library);

/* Notices that version 1 of the tokenizer does not suit the language, or the script of a query in UTF-8.
 * A session gets only one for all its queries. */
void notice_unfit_index(const filter::TextOptions &options, const char *index);
void notice_unfit_tokenizer(const filter::TextOptions &options, std::string_view query);

/* A notice, once a session, if sparse vectors of BM25 get other stems here than they are defined with. */
void notice_other_stems(const filter::TextOptions &options);

} /* namespace vecext::types */
