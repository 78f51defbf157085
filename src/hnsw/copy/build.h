/*
 * build.h: builds the copy of an index in short turns under kGraphLock. Any process can take the next turn.
 */
#pragma once

#include "hnsw/copy/directory.h"
#include "hnsw/pages/pages.h"

namespace vecext::hnsw {

/* hnsw.debug_lean_copy. */
extern bool debug_lean_copy;

/* Whether this kind of index can have a copy. */
bool can_have_copy(Relation index, const IndexFormat &format);

/* Whether the system, vecext.copy_memory and the index's option allow one. */
bool may_have_copy(Relation index);

/* The nodes of level 0. The metapage lacks those that a library before 0.5.0 inserted directly. */
uint64 estimated_nodes(Relation index, const MetaPage &meta);

/* From so many rows on, the first search asks for a copy. */
constexpr uint64 kRowsOfLargeIndex = 10000;

/* Whether an index of so many rows gets a copy without hnsw_prewarm(). */
bool is_worth_a_copy(Relation index, const IndexFormat &format, uint64 rows);

/* One turn, if a copy is wanted or half built. True if there is more to do. It leaves the index to a
 * running VACUUM. A refusal is reported at `level`. */
bool build_copy_for_a_while(Relation index, int level);

/* One turn for a standby's ready copy, which applies what replay has changed. It does nothing while
 * another process is at it. */
void follow_replay_for_a_while(Relation index);

/* Builds the copy now, if the index can and may have one, whatever was refused before. */
void build_copy(Relation index, int level);

/* Asks for a copy if the index has the default format, and so many rows are about to be merged or removed that
 * the copy repays its build. True if there is one to build, by build_copy_for_a_while(). */
bool want_copy_for_changes(Relation index, uint64 rows);

/* For users: "no room in vecext.copy_memory". */
const char *refusal_text(Refusal refusal);

} /* namespace vecext::hnsw */
