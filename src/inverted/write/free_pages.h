/*
 * free_pages.h: takes pages into use and gives them back.
 *
 * A page is free when the metapage no longer names the number in its stamp. Freeing it therefore
 * changes no byte of it. The free space map only helps to find such pages.
 */
#pragma once

#include "inverted/pages/pages.h"

namespace vecext::inverted {

/* Returns an exclusively locked blank page that is reserved for `number`. `meta` must be
 * current: the caller holds kWriterLock or the metapage's lock. */
Buffer take_page(Relation index, const MetaPage &meta, uint64 number);

/* Frees what the last merge replaced. The caller holds kWriterLock. */
void free_retired_pages(Relation index);

/* The metapage is in none of the parts. */
struct PageCounts {
	int64 all, segments, pending, retired, free;

	/* Pages of a merge that is under way or was interrupted, and free ones that the map forgot. */
	int64 unlisted() const { return Max(all - 1 - segments - pending - retired - free, 0); }
};

/* Reads only the metapage and the free space map. */
PageCounts count_pages(Relation index);

/* Frees the unlisted pages, if there are any, by reading the whole index. The caller holds
 * kWriterLock and is not merging. */
void recover_pages(Relation index);
/* A crash loses part of the free space map, and the file would grow for good. This calls recover_pages() if a merge
 * that will write so many pages repays that. */
void recover_pages_for_merge(Relation index, uint64 written);

} /* namespace vecext::inverted */
