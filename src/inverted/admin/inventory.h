/*
 * inventory.h: what inverted_check() finds in an index: its rows and its faults.
 */
#pragma once

#include "inverted/pages/indexed_value.h"
#include "vecext/postings/verify.h"

namespace vecext::inverted {

struct Fault {
	BlockNumber block; /* or InvalidBlockNumber */
	int slot;          /* or -1 */
	const char *message;
};

/* A row that VACUUM has not removed. */
struct ListedRow {
	postings::RowEntry entry;
	const postings::Digest *digest; /* of its segment; null for a pending row or for codes */
	uint64 identity;                /* its document, or without a digest the hash of its value */
	BlockNumber block;
	uint16 slot; /* in a row map, or the byte on a pending page */
	bool has_former_code : 1;
	bool is_visible : 1 = false;
	bool is_paired : 1 = false; /* with a value of the table */
};

/* The index as one copy of the metapage describes it. */
struct Inventory {
	MemoryContext context; /* holds all of this */
	MetaPage meta;
	ArenaVector<ListedRow> rows;
	ArenaVector<Fault> faults;
	bool is_complete;             /* false if a fault hides rows */
	bool has_sound_centre = true; /* otherwise no row can be compared with the table */
	Coders coders = {};

	/* Stops listing at 10,000 faults. */
	void report(BlockNumber block, int slot, const char *format, ...) pg_attribute_printf(4, 5);
	bool has_value(const ListedRow &row, const IndexedValue &value) const;
};

enum class InventoryScope { kFaults, kFaultsAndRows };

/* Reads and verifies every page in use. It starts again when a merge takes pages away. After
 * some attempts it keeps merges out, unless this is a standby. */
Inventory *take_inventory(Relation index, InventoryScope scope);

} /* namespace vecext::inverted */
