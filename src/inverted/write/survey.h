/*
 * survey.h: compares an index of dense vectors with a sample of its rows, before a compaction.
 *
 * The caller has locked the table, and holds kWriterLock. Memory comes from the current context.
 */
#pragma once

#include "inverted/pages/centre.h"

namespace vecext::inverted {

/* How many rows tell the middle of all. */
uint32 rows_to_sample(uint32 dimensions);

struct Survey {
	double staying_share = 1; /* of the rows that VACUUM has not removed; the others wait for that */
	bool misfits = false;     /* the centre is far from the middle of the rows */
	/* It is empty unless the centre misfits, and also if the table cannot be read (table_rows.h). */
	std::span<const uint8> better_centre = {};
};

/* It does not judge the centre while there is a former one. */
Survey take_survey(Relation index);

} /* namespace vecext::inverted */
