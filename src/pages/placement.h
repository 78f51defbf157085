/*
 * placement.h: the index option `placement`, and the events after which it is carried out.
 *
 * A session only asks for a visit to its database (loader.h). It does so when it commits a
 * build, a change or a drop of a placed index, and when it plans with one that nobody has seen yet.
 * The README says how the workers go on from there.
 */
#pragma once

#include "pages/index_method.h"

namespace vecext::pages {

enum class Placement : int { kCold, kCached, kPinned };

inline constexpr char kPlacementOption[] = "placement";

/* How the parsed options of every access method begin. */
struct PlacedOptions {
	int32 vl_len_;
	Placement placement;
};

/* In _PG_init. */
void define_pinned_memory();
void define_placement(const IndexMethod &first, const IndexMethod &second);
void add_placement_option(bits32 kinds);

/* Call it when any relation is altered or dropped. */
void note_changed_relation(Oid id);

/* Asks the loader for those of a table's indexes that it has missed. */
void note_planned_indexes(const RelOptInfo *rel);

/* The shared buffers that vecext.pinned_memory gives to all pinned indexes together. */
BlockNumber pinned_room_by_setting();

/* Whether the indexes of an access method have the option. */
bool has_placement(const IndexAmRoutine *routine);

/* In the current memory context. */
PlacedBlocks placed_blocks_of(Relation index);
/* Whether a page of an index is likely to be among the placed blocks that have this filter. It needs no lock. */
bool is_placed_page(Page page, uint64 filter);

/* kCold for any other relation than a permanent or unlogged index of ours. */
Placement placement_of(Relation relation);

const char *placement_name(Placement placement);
Placement placement_named(const char *name); /* kCold for an unknown one */

/* An index is built with this placement, or gets it. The commit sets the loader going. */
void place_at_commit(Placement placement);

} /* namespace vecext::pages */
