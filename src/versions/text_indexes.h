/*
 * text_indexes.h: reports text indexes of both kinds that another version of Snowball or ICU has built.
 * The SQL function text_index_versions() is here too.
 */
#pragma once

namespace vecext::versions {

/* In _PG_init: makes the planner warn of each such index, once a session. */
void define_text_index_warnings();

} /* namespace vecext::versions */
